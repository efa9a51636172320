import { describe, expect, test } from 'vitest';
import { checkFailureStorm, checkInventoryCollapse } from '../../../../agent/guard/limits/safety-checks.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { NodeGroup } from '../../../../model/capacity/node-group.ts';
import type { Instance } from '../../../../model/inventory.ts';
import { statement } from '../../../../model/statement.ts';
import { guardContextFor, passing } from '../expected-checks.ts';
import { actionOn, policyWith, testCluster, testInstance } from '../fixture.ts';
import { clusterWith } from '../state-after/cluster.ts';

/** What the storm limit measures for a restart of the unready broker-1, while two workers have stalled. */
function measured(outOfSync: string, more: readonly Instance[] = []) {
  const { instances, replicaGroups } = testCluster();
  const inventory = testCluster({
    instances: [...instances.map((one) => ({ ...one, ready: one.id !== 'broker-1' })), ...more],
    replicaGroups: replicaGroups.map((group) => ({
      ...group,
      members: group.members
        .filter(({ instanceId }) => outOfSync === 'broker-1' || instanceId !== 'broker-1')
        .map((one) => ({ ...one, inSync: one.instanceId !== outOfSync })),
    })),
  });
  const facts = { inventory, unhealthyInstances: new Set(['broker-1', 'worker-1', 'worker-2']) };
  return checkFailureStorm(guardContextFor({ actions: [actionOn('instance.restart', 'broker-1')], facts })).why.values;
}

test('stalled consumers are left out of a storm only if their group lacks the very instance that restarts', () => {
  expect([measured('broker-1'), measured('broker-2')]).toMatchObject([{ unhealthy: 1 }, { unhealthy: 3 }]);
});

test("a data engine's own list of members does not dilute the unhealthy share", () => {
  expect(measured('broker-2', [testInstance('member', 'broker', 'node-1', { engineOwned: true })])).toMatchObject({
    ratio: 0.3,
  });
});

describe('in a storm after the loss of node-4', () => {
  const policy = policyWith({
    storm: '{ unhealthyOver: 10%, atLeast: 2, allowScaleOut: true, allowReschedule: true }',
  });
  const nodeGroups = [{ id: 'pool', control: { by: 'agent' }, desired: 1, members: [] }] as unknown as NodeGroup[];
  const numbers = statement('storm-measured', {
    unhealthy: 2,
    ratio: 0.2,
    workloads: 2,
    overRatio: 0.1,
    atLeast: 2,
    workloadsMin: 2,
  });
  const grow = (to: number) => actionOn('node-group.grow', 'pool', { to });
  const scale = (id: string, to = 7) => actionOn('workload.scale', id, { to });
  const drain = (id: string) => actionOn('node.drain', id);
  function checkOf(
    actions: ActionSpec[],
    first: Partial<Instance> = {
      state: 'pending',
      nodeId: null,
      pending: { reason: 'unschedulable', detail: 'no room' },
    },
  ) {
    const inventory = clusterWith({ 'node-4': { state: 'not-ready' }, 'worker-1': first }, { nodeGroups });
    return checkFailureStorm(
      guardContextFor({
        policy,
        actions,
        facts: { inventory, unhealthyInstances: new Set(['worker-4', 'gateway-1']) },
      }),
    );
  }

  test.each([
    [grow(2), 'storm-scale-out'],
    [scale('worker'), 'storm-scale-out'],
    [drain('node-4'), 'storm-of-one-domain'],
  ] as const)('%j passes as %s, but only alone', (action, code) => {
    expect(checkOf([action])).toEqual(passing('limits.storm', statement(code, { why: numbers })));
    expect(checkOf([action, drain('node-5')]).code).toBe('GUARD_STORM');
  });

  test.each([
    grow(1),
    scale('worker', 5),
    scale('gone'),
    actionOn('node.reboot', 'node-4'),
    actionOn('workload.keep-warm', 'worker', { to: 9 }),
  ])('%j replaces nothing', (action) => {
    expect(checkOf([action]).code).toBe('GUARD_STORM');
  });

  test('nodes are added only for an instance that has none', () =>
    expect(checkOf([grow(2)], {}).code).toBe('GUARD_STORM'));
});

const restart = actionOn('instance.restart', 'broker-1');

test.each<[string, ActionSpec[], Record<string, Partial<Instance>>, number]>([
  ['is left out', [restart], {}, 1],
  ['counts if the plan does more', [restart, actionOn('node.cordon', 'node-4')], {}, 2],
  ['counts if the broker is not restarted', [actionOn('instance.isolate', 'broker-1')], {}, 2],
  ['counts if a job of that name is restarted', [actionOn('job.restart', 'broker-1')], {}, 2],
  ['counts if the broker is ready', [restart], { 'broker-1': {} }, 2],
  ['counts if it is paused', [restart], { 'worker-1': { state: 'paused' } }, 2],
  ['counts if it is not ready', [restart], { 'worker-1': { ready: false } }, 2],
  ['counts if it is a broker itself', [restart], { 'worker-1': { workloadId: 'broker' } }, 2],
])('a stalled consumer of a broker that is out of sync %s', (_, actions, changes, unhealthy) => {
  const replicaGroups = testCluster().replicaGroups.map((group) => ({
    ...group,
    members: group.members.map((one) => ({ ...one, inSync: one.instanceId !== 'broker-1' })),
  }));
  const facts = {
    inventory: clusterWith({ 'broker-1': { ready: false }, ...changes }, { replicaGroups }),
    unhealthyInstances: new Set(['broker-1', 'worker-1']),
  };
  expect(checkFailureStorm(guardContextFor({ actions, facts })).why.values).toMatchObject({ unhealthy });
});

test("without an orchestrator, a data engine's members are counted, and having none is no collapse", () => {
  const inventory = testCluster({ instances: [testInstance('member', 'broker', 'node-1', { engineOwned: true })] });
  expect(
    checkFailureStorm(guardContextFor({ facts: { inventory, unhealthyInstances: new Set(['member']) } })).why.values,
  ).toMatchObject({ ratio: 1 });
  expect(
    checkInventoryCollapse(
      guardContextFor({ facts: { inventory: testCluster({ instances: [] }), enginesStandAlone: true } }),
    ).ok,
  ).toBe(true);
});
