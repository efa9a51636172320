import type { FaultName } from '../../model/incident.ts';
import type { RandomStream } from '../../sim/twin/kernel/random.ts';
import type { GeneratedCluster } from './cluster.ts';
import { type GeneratedFault, generateFault } from './faults.ts';
import { pickRandom, randomIntegerBetween } from './random-values.ts';

/** What happens in a generated scenario. In a `passing` one and in a `day`, all faults end an hour before the run does. */
export interface Timeline {
  readonly kind: 'control' | 'deploys' | 'faults' | 'passing' | 'day';
  readonly duration: string;
  readonly faults: readonly GeneratedFault[];
  /** Rollouts of versions that behave like their predecessors. */
  readonly deploys: readonly GeneratedFault[];
}

/** Long runs are expensive, so only a share of the small clusters gets one. */
const longRuns = { day: { instancesMax: 11, ratio: 0.1 }, passing: { instancesMax: 25, ratio: 0.22 } };
const deployRatio = 0.5;

/** Faults that tend to be answered with a cordon, added replicas or load shedding. */
const passingKinds: readonly FaultName[] = [
  'slow-node',
  'disk-errors',
  'packet-loss',
  'cooling-failure',
  'node-crash',
  'partition',
  'load-surge',
  'hot-key',
];

/** Keeps the given faults for most seeds, and replaces them with a longer timeline for some. */
export function generateTimeline(
  random: RandomStream,
  cluster: GeneratedCluster,
  faults: readonly GeneratedFault[],
): Timeline {
  const short = { duration: '40m', faults, deploys: [] };
  if (faults.length === 0)
    return random.next() < deployRatio
      ? { ...short, kind: 'deploys', deploys: harmlessDeploys(random, cluster, [5, 20]) }
      : { ...short, kind: 'control' };
  const instances = cluster.workloads.reduce((sum, { replicas = 1 }) => sum + replicas, 0);
  const isDrawn = ({ instancesMax, ratio }: typeof longRuns.day) => random.next() < ratio && instances <= instancesMax;
  if (isDrawn(longRuns.day)) return day(random, cluster);
  if (!isDrawn(longRuns.passing)) return { ...short, kind: 'faults' };
  const { fault, endMin } = passingFault(random, cluster, randomIntegerBetween(random, 5, 10));
  return { kind: 'passing', duration: `${endMin + 60}m`, faults: [fault], deploys: [] };
}

/** Five faults, about four hours apart, with two deploys between them. */
function day(random: RandomStream, cluster: GeneratedCluster): Timeline {
  const faults = [1, 5, 10, 15, 20].map((hour) => passingFault(random, cluster, hour * 60 + random.below(120)).fault);
  return { kind: 'day', duration: '24h', faults, deploys: harmlessDeploys(random, cluster, [9 * 60, 14 * 60]) };
}

function passingFault(random: RandomStream, cluster: GeneratedCluster, atMin: number) {
  // Every cluster has a node and a queue, so there is always a target.
  const fault = generateFault(random, cluster, pickRandom(random, passingKinds), atMin * 60, [])!;
  const lastsMin = randomIntegerBetween(random, 13, 20);
  return { fault: { ...fault, lasts: `${lastsMin}m` }, endMin: atMin + lastsMin };
}

function harmlessDeploys(
  random: RandomStream,
  cluster: GeneratedCluster,
  fromMin: readonly number[],
): GeneratedFault[] {
  const workers = cluster.workloads.filter(({ role }) => role === 'worker');
  return fromMin.map((minute, index) => ({
    at: `${minute * 60 + random.below(300)}s`,
    kind: 'human-action',
    target: pickRandom(random, workers).id,
    // This action rolls out any named version.
    action: 'workload.rollback',
    toText: `v${index + 2}`,
    by: 'pipeline',
  }));
}
