import { expect, test } from 'vitest';
import { decideVerdict } from '../../../../agent/guard/decide.ts';
import { buildGuardContext } from '../../../../agent/guard/guard-input.ts';
import { checkPlannedCapacity, isPlannedScaleToZero } from '../../../../agent/guard/limits/capacity-policy.ts';
import type { ActionHistoryEntry } from '../../../../agent/knowledge/track-record.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { NodeGroup } from '../../../../model/capacity/node-group.ts';
import { statement } from '../../../../model/statement.ts';
import { hourMs } from '../../../../model/time.ts';
import { denying, guardContextFor } from '../expected-checks.ts';
import { actionOn, type GuardCase, guardInputFor, noonMs, policyWith, priorAction, testCluster } from '../fixture.ts';

const base = testCluster();
const inventory = testCluster({
  workloads: base.workloads.map((one) => ({ ...one, autoscaler: { floor: 2, ceiling: 12 } as never })),
  jobs: base.jobs.map((one) => ({ ...one, parallelism: 10 })),
});
const bounded = 'capacity: { mode: act, changesPerHour: 1, floor: 4, ceiling: 8 }';
const scale = (to: number) => actionOn('workload.scale', 'worker', { to });
const autoscale = (floor: number, ceiling: number) => actionOn('workload.set-autoscaler', 'worker', { floor, ceiling });

function reasonFor(action: ActionSpec, capacity = bounded, history: ActionHistoryEntry[] = []) {
  const policy = policyWith({}, capacity);
  const input = guardInputFor({ actions: [action], policy, plan: { kind: 'capacity' }, facts: { inventory, history } });
  const { why, effect, code } = decideVerdict(input).checks.find(({ name }) => name === 'capacity')!;
  expect([effect, code]).toEqual(why.code === 'within-capacity' ? ['auto', null] : ['deny', 'GUARD_CAPACITY_PLAN']);
  return why.code;
}

test.each([
  [scale(3), 'below-floor'],
  [scale(4), 'within-capacity'],
  [scale(8), 'within-capacity'],
  [scale(9), 'above-ceiling'],
  [autoscale(2, 12), 'within-capacity'],
  [autoscale(1, 12), 'below-floor'],
  [autoscale(2, 13), 'above-ceiling'],
  [actionOn('job.rescale', 'job-1', { parallelism: 10 }), 'within-capacity'],
  [actionOn('job.rescale', 'job-1', { parallelism: 11 }), 'above-ceiling'],
])('a count stays within its bounds, or gets no worse: %j is %s', (action, reason) => {
  expect(reasonFor(action)).toBe(reason);
});

test('a planned change needs a policy that still acts', () => {
  expect(reasonFor(scale(7), '')).toBe('capacity-not-planned');
  expect(reasonFor(scale(7), 'capacity: { mode: recommend }')).toBe('only-recommends');
});

test.each<[ActionSpec, Partial<ActionHistoryEntry>, string]>([
  [scale(5), {}, 'planned-too-often'],
  [actionOn('node.drain', 'node-4'), {}, 'planned-too-often'],
  [actionOn('node.uncordon', 'node-4'), {}, 'within-capacity'],
  [scale(6), {}, 'within-capacity'],
  [scale(5), { atMs: noonMs - hourMs }, 'within-capacity'],
  [scale(5), { decisionId: 'D-1' }, 'within-capacity'],
  [scale(5), { cause: 'load-surge' }, 'within-capacity'],
  [scale(5), { target: { kind: 'workload', id: 'gateway' } }, 'within-capacity'],
])('only taking capacity is paced: %j after a change with %j is %s', (action, more, reason) => {
  expect(reasonFor(action, bounded, [priorAction({ target: action.target, ...more })])).toBe(reason);
});

const keeping = (keepHealthy: string, capacity = 'capacity: { floor: 0 }') => ({
  policy: policyWith({ keepHealthy }, capacity),
});

test.each<[string, boolean, GuardCase]>([
  ['a floor of 0', true, {}],
  ['a healthy share', true, keeping('{ gateway: 50% }')],
  ['a healthy count of 0', true, keeping('{ gateway: 0 }')],
  ['a healthy count of 1', false, keeping('{ gateway: 1 }')],
  ['a floor of 1', false, keeping('{}', 'capacity: { floor: 1 }')],
  ['no capacity planning', false, keeping('{}', '')],
  ['a remediation', false, { plan: {} }],
  ['several replicas', false, { actions: [scale(0)] }],
  ['another action', false, { actions: [actionOn('workload.keep-warm', 'gateway')] }],
])('with %s, the last replica may go: %s', (_what, expected, more) => {
  const actions = [actionOn('workload.scale', 'gateway', { to: 0 })];
  const input = guardInputFor({ ...keeping('{}'), actions, plan: { kind: 'capacity' }, ...more });
  expect(isPlannedScaleToZero(buildGuardContext({ ...input, suppose: null }))).toBe(expected);
});

test.each([
  [scale(3), statement('below-floor', { to: 3, floor: 4 })],
  [autoscale(4, 9), statement('above-ceiling', { to: 9, ceiling: 8 })],
  [actionOn('workload.scale', 'gone', { to: 9 }), statement('above-ceiling', { to: 9, ceiling: 8 })],
  [actionOn('job.rescale', 'gone', { parallelism: 9 }), statement('above-ceiling', { to: 9, ceiling: 8 })],
  [scale(5), statement('planned-too-often', { changes: 1 })],
  [actionOn('workload.keep-warm', 'worker'), statement('warm-up-not-planned')],
])('the denial of %j gives its numbers, also if the earlier count is unknown', (action, why) => {
  const facts = { history: [priorAction({ target: action.target })] };
  const context = guardContextFor({ actions: [scale(7), action], policy: policyWith({}, bounded), facts });
  expect(checkPlannedCapacity(context)).toEqual([denying('capacity', 'GUARD_CAPACITY_PLAN', why)]);
});

test.each([
  ['capacity', 'within-capacity'],
  ['node-scale-in', 'only-recommends'],
] as const)('a %s plan on a node whose group is not planned is %s', (kind, code) => {
  const nodeGroups = [
    { id: 'pool', control: { by: 'agent' }, members: [{ id: 'i-4', nodeId: 'node-4' }] },
  ] as unknown as NodeGroup[];
  const context = guardContextFor({
    actions: [actionOn('node.drain', 'node-4')],
    plan: { kind },
    policy: policyWith({}, bounded),
    facts: { inventory: testCluster({ nodeGroups }) },
  });
  expect(checkPlannedCapacity(context)).toMatchObject([{ why: { code } }]);
});

test('a plan scales to zero only if each of its steps does', () => {
  const actions = ['gateway', 'gone'].map((id) => actionOn('workload.scale', id, { to: 0 }));
  expect(isPlannedScaleToZero(guardContextFor({ ...keeping('{}'), actions, plan: { kind: 'capacity' } }))).toBe(false);
});
