import { describe, expect, test } from 'vitest';
import { checkFailureDomain, checkKeepHealthy, checkTargetsAtOnce } from '../../../../agent/guard/limits/disruption.ts';
import { checkTerminating } from '../../../../agent/guard/limits/interruptions.ts';
import { checkNoOverlappingPlan } from '../../../../agent/guard/limits/safety-checks.ts';
import { inFlightPlansInScope } from '../../../../agent/guard/limits/scope.ts';
import { replicasAddedBeforeDrain } from '../../../../agent/guard/limits/surge.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { Plan } from '../../../../model/plan.ts';
import { statement } from '../../../../model/statement.ts';
import { denying, guardContextFor } from '../expected-checks.ts';
import {
  actionOn,
  type GuardCase,
  noonMs,
  planFor,
  policyWith,
  testCluster,
  testInstance,
  testStep,
} from '../fixture.ts';
import { clusterWith } from '../state-after/cluster.ts';

const restart = (id: string) => actionOn('instance.restart', id);
const other = (action: ActionSpec, more: Partial<Plan> = {}) =>
  planFor([action], testCluster(), { decisionId: 'D-2', ...more });

test('a host that is being patched counts as one target, with all its units', () => {
  const host = { kind: 'patch', cause: { ...planFor([]).cause, entity: { kind: 'node', id: 'node-1' } } } as const;
  const steps = ['worker-1', 'broker-1'].map((id) => testStep(restart(id)));
  const context = guardContextFor({
    actions: [restart('worker-2')],
    facts: { inFlight: [other(restart('worker-1'), { ...host, steps })] },
  });
  expect(checkTargetsAtOnce(context).why).toEqual(statement('targets-at-once', { targets: 2, max: 50 }));
});

test.each([restart('shop/a'), actionOn('workload.scale', 'shop/a'), actionOn('job.restart', 'shop/a')])(
  'limits per namespace keep $name apart from other namespaces, but not from nodes',
  (action) => {
    const policy = policyWith({ scope: 'namespace' });
    const meets = (own: ActionSpec, theirs: ActionSpec) =>
      inFlightPlansInScope(guardContextFor({ policy, actions: [own], facts: { inFlight: [other(theirs)] } })).length;
    const drain = actionOn('node.drain', 'east/node-1');
    expect([
      meets(action, restart('bank/a')),
      meets(action, restart('shop/b')),
      meets(action, drain),
      meets(drain, action),
    ]).toEqual([0, 1, 1, 1]);
  },
);

test('extra replicas count for a drain only if nothing but cordons and scaling comes before them', () => {
  const surge = testStep(actionOn('workload.scale', 'worker', { to: 8 }), { until: [] });
  const firsts = [
    actionOn('node.cordon', 'node-1'),
    actionOn('workload.scale', 'gateway'),
    actionOn('node.drain', 'node-2'),
    actionOn('instance.isolate', 'worker-2'),
  ];
  expect(
    firsts.map((first) =>
      replicasAddedBeforeDrain('worker', guardContextFor({ plan: { steps: [testStep(first), surge] } })),
    ),
  ).toEqual([2, 2, 0, 0]);
});

test('zones are listed in order, whatever the order of the steps', () => {
  const context = guardContextFor({
    policy: policyWith({ oneFailureDomainAtATime: 'true' }),
    actions: ['worker-3', 'worker-1', 'worker-2'].map(restart),
  });
  expect(checkFailureDomain(context).why).toEqual(
    statement('zones-taken-from', { zones: ['zone-a', 'zone-b', 'zone-c'] }),
  );
});

test('a shutdown that blocks a restart is named with its remaining time', () => {
  const inventory = testCluster({
    instances: [testInstance('worker-1', 'worker', 'node-1', { state: 'terminating', graceEndsAtMs: noonMs + 5 })],
  });
  expect(checkTerminating(guardContextFor({ facts: { inventory } }))).toEqual([
    denying(
      'terminating',
      'GUARD_TERMINATING',
      statement('instance-terminating', { instance: 'worker-1', leftMs: 5 }),
      2_000,
    ),
  ]);
});

const page = actionOn('person.page', 'test');

test.each<[string, string[], ActionSpec, object]>([
  ['a start does not wait for a page', ['worker-1'], page, { ok: true }],
  ['a start is retried after another plan', ['worker-1'], restart('broker-1'), { ok: false, retryAfterMs: 2_000 }],
  ['two starts are not retried', ['worker-1', 'worker-2'], page, { ok: false, retryAfterMs: null }],
  ['a restart counts a page and is not retried', ['worker-3'], page, { ok: false, retryAfterMs: null }],
])('with one target at once, %s', (_, ids, running, expected) => {
  const facts = {
    inventory: clusterWith({ 'worker-1': { state: 'stopped' }, 'worker-2': { state: 'stopped' } }),
    inFlight: [other(running)],
  };
  expect(
    checkTargetsAtOnce(
      guardContextFor({ policy: policyWith({ targetsAtOnce: '1' }), actions: ids.map(restart), facts }),
    ),
  ).toMatchObject(expected);
});

test.each([
  [['shop/a', 'bank/a'], ['bank/b', 'mail/b'], 1],
  [['east/shop/a'], ['east/bank/a'], 0],
  [['shop/a'], ['plain'], 1],
])('plans that page and restart %j and %j meet in a namespace: %i', (own, theirs, count) => {
  const facts = { inFlight: [planFor([page, ...theirs.map(restart)])] };
  const given = { actions: [page, ...own.map(restart)], facts };
  expect(inFlightPlansInScope(guardContextFor({ ...given, policy: policyWith({ scope: 'namespace' }) }))).toHaveLength(
    count,
  );
  expect(inFlightPlansInScope(guardContextFor(given))).toHaveLength(1);
});

describe('replicas that are started before a drain', () => {
  const surge = (id: string) => testStep(actionOn('workload.scale', id, { to: 8 }), { until: [] });
  const drain = testStep(actionOn('node.drain', 'node-4'));
  const plan = { steps: [surge('worker'), drain] };

  test.each<[string, GuardCase, number]>([
    ['fewer are desired than run', { facts: { inventory: clusterWith({ worker: { desired: 5 } }) } }, 2],
    ['more are desired than run', { facts: { inventory: clusterWith({ worker: { desired: 7 } }) } }, 1],
    ['the step scales in', { facts: { inventory: clusterWith({ worker: { desired: 9 } }) } }, 0],
    ['the workload is not listed', { facts: { inventory: testCluster({ workloads: [], instances: [] }) } }, 8],
    [
      'only another workload is waited for',
      { plan: { steps: [surge('gateway'), testStep(surge('worker').action)] } },
      0,
    ],
    ['another drain comes first', { plan: { steps: [surge('gateway'), drain, surge('worker')] } }, 0],
    [
      'a node has the same name',
      { plan: { steps: [testStep(actionOn('node.cordon', 'worker')), surge('worker')] } },
      2,
    ],
  ])('are counted when %s', (_, given, added) => {
    expect(replicasAddedBeforeDrain('worker', guardContextFor({ plan, ...given }))).toBe(added);
  });

  test('count as desired and as remaining', () => {
    expect(checkKeepHealthy(guardContextFor({ plan })).why).toEqual(
      statement('each', {
        all: [statement('healthy-remain', { workload: 'worker', remaining: 7, min: 0, desired: 8 })],
      }),
    );
  });
});

test.each([
  [restart('worker-1'), false],
  [restart('worker-2'), true],
  [actionOn('node.drain', 'node-1'), true],
])('%j blocks the restart of worker-1 while it acts; the restart passes once it only verifies: %s', (action, ok) => {
  const checkOf = (verifying: 'D-2' | 'D-3') =>
    checkNoOverlappingPlan(guardContextFor({ facts: { inFlight: [other(action)], verifying: new Set([verifying]) } }));
  expect([checkOf('D-3').ok, checkOf('D-2').ok]).toEqual([false, ok]);
});

test('instances without a known zone are counted by their node', () => {
  const context = guardContextFor({
    policy: policyWith({ oneFailureDomainAtATime: 'true' }),
    actions: ['worker-1', 'worker-2', 'gone'].map(restart),
    facts: { inventory: testCluster({ nodes: [] }) },
  });
  expect(checkFailureDomain(context).why).toEqual(
    statement('zones-taken-from', { zones: ['node-1', 'node-2'].map((node) => statement('zone-unknown', { node })) }),
  );
});

test('a ConfigMap counts only in its own namespace, and an unknown object in all', () => {
  const patchOf = (id: string) =>
    ({ ...actionOn('resource.patch', id), target: { kind: 'resource', id } }) as ActionSpec;
  const [known, unknown] = [patchOf('ConfigMap/shop/limits'), patchOf('ConfigMap/shop/other')];
  const inventory = testCluster({
    patchTargets: [{ entity: known.target, domainId: 'shop', workloadIds: [], affectedIds: [] }],
  });
  const policy = policyWith({ scope: 'namespace' });
  const meets = (own: ActionSpec, theirs: ActionSpec) =>
    inFlightPlansInScope(guardContextFor({ policy, actions: [own], facts: { inventory, inFlight: [other(theirs)] } }))
      .length;
  const [near, far] = [restart('shop/a'), restart('bank/a')];
  expect([meets(known, far), meets(far, known), meets(known, near), meets(unknown, far)]).toEqual([0, 0, 1, 1]);
});
