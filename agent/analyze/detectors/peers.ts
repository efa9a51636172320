import { flatMap } from '../../../model/collections/flat-map.ts';
import type { EntityKind } from '../../../model/entity.ts';
import { statement } from '../../../model/statement.ts';
import { lastSampleAtMs, type SeriesId, seriesLabelsOf } from '../../monitor/series-store.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { type SmoothedSeriesValues, smoothedSeriesValue } from './current-level.ts';
import { newestUnsmoothedLevel } from './level-baseline.ts';
import {
  type ComparedMetric,
  currentPeerGroups,
  instanceMetrics,
  nodeMetrics,
  type PeerGroup,
  type PeerGroups,
} from './peer-groups.ts';
import { isSeriesFresh, peersMin, valueOrRateUnitOf } from './peer-levels.ts';
import { leaveOneOutMedian, madToSigma, median, medianDeviation } from './statistics.ts';

export interface PeerOutlierState {
  /** When each instance or node began to differ from its peers, keyed by entity and metric. */
  readonly since: Map<string, number>;
  /** Findings of the last comparison; valid until there are new samples. */
  findings: Finding[];
  groups: PeerGroups | null;
}

export function createPeerOutlierState(): PeerOutlierState {
  return { since: new Map(), findings: [], groups: null };
}

const manyPeers = 64;
const zToRaise = 4;
const persistMs = 10_000;
// An outlier with this z-score is reported without waiting for `persistMs`.
const zImmediate = 8;

/**
 * Finds instances that differ from the rest of their workload, and nodes that differ from the other nodes. Peers do the
 * same work in the same environment.
 */
export function findPeerOutliers(
  context: AnalysisContext,
  state: PeerOutlierState,
  levels: SmoothedSeriesValues,
): Finding[] {
  const seen = new Set<string>();
  state.groups = currentPeerGroups(context, state.groups);
  const uneven = state.groups.groups.filter((group) => !areAlike(context, levels, group));
  const findings = flatMap(uneven, (group) => compare({ context, state, levels, seen }, group));
  for (const key of state.since.keys()) if (!seen.has(key)) state.since.delete(key);
  state.findings = findings;
  return findings;
}

interface Comparison {
  readonly context: AnalysisContext;
  readonly state: PeerOutlierState;
  readonly levels: SmoothedSeriesValues;
  readonly seen: Set<string>;
}

function compare({ context, state, levels: current, seen }: Comparison, { kind, ids, compared }: PeerGroup): Finding[] {
  const { series } = context.monitor;
  const members: SeriesId[] = [];
  const all: number[] = [];
  for (const id of ids) {
    const level = isSeriesFresh(context, id) ? smoothedSeriesValue(current, id) : null;
    if (level === null) continue;
    members.push(id);
    all.push(level);
  }
  if (all.length < peersMin + 1) return [];
  const mayBeOutlier = outlierPrefilter(all, compared);
  if (!all.some(mayBeOutlier)) return [];
  const scoreAmong =
    all.length > manyPeers
      ? scoresAmongMany(all, compared)
      : (index: number) => peerOutlierScore(all[index]!, all.toSpliced(index, 1), compared);
  return all.flatMap((level, index): Finding[] => {
    if (!mayBeOutlier(level)) return [];
    const labels = seriesLabelsOf(series, members[index]!);
    const { id } = labels.entity;
    const { z, peerMedian } = scoreAmong(index);
    const score = compared.bad === null ? Math.abs(z) : compared.bad === 'rises' ? z : -z;
    if (score < zToRaise) return [];
    const key = `${kind}/${id} ${compared.metric}`;
    // A smoothed rate still holds the errors of the process that a new one has replaced.
    if (compared.metric === 'work.errors' && !state.since.has(key) && !newestUnsmoothedLevel(context, members[index]!))
      return [];
    if (kind === 'instance' && !state.since.has(key) && isLevelOfPredecessor(context, id, members[index]!)) return [];
    seen.add(key);
    const sinceMs = state.since.get(key) ?? context.nowMs;
    state.since.set(key, sinceMs);
    if (context.nowMs - sinceMs < persistMs && score < zImmediate) return [];
    const numbers = {
      value: level,
      unit: valueOrRateUnitOf(labels),
      usual: null,
      peers: { count: all.length - 1, median: peerMedian },
    };
    return [
      {
        kind: 'peer-outlier',
        entity: { kind, id },
        metric: compared.metric,
        sinceMs,
        score,
        severity: 'warning',
        model: 'peers',
        explanation: statement('level', { metric: compared.metric, numbers }),
        numbers,
      },
    ];
  });
}

/** At a long scrape interval, the median of three samples is the replaced process's even after the warm-up. */
function isLevelOfPredecessor(
  { monitor: { series }, topology }: AnalysisContext,
  id: string,
  member: SeriesId,
): boolean {
  const startedAtMs = topology.instances.get(id)?.startedAtMs ?? 0;
  return (lastSampleAtMs(series, member) ?? 0) - series.cadenceMs[member]! < startedAtMs;
}

/** True if even the lowest and the highest level are too close for either to be an outlier. */
function areAlike(context: AnalysisContext, levels: SmoothedSeriesValues, { ids, compared }: PeerGroup): boolean {
  const { floor, floorRatio } = compared;
  let low = Number.POSITIVE_INFINITY;
  let high = Number.NEGATIVE_INFINITY;
  for (const id of ids) {
    const level = levels.values[id] ?? Number.NaN;
    if (Number.isNaN(level) || !isSeriesFresh(context, id)) continue;
    low = Math.min(low, level);
    high = Math.max(high, level);
  }
  return high - low < zToRaise * Math.max(floor, floorRatio * low);
}

/**
 * Returns a cheap test that rules out values too close to the median to be outliers. This avoids comparing every member
 * with all others.
 */
function outlierPrefilter(
  levels: readonly number[],
  { floor, floorRatio }: ComparedMetric,
): (level: number) => boolean {
  const sorted = new Float64Array(levels).sort();
  const low = sorted[(sorted.length >> 1) - 1]!;
  const high = sorted[(sorted.length + 1) >> 1]!;
  const reach = zToRaise * Math.max(floor, floorRatio * Math.max(0, low, -high));
  return (level) => level - low >= reach || high - level >= reach;
}

/**
 * Computes `peerOutlierScore` for each member against all others, without quadratic cost. Whichever member is left out,
 * the median of the rest is one of at most three values, so deviations are cached per median.
 */
function scoresAmongMany(levels: readonly number[], { floor, floorRatio }: ComparedMetric) {
  const sorted = Float64Array.from(levels).sort();
  const deviations = new Map<number, Float64Array>();
  return (index: number): ReturnType<typeof peerOutlierScore> => {
    const level = levels[index]!;
    const peerMedian = leaveOneOutMedian(sorted, level);
    if (!deviations.has(peerMedian)) deviations.set(peerMedian, sorted.map((one) => Math.abs(one - peerMedian)).sort());
    const deviation = leaveOneOutMedian(deviations.get(peerMedian)!, Math.abs(level - peerMedian));
    return {
      z: (level - peerMedian) / Math.max(madToSigma * deviation, floor, floorRatio * Math.abs(peerMedian)),
      peerMedian,
    };
  };
}

/** Robust z-score of a level relative to its peers. */
export function peerOutlierScore(
  level: number,
  others: readonly number[],
  compared: { readonly floorRatio: number; readonly floor: number },
): { readonly z: number; readonly peerMedian: number } {
  const peerMedian = median(others);
  const floor = Math.max(compared.floor, compared.floorRatio * Math.abs(peerMedian));
  const spread = Math.max(madToSigma * medianDeviation(others, peerMedian), floor);
  return { z: (level - peerMedian) / spread, peerMedian };
}

/** Returns the settings for comparing a metric between peers; null if the metric is not compared. */
export function peerComparisonSettings(kind: EntityKind, metric: string): ComparedMetric | null {
  return (kind === 'node' ? nodeMetrics : instanceMetrics).find((compared) => compared.metric === metric) ?? null;
}
