import { describe, expect, test } from 'vitest';
import type { ActionSpec } from '../../../model/actions.ts';
import type { ClusterSnapshot } from '../../../model/simulation/cluster-snapshot.ts';
import { calibrateFlowModel } from '../../../sim/twin/calibrate.ts';
import type { FlowModel } from '../../../sim/twin/flow-model.ts';
import { rehearsePlans } from '../../../sim/twin/rehearse.ts';
import { scalePlan } from '../../agent/execute/plans.ts';
import { observedRun } from './observed-run.ts';

const minuteMs = 60_000;
/** A worker of the small preset takes 7 ms per item. */
const healthyPerStep = 10_000 / 7;

function modelOf(clusterSnapshot: ClusterSnapshot): FlowModel {
  const calibrated = calibrateFlowModel(clusterSnapshot);
  if (!calibrated.ok) throw new Error(JSON.stringify(calibrated.why));
  return calibrated.model;
}

function rehearsalOf(action: ActionSpec, clusterSnapshot: ClusterSnapshot) {
  const plan = scalePlan({});
  const [rehearsal] = rehearsePlans([{ ...plan, steps: [{ ...plan.steps[0]!, action }] }], clusterSnapshot);
  if (rehearsal?.status !== 'rehearsed') throw new Error(JSON.stringify(rehearsal));
  return rehearsal;
}

const workersOf = ({ instances }: FlowModel) => instances.filter(({ workloadId }) => workloadId === 'worker');
const scale = (id: string, to: number): ActionSpec => ({
  name: 'workload.scale',
  target: { kind: 'workload', id },
  params: { to },
});

test('scrapes every 15 s, which do not fit the steps of 10 s, give the true capacity and a steady load', () => {
  const watched = observedRun({ scrapeInterval: '15s' });
  watched.runTo(5);
  const model = modelOf(watched.snapshot());
  for (const { perStep } of workersOf(model)) expect(perStep / healthyPerStep).toBeCloseTo(1, 1);
  expect(model.queues[0]!.arrivals.noise).toBeLessThan(0.05 * model.queues[0]!.arrivals.level);
});

describe('failed work', () => {
  const watched = observedRun({ faults: ['at: 5m, kind: config-error, target: worker, errorRatio: 60%'] });

  test('counts as a predicted loss from the first rehearsal on, before any SLO is violated', () => {
    watched.runTo(5.7);
    expect(watched.world.truth.sloMsLost).toBe(0);
    const rehearsals = watched.plans.flatMap(({ playbook, rehearsal }) =>
      playbook === 'rollback-bad-deploy' && rehearsal.status === 'rehearsed' ? [rehearsal] : [],
    );
    expect(rehearsals[0]!.spared[0]).toBeGreaterThan(20 * minuteMs);
  });

  test('uses its share of the capacity if it is retried', () => {
    watched.runTo(8);
    for (const { perStep, retriedShare } of workersOf(modelOf(watched.snapshot()))) {
      expect(retriedShare).toBeCloseTo(0.6, 1);
      expect(perStep / healthyPerStep).toBeCloseTo(0.4, 1);
    }
  });

  test('uses no capacity if it is dequeued anyway', () => {
    const clusterSnapshot = watched.snapshot();
    const errors = clusterSnapshot.series.filter(({ metric }) => metric === 'work.errors');
    const withFailed = (count: number, step: number) =>
      errors.reduce((sum, { values }) => sum + (values[step] || 0), count);
    const series = clusterSnapshot.series.map((one) =>
      one.metric === 'queue.dequeued' ? { ...one, values: one.values.map(withFailed) } : one,
    );
    for (const { perStep } of workersOf(modelOf({ ...clusterSnapshot, series })))
      expect(perStep / healthyPerStep).toBeCloseTo(1, 1);
  });
});

test('a drain escapes packet loss, and a restart does not', () => {
  const quiet = observedRun({});
  quiet.runTo(1);
  const { instances, replicaGroups } = quiet.snapshot().inventory;
  const leader = instances.find(({ id }) => id === replicaGroups[0]!.leaderId)!;
  const worker = instances.find(({ workloadId, nodeId }) => workloadId === 'worker' && nodeId !== leader.nodeId)!;
  const nodeId = worker.nodeId!;
  const watched = observedRun({ faults: [`at: 5m, kind: packet-loss, target: ${nodeId}, ratio: 40%`] });
  watched.runTo(8);
  const clusterSnapshot = watched.snapshot();
  const limited = workersOf(modelOf(clusterSnapshot)).filter(({ link }) => link !== undefined);
  expect(new Set(limited.map(({ nodeId }) => nodeId))).toEqual(new Set([nodeId]));
  expect(limited[0]!.link!.share).toBeCloseTo(0.36, 1);
  const params = { graceMs: 1_000 };
  const drained = rehearsalOf({ name: 'node.drain', target: { kind: 'node', id: nodeId }, params }, clusterSnapshot);
  const restarted = rehearsalOf(
    { name: 'instance.restart', target: { kind: 'instance', id: worker.id }, params },
    clusterSnapshot,
  );
  expect(drained.spared[1]).toBeGreaterThan(10 * minuteMs);
  expect(restarted.spared[1]).toBeLessThan(minuteMs);
  const lostMs = watched.reallyLostAfter(watched.plans.at(-1)!);
  expect(lostMs).toBeGreaterThan(25 * minuteMs);
  expect(drained.doNothing[2]).toBeGreaterThan(25 * minuteMs);
});

test('draining a node does not bring back an instance whose volume is on it', () => {
  const watched = observedRun({});
  watched.runTo(4);
  const movable = watched.snapshot();
  const { inventory } = movable;
  const gateway = inventory.instances.find(({ workloadId }) => workloadId === 'gateway')!;
  const instances = inventory.instances.map((one) => (one === gateway ? { ...one, localVolume: 'data' } : one));
  const drain: ActionSpec = {
    name: 'node.drain',
    target: { kind: 'node', id: gateway.nodeId! },
    params: { graceMs: 0 },
  };
  expect(rehearsalOf(drain, movable).withPlan[1]).toBeLessThan(minuteMs);
  expect(rehearsalOf(drain, { ...movable, inventory: { ...inventory, instances } }).withPlan[1]).toBeGreaterThan(
    10 * minuteMs,
  );
});

describe('a shared dependency', () => {
  const cluster = JSON.stringify({
    sites: [{ id: 'site', kind: 'core' }],
    zones: [{ id: 'zone', site: 'site' }],
    nodes: [{ id: 'node', zone: 'zone', cpuCores: 32, memory: '128GiB' }],
    workloads: [
      { id: 'db', role: 'storage', replicas: 1, serviceMs: 1 },
      ...['a', 'b'].flatMap((id) => [
        { id, role: 'worker', replicas: 3, serviceMs: 5, consumes: `${id}-in`, dependsOn: ['db'] },
        { id: `${id}-gw`, role: 'gateway', replicas: 1, serviceMs: 0.2, produces: `${id}-in` },
      ]),
    ],
    queues: ['a', 'b'].map((id) => ({ id: `${id}-in`, partitions: 12, messagesPerS: 240 })),
    slos: ['a', 'b'].map((id) => ({ id: `${id}-fresh`, queue: `${id}-in`, below: 30_000 })),
  });
  const watched = observedRun({ cluster });

  test('is measured by the utilization law', () => {
    watched.runTo(5);
    const [db] = modelOf(watched.snapshot()).services;
    expect(db).toMatchObject({ id: 'db', queues: [0, 1] });
    expect(db!.itemsPerServer / 10_000).toBeCloseTo(1, 0);
  });

  test('limits both callers, so that only scaling the dependency helps', () => {
    const clusterSnapshot = watched.snapshot();
    // The same cluster with a database that is saturated, and half a minute of backlog in each queue.
    const last = clusterSnapshot.steps - 1;
    const made = (metric: string, id: string): ((value: number, step: number) => number) | undefined => {
      if (metric === 'cpu.utilization' && id === 'db-1') return () => 1;
      return metric === 'queue.depth' ? (value, step) => (step === last ? 9_000 : value) : undefined;
    };
    const series = clusterSnapshot.series.map((one) => ({
      ...one,
      values: one.values.map(made(one.metric, one.entity.id) ?? ((value) => value)),
    }));
    const slos = clusterSnapshot.slos.map((slo) => ({ ...slo, metric: 'queue.depth', bound: 1_000 }));
    const saturated = { ...clusterSnapshot, series, slos };
    expect(rehearsalOf(scale('a', 6), saturated).withPlan[1]).toBeGreaterThan(20 * minuteMs);
    expect(rehearsalOf(scale('db', 2), saturated).withPlan[1]).toBeLessThan(5 * minuteMs);
  });
});
