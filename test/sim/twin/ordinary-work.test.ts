import { describe, expect, test } from 'vitest';
import { compileSlo, sloSchema } from '../../../config/slo.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Inventory, Workload } from '../../../model/inventory.ts';
import type { ClusterSnapshot, SnapshotSeries } from '../../../model/simulation/cluster-snapshot.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import { advanceSimulatedCluster } from '../../../sim/twin/advance.ts';
import { createSimulatedClusterState } from '../../../sim/twin/branch.ts';
import { calibrateFlowModel } from '../../../sim/twin/calibrate.ts';
import { SimulationKernel } from '../../../sim/twin/kernel/kernel.ts';
import { RandomStream } from '../../../sim/twin/kernel/random.ts';
import { totalBacklog } from '../../../sim/twin/lanes.ts';
import { meanWaitMs } from '../../../sim/twin/queueing.ts';
import { rehearsePlans } from '../../../sim/twin/rehearse.ts';
import { sampleTwinScenario } from '../../../sim/twin/sampled-scenario.ts';
import { scalePlan } from '../../agent/execute/plans.ts';
import { TaskStack } from '../../fixtures/task-stack/stack.ts';

const jobs = { kind: 'queue', id: 'jobs' } as const;
const worker = { kind: 'workload', id: 'worker' } as const;
const sloOf = (entity: EntityRef, metric: string, below: number) =>
  compileSlo(sloSchema.parse({ id: 'slo', objective: '99%', window: '7d', entity, metric, below }));
const series = (entity: EntityRef, metric: string, at: (step: number) => number): SnapshotSeries => ({
  entity,
  metric,
  type: metric.endsWith('queued') ? 'counter' : 'gauge',
  values: Float64Array.from({ length: 120 }, (_, step) => at(step)),
});

/** Three workers of one core each. */
function snapshotOf(
  parts: Pick<ClusterSnapshot, 'slos' | 'series'>,
  workload: Partial<Workload> = {},
): ClusterSnapshot {
  const stack = new TaskStack(new SimulationKernel(0), new RandomStream('stack'));
  const whole = { replicaGroups: [], ...stack.containers(), ...stack.queues() } as unknown as Inventory;
  const inventory: Inventory = {
    ...whole,
    edges: [...whole.edges, { kind: 'depends-on', from: { kind: 'workload', id: 'api' }, to: worker }],
    queues: parts.slos[0]?.entity.kind === 'queue' ? whole.queues : [],
    workloads: whole.workloads.map((given) => (given.id === worker.id ? { ...given, ...workload } : given)),
    instances: whole.instances.map((instance) => ({ ...instance, cpuLimitCores: 1 })),
  };
  return { atMs: hourMs, stepMs: 10_000, steps: 120, leftOut: 0, inventory, ...parts };
}

function poolSeries(taskMs: number, slots: number, utilization: number, depthAt: (step: number) => number) {
  const capacity = (10_000 * slots) / taskMs;
  return [
    series(jobs, 'queue.depth', depthAt),
    series(jobs, 'queue.enqueued', (step) => step * capacity * utilization),
    series(jobs, 'queue.dequeued', (step) => step * capacity * Math.min(1, utilization)),
    series(worker, 'work.duration', () => taskMs),
    series(worker, 'work.active', (step) => (depthAt(step) > 0 ? slots : 1)),
  ];
}
const cpuSeries = (ratio: number) =>
  [1, 2, 3].map((n) => series({ kind: 'instance', id: `worker-${n}` }, 'cpu.utilization', () => ratio));

function tryRehearsal(snapshot: ClusterSnapshot, action: ActionSpec) {
  const plan = scalePlan({});
  const [rehearsal] = rehearsePlans(
    [{ ...plan, steps: plan.steps.slice(0, 1).map((step) => ({ ...step, action })) }],
    snapshot,
  );
  return rehearsal;
}

function rehearse(snapshot: ClusterSnapshot, action: ActionSpec) {
  const rehearsal = tryRehearsal(snapshot, action);
  if (rehearsal?.status !== 'rehearsed') throw new Error(JSON.stringify(rehearsal));
  return rehearsal;
}
const scaleTo = (to: number): ActionSpec => ({ name: 'workload.scale', target: worker, params: { to } });

/** The textbook sum, independent of the twin's own series. */
function erlangWaitMs(taskMs: number, slots: number, utilization: number): number {
  let [term, below] = [1, 0];
  for (let k = 1; k <= slots; k++) [below, term] = [below + term, (term * slots * utilization) / k];
  return ((term / (term + below * (1 - utilization))) * taskMs) / (slots * (1 - utilization));
}

describe.each([0.5, 0.8])('at a utilization of %d', (utilization) => {
  test.each([
    [1, 3],
    [200, 24],
    [2_000, 6],
    [5_000, 3],
    [minuteMs, 6],
    [hourMs, 3],
  ])('tasks of %i ms in %i slots have the throughput and mean wait of M/M/c', (taskMs, slots) => {
    const measured = poolSeries(taskMs, slots, utilization, (step) => Number(step % 4 === 0));
    const calibrated = calibrateFlowModel(snapshotOf({ slos: [sloOf(jobs, 'queue.depth', 99)], series: measured }));
    if (!calibrated.ok) throw new Error(calibrated.why.code);
    // The mean wait of long tasks settles only over years, which longer steps cover.
    const times = Math.max(1, taskMs / 10_000) * (taskMs >= 5_000 ? 4 : 1);
    const model = {
      ...calibrated.model,
      stepMs: 10_000 * times,
      queues: calibrated.model.queues.map((queue) => ({
        ...queue,
        arrivals: {
          ...queue.arrivals,
          level: queue.arrivals.level * times,
          before: queue.arrivals.level * times,
          levelSd: 0,
        },
      })),
    };
    const steps = taskMs >= 5_000 ? 15_000 : 1_000;
    const scenario = {
      ...sampleTwinScenario(model, steps, new RandomStream('theory')),
      capacity: Float64Array.of(times),
    };
    const branch = createSimulatedClusterState(model, scenario, steps);
    let [waitedMs, arrived, depth] = [0, 0, 0];
    for (let step = 0; step < steps; step++) {
      advanceSimulatedCluster(model, branch, scenario, step);
      const [station, count = 0] = [branch.pools[0]?.station, scenario.arrivals[0]?.[step]];
      [depth = 0] = branch.lanes.map(totalBacklog);
      arrived += count;
      waitedMs += station ? count * meanWaitMs(station) : depth * model.stepMs;
    }
    const error = (value: number, exact: number) => Math.abs(value / exact - 1);
    expect(error((arrived - depth) / (steps * model.stepMs), (utilization * slots) / taskMs)).toBeLessThan(0.1);
    expect(error(waitedMs / arrived, erlangWaitMs(taskMs, slots, utilization))).toBeLessThan(0.1);
  });
});

test('new workers take tasks of an hour off a backlog that is hours old', () => {
  const measured = [...poolSeries(hourMs, 3, 1, () => 9), series(jobs, 'queue.oldest_age', () => 3 * hourMs)];
  const { doNothing, withPlan } = rehearse(
    snapshotOf({ slos: [sloOf(jobs, 'queue.oldest_age', hourMs)], series: measured }),
    scaleTo(12),
  );
  expect(doNothing[1]).toBeGreaterThan(29 * minuteMs);
  expect(withPlan[1]).toBeLessThan(minuteMs);
});

describe('an overloaded pool', () => {
  const slos = [sloOf(jobs, 'queue.oldest_age', 25_000)];
  const measured = poolSeries(2_000, 6, 1.3, (step) => 9 * Math.max(0, step - 110));

  test('is relieved by its autoscaler if it computes, and seldom if it waits', () => {
    const lostMs = (cpu: number, ceiling: number) =>
      rehearse(
        snapshotOf(
          { slos, series: [...measured, ...cpuSeries(cpu)] },
          { autoscaler: { floor: 3, ceiling, limitedSinceMs: null } },
        ),
        scaleTo(3),
      ).doNothing[1];
    expect(lostMs(0.95, 9)).toBeLessThan(4 * minuteMs);
    expect(lostMs(0.05, 9)).toBeGreaterThan(8 * minuteMs);
    expect(lostMs(0.95, 3)).toBeGreaterThan(8 * minuteMs);
  });

  test('is rehearsed behind a stream whose consumers report nothing', () => {
    const snapshot = snapshotOf({ slos, series: measured.filter(({ entity }) => entity === jobs) });
    const inventory: Inventory = {
      ...snapshot.inventory,
      queues: [{ id: jobs.id, kind: 'stream', consumerPaused: false }],
    };
    expect(rehearse({ ...snapshot, inventory }, scaleTo(6)).spared[1]).toBeGreaterThan(20 * minuteMs);
  });
});

test.each([
  ['call.duration', 200, 400],
  ['call.failures', 0, 0.01],
])('restarting a replica of a callee breaks the SLO on %s only if the others lack the CPU', (metric, value, bound) => {
  const api = { kind: 'workload', id: 'api' } as const;
  const measured = [series(api, metric, () => value), series(worker, 'call.rate', () => 100)];
  const lostMs = (cpu: number) =>
    rehearse(snapshotOf({ slos: [sloOf(api, metric, bound)], series: [...measured, ...cpuSeries(cpu)] }), {
      name: 'instance.restart',
      target: { kind: 'instance', id: 'worker-1' },
      params: { graceMs: 0 },
    }).withPlan[2];
  expect(lostMs(0.8)).toBeGreaterThan(5_000);
  expect(lostMs(0.3)).toBe(0);
});

test('a rollback ends errors sooner if its strategy replaces all replicas at once', () => {
  const parts = {
    slos: [sloOf(worker, 'call.failures', 0.01)],
    series: [series(worker, 'call.failures', (step) => Number(step > 110))],
  };
  const changes = [{ kind: 'deployed', workloadId: worker.id, step: 110, replicas: null }] as const;
  const lostMs = (atOnce: number) =>
    rehearse(
      { ...snapshotOf(parts, { pace: { atOnce, slowest: atOnce, setting: '' } }), changes },
      { name: 'workload.rollback', target: worker, params: { toVersion: 'v0' } },
    ).withPlan[1];
  expect(lostMs(3)).toBeLessThan(lostMs(1) - 8_000);
  expect(lostMs(0)).toBeGreaterThan(lostMs(3));
  expect(lostMs(0)).toBeLessThan(minuteMs);
});

describe('the twin gives figures only if it fits', () => {
  const slos = [sloOf(jobs, 'queue.oldest_age', minuteMs)];
  const restart = (id: string): ActionSpec => ({
    name: 'instance.restart',
    target: { kind: 'instance', id },
    params: { graceMs: 0 },
  });
  /** The workers finish all that arrives, but report durations at which they could do only a share of it. */
  const overstated = (share: number, depthAt: (step: number) => number) => [
    ...poolSeries(2_000, 6, 0.8, depthAt).filter(({ metric }) => metric !== 'work.duration'),
    series(worker, 'work.duration', () => 2_500 / share),
  ];
  const fewWait = (step: number) => Number(step % 4 === 0);

  test.each([0.5, 0.9])('not for a calm queue whose workers seem to manage %d of its load', (share) => {
    expect(tryRehearsal(snapshotOf({ slos, series: overstated(share, fewWait) }), restart('db-1'))).toEqual({
      status: 'cannot-rehearse',
      why: expect.objectContaining({ code: 'wait-not-reproduced' }),
      unfit: { objects: expect.any(Boolean) },
    });
  });

  test('nor just after a backlog has drained', () => {
    const measured = overstated(0.5, (step) => (step > 100 && step < 117 ? 60 : 0));
    expect(tryRehearsal(snapshotOf({ slos, series: measured }), restart('db-1'))).toMatchObject({
      why: { code: 'throughput-not-reproduced' },
    });
  });

  test('nor for a burst that a single sample shows', () => {
    const measured = poolSeries(2_000, 6, 0.8, (step) => (step === 119 ? 25 : 0));
    expect(tryRehearsal(snapshotOf({ slos, series: measured }), restart('db-1'))).toMatchObject({
      why: { code: 'backlog-too-recent' },
    });
  });

  test('nor without any work', () => {
    const measured = poolSeries(2_000, 6, 0, () => 0);
    expect(tryRehearsal(snapshotOf({ slos, series: measured }), restart('worker-1'))).toMatchObject({
      why: { code: 'no-work-measured' },
    });
  });

  test('but it keeps its objection to a plan', () => {
    const snapshot = snapshotOf({ slos, series: overstated(0.9, fewWait) });
    expect([1, 6].map((to) => tryRehearsal(snapshot, scaleTo(to)))).toMatchObject([
      { unfit: { objects: true } },
      { unfit: { objects: false } },
    ]);
  });

  test('as it does for the same queue with true durations', () => {
    expect(rehearse(snapshotOf({ slos, series: overstated(1.25, fewWait) }), restart('db-1')).doNothing[1]).toBe(0);
  });
});
