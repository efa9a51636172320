import type { CapacityModel } from '../../model/capacity/capacity.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { median } from '../analyze/detectors/statistics.ts';
import { hasBacklog, type WorkloadLoadMeasurement } from './load-reading.ts';
import type { StoredWorkloadState, ThroughputSample } from './workload-state.ts';

export const assumedStartUpMs = 120_000;
/** Minimum number of throughput samples for an estimate. */
const samplesMin = 5;
const samplesPerKind = 20;
/** Throughput samples expire after this time, because software and databases change. */
const retentionMs = 7 * 86_400_000;

/**
 * Adds a throughput sample. Old samples are evicted separately for each replica count, so that off-peak samples do not
 * displace peak-hour ones.
 */
export function withThroughputSample(
  samples: readonly ThroughputSample[],
  reading: WorkloadLoadMeasurement,
  nowMs: number,
): ThroughputSample[] {
  const { serving: members, done, cpuRatio, latencyMs, missesSlo } = reading;
  const retained = samples.filter(({ atMs }) => Math.abs(nowMs - atMs) < retentionMs);
  if (!done || members === 0) return retained;
  const how = hasBacklog(reading) ? 'full' : missesSlo ? 'late' : 'well';
  const oldest = retained.filter((sample) => sample.members === members && sample.how === how).at(-samplesPerKind);
  return [
    ...retained.filter((sample) => sample !== oldest),
    { atMs: nowMs, how, members, doneEach: done / members, cpuRatio, latencyMs },
  ];
}

type Estimate = readonly [value: number | null, evidence: Statement];

/**
 * Estimates a replica's capacity, latency and start-up time, and the highest useful replica count.
 * @param declared the load that one replica can serve according to the policy
 */
export function fitCapacityModel(
  { looks: samples, startsMs }: Pick<StoredWorkloadState, 'looks' | 'startsMs'>,
  reading: Pick<WorkloadLoadMeasurement, 'unit' | 'partitions' | 'perMember'>,
  declared?: number,
): CapacityModel {
  const { unit, partitions } = reading;
  const given = (load: number | undefined): Estimate =>
    load === undefined ? [null, statement('member-unknown')] : [load, statement('member-declared', { load, unit })];
  const byPartitions: Estimate = [
    partitions,
    partitions === null ? statement('limit-unknown') : statement('limited-by-partitions', { members: partitions }),
  ];
  const useful =
    findScalingKnee(
      samples.filter(({ members }) => members <= (partitions ?? members)),
      unit,
    ) ?? byPartitions;
  const helping = samples.filter(({ members }) => members <= (useful[0] ?? members));
  const serves =
    reading.perMember === null
      ? (estimateReplicaCapacity(helping, unit, declared) ?? given(declared))
      : given(declared ?? reading.perMember);
  const latency = latencyOf(helping, unit);
  const startUpMs = startsMs.length === 0 ? null : Math.max(...startsMs);
  const starts =
    startUpMs === null
      ? statement('start-up-unknown', { assumedMs: assumedStartUpMs })
      : statement('starts-in', { startUpMs, starts: startsMs.length });
  return {
    perMember: serves[0],
    latencyMs: latency[0],
    startUpMs,
    usefulMax: useful[0],
    evidence: [serves[1], latency[1], starts, useful[1]],
  };
}

const medianThroughput = (samples: readonly ThroughputSample[]): number =>
  median(samples.map(({ doneEach }) => doneEach));
const busiestHealthySamples = (samples: readonly ThroughputSample[]): ThroughputSample[] =>
  samples
    .filter(({ how }) => how === 'well')
    .sort((a, b) => b.doneEach - a.doneEach)
    .slice(0, samplesMin);

function estimateReplicaCapacity(samples: readonly ThroughputSample[], unit: string, declared = 0): Estimate | null {
  const busiest = busiestHealthySamples(samples);
  const observedMax = busiest.length < samplesMin ? 0 : medianThroughput(busiest);
  // Ignore samples far below the highest known throughput: a backlog there comes from a fault, not from saturation.
  const { full = [], late = [] } = Object.groupBy(
    samples.filter(({ doneEach }) => doneEach > 0.8 * observedMax),
    ({ how }) => how,
  );
  if (full.length >= samplesMin)
    return [
      medianThroughput(full),
      statement('member-was-full', { load: medianThroughput(full), unit, looks: full.length }),
    ];
  if (observedMax === 0) return null;
  if (late.length >= samplesMin)
    return [observedMax, statement('member-was-late', { load: observedMax, unit, looks: late.length })];
  // Estimate capacity as throughput divided by CPU utilization (Denning and Buzen 1978). Use only the newest samples,
  // which reflect the running version.
  const byUtilization = samples
    .flatMap(({ how, doneEach, cpuRatio }) => (how === 'well' && cpuRatio ? doneEach / cpuRatio : []))
    .slice(-samplesPerKind);
  if (byUtilization.length < samplesMin) return null;
  // An I/O-bound replica saturates long before its CPU does, so the extrapolation is capped.
  const load = Math.min(median(byUtilization), 2 * observedMax);
  // Prefer the capacity that the policy declares if the estimate is lower only because high load was never observed.
  if (load === 2 * observedMax && declared > load) return null;
  return [
    load,
    statement(load < 2 * observedMax ? 'member-by-use' : 'member-at-least', {
      load,
      unit,
      looks: byUtilization.length,
    }),
  ];
}

function latencyOf(samples: readonly ThroughputSample[], unit: string): Estimate {
  const busiest = busiestHealthySamples(samples.filter(({ latencyMs }) => latencyMs !== null));
  if (busiest.length < samplesMin) return [null, statement('latency-unknown')];
  const latencyMs = median(busiest.map((sample) => sample.latencyMs!));
  return [latencyMs, statement('latency-at', { latencyMs, load: medianThroughput(busiest), unit })];
}

/**
 * Finds the replica count beyond which more replicas add no throughput: the smallest count that reached 90 % of the
 * best total throughput. Null unless 1.5 times that count was also seen with a backlog.
 */
function findScalingKnee(samples: readonly ThroughputSample[], unit: string): Estimate | null {
  const totals = [...Map.groupBy(samples, ({ members, how }) => `${members} ${how}`).values()]
    .filter((alike) => alike.length >= samplesMin)
    .map((alike) => ({ ...alike[0]!, total: alike[0]!.members * medianThroughput(alike) }));
  const most = Math.max(...totals.map(({ total }) => total));
  const atLimit = totals
    .filter(({ how, total }) => how === 'full' && total >= 0.9 * most)
    .sort((a, b) => a.members - b.members);
  const [fewest, largest] = [atLimit[0], atLimit.at(-1)];
  if (fewest === undefined || largest === undefined || largest.members < 1.5 * fewest.members) return null;
  return [
    fewest.members,
    statement('limited-by-shared', { members: fewest.members, more: largest.members, load: largest.total, unit }),
  ];
}
