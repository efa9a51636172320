import { expect, test } from 'vitest';
import { actionParameterError, actionParameterNames, actionValidationError } from '../../../agent/guard/parameters.ts';
import { type ActionName, type ActionSpec, actionCatalogue } from '../../../model/actions.ts';
import { statement } from '../../../model/statement.ts';
import { actionOn } from './fixture.ts';
import { patchParamsWith } from './patch-action.ts';
import { commandParamsWith, settingParamsWith } from './written-action.ts';

const change = (name: string, from = '1:2.0~rc1-1+deb12u1', to = '1:2.0-1') => ({ package: name, from, to });
const changes = (length: number) => ({ changes: Array.from({ length }, (_, index) => change(`lib${index}`)) });

const accepted: readonly (readonly [ActionName, object])[] = [
  ['instance.restart', { graceMs: 0 }],
  ['instance.stop', { graceMs: 3_600_000 }],
  ['workload.scale', { to: 0 }],
  ['workload.scale', { to: 10_000 }],
  ['workload.set-resources', { cpuCores: 1_024, memoryBytes: null }],
  ['workload.set-resources', { cpuCores: null, memoryBytes: 4 * 1024 ** 2 }],
  ['workload.set-resources', { cpuCores: null, memoryBytes: 64 * 1024 ** 4 }],
  ['workload.rollback', { toVersion: 'v'.repeat(253) }],
  ['replica.transfer-leader', { from: 'a', to: null }],
  ['queue.quarantine-message', { messageId: 'm' }],
  ['storage.reclaim', { pathId: 'p' }],
  ['traffic.shed', { ratio: 0 }],
  ['traffic.shed', { ratio: 1 }],
  ['person.page', { severity: 1, summary: 's' }],
  ['person.page', { severity: 4, summary: 's'.repeat(500) }],
  ...(['instance.start', 'instance.reconnect-network', 'node.cordon', 'node.uncordon', 'node.park'] as const).map(
    (name) => [name, {}] as const,
  ),
  ...(['node.unpark', 'replica.rebalance', 'queue.pause-consumer', 'queue.resume-consumer'] as const).map(
    (name) => [name, {}] as const,
  ),
  ['workload.keep-warm', { to: 0 }],
  ['node-group.grow', { to: 10_000 }],
  ['node-group.set-floor', { to: 0 }],
  ['node-group.reserve', { nodes: 0 }],
  ...(['node-group.remove-node', 'node-group.park-node', 'node-group.unpark-node'] as const).map(
    (name) => [name, { member: 'i-1' }] as const,
  ),
  ['workload.set-autoscaler', { floor: 1, ceiling: 1 }],
  ['storage.enlarge', { volumeId: 'v', bytes: 2 ** 30 }],
  ['traffic.limit-client', { clientId: 'c', bytesPerS: null }],
  ['job.rescale', { parallelism: 1 }],
  ['job.enlarge', { memoryBytes: 4 * 1024 ** 2 }],
  ['job.move', { queue: 'q' }],
  ['queue.extend-retention', { topic: 't', setting: 'retention.ms', limit: 1 }],
  ['queue.restore-retention', { topic: 't' }],
  ['replica.raise-throttle', {}],
  ['replica.restore-throttle', {}],
  ['job.restart-tasks', {}],
  ['node.fetch-packages', { changes: [change('libstdc++6:i386')] }],
  ['node.patch', changes(500)],
  ['node.restart-services', { ifStale: 'a.service b@1.service', ifDown: null }],
  ['evidence.save-host', {}],
  ['evidence.save-pod', {}],
  ['traffic.block-address', { addresses: ['2001:db8::9'], forMs: 1_000 }],
  ['traffic.block-destination', { addresses: ['2001:db8::9'], forMs: 1_000 }],
  ['traffic.unblock-address', { addresses: ['192.0.2.9'] }],
  ['instance.throttle', { unit: 'a@b\\x2dc.service', cpuCores: 0.01 }],
  ['instance.unthrottle', { unit: 'run-1.scope' }],
  ['instance.isolate', {}],
  ['instance.unisolate', {}],
  ['account.lock', { account: 'a' }],
  ['account.unlock', { account: 'a' }],
  ['resource.patch', patchParamsWith()],
  ['command.run', commandParamsWith({ script: 'x'.repeat(600) })],
  ['setting.change', settingParamsWith({ diff: Array(20).fill('+x') })],
  ['change.revert', { changeId: 'C-1', restore: 'after', rollouts: 0 }],
  ...(['workload.restart', 'workload.pause-rollout', 'workload.resume-rollout'] as const).map(
    (name) => [name, {}] as const,
  ),
  ...(['instance.drain', 'instance.undrain', 'instance.decommission', 'replica.elect-preferred'] as const).map(
    (name) => [name, {}] as const,
  ),
  ...(['job.restart', 'job.stop', 'job.restore', 'job.kill'] as const).map((name) => [name, {}] as const),
  ...(['node.drain', 'node.reboot'] as const).map((name) => [name, { graceMs: 1 }] as const),
];

test('every action in the catalogue accepts parameters up to their bounds', () => {
  for (const [name, params] of accepted)
    expect([name, actionValidationError(actionOn(name, 'x', params))]).toEqual([name, null]);
  expect(new Set(accepted.map(([name]) => name))).toEqual(new Set(Object.keys(actionCatalogue)));
});

test.each<[ActionName, object, string, string]>([
  ['instance.restart', { graceMs: -1 }, 'graceMs', 'Too small: expected number to be >=0'],
  ['node.drain', { graceMs: 3_600_001 }, 'graceMs', 'Too big: expected number to be <=3600000'],
  ['node.reboot', { graceMs: 1.5 }, 'graceMs', 'Invalid input: expected int, received number'],
  ['workload.scale', { to: 10_001 }, 'to', 'Too big: expected number to be <=10000'],
  ['workload.scale', { to: -1 }, 'to', 'Too small: expected number to be >=0'],
  ['workload.set-resources', { cpuCores: null, memoryBytes: null }, '', 'changes nothing'],
  ['workload.set-resources', { cpuCores: 0, memoryBytes: null }, 'cpuCores', 'Too small: expected number to be >0'],
  [
    'workload.set-resources',
    { cpuCores: 1_025, memoryBytes: null },
    'cpuCores',
    'Too big: expected number to be <=1024',
  ],
  [
    'workload.set-resources',
    { cpuCores: null, memoryBytes: 4 * 1024 ** 2 - 1 },
    'memoryBytes',
    'Too small: expected number to be >=4194304',
  ],
  [
    'workload.set-resources',
    { cpuCores: null, memoryBytes: 64 * 1024 ** 4 + 1 },
    'memoryBytes',
    'Too big: expected number to be <=70368744177664',
  ],
  ['workload.rollback', { toVersion: '' }, 'toVersion', 'Too small: expected string to have >=1 characters'],
  [
    'workload.rollback',
    { toVersion: 'v'.repeat(254) },
    'toVersion',
    'Too big: expected string to have <=253 characters',
  ],
  ['replica.transfer-leader', { from: null, to: null }, 'from', 'Invalid input: expected string, received null'],
  ['traffic.shed', { ratio: 1.01 }, 'ratio', 'Too big: expected number to be <=1'],
  ['traffic.shed', { ratio: -0.01 }, 'ratio', 'Too small: expected number to be >=0'],
  ['person.page', { severity: 0, summary: 's' }, 'severity', 'Too small: expected number to be >=1'],
  ['person.page', { severity: 5, summary: 's' }, 'severity', 'Too big: expected number to be <=4'],
  ['person.page', { severity: 1, summary: '' }, 'summary', 'Too small: expected string to have >=1 characters'],
  [
    'person.page',
    { severity: 1, summary: 's'.repeat(501) },
    'summary',
    'Too big: expected string to have <=500 characters',
  ],
  ['job.stop', { force: true }, '', 'Unrecognized key: "force"'],
])('%s with %o is refused with a message', (name, params, parameter, detail) => {
  expect(actionValidationError(actionOn(name, 'x', params))).toEqual(
    statement('parameter-invalid', { action: name, parameter, detail }),
  );
});

test.each<[string, object]>([
  ['no package', changes(0)],
  ['too many packages', changes(501)],
  ['an option as a name', { changes: [change('--purge')] }],
  ['a path as a name', { changes: [change('/tmp/x.deb')] }],
  ['shell text as a version', { changes: [change('shop', '1.0', '1.1; id')] }],
  ['a package twice', { changes: [change('shop'), change('shop')] }],
  ['the same version twice', { changes: [change('shop', '1', '1')] }],
])('node.patch with %s is refused', (_what, params) => {
  expect(actionValidationError(actionOn('node.patch', 'x', params))?.code).toBe('parameter-invalid');
});

test('an unknown action, and a target of the wrong kind or without an id, are refused with a message', () => {
  const stranger = { name: 'shell.exec', target: { kind: 'instance', id: 'x' }, params: {} } as unknown as ActionSpec;
  expect(actionValidationError(stranger)).toEqual(statement('not-in-catalogue', { action: 'shell.exec' }));
  const restart = actionOn('instance.restart', 'x');
  const aimed = (target: object) => actionValidationError({ ...restart, target } as ActionSpec);
  const invalid = (detail: RegExp) => statement('target-invalid', { detail: expect.stringMatching(detail) });
  expect(aimed({ kind: 'node', id: 'x' })).toEqual(
    statement('target-of-other-kind', { action: 'instance.restart', takes: 'instance', given: 'node' }),
  );
  expect(aimed({ kind: 'instance', id: '' })).toEqual(invalid(/^Too small/));
  expect(aimed({ kind: 'ship', id: 'x' })).toEqual(invalid(/^Invalid option/));
  expect(aimed({ kind: 'instance', id: 'x', also: 1 })).toEqual(invalid(/^Unrecognized key/));
});

test('parameters can be listed and checked one by one', () => {
  expect(actionParameterNames('instance.stop')).toEqual(['graceMs']);
  expect([0, -1].map((ms) => actionParameterError('instance.stop', 'graceMs', ms))).toEqual([
    null,
    expect.stringContaining('0'),
  ]);
});
