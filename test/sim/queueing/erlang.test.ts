import { expect, test } from 'vitest';
import { advanceCluster, createSimCluster } from '../../../sim/cluster/cluster.ts';
import { SimulationKernel } from '../../../sim/twin/kernel/kernel.ts';
import { RandomStreams } from '../../../sim/twin/kernel/random.ts';
import { scenarioOf } from '../world-of.ts';
import { clusterOf, play, read } from './stack.ts';

/** By the recursion for Erlang B, which the simulator does not use. */
function erlangWaitMs(servers: number, serviceMs: number, utilization: number): number {
  let blocked = 1;
  for (let k = 1; k <= servers; k++)
    blocked = (servers * utilization * blocked) / (k + servers * utilization * blocked);
  return ((blocked / (1 - utilization * (1 - blocked))) * serviceMs) / (servers * (1 - utilization));
}

const poolOf = (servers: number, serviceMs: number) =>
  `id: pool, role: worker, replicas: ${Math.min(2, servers)}, concurrency: ${Math.ceil(servers / 2)}, serviceMs: ${serviceMs}, serviceCv: 1, cpuMs: 0`;

/** Measures a queue from outside: throughput by its counter, and the wait by its mean depth and Little's law. */
function expectErlang(servers: number, serviceMs: number, utilization: number, ticks: number, tickMs: number) {
  const perMs = (servers * utilization) / serviceMs;
  const stack = {
    workloads: [`${poolOf(servers, serviceMs)}, consumes: q`],
    queues: [`id: q, messagesPerS: ${1000 * perMs}`],
  };
  const { cluster, load } = scenarioOf({ cluster: clusterOf(stack) });
  const built = createSimCluster(cluster, new SimulationKernel(0), new RandomStreams(1), { event() {}, log() {} });
  // A fresh kernel has no health checks, which would take most of the time in years of one-hour tasks.
  const state = { ...built, kernel: new SimulationKernel(0) };
  let depths = 0;
  for (let tick = 1; tick <= ticks; tick++) {
    state.kernel.runUntilMs(tick * tickMs);
    advanceCluster(state, load, 0, tickMs);
    depths += read({ state }, 'q', 'queue.depth');
  }
  const donePerMs = read({ state }, 'q', 'queue.dequeued') / (ticks * tickMs);
  const waitRatio = depths / ticks / donePerMs / erlangWaitMs(servers, serviceMs, utilization);
  expect(Math.abs(donePerMs / perMs - 1)).toBeLessThan(0.02);
  expect(Math.abs(waitRatio - 1)).toBeLessThan(0.1);
}

const loads = [
  [1, 0.5],
  [1, 0.8],
  [4, 0.6],
  [4, 0.8],
  [16, 0.8],
] as const;
const grid = (lengthsMs: readonly number[]) =>
  lengthsMs.flatMap((serviceMs) => loads.map(([servers, utilization]) => [servers, serviceMs, utilization] as const));

// A mean wait needs some 100,000 tasks, so these ticks are stretched to hold about 20 each.
test.each(grid([2000, 3_600_000]))(
  '%i servers with single tasks of %i ms match M/M/c at %f',
  (servers, serviceMs, load) => {
    expectErlang(servers, serviceMs, load, 10_000, Math.round((25 * serviceMs) / servers));
  },
);

test('tasks that span several ticks of a second match M/M/c', () => expectErlang(6, 2000, 0.7, 60_000, 1000));

// The wait comes from a formula here. These check that it gets the simulated rate and pool, and that ticks add nothing.
test.each(grid([1, 20]))('%i servers with a high rate of %i ms tasks match M/M/c at %f', (servers, serviceMs, load) => {
  expectErlang(servers, serviceMs, load, 1000, 1000);
});

test.each(grid([1, 2000]))('%i servers with requests of %i ms match M/M/c at %f', (servers, serviceMs, load) => {
  const perS = (1000 * servers * load) / serviceMs;
  const world = play({ workloads: [`${poolOf(servers, serviceMs)}, requestsPerS: ${perS}, timeout: 1h`] });
  expect(read(world, 'pool', 'work.completed') / 180 / perS).toBeCloseTo(1, 1);
  expect((read(world, 'pool', 'call.duration') - serviceMs) / erlangWaitMs(servers, serviceMs, load)).toBeCloseTo(1, 1);
});

test('a million one-hour tasks a second are in progress without a backlog', () => {
  const world = play({
    workloads: [`${poolOf(4.5e9, 3_600_000)}, consumes: q`],
    queues: ['id: q, messagesPerS: 1000000'],
  });
  expect(read(world, 'q', 'queue.dequeued') / 180e6).toBeCloseTo(1, 2);
  expect(read(world, 'pool', 'work.active') / 3.6e9).toBeCloseTo(1, 2);
  expect(read(world, 'q', 'queue.depth')).toBe(0);
});
