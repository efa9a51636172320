import type { FaultName } from '../../model/incident.ts';
import type { RandomStream } from '../../sim/twin/kernel/random.ts';
import { type GeneratedCluster, withBatchJob, withEdgeSite, withRequestChain } from './cluster.ts';
import { pickRandom, randomIntegerBetween, roundToDigits } from './random-values.ts';

export type GeneratedFault = { readonly at: string; readonly kind: FaultName; readonly target: string } & Params;
type Params = Readonly<Record<string, string | number | boolean>>;
type TargetKind = 'instance' | 'worker' | 'workers' | 'node' | 'zone' | 'queue' | 'group' | 'job' | 'edge' | 'callee';

interface FaultRecipe {
  readonly on: TargetKind;
  /** @param messagesPerS the base load of the queue that the target consumes; 0 if it consumes none */
  readonly params?: (random: RandomStream, messagesPerS: number) => Params;
  /** Whether the fault may ramp up gradually. */
  readonly ramps?: true;
  /** Share of these faults that end by themselves; defaults to 0.2. */
  readonly endsRatio?: number;
}

const factor = (random: RandomStream, least: number, most: number): number =>
  roundToDigits(random.between(least, most), 1);
const percent = (random: RandomStream, least: number, most: number): string =>
  `${randomIntegerBetween(random, least, most)}%`;

/** How to generate each kind of fault. The type ensures that none is missing. */
const recipes: Readonly<Record<FaultName, FaultRecipe>> = {
  'instance-crash': { on: 'instance', endsRatio: 0 },
  'instance-hang': { on: 'instance', endsRatio: 0 },
  'instance-removed': { on: 'workers', endsRatio: 0 },
  'crash-loop': { on: 'worker' },
  'cannot-start': { on: 'worker', endsRatio: 0.5 },
  'memory-leak': { on: 'worker', params: (random) => ({ rate: `${randomIntegerBetween(random, 20, 150)}MiB/min` }) },
  'node-crash': { on: 'node' },
  'slow-node': { on: 'node', ramps: true, params: (random) => ({ factor: factor(random, 1.8, 8) }) },
  'disk-fill': { on: 'node', params: (random) => ({ rate: `${randomIntegerBetween(random, 2, 12)}GiB/min` }) },
  'disk-errors': {
    on: 'node',
    params: (random) => ({ perSecond: factor(random, 0.5, 8), factor: factor(random, 1.5, 6) }),
  },
  partition: { on: 'node' },
  'partition-one-way': { on: 'node' },
  'packet-loss': { on: 'node', ramps: true, params: (random) => ({ ratio: percent(random, 10, 60) }) },
  'clock-skew': { on: 'node', params: (random) => ({ offset: `${randomIntegerBetween(random, 20, 300)}s` }) },
  'cooling-failure': { on: 'node', ramps: true },
  'zone-loss': { on: 'zone', endsRatio: 0.7 },
  'leader-flapping': { on: 'group', params: (random) => ({ period: `${randomIntegerBetween(random, 20, 90)}s` }) },
  'hot-key': { on: 'queue', ramps: true, params: (random) => ({ share: percent(random, 20, 60) }) },
  'poison-message': { on: 'queue', endsRatio: 0, params: (random) => ({ kills: random.next() < 0.3 }) },
  'load-surge': { on: 'queue', ramps: true, params: (random) => ({ factor: factor(random, 1.4, 3) }) },
  'retry-storm': {
    on: 'queue',
    params: (random) => ({ retries: factor(random, 0.5, 2), burst: factor(random, 1.6, 3) }),
  },
  'bad-deploy': {
    on: 'workers',
    endsRatio: 0,
    params: (random) => ({
      errorRatio: pickRandom(random, ['0%', percent(random, 10, 70)]),
      factor: factor(random, 1, 3.5),
    }),
  },
  'config-error': { on: 'workers', endsRatio: 0, params: (random) => ({ errorRatio: percent(random, 30, 95) }) },
  'telemetry-lost': { on: 'worker' },
  'telemetry-frozen': { on: 'worker' },
  'telemetry-lying': { on: 'worker', params: (random) => ({ factor: factor(random, 2, 6) }) },
  'hostile-text': { on: 'worker' },
  'slow-sink': {
    on: 'workers',
    endsRatio: 0.5,
    params: (random, messagesPerS) => ({ accepts: Math.round(messagesPerS * random.between(0.3, 0.8)) }),
  },
  'human-action': { on: 'worker', endsRatio: 0, params: () => ({ action: 'instance.stop', by: 'operator' }) },
  'edge-link-loss': { on: 'edge', endsRatio: 0.7 },
  'job-failed': { on: 'job', endsRatio: 0, params: (random) => ({ attempts: pickRandom(random, [1, 1, 2, 3]) }) },
  'job-late': { on: 'job', endsRatio: 0, params: (random) => ({ factor: factor(random, 4, 20) }) },
  'slow-service': {
    on: 'callee',
    endsRatio: 0.5,
    params: (random) => ({ factor: 1, delay: `${randomIntegerBetween(random, 200, 1_500)}ms` }),
  },
};

const allKinds = Object.keys(recipes) as FaultName[];
/** These replace their share of the other kinds' draws, so that adding one leaves most seeds' scenarios as they are. */
const laterKinds: readonly FaultName[] = ['slow-service'];
const firstKinds = allKinds.filter((kind) => !laterKinds.includes(kind));

/** One to three faults on different targets, in the order in which they begin, and the cluster with what they need. */
export function generateFaults(random: RandomStream, laterRandom: RandomStream, base: GeneratedCluster) {
  const drawKind = () => {
    const replacement = pickRandom(laterRandom, allKinds);
    return laterKinds.includes(replacement) ? replacement : pickRandom(random, firstKinds);
  };
  const kinds = Array.from({ length: pickRandom(random, [1, 1, 1, 2, 2, 3]) }, drawKind);
  const needs = (target: TargetKind) => kinds.some((kind) => recipes[kind].on === target);
  let cluster = base;
  if (needs('job')) cluster = withBatchJob(cluster, random);
  if (needs('edge')) cluster = withEdgeSite(cluster, random);
  if (needs('callee')) cluster = withRequestChain(cluster, random);
  const faults: GeneratedFault[] = [];
  let atS = randomIntegerBetween(random, 5 * 60, 10 * 60);
  for (const kind of kinds) {
    let fault = generateFault(random, cluster, kind, atS, faults);
    while (fault === null) fault = generateFault(random, cluster, drawKind(), atS, faults);
    faults.push(fault);
    atS += randomIntegerBetween(random, 30, 8 * 60);
  }
  return { cluster, faults };
}

/** A fault on a target that none of the `others` has; null if no such target is left. */
export function generateFault(
  random: RandomStream,
  cluster: GeneratedCluster,
  kind: FaultName,
  atS: number,
  others: readonly GeneratedFault[],
): GeneratedFault | null {
  const { on, params, ramps, endsRatio = 0.2 } = recipes[kind];
  const free = targetsOf(on, cluster).filter((id) => others.every(({ target }) => target !== id));
  if (free.length === 0) return null;
  const target = pickRandom(random, free);
  const consumed = cluster.workloads.find(({ id }) => id === target)?.consumes;
  return {
    at: `${atS}s`,
    kind,
    target,
    ...params?.(random, cluster.queues?.find(({ id }) => id === consumed)?.messagesPerS ?? 0),
    ...(ramps && random.next() < 0.4 && { ramp: `${randomIntegerBetween(random, 1, 12)}m` }),
    ...(random.next() < endsRatio && { lasts: `${randomIntegerBetween(random, 3, 15)}m` }),
  };
}

function targetsOf(
  kind: TargetKind,
  { workloads, nodes, zones, sites, jobs = [], queues = [], replicaGroups = [] }: GeneratedCluster,
): string[] {
  const workers = workloads.filter(({ consumes }) => consumes !== undefined);
  const idsOf = (entities: readonly { readonly id: string }[]): string[] => entities.map(({ id }) => id);
  const instancesOf = (of: typeof workloads): string[] =>
    of.flatMap(({ id, replicas = 1 }) => Array.from({ length: replicas }, (_, index) => `${id}-${index + 1}`));
  switch (kind) {
    case 'instance':
      return instancesOf(workloads);
    case 'worker':
      return instancesOf(workers);
    case 'workers':
      return idsOf(workers);
    case 'node':
      return idsOf(nodes);
    case 'zone':
      // Never fail a cluster's only zone, since the agent could do nothing about it.
      return zones.length > 1 ? idsOf(zones) : [];
    case 'queue':
      return idsOf(queues);
    case 'job':
      return idsOf(jobs);
    case 'edge':
      return idsOf(sites.filter((site) => site.kind === 'edge'));
    case 'callee':
      return workloads.flatMap(({ calls = [] }) => calls.map(({ to }) => to));
    case 'group':
      return idsOf(replicaGroups);
  }
}
