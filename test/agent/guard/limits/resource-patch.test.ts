import { expect, test } from 'vitest';
import { decideVerdictWithoutHints } from '../../../../agent/guard/decide.ts';
import { disruptionOf } from '../../../../agent/guard/disruption.ts';
import { owningTeamOf } from '../../../../agent/monitor/domains.ts';
import { patchPlanParts } from '../../../../agent/plan/candidates/patch-plan.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import { actionOn, type GuardCase, guardInputFor, noonMs, priorAction, testCluster, testStep } from '../fixture.ts';
import { patchOfWorkload, patchParamsWith, policyGranting } from '../patch-action.ts';
import { reference, revertWith } from '../state-after/cluster.ts';

const policy = policyGranting('resource.patch');

const verdictOn = (action: ActionSpec, more: GuardCase = {}) =>
  decideVerdictWithoutHints(guardInputFor({ actions: [action], policy, ...more }));
const denialsOf = (...given: Parameters<typeof verdictOn>) =>
  verdictOn(...given).checks.flatMap(({ effect, name }) => (effect === 'deny' ? name : []));
const patch = patchOfWorkload('worker');

test.each(['propose', 'guarded', 'autonomous'] as const)(
  'in mode %s, a patch asks although its rule says auto',
  (mode) => {
    expect(verdictOn(patch, { mode }).effect).toBe('ask');
  },
);

test('no wildcard grants a patch', () => {
  expect(denialsOf(patch, { policy: policyGranting('*') })).toEqual(['default']);
});

test.each([
  ['cpu', { cpuCores: 2 }, { cpuCores: 2.001 }],
  ['memory', { memoryBytes: 2 ** 30 }, { memoryBytes: 2 ** 30 + 1 }],
  ['storage', { storageBytes: 2 ** 31 }, { storageBytes: 2 ** 31 + 1 }],
  ['replicas', { autoscaler: { raisedTo: 50, ceiling: 99 } }, { autoscaler: { raisedTo: 51, ceiling: 51 } }],
  ['taints', { taints: ['spot'] }, { taints: ['spot', 'gpu'] }],
])('the bound on %s lets %j through, and denies %j', (key, within, beyond) => {
  const asking = (more: object) =>
    patchOfWorkload('worker', { demands: { ...patchParamsWith().patch.demands, ...more } });
  expect([within, beyond].map((one) => denialsOf(asking(one)))).toEqual([[], [`limits.resourcePatch.${key}`]]);
});

test('the old values are written only as an undo, which neither references nor keepHealthy block', () => {
  const back = patchOfWorkload('worker', { dangling: [reference], dataVolumes: ['data'] }, 'before');
  expect(denialsOf(back)).toEqual(['limits.resourcePatch']);
  expect(
    denialsOf(back, {
      purpose: 'undo',
      policy: policyGranting('resource.patch', { keepHealthy: { worker: '100%' } }),
      plan: { steps: [testStep(patch, { undo: back })] },
    }),
  ).toEqual([]);
});

test.each([
  [{ dangling: [reference] }, 'deny', 'GUARD_DANGLING_REFERENCE'],
  [{ unchecked: [reference] }, 'ask', 'GUARD_STATE_UNKNOWN'],
  [{ dataVolumes: ['data'] }, 'ask', 'GUARD_OLDER_VERSION'],
])('a patch that leaves %j gets %s', (more, effect, code) => {
  expect(verdictOn(patchOfWorkload('worker', more)).checks).toContainEqual(expect.objectContaining({ effect, code }));
});

test('a workload that can spare no replica is patched only if it surges', () => {
  const strict = { policy: policyGranting('resource.patch', { keepHealthy: { worker: '100%' } }) };
  const surging = (id: string) => denialsOf(patchOfWorkload('worker', { surgeIds: [id] }), strict);
  expect([denialsOf(patch, strict), surging('gateway'), surging('worker')]).toEqual([
    ['limits.keepHealthy'],
    ['limits.keepHealthy'],
    [],
  ]);
});

test.each([
  [0, 'ask'],
  [1, 'deny'],
])("an operator's change %i ms after the plan was made gives %s", (afterMs, effect) => {
  const atMs = noonMs - 1_000;
  const history = [priorAction({ by: 'person', name: null, atMs: atMs + afterMs })];
  const { checks } = verdictOn(patch, { plan: { atMs }, facts: { history } });
  expect(checks.find(({ name }) => name === 'personChange')).toMatchObject({ effect });
});

test.each([{}, { patch: null }, { patch: { workloadIds: [], rolledIds: 'x' } }, { patch: {}, restore: 'after' }])(
  'the parameters %j are denied',
  (params) => {
    expect(verdictOn({ ...patch, params } as ActionSpec).effect).toBe('deny');
  },
);

test('a Service can be patched once it has been previewed, and belongs to its team', () => {
  const action = actionOn('resource.patch', 'Service/web', patchParamsWith());
  const patchTargets = [{ entity: action.target, domainId: 'shop', workloadIds: ['gateway'], affectedIds: [] }];
  const inventory = testCluster({ patchTargets });
  expect([verdictOn(action).effect, verdictOn(action, { facts: { inventory } }).effect]).toEqual(['deny', 'ask']);
  expect(owningTeamOf(action.target, { ...inventory, domains: [{ id: 'shop' } as never] })?.id).toBe('shop');
});

test('reverting a scale-out removes instances only if it got any', () => {
  const { workloads, instances } = testCluster();
  const running = instances.filter(({ workloadId }) => workloadId === 'worker').length;
  const removed = (before: number) => {
    const { action, revertibleChanges } = revertWith({}, { scales: { workloadId: 'worker', before, after: 20 } });
    const inventory = testCluster({ revertibleChanges, workloads: workloads.map((one) => ({ ...one, desired: 20 })) });
    return disruptionOf(action, inventory).anyOf !== null;
  };
  expect([removed(running), removed(running - 1)]).toEqual([false, true]);
});

test('patches use up the change budget', () => {
  const tight = policyGranting('resource.patch', { changeBudget: { perCluster: '1 per 1h' } });
  const history = [priorAction({ name: 'resource.patch', target: { kind: 'workload', id: 'gateway' } })];
  const failed = (facts: object) =>
    verdictOn(patch, { policy: tight, facts }).checks.some(({ ok, name }) => !ok && name.includes('changeBudget'));
  expect([failed({}), failed({ history })]).toEqual([false, true]);
});

test.each([
  ['spec.template.spec.containers[name=app].env[name=PGDATA].value', ['broker']],
  ['data["server.properties"]', ['broker']],
  ['spec.template.spec.containers[name=app].resources.limits.cpu', undefined],
])('a patch of %s names the risk to the data of %j', (field, ids) => {
  const params = patchParamsWith({ diff: [{ field, before: null, after: '"1"' }], workloadIds: ['worker', 'broker'] });
  const preview = { ...params, target: patch.target, rehearsal: { findings: [] } };
  expect(patchPlanParts(preview as never, testCluster(), []).steps[0]?.action.params.patch.dataHolderIds).toEqual(ids);
});
