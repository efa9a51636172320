import { expect, test } from 'vitest';
import { createSimCluster } from '../../../sim/cluster/cluster.ts';
import { streamLargePreset } from '../../../sim/presets/stream.ts';
import { SimulationKernel } from '../../../sim/twin/kernel/kernel.ts';
import { RandomStreams } from '../../../sim/twin/kernel/random.ts';
import { runMinutes, worldOf } from '../world-of.ts';

function batchesWith(changes: Readonly<Record<string, object>>): string[][] {
  const spec = streamLargePreset();
  const workloads = spec.workloads.map((workload) => ({ ...workload, ...changes[workload.id] }));
  const quiet = { event: () => {}, log: () => {} };
  const state = createSimCluster({ ...spec, workloads }, new SimulationKernel(0), new RandomStreams(1), quiet);
  return state.queueBatches.map((batch) => batch.map((queue) => queue.id));
}

const all = Array.from({ length: 10 }, (_, i) => `orders-${i + 1}`);

test('queues that share no workload advance together', () => {
  expect(batchesWith({})).toEqual([all]);
});

test('a queue waits for the one whose consumer feeds it', () => {
  expect(batchesWith({ 'worker-3': { produces: 'orders-6' } })).toEqual([all.slice(0, 5), all.slice(5)]);
});

test('a queue whose workers hold the replicas of others waits for those before it', () => {
  expect(batchesWith({ broker: { consumes: 'orders-4' } })).toEqual([all.slice(0, 3), ['orders-4'], all.slice(4)]);
});

test('a disconnected edge site keeps processing its local queue', () => {
  const world = worldOf({ preset: 'edge', faults: ['at: 2m, kind: edge-link-loss, target: edge, lasts: 10m'] });
  runMinutes(world, 10);
  expect(world.state.queues.get('local')!.consumers.size).toBe(2);
  expect(world.truth.sloMsLostById.get('local-freshness')).toBeUndefined();
  expect(world.truth.sloMsLostById.get('readings-freshness')).toBeGreaterThan(400_000);
});
