import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import type { Exhaustion } from '../../../model/prediction/exhaustion.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import { dayMs, hourMs } from '../../../model/time.ts';
import {
  leadingTrack,
  type ResourceTrack,
  tracksOf,
  tracksOfWorkload,
} from '../../analyze/predict/resources/tracks.ts';
import { findSeries } from '../../monitor/series-store.ts';
import type { PlaybookConditionFacts } from '../conditions/condition-facts.ts';
import { isLatestHourQuiet, isRemedyDue, type Runway, remedyLeads } from './timing.ts';

export interface Prediction extends Runway {
  readonly track: ResourceTrack;
  readonly exhaustion: Exhaustion;
  readonly limit: number;
  readonly leftMs: number;
}

/** In place of a resource's name: whatever leaks, and is given back by a restart. */
export const anyLeak = 'leak';

function predictionOf(track: ResourceTrack | undefined): Prediction[] {
  const { exhaustion, limit } = track?.forecast ?? {};
  if (track === undefined || exhaustion === undefined || !limit) return [];
  const { outlook } = track.predictor;
  return [
    {
      track,
      exhaustion,
      limit: limit.value,
      leftMs: limit.crossMsP50 ?? 0,
      soonestMs: limit.crossMsP10 ?? 0,
      usedRatio: limit.value > 0 ? Math.max(exhaustion.used, outlook?.growth?.peak ?? 0) / limit.value : 0,
      isStalled: outlook?.isStalled === true,
    },
  ];
}

/**
 * The entity's predictions, soonest first. They are found through the signals, so that a plan is drafted on no weaker
 * evidence than it claims.
 * @param what a resource's name or `anyLeak`; by default every resource
 */
export function predictionsFor(facts: PlaybookConditionFacts, entity: EntityRef, what?: string): Prediction[] {
  return facts.signals
    .filter((signal) => isSameEntity(signal.entity, entity) && exhaustionOfSignal(signal) !== undefined)
    .flatMap(({ metric }) => predictionOf(leadingTrack(tracksOf(facts.analysis.resources, entity, metric ?? ''))))
    .filter(({ exhaustion: { pattern, resource } }) =>
      what === anyLeak ? pattern === 'leak' : what === undefined || resource === what,
    )
    .sort((a, b) => a.soonestMs - b.soonestMs);
}

export function isPredictionDue(facts: PlaybookConditionFacts, own: Prediction): boolean {
  const { track, exhaustion } = own;
  if (exhaustion.stage === 'full') return true;
  const isLeak = exhaustion.pattern === 'leak';
  const isAlone = facts.topology?.workloads.get(track.workloadId ?? '')?.desired === 1;
  const lead = isLeak ? remedyLeads[isAlone ? 'restartOnlyReplica' : 'restart'] : remedyLeads.other;
  // The last sample may be two intervals old by the time that it is acted on.
  const neededMs = lead.neededMs + 2 * track.cadenceMs;
  const queued = isLeak ? replicasAfter(facts, own) : [];
  return isRemedyDue(own, queued, { ...lead, neededMs }, () => isLeak && isLatestHourQuiet(loadOfDay(facts, track)));
}

/** Includes replicas that are only listed yet, because replicas cross the threshold one after another. */
function replicasAfter({ analysis }: PlaybookConditionFacts, { track, soonestMs }: Prediction): Prediction[] {
  return tracksOfWorkload(analysis.resources, track.workloadId, track)
    .flatMap((peer) => (peer === track ? [] : predictionOf(peer)))
    .filter((peer) => peer.exhaustion.pattern === 'leak' && peer.soonestMs >= soonestMs);
}

/** The workload's load in each of the last 24 hours, oldest first; empty if it is not measured. */
function loadOfDay({ analysis, monitor: { series }, nowMs }: PlaybookConditionFacts, track: ResourceTrack): number[] {
  const { entity, workloadId } = track;
  const read = tracksOfWorkload(analysis.resources, workloadId, { role: 'load', metric: 'load', isQueried: true });
  const history = read.find(({ sampledAtMs }) => nowMs - sampledAtMs < hourMs)?.predictor.history;
  if (history !== undefined)
    return Array.from({ length: 24 }, (_, hour) => {
      const atMs = nowMs - (23 - hour) * hourMs;
      const range = history.range(atMs - hourMs / 2, atMs);
      return range === null ? [] : (range.low + range.high) / 2;
    }).flat();
  const workload: EntityRef = { kind: 'workload', id: workloadId ?? '' };
  const id =
    findSeries(series, workload, 'call.rate') ??
    findSeries(series, entity, 'work.completed') ??
    findSeries(series, entity, 'cpu.utilization');
  if (id === null) return [];
  const { hours, means } = series.hourly.read(id);
  return [...means].filter((_, index) => (hours[index] ?? 0) * hourMs >= nowMs - dayMs - hourMs);
}
