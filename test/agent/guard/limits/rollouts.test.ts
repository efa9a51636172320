import { expect, test } from 'vitest';
import { decideVerdict } from '../../../../agent/guard/decide.ts';
import type { WorkloadPace } from '../../../../model/cluster/rollout-pace.ts';
import type { Workload } from '../../../../model/inventory.ts';
import { renderStatement } from '../../../../model/messages/render-statement.ts';
import { workloadNeedingDowntime } from '../../../../model/plans/downtime-hint.ts';
import {
  actionOn,
  type GuardCase,
  guardInputFor,
  openPolicyText,
  policyOf,
  testApproval,
  testCluster,
  testStep,
  verdictFor,
} from '../fixture.ts';

const withLimits = (limits = '') =>
  policyOf(
    openPolicyText.replace(/limits:.*rules:/s, `limits: { ${limits} }\nrules:`).replace('"*"', '"*", workload.restart'),
  );

function factsWith(more: Partial<Workload>) {
  return {
    inventory: testCluster({ workloads: testCluster().workloads.map((workload) => ({ ...workload, ...more })) }),
  };
}

function rollOut(pace: Partial<WorkloadPace>, limits = '', more: GuardCase = {}) {
  const facts = {
    ...factsWith({ pace: { atOnce: 3, slowest: 0, setting: 'maxUnavailable: 50%', ...pace } }),
    ...more.facts,
  };
  const actions = [actionOn('workload.restart', 'worker')];
  return decideVerdict(guardInputFor({ actions, policy: withLimits(limits), ...more, facts }));
}

const budget = (allows: number) => ({ budget: { name: 'PDB web', allows } });

test.each([
  [{}, '', 'auto', undefined],
  [{ atOnce: 6 }, '', 'auto', 3],
  [{}, 'keepHealthy: { worker: 4 }', 'auto', 2],
  [{}, 'capacityAtOnce: 20%', 'auto', 1],
  [{}, 'keepHealthy: { worker: 6 }', 'ask', 0],
  [budget(1), '', 'auto', 1],
  [budget(0), '', 'auto', 0],
  [{ isQuotaFull: true as const, ...budget(0) }, '', 'deny', 1],
  [{ slowest: 3, ...budget(3) }, '', 'auto', undefined],
  [{ slowest: 3, ...budget(2) }, '', 'deny', undefined],
  [{ slowest: 3 }, 'capacityAtOnce: 40%', 'deny', undefined],
  [{ atOnce: 1, slowest: 1, dropped: 2 }, '', 'ask', undefined],
  [{ atOnce: 1, slowest: 1, dropped: 3 }, '', 'deny', undefined],
])('a rollout of six at the pace %j under the limits {%s} is %s, slowed to %s', (pace, limits, ...expected) => {
  const { effect, unavailableMax } = rollOut(pace, limits);
  expect([effect, unavailableMax]).toEqual(expected);
});

test('a denial names the true number and the setting', () => {
  expect(renderStatement(rollOut({ slowest: 3 }, 'keepHealthy: { worker: 4 }').why)).toMatch(
    /3 healthy would remain.*maxUnavailable: 50% takes 3 at once/,
  );
});

test.each([
  [3, 'auto', /^/],
  [1, 'deny', /no room/],
])('with room for %i times its instances, a rollout that may take none is %s', (factor, effect, why) => {
  const { inventory } = factsWith({ pace: { atOnce: 1, slowest: 0, setting: 'maxUnavailable: 25%', ...budget(0) } });
  const instances = inventory.instances.map((pod) => ({
    ...pod,
    placement: { namespace: 'a', requests: { pods: 1 } },
  }));
  const nodes = inventory.nodes.map((node) => {
    const pods = factor * instances.filter(({ nodeId }) => nodeId === node.id).length;
    return { ...node, scheduling: { name: node.id, allocatable: { pods }, taints: [] } };
  });
  const verdict = rollOut({}, '', { facts: { inventory: { ...inventory, instances, nodes } } });
  expect([verdict.effect, renderStatement(verdict.why)]).toEqual([effect, expect.stringMatching(why)]);
});

test('workloads that share a budget are denied with its true number', () => {
  const actions = ['worker', 'broker'].map((id) => actionOn('workload.restart', id));
  const { checks } = rollOut({ atOnce: 1, slowest: 1, ...budget(1) }, '', { actions });
  expect(checks.map(({ why }) => renderStatement(why)).join()).toMatch(/PDB web allows 1;.*share that budget/);
});

test('the pace holds the limits of the platform, and spares instances that only look unhealthy', () => {
  const platform = { ...withLimits('keepHealthy: { worker: 5 }'), named: ['keepHealthy'] };
  expect(rollOut({}, '', { platform })).toMatchObject({ effect: 'auto', unavailableMax: 1 });
  const all = new Set(testCluster().instances.map(({ id }) => id));
  expect(rollOut({ atOnce: 6 }, '', { facts: { unhealthyInstances: all, stalledInstances: all } }).unavailableMax).toBe(
    3,
  );
});

test('the only replica is rolled back after an approval, if the policy allows its downtime', () => {
  const rollback = actionOn('workload.rollback', 'gateway', { toVersion: 'v0' });
  const effectOf = (more: GuardCase) =>
    verdictFor({ actions: [rollback], policy: withLimits('allowDowntime: [gateway]'), ...more }).split(' ')[0];
  const undo = {
    purpose: 'undo',
    plan: { steps: [testStep(rollback, { undo: rollback, undoReason: null })] },
  } as const;
  const approval = testApproval();
  expect([{}, { approval }, { ...undo, approval }].map(effectOf)).toEqual(['ask', 'auto', 'auto']);
  const refused: GuardCase[] = [
    { policy: withLimits() },
    { policy: withLimits('allowDowntime: [worker]') },
    { facts: factsWith({ isDataStore: true }), plan: { trust: 'pushed' } },
    { actions: [actionOn('instance.stop', 'gateway-1')] },
    { ...undo, approval: null },
  ];
  for (const more of refused) expect(effectOf({ approval, ...more })).toBe('deny');
  expect(effectOf({ actions: [actionOn('instance.restart', 'gateway-1')] })).toBe('ask');
  expect(effectOf({ facts: factsWith({ dataVolumes: ['data'] }), plan: { kind: 'proposal' } })).toBe('ask');
  const { checks } = decideVerdict(guardInputFor({ actions: [rollback], policy: withLimits() }));
  expect(checks.map(({ why }) => renderStatement(why)).join()).toContain('limits.allowDowntime: [gateway]');
  expect(checks.map(({ why }) => workloadNeedingDowntime(why))).toContain('gateway');
  expect(workloadNeedingDowntime({ code: 'quoted', values: { text: 'never set limits.allowDowntime' } })).toBeNull();
});

test.each([
  actionOn('workload.restart', 'gateway'),
  actionOn('workload.set-resources', 'gateway', { cpuCores: 2, memoryBytes: null }),
])('$name may take an only replica, but only with allowDowntime', (action) => {
  const policy = withLimits('allowDowntime: ["*"]');
  const cases = [{ policy }, { policy: withLimits() }, { policy, facts: factsWith({ isDataStore: true }) }];
  expect(cases.map((more) => verdictFor({ actions: [action], ...more }).split(' ')[0])).toEqual(['ask', 'deny', 'ask']);
});

test('restarts in turn run after an approval if each step holds the limits', () => {
  const actions = [1, 2, 3, 4].map((n) => actionOn('instance.restart', `worker-${n}`));
  const effectOf = (more: GuardCase) =>
    verdictFor({
      actions,
      plan: { inTurn: true },
      policy: withLimits(),
      approval: testApproval(),
      ...more,
    }).split(' ')[0];
  expect([{ approval: null }, {}, { stepIds: ['s3'] }].map(effectOf)).toEqual(['ask', 'auto', 'auto']);
  const refused: GuardCase[] = [
    { policy: withLimits('keepHealthy: { worker: 6 }') },
    { plan: {} },
    { actions: [...actions, actionOn('instance.stop', 'worker-5')] },
    { actions: [1, 2].map((n) => actionOn('instance.restart', `broker-${n}`)) },
  ];
  for (const more of refused) expect(effectOf(more)).toBe('deny');
});

test('a sequence over two workloads asks only if each step may', () => {
  const actions = ['worker-1', 'gateway-1'].map((id) => actionOn('instance.restart', id));
  const effectUnder = (limits: string) =>
    verdictFor({ actions, plan: { inTurn: true }, policy: withLimits(limits) }).split(' ')[0];
  expect(['allowDowntime: [worker]', 'allowDowntime: [gateway]'].map(effectUnder)).toEqual(['deny', 'ask']);
});

test('a parameter of the wrong type is denied as such', () => {
  const actions = [actionOn('node.restart-services', 'node-1', { ifStale: 7, ifDown: null })];
  expect(verdictFor({ actions })).toBe('deny parameters');
});

test.each([
  ['an application with a volume', 'failing-service', {}, false],
  ['a store that fails', 'failing-service', { isDataStore: true }, true],
  ['a store that hangs', 'unresponsive-service', { isDataStore: true }, false],
  ['an in-memory store that hangs', 'unresponsive-service', { isDataStore: true, keepsDataInMemory: true }, true],
] as const)('the restart of %s as an only replica asks', (_, kind, more, warnsOfData) => {
  const { effect, checks } = decideVerdict(
    guardInputFor({
      actions: [actionOn('workload.restart', 'gateway')],
      policy: withLimits('allowDowntime: ["*"]'),
      facts: factsWith({ dataVolumes: ['data'], ...more }),
      plan: { cause: { kind, entity: { kind: 'workload', id: 'gateway' }, confidence: 0.9, signals: 1 } },
    }),
  );
  expect([effect, checks.some(({ name }) => name === 'stateAfter.dataStore.gateway')]).toEqual(['ask', warnsOfData]);
});
