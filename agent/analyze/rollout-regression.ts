import type { Instance } from '../../model/inventory.ts';
import { findSeries, type SeriesId, type SeriesStore } from '../monitor/series-store.ts';
import { counterIncrease, readSeriesWindow } from '../monitor/series-window.ts';
import type { Topology } from '../monitor/topology.ts';
import { median } from './detectors/statistics.ts';

/** Long enough for two samples at a 30 s scrape interval. */
const overMs = 65_000;
/** A replica that is this much faster than at its start is still warming up. */
const warmingUpRatio = 0.85;

/** How the replicas that a rollout has replaced compare with the workload before it. */
export interface RolloutComparison {
  /** Time per item, as a multiple of what it was. */
  readonly slowerFactor: number;
  /** Growth of the share of items that fail, -1..1. */
  readonly addedErrorRatio: number;
  readonly isWarmingUp: boolean;
}

interface Work {
  readonly firstMs: number;
  readonly lastMs: number;
  readonly errorRatio: number;
}

/**
 * Compares a rollout's new replicas with the old ones, as a canary analysis does. It needs no baseline, so it works from
 * the first sample. Null if either side is not measured.
 */
export function compareRollout(
  series: SeriesStore,
  topology: Topology,
  change: { readonly workloadId: string; readonly atMs: number },
  nowMs: number,
): RolloutComparison | null {
  const replicas = topology.instancesOfWorkload.get(change.workloadId) ?? [];
  const before = replicas.flatMap((one) => workOf(series, one, change.atMs - overMs, change.atMs) ?? []);
  const after = replicas.flatMap((one) =>
    one.startedAtMs !== null && one.startedAtMs >= change.atMs
      ? (workOf(series, one, one.startedAtMs, nowMs) ?? [])
      : [],
  );
  if (before.length === 0 || after.length === 0) return null;
  const usual = (works: readonly Work[], key: keyof Work) => median(works.map((work) => work[key]));
  // The best replica counts, from its first sample on: what slows only some of them, or begins later, has another cause.
  const fastestMs = Math.min(...after.map(({ firstMs, lastMs }) => Math.min(firstMs, lastMs)));
  return {
    slowerFactor: fastestMs / usual(before, 'lastMs'),
    addedErrorRatio: Math.min(...after.map(({ errorRatio }) => errorRatio)) - usual(before, 'errorRatio'),
    isWarmingUp: usual(after, 'lastMs') < warmingUpRatio * usual(after, 'firstMs'),
  };
}

/** Fewer failures than this may be requests that the restart cut off. */
const failuresMin = 5;

function workOf(series: SeriesStore, { id }: Instance, fromMs: number, toMs: number): Work | null {
  const find = (metric: string) => findSeries(series, { kind: 'instance', id }, metric);
  const duration = find('work.duration');
  if (duration === null) return null;
  const measuredFromMs =
    firstWorkAtMs(series, find('work.completed'), fromMs, toMs) ??
    firstWorkAtMs(series, find('work.errors'), fromMs, toMs);
  if (measuredFromMs === undefined) return null;
  const durations = readSeriesWindow(series, duration, measuredFromMs, toMs).values.filter((value) => value > 0);
  const [done = 0, failed = 0] = ['work.completed', 'work.errors'].map((metric) => {
    const counter = find(metric);
    return counter === null ? 0 : counterIncrease(series, counter, Math.max(fromMs, toMs - overMs), toMs)?.increase;
  });
  if (durations.length === 0 || done + failed < failuresMin) return null;
  return {
    firstMs: durations[0]!,
    lastMs: durations.at(-1)!,
    errorRatio: failed < failuresMin ? 0 : failed / (done + failed),
  };
}

/** Until a process has counted an item, its mean time per item is a default or its predecessor's. */
function firstWorkAtMs(
  series: SeriesStore,
  counter: SeriesId | null,
  fromMs: number,
  toMs: number,
): number | undefined {
  if (counter === null) return undefined;
  const { atMs, values } = readSeriesWindow(series, counter, fromMs, toMs);
  return atMs[values.findIndex((value) => value > 0)];
}
