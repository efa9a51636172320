import { advanceCluster, createSimCluster, simTickMs } from '../sim/cluster/cluster.ts';
import { healthCheckEveryMs } from '../sim/cluster/instances.ts';
import type { ClusterSpec } from '../sim/cluster/spec.ts';
import type { SimClusterState } from '../sim/cluster/state.ts';
import {
  freshnessSlo,
  presetBrokerSpec,
  presetGatewaySpec,
  presetNodeSpecs,
  presetQueueSpec,
  presetReplicaGroupSpec,
  presetWorkerSpec,
} from '../sim/presets/stream.ts';
import { createGroundTruth, hashSimState } from '../sim/truth.ts';
import { SimulationKernel } from '../sim/twin/kernel/kernel.ts';
import { RandomStream, RandomStreams } from '../sim/twin/kernel/random.ts';
import { type BenchRow, runPairs } from './pair.ts';
import { BinaryHeap } from './sim-binary-heap.ts';

/*
 * Goal P10: the cluster model compared with an empty heap loop that has as many pending events. In the model, an event
 * is one node, instance, replica or queue advanced by one second, however cheaply, or one health check of an instance,
 * even if several share a timer. In the loop, it is one pop and push. The time to simulate a day of 10,000 nodes does
 * not depend on this definition.
 */

/**
 * The `stream-large` layout at any size: per six nodes, one replica group of three, six workers, a gateway and a queue.
 */
function streamOf(nodes: number): ClusterSpec {
  const ids = Array.from({ length: Math.max(1, Math.round(nodes / 6)) }, (_, index) => `orders-${index + 1}`);
  const brokers = Array.from({ length: 3 * ids.length }, (_, index) => `broker-${index + 1}`);
  return {
    id: `stream-${nodes}`,
    sites: [{ id: 'core-1', kind: 'core' }],
    zones: ['zone-a', 'zone-b', 'zone-c'].map((id) => ({ id, site: 'core-1' })),
    nodes: presetNodeSpecs(nodes),
    workloads: [
      presetBrokerSpec('broker', brokers.length),
      ...ids.flatMap((id, index) => [
        presetWorkerSpec(`worker-${index + 1}`, 6, id),
        presetGatewaySpec(`gateway-${index + 1}`, id),
      ]),
    ],
    replicaGroups: ids.map((id, index) => presetReplicaGroupSpec(id, brokers.slice(index * 3, index * 3 + 3))),
    queues: ids.map((id) => presetQueueSpec(id, 600)),
    jobs: [],
    slos: ids.map(freshnessSlo),
  };
}

interface RunResult {
  readonly events: number;
  readonly tookMs: number;
  readonly pending: number;
  readonly stateHash: string;
}

/** Simulates a cluster of the given size for `seconds`. Setup and warm-up are not timed. */
function runCluster(nodes: number, seconds: number, warmUpSeconds = 0): RunResult {
  const startMs = Date.UTC(2026, 0, 5, 8);
  const kernel = new SimulationKernel(startMs);
  const state = createSimCluster(streamOf(nodes), kernel, new RandomStreams(1), { event: () => {}, log: () => {} });
  kernel.every(simTickMs, startMs + simTickMs, () =>
    advanceCluster(state, { pattern: 'daily', peak: 1, recorded: null }, startMs, simTickMs),
  );
  kernel.runUntilMs(startMs + warmUpSeconds * simTickMs);
  const beganAt = performance.now();
  kernel.runUntilMs(startMs + (warmUpSeconds + seconds) * simTickMs);
  const tookMs = performance.now() - beganAt;
  return {
    events: Math.round(seconds * eventsPerTick(state)),
    tookMs,
    pending: state.instances.size,
    stateHash: hashSimState(state, createGroundTruth([])),
  };
}

function eventsPerTick({ nodes, instances, groups, queues }: SimClusterState): number {
  const members = [...groups.values()].reduce((sum, group) => sum + group.members.length, 0);
  const checks = (instances.size * simTickMs) / healthCheckEveryMs;
  return nodes.size + instances.size + members + queues.size + checks;
}

/** Events per second of a heap that holds as many events and does nothing with them. */
function heapRate(pending: number, events: number): number {
  const random = new RandomStream('P10');
  const draws = Float64Array.from({ length: 65_536 }, () => random.exponential(1));
  const heap = new BinaryHeap(pending + 1);
  for (let id = 0; id < pending; id++) heap.push(draws[id % draws.length]!, id);
  const beganAt = performance.now();
  for (let i = 0; i < events; i++) {
    const time = heap.nextTime();
    heap.push(time + draws[i % draws.length]!, heap.pop());
  }
  return (events / (performance.now() - beganAt)) * 1000;
}

const dayS = 86_400;

/** Row of goal P10, and how long a day of 10,000 nodes takes: measured with `HOMEOSTAT_BENCH_FULL=1`, else extrapolated. */
export function benchSimCluster(): BenchRow[] {
  // Sized to take about as long as the heap loop, after a warm-up in which all instances join.
  const [nodes, seconds, warmUpSeconds] = [600, 300, 30];
  const { pending } = runCluster(nodes, 1);
  const row = runPairs({
    name: `P10 cluster model of ${nodes} nodes against an empty heap loop, ${pending} pending`,
    unit: 'events/s',
    candidate: () => {
      const { events, tookMs } = runCluster(nodes, seconds, warmUpSeconds);
      return (events / tookMs) * 1000;
    },
    reference: () => heapRate(pending, 1_000_000),
  });
  printDayDuration();
  return [row];
}

function printDayDuration(): void {
  const isFull = process.env.HOMEOSTAT_BENCH_FULL === '1';
  const [seconds, warmUpSeconds] = isFull ? [dayS, 0] : [120, 20];
  const runs = [runCluster(10_000, seconds, warmUpSeconds), runCluster(10_000, seconds, warmUpSeconds)];
  for (const { events, tookMs, stateHash } of runs) {
    const day = isFull ? '' : `, so a day would take about ${((tookMs * dayS) / seconds / 60_000).toFixed(0)} min`;
    console.error(
      `10000 nodes x ${seconds} s: ${events} events in ${(tookMs / 1000).toFixed(1)} s${day}; state ${stateHash}`,
    );
  }
  if (runs[0]!.stateHash !== runs[1]!.stateHash) throw new Error('the same seed gave two states');
}

if (import.meta.main) for (const row of benchSimCluster()) console.log(JSON.stringify(row));
