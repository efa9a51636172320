import { describe, expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import type { ClusterFacts } from '../../../agent/guard/facts.ts';
import { policyOfTeam } from '../../../agent/policy/domain-policy.ts';
import { compilePolicy } from '../../../agent/policy/policy-reader.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { RevertibleChange } from '../../../model/changes/revertible-change.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { noonMs, planFor, priorAction, testCluster, testFacts } from './fixture.ts';

const worker = { kind: 'workload', id: 'worker' } as const;
const named = (effect: string, when = 'true') =>
  `{ id: ${effect}, effect: ${effect}, actions: [change.revert], when: '${when}', why: t }`;

interface Case {
  readonly change?: Partial<RevertibleChange>;
  readonly rollouts?: number;
  readonly rules?: string;
  readonly head?: string;
  readonly inventory?: Partial<Inventory>;
  readonly facts?: Partial<ClusterFacts>;
  readonly isUndo?: true;
}

/** `EFFECT RULE` for reverting a pipeline's change of a ConfigMap that the workers read. */
function revertVerdict({ rules = named('auto'), head = '', isUndo, ...given }: Case): string {
  const change: RevertibleChange = {
    id: 'C-1',
    entity: { kind: 'resource', id: 'ConfigMap/shop/settings' },
    domainId: 'shop',
    atMs: noonMs - 60_000,
    mayBeManual: false,
    isOffered: true,
    triedAtMs: null,
    faultLasts: true,
    workloadIds: ['worker'],
    affectedIds: ['worker'],
    rolledIds: [],
    ...given.change,
  };
  const params = { changeId: 'C-1', restore: 'before', rollouts: given.rollouts ?? change.rolledIds.length } as const;
  const action: ActionSpec = { name: 'change.revert', target: change.entity, params };
  const inventory = testCluster({ revertibleChanges: [change], ...given.inventory });
  const approvers = 'people: { oncall: { users: ["unix:a"] } }\napproval: { from: [oncall] }';
  const read = compilePolicy(
    `version: 1\nname: t\nmode: autonomous\ntimezone: UTC\n${approvers}\n${head}\nrules: [${rules}]`,
    'p.yaml',
  );
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const plan = planFor([action], inventory);
  const undo = { ...action, params: { ...params, restore: 'after' } } as const;
  const { effect, rule } = decideVerdict({
    plan: { ...plan, steps: [{ ...plan.steps[0]!, undo, undoReason: null }] },
    purpose: isUndo ? 'undo' : 'apply',
    facts: testFacts({ inventory, ...given.facts }),
    policy: read.policy,
    mode: 'autonomous',
    nowMs: noonMs,
    approval: null,
    narrowed: (domain) => policyOfTeam(read.policy, domain),
  });
  return `${effect} ${rule}`;
}

const wildcard = (effect: string) => `{ id: all, effect: ${effect}, actions: ["*"], why: t }`;
const byOperator = (agoMs: number) => ({
  history: [priorAction({ by: 'person', name: null, target: worker, atMs: noonMs - agoMs })],
});
const manual = { entity: worker, mayBeManual: true };
const hold = (id: string) => ({
  holds: [
    {
      entity: { kind: 'workload', id } as const,
      untilMs: noonMs + 1,
      why: verbatimStatement('mine'),
      personId: 'unix:a',
    },
  ],
});
const team = (policy: string) => ({
  domains: [{ id: 'shop', team: 'shop', pager: null, channel: null, approvers: [], policy, slos: [] }],
});
const protectedPod = {
  objections: [{ by: 'kubernetes', code: 'DO_NOT_DISRUPT', instanceId: 'worker-1', of: worker, values: {} } as const],
};
const scales = (before: number, after: number) => ({ entity: worker, scales: { workloadId: 'worker', before, after } });

describe('change.revert', () => {
  test.each<[string, Case, string]>([
    ['a rule that names it', {}, 'auto auto'],
    ['an ask rule', { rules: named('ask') }, 'ask ask'],
    ['an existing auto wildcard', { rules: wildcard('auto') }, 'deny default'],
    ['an existing ask wildcard', { rules: wildcard('ask') }, 'deny default'],
    ['a wildcard of catalogue 3', { rules: wildcard('auto'), head: 'actionCatalogue: 3' }, 'auto all'],
    [
      'a deny rule about the workload that reads it',
      { rules: `${named('auto')}, ${named('deny', 'target.workload == "worker"')}` },
      'deny deny',
    ],
    ['a change that is no longer offered', { change: { isOffered: false } }, 'deny revertible'],
    ['an unknown object', { inventory: { revertibleChanges: [] } }, 'deny knownTargets'],
    ['more rollouts than were planned', { change: { rolledIds: ['worker'] }, rollouts: 0 }, 'deny revertible'],
    ['a recent manual change', { change: manual, facts: byOperator(60_000) }, 'ask recentChange'],
    ['a manual change exactly personQuiet ago', { change: { ...manual, atMs: noonMs - 600_000 } }, 'auto auto'],
    ['a later manual change of the workload', { change: manual, facts: byOperator(30_000) }, 'deny personChange'],
    ['a hold on a workload that reads it', { facts: hold('worker') }, 'deny holds'],
    ['a hold on another workload', { facts: hold('broker') }, 'auto auto'],
    [
      'a team that only observes',
      { change: { workloadIds: [] }, inventory: team('mode: observe') },
      'deny domain.shop.mode',
    ],
    ['a team without restrictions', { inventory: team('{}') }, 'auto auto'],
    ['a restart of a protected pod', { change: { rolledIds: ['worker'] }, inventory: protectedPod }, 'deny objections'],
    ['a protected pod that is not restarted', { inventory: protectedPod }, 'auto auto'],
    ['a restart of six replicas one by one', { change: { rolledIds: ['worker'] } }, 'auto auto'],
    ['a restart of the only healthy replica', { change: { rolledIds: ['gateway'] } }, 'deny limits.keepHealthy'],
    ['a return to more replicas', { change: scales(8, 6) }, 'auto auto'],
    ['a return to no replicas', { change: scales(0, 6) }, 'deny limits.keepHealthy'],
  ])('%s', (_, given, expected) => expect(revertVerdict(given)).toBe(expected));

  test('is undone although the change is no longer offered, but not by scaling healthy replicas to zero', () => {
    expect(revertVerdict({ isUndo: true, change: { isOffered: false } })).toMatch(/^auto/);
    expect(revertVerdict({ isUndo: true, change: { isOffered: false, ...scales(6, 0) } })).toBe(
      'deny limits.keepHealthy',
    );
  });
});
