import { expect, test } from 'vitest';
import { checkPatchingOptIns, hostVeto } from '../../../../agent/guard/limits/host-readiness.ts';
import { checkPatching } from '../../../../agent/guard/limits/patching.ts';
import { checkVetoes } from '../../../../agent/guard/limits/vetoes.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { RebootObstacle } from '../../../../model/cluster/host-services.ts';
import type { HostPackages } from '../../../../model/patching/patch.ts';
import type { RolloutHost } from '../../../../model/patching/rollout.ts';
import { statement } from '../../../../model/statement.ts';
import { guardContextFor } from '../expected-checks.ts';
import { actionOn, policyWith, testCluster } from '../fixture.ts';

const nodeId = 'node-4';
const reboot = actionOn('node.reboot', nodeId, { graceMs: 0 });
const restart = actionOn('node.restart-services', nodeId, { ifStale: 'a.service', ifDown: null });
const patch = (name: string) => actionOn('node.patch', nodeId, { changes: [{ package: name, from: '1', to: '2' }] });
const updates = [
  { package: 'linux', isKernel: true },
  { package: 'zip', isKernel: false },
];

interface Given {
  readonly packages?: Partial<HostPackages>;
  readonly obstacle?: RebootObstacle['kind'];
  readonly host?: Partial<RolloutHost>;
  readonly patching?: string;
  readonly isRollback?: true;
}

function contextOf(action: ActionSpec, { packages, obstacle, host, patching, isRollback }: Given) {
  const rebootObstacles = obstacle ? [{ kind: obstacle, detail: 'x' }] : [];
  const inventory = testCluster({
    nodes: testCluster().nodes.map((one) => (one.id === nodeId ? { ...one, rebootObstacles } : one)),
    hostPackages: packages ? [{ nodeId, updates, ...packages } as HostPackages] : [],
  });
  const rollout = { host: { nodeId, ...host } as RolloutHost, approval: null, asked: [], tookOut: () => false };
  return guardContextFor({
    actions: [action],
    policy: policyWith({}, patching === undefined ? '' : `patching: { ${patching} }`),
    plan: isRollback ? { kind: 'patch-rollback' } : {},
    facts: { inventory, ...(host && { rollout }) },
  });
}

const allowing = (install: boolean, reboot: boolean) => ({
  packages: { allows: { install, reboot, noRestartOf: [] } },
});
const full = (folder: string) => ({ packages: { shortages: [{ folder, freeBytes: 1, neededBytes: 2 }] } });

test.each<[ActionSpec, Given, string | null]>([
  [reboot, {}, null],
  [reboot, full('/usr'), null],
  [reboot, allowing(false, true), null],
  [reboot, allowing(true, false), 'reboot-forbidden'],
  [reboot, { obstacle: 'inhibitor' }, 'reboot-inhibited'],
  [reboot, { obstacle: 'no-initramfs', isRollback: true }, 'no-initramfs'],
  [actionOn('node.reboot', 'node-1', { graceMs: 0 }), { obstacle: 'inhibitor' }, null],
  [patch('zip'), { obstacle: 'inhibitor' }, null],
  [patch('zip'), allowing(true, false), null],
  [patch('zip'), allowing(false, true), 'install-forbidden'],
  [patch('zip'), full('/boot'), null],
  [patch('linux'), full('/boot'), 'too-little-space'],
  [patch('zip'), full('/usr'), 'too-little-space'],
  [patch('zip'), { ...full('/usr'), isRollback: true }, null],
])('a host objects only to what it cannot do (%#)', (action, given, code) => {
  const { effect, why } = checkVetoes(contextOf(action, given));
  expect(effect === 'deny' ? why.code : null).toBe(code);
});

test('a full disk does not hold back an undo', () => {
  expect(hostVeto({ ...contextOf(patch('zip'), full('/usr')), purpose: 'undo' })).toBeNull();
});

const denied = (code: string) => [{ name: 'patching', effect: 'deny', code: 'GUARD_PATCH_PLAN', why: { code } }];
const [restarts, reboots] = ['restartServices: true', 'rebootWhenDue: true'];
const due = { reboot: 'due' } as const;
const asks = [{ name: 'patching.kernel', effect: 'ask', code: 'GUARD_PATCH_ASK', why: statement('kernel-asks') }];

test.each<[ActionSpec, Given, object[]]>([
  [restart, { host: { restartsServices: true }, patching: restarts }, []],
  [restart, { host: { restartsServices: true }, patching: reboots }, denied('restart-not-opted-in')],
  [restart, { host: {}, patching: restarts }, denied('not-in-rollout')],
  [restart, { host: { restartsServices: true, nodeId: 'node-1' }, patching: restarts }, denied('not-in-rollout')],
  [restart, { patching: restarts }, [{ why: statement('not-in-rollout', { host: nodeId }) }]],
  [reboot, {}, []],
  [reboot, { host: {} }, []],
  [reboot, { host: due }, denied('reboot-not-opted-in')],
  [reboot, { host: due, patching: restarts }, denied('reboot-not-opted-in')],
  [reboot, { host: due, isRollback: true }, []],
  [patch('zip'), { host: due }, []],
  [reboot, { host: due, patching: reboots }, []],
  [reboot, { host: due, patching: reboots, packages: { hasNewKernel: true } }, asks],
])('other restarts and due reboots need their key in the policy (%#)', (action, given, checks) => {
  expect(checkPatchingOptIns(contextOf(action, given))).toMatchObject(checks);
});

test('a policy without patching allows no restart of other services', () => {
  expect(checkPatching(contextOf(restart, {}))).toMatchObject(denied('restart-not-opted-in'));
});
