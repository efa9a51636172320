import { describe, expect, test } from 'vitest';
import { takeClusterSnapshot } from '../../../agent/monitor/cluster-snapshot.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { compileSlo, sloSchema } from '../../../config/slo.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { Observation } from '../../../model/observation.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { minuteMs } from '../../../model/time.ts';
import { SimulationKernel } from '../../../sim/twin/kernel/kernel.ts';
import { RandomStream } from '../../../sim/twin/kernel/random.ts';
import { rehearsePlans } from '../../../sim/twin/rehearse.ts';
import { scalePlan } from '../../agent/execute/plans.ts';
import { scrapeMs, TaskStack } from '../../fixtures/task-stack/stack.ts';

const workload = (id: string) => ({ kind: 'workload', id }) as const;
const sloOf = (written: object) => compileSlo(sloSchema.parse({ objective: '99%', window: '7d', ...written }));
const onTime = sloOf({
  id: 'on-time',
  entity: { kind: 'queue', id: 'jobs' },
  metric: 'queue.oldest_age',
  below: 25_000,
});
const backlog = sloOf({ id: 'backlog', entity: workload('worker'), metric: 'queue.depth', below: 60 });
const apiOk = sloOf({ id: 'api-ok', entity: workload('api'), errors: 'bad', total: 'all' });
const siteOk = sloOf({ id: 'site-ok', entity: workload('nginx'), metric: 'call.failures', below: 0.05 });
const apiFast = sloOf({ id: 'api-fast', entity: workload('api'), metric: 'call.duration', below: 200 });

const scale = (id: string, to: number): ActionSpec => ({
  name: 'workload.scale',
  target: workload(id),
  params: { to },
});
const restart = (id: string): ActionSpec => ({
  name: 'instance.restart',
  target: { kind: 'instance', id },
  params: { graceMs: 10_000 },
});
const rollBack = (id: string): ActionSpec => ({
  name: 'workload.rollback',
  target: workload(id),
  params: { toVersion: 'v1' },
});
const workers = ['worker-1', 'worker-2', 'worker-3'];

/** The stack after three healthy minutes. */
function observedStack(slos: readonly Slo[], { without = /^$/, seed = 1 } = {}) {
  const kernel = new SimulationKernel(Date.UTC(2026, 0, 7));
  const stack = new TaskStack(kernel, new RandomStream(`stack/${seed}`));
  const integrations = [
    { name: 'docker', trust: 'engine', owns: ['instance', 'workload', 'node'], actions: [] },
    { name: 'prometheus', trust: 'queried', owns: [], actions: [] },
  ] as const;
  const monitor = createMonitor({ clusterId: 'stack', integrations });
  const ingest = ({ name, trust }: (typeof integrations)[number], kind: Observation['kind'], items: object[]) => {
    const stamped = items.map((item) => ({ ...item, kind, source: name, observedAtMs: kernel.nowMs() }) as Observation);
    ingestObservations(monitor, kernel.nowMs(), stamped, trust);
  };
  const [docker, prometheus] = integrations;
  const run = (seconds: number) => {
    for (let scrape = 0; scrape < (1_000 * seconds) / scrapeMs; scrape++) {
      ingest(docker, 'event', stack.events.splice(0));
      const fromMs = kernel.nowMs();
      kernel.runUntilMs(fromMs + scrapeMs);
      ingest(docker, 'inventory', [{ part: stack.containers() }]);
      ingest(docker, 'metric', stack.usage());
      ingest(prometheus, 'inventory', [{ part: stack.queues() }]);
      const samples = stack.scrape().filter(({ name }) => !without.test(name));
      ingest(prometheus, 'metric', samples);
      const ofApi = (metric: string) =>
        samples.find(({ entity, name }) => entity.id === 'api' && name === metric)?.value ?? 0;
      const total = (ofApi('call.rate') * scrapeMs) / 1_000;
      const counts = [{ fromMs, toMs: kernel.nowMs(), total, errors: total * ofApi('call.failures') }];
      ingest(prometheus, 'slo', [{ sloId: apiOk.id, counts, keepFromMs: 0, isComplete: true }]);
    }
  };
  /** The median SLO minutes that the actions save, or why they cannot be rehearsed. */
  const gainOf = (...actions: ActionSpec[]) => {
    const plan = scalePlan({});
    const steps = actions.map((action) => ({ ...plan.steps[0]!, action }));
    const rehearsal = rehearsePlans([{ ...plan, steps }], takeClusterSnapshot(monitor, slos, kernel.nowMs())!)[0]!;
    return rehearsal.status === 'rehearsed' ? rehearsal.spared[1] / minuteMs : rehearsal.why.code;
  };
  run(180);
  return { stack, run, gainOf };
}

describe.each([
  ['age, with all metrics', [onTime, apiOk], /^$/, 45],
  ['age, later', [onTime, apiOk], /^$/, 150],
  ['depth, with no work metrics', [backlog], /^work\./, 60],
])('a task queue with an SLO on %s', (_, slos, without, afterS) => {
  const seeds = [1, 2, 3, 4];
  test.each(seeds)('more workers help in a surge, and a restart does not (seed %i)', (seed) => {
    const { stack, run, gainOf } = observedStack(slos, { without, seed });
    stack.jobsPerS = 4.2;
    run(afterS);
    expect(gainOf(scale('worker', 6))).toBeGreaterThan(1);
    expect(gainOf(...workers.map(restart))).toBeLessThanOrEqual(0);
  });

  test.each(seeds)('more workers do not help behind a lock (seed %i)', (seed) => {
    const { stack, run, gainOf } = observedStack(slos, { without, seed });
    stack.isLocked = true;
    run(afterS);
    expect(gainOf(scale('worker', 9))).toBeCloseTo(0, 1);
  });

  test.each(seeds)('a restart helps idle workers (seed %i)', (seed) => {
    const { stack, run, gainOf } = observedStack(slos, { without, seed });
    for (const id of workers) stack.deaf.add(id);
    run(afterS);
    expect(gainOf(...workers.map(restart))).toBeGreaterThan(15);
  });

  test('a rollback helps workers that a release made slow', () => {
    const { stack, run, gainOf } = observedStack(slos, { without });
    stack.deploy('worker', 'slow');
    run(afterS + 30);
    expect(gainOf(rollBack('worker'))).toBeGreaterThan(15);
  });

  test('added workers can go after a surge, but not during it', () => {
    const { stack, run, gainOf } = observedStack(slos, { without });
    stack.jobsPerS = 4.2;
    run(90);
    stack.scale('worker', 6);
    run(600);
    expect(gainOf(scale('worker', 3))).toBeLessThan(-5);
    stack.jobsPerS = 1.5;
    run(300);
    expect(gainOf(scale('worker', 3))).toBe(0);
  });
});

test('a restart does not help workers whose database has blocked sessions', () => {
  const { stack, run, gainOf } = observedStack([onTime]);
  stack.isLocked = true;
  run(60);
  expect(gainOf(...workers.map(restart))).toBeCloseTo(0, 1);
});

test.each([
  ['failing', [onTime, apiOk]],
  ['failing', [apiOk]],
  ['failing', [siteOk]],
  ['slow', [apiFast]],
])('a rollback of a %s release saves the SLO, and a restart does not (%#)', (version, slos) => {
  const { stack, run, gainOf } = observedStack(slos);
  stack.deploy('api', version);
  run(30);
  expect(gainOf(rollBack('api'))).toBeGreaterThan(28);
  expect(gainOf(restart('api-1'))).toBe(0);
});

test('a rollback does not end errors that are older than the release', () => {
  const { stack, run, gainOf } = observedStack([siteOk]);
  stack.isUpstreamStale = true;
  run(180);
  stack.deploy('api', 'v2');
  run(60);
  expect(gainOf(rollBack('api'))).toBe(0);
  expect(gainOf(restart('nginx-1'))).toBeGreaterThan(28);
});

test('replicas end the latency of an overloaded service', () => {
  const { stack, run, gainOf } = observedStack([apiFast]);
  stack.readsPerS = 45;
  run(60);
  expect(gainOf(scale('api', 2))).toBeGreaterThan(28);
  expect(gainOf(restart('api-1'))).toBe(0);
});

test('the restart of a healthy only replica costs SLO time, and a rollback is not judged by its cost alone', () => {
  const { gainOf } = observedStack([onTime, apiOk]);
  expect(gainOf(restart('api-1'))).toBeLessThan(0);
  expect(gainOf(rollBack('api'))).toBe('former-version-unknown');
});

test('a dependency that has just died may be needed, and one that requests have done without is not', () => {
  const { stack, run, gainOf } = observedStack([apiOk]);
  const containers = stack.containers.bind(stack);
  // Only the engine reports the exit, so requests go on succeeding.
  const exits = [{ atMs: Date.UTC(2026, 0, 7, 0, 3), code: 137, reason: 'exited' as const }];
  stack.containers = () => ({
    ...containers(),
    instances: [...stack.instances.values()].map((instance) =>
      instance.id === 'db-1' ? { ...instance, state: 'stopped', exits } : instance,
    ),
  });
  run(15);
  expect(gainOf(restart('db-1'))).toBeGreaterThan(25);
  run(90);
  expect(gainOf(restart('db-1'))).toBe('no-slo-of-queue');
});
