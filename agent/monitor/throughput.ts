import type { ActionSpec } from '../../model/actions.ts';
import type { Throughput } from '../../model/capacity/throughput.ts';
import type { Job } from '../../model/cluster/job.ts';
import type { EntityRef } from '../../model/entity.ts';
import { isInstanceReady } from '../../model/inventory.ts';
import { sum } from '../../model/statistics.ts';
import type { Monitor } from './monitor.ts';
import { findSeries, type SeriesStore } from './series-store.ts';
import { maxSampleGapMs, readSeriesWindow, windowStartMs } from './series-window.ts';
import { queuesReadBy, type Topology } from './topology.ts';

const windowMsMin = 30_000;
const windowMsMax = 60_000;
/** Consumers with a backlog of less than this much work keep up. */
const backlogSMax = 5;

/** The replicas or parallelism that an action sets; null if it does not scale. */
export function capacitySetBy(action: ActionSpec): number | null {
  if (action.name === 'workload.scale') return action.params.to;
  return action.name === 'job.rescale' ? action.params.parallelism : null;
}

export interface ThroughputQuery {
  readonly target: EntityRef;
  /** Uses only samples since then. By default, those of the last 30 s. */
  readonly sinceMs?: number;
  /** The step of a job to measure; by default its busiest. */
  readonly stepId?: string | undefined;
}

/** Null if the target consumes no queue, stands still, or has too few samples. */
export function measureThroughput(
  { monitor, topology, nowMs }: { monitor: Pick<Monitor, 'series'>; topology: Topology | null; nowMs: number },
  { target, sinceMs, stepId }: ThroughputQuery,
): Throughput | null {
  if (topology === null) return null;
  if (target.kind === 'job') return throughputOfJob(topology.jobs.get(target.id), stepId);
  const flows = queuesReadBy(topology, target.id).map(({ id }) => flowOf(monitor.series, id, sinceMs, nowMs));
  if (flows.length === 0 || !flows.every((flow) => flow !== null)) return null;
  const total = (key: keyof (typeof flows)[number]) => sum(flows.map((flow) => flow[key]));
  const perS = total('perS');
  const keepsUp = total('depth') <= backlogSMax * perS || total('growth') < 0;
  const capacity = topology.instancesOfWorkload.get(target.id)?.filter(isInstanceReady).length ?? 0;
  return perS > 0 || keepsUp ? { capacity, perS, keepsUp } : null;
}

function throughputOfJob(job: Job | undefined, stepId: string | undefined): Throughput | null {
  const found = job?.throughput?.steps.find(({ id }) => stepId === undefined || id === stepId);
  if (found === undefined || job?.parallelism === undefined) return null;
  const { perS, ...step } = found;
  return { capacity: job.parallelism, perS, keepsUp: job.throughput!.keepsUp, step };
}

function flowOf(series: SeriesStore, queueId: string, sinceMs: number | undefined, nowMs: number) {
  const [done, depth] = ['queue.dequeued', 'queue.depth'].map((metric) => {
    const id = findSeries(series, { kind: 'queue', id: queueId }, metric);
    if (id === null) return null;
    const leastMs = maxSampleGapMs(series, id, windowMsMin);
    const overMs = sinceMs === undefined ? leastMs : Math.min(nowMs - sinceMs, Math.max(leastMs, windowMsMax));
    const window = readSeriesWindow(series, id, Math.max(sinceMs ?? 0, windowStartMs(series, id, nowMs, overMs, 2)));
    return overMs >= leastMs && window.atMs.length >= 2 && nowMs - window.atMs.at(-1)! < leastMs ? window : null;
  });
  if (!done || !depth || done.values.some((value, i) => value < done.values[i - 1]!)) return null;
  // Consumers commit in steps, so both figures are taken from one commit to another.
  const commits = [...done.values.keys()].filter((i) => done.values[i]! > done.values[i - 1]!);
  if (commits.length === 1 && done.values.length > 2) return null;
  const [from, to] = commits.length >= 2 ? [commits[0]!, commits.at(-1)!] : [0, done.values.length - 1];
  const depthAt = (i: number) => depth.values.at(depth.atMs.findIndex((atMs) => atMs >= done.atMs[i]!))!;
  return {
    perS: (1000 * (done.values[to]! - done.values[from]!)) / (done.atMs[to]! - done.atMs[from]!),
    depth: depthAt(to),
    growth: depthAt(to) - depthAt(from),
  };
}
