import type { z } from 'zod';
import type { clusterFileSchema } from '../../sim/scenario/cluster-file.ts';
import type { RandomStream } from '../../sim/twin/kernel/random.ts';
import { pickRandom, randomIntegerBetween, roundToDigits } from './random-values.ts';

export type GeneratedCluster = z.input<typeof clusterFileSchema> &
  Required<Pick<z.input<typeof clusterFileSchema>, 'queues'>>;
type GeneratedWorkload = GeneratedCluster['workloads'][number] & { readonly replicas: number };

const stageNames = ['ingest', 'enrich', 'score', 'index', 'bill', 'notify', 'match', 'export'];
const brokers = 'log';
const database = 'db';
/** Database service time per message, ms. At the highest generated load, this keeps one instance 25 % busy. */
const databaseMs = 0.15;

/** Generates a random cluster with enough capacity for its base load. Every instance uses one core. */
export function generateCluster(random: RandomStream): GeneratedCluster {
  const hasDatabase = random.next() < 0.7;
  const firstName = random.below(stageNames.length);
  const stages = Array.from({ length: randomIntegerBetween(random, 1, 4) }, (_, index) =>
    generateStage(random, stageNames[(firstName + index) % stageNames.length]!, hasDatabase),
  );
  const members = pickRandom(random, [3, 3, 3, 5]);
  const workloads: GeneratedWorkload[] = [
    { id: brokers, role: 'broker', replicas: members, memoryLimit: '2GiB', memoryBase: '600MiB', serviceMs: 0.1 },
    ...(hasDatabase ? [generateDatabase(random)] : []),
    ...stages.flatMap((stage) => stage.workloads),
  ];
  const zones = Array.from({ length: pickRandom(random, [1, 2, 3, 3, 3, 4]) }, (_, index) => `zone-${index + 1}`);
  return {
    sites: [{ id: 'site', kind: 'core' }],
    zones: zones.map((id) => ({ id, site: 'site' })),
    nodes: generateNodes(random, zones, workloads, members),
    workloads,
    replicaGroups: [{ id: 'main', members: Array.from({ length: members }, (_, index) => `${brokers}-${index + 1}`) }],
    queues: stages.map((stage) => stage.queue),
    slos: stages.map((stage) => stage.slo),
  };
}

function generateDatabase(random: RandomStream): GeneratedWorkload {
  return {
    id: database,
    role: 'storage',
    replicas: pickRandom(random, [1, 1, 2]),
    serviceMs: databaseMs,
    concurrency: 4,
  };
}

/** Generates one stage of a data pipeline: a gateway, a queue with an SLO, and the workers that consume it. */
function generateStage(random: RandomStream, id: string, hasDatabase: boolean) {
  const replicas = random.next() < 0.1 ? 1 : randomIntegerBetween(random, 2, 10);
  const partitions = replicas * randomIntegerBetween(random, 2, 5) + pickRandom(random, [0, 0, 0, 1, 2]);
  // Send at least 10 messages per second to each partition. At lower rates, rounding in the simulator piles messages up
  // in the first partition.
  const messagesPerS = partitions * randomIntegerBetween(random, 10, 30);
  const dependsOn = hasDatabase && random.next() < 0.5 ? [database] : [];
  // Size the service time for the busiest consumer, which is the one with the most partitions.
  const busiestPerS = (messagesPerS * Math.ceil(partitions / replicas)) / partitions;
  const serviceMs = roundToDigits(
    (1000 * random.between(0.35, 0.8)) / busiestPerS - dependsOn.length * databaseMs * 1.25,
    2,
  );
  const queue = `${id}-in`;
  const workloads: GeneratedWorkload[] = [
    { id, role: 'worker', replicas, serviceMs, consumes: queue, dependsOn, memoryLimit: '1GiB' },
    { id: `${id}-gw`, role: 'gateway', replicas: randomIntegerBetween(random, 1, 3), serviceMs: 0.2, produces: queue },
  ];
  return {
    workloads,
    queue: { id: queue, partitions, messagesPerS, replicaGroup: 'main' },
    slo: { id: `${id}-fresh`, queue, below: pickRandom(random, [15_000, 30_000, 30_000, 60_000, 120_000]) },
  };
}

/** Generates nodes with 30 % to 150 % more cores than the instances need, and at least one node per broker. */
function generateNodes(
  random: RandomStream,
  zones: readonly string[],
  workloads: readonly GeneratedWorkload[],
  atLeast: number,
): GeneratedCluster['nodes'] {
  const cpuCores = pickRandom(random, [4, 8, 8, 16]);
  const cores = workloads.reduce((sum, { replicas }) => sum + replicas, 0) * random.between(1.3, 2.5);
  const count = Math.max(atLeast, zones.length, Math.ceil(cores / cpuCores));
  return Array.from({ length: count }, (_, index) => ({
    id: `node-${index + 1}`,
    zone: zones[index % zones.length]!,
    cpuCores,
    memory: `${cpuCores * 4}GiB`,
  }));
}

/** Adds a batch job with its workers, and a node to make room. A healthy attempt takes about four minutes. */
export function withBatchJob(cluster: GeneratedCluster, random: RandomStream): GeneratedCluster {
  const replicas = randomIntegerBetween(random, 2, 4);
  const stages = [{ tasks: replicas * 10, task: '20s' }];
  return {
    ...cluster,
    nodes: [...cluster.nodes, { id: 'node-batch', zone: pickRandom(random, cluster.zones).id }],
    workloads: [...cluster.workloads, { id: 'batch', role: 'worker', replicas }],
    jobs: [{ id: 'report', workload: 'batch', starts: '1m', deadline: '10m', stages }],
  };
}

/** Moves one stage's gateway to an edge site. */
export function withEdgeSite(cluster: GeneratedCluster, random: RandomStream): GeneratedCluster {
  const gateway = pickRandom(
    random,
    cluster.workloads.filter(({ role }) => role === 'gateway'),
  );
  return {
    ...cluster,
    sites: [...cluster.sites, { id: 'edge', kind: 'edge' }],
    zones: [...cluster.zones, { id: 'zone-edge', site: 'edge' }],
    nodes: [...cluster.nodes, ...[1, 2].map((number) => ({ id: `node-edge-${number}`, zone: 'zone-edge' }))],
    workloads: cluster.workloads.map((workload) => ({ ...workload, site: workload === gateway ? 'edge' : 'site' })),
  };
}

/** Adds an API with a latency SLO, the store that it calls, and a node to make room. Only requests show a slow service. */
export function withRequestChain(cluster: GeneratedCluster, random: RandomStream): GeneratedCluster {
  const api: GeneratedWorkload = {
    id: 'api',
    role: 'gateway',
    site: 'site',
    replicas: randomIntegerBetween(random, 2, 3),
    requestsPerS: randomIntegerBetween(random, 20, 60),
    serviceMs: randomIntegerBetween(random, 5, 15),
    concurrency: 32,
    calls: [{ to: 'store', timeout: pickRandom(random, ['1s', '2s', '5s']) }],
  };
  const store: GeneratedWorkload = {
    id: 'store',
    role: 'storage',
    site: 'site',
    replicas: randomIntegerBetween(random, 1, 2),
    dataStore: true,
    serviceMs: randomIntegerBetween(random, 2, 8),
    concurrency: 100,
  };
  const slo = {
    id: 'api-fast',
    workload: api.id,
    metric: 'work.latency',
    below: pickRandom(random, [200, 300, 500]),
  } as const;
  return {
    ...cluster,
    nodes: [...cluster.nodes, { id: 'node-api', zone: 'zone-1', cpuCores: 8 }],
    workloads: [...cluster.workloads, api, store],
    slos: [...(cluster.slos ?? []), slo],
  };
}
