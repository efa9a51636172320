import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import type { Prevention } from '../../../model/plan.ts';
import type { Exhaustion } from '../../../model/prediction/exhaustion.ts';
import { isStatedCliff } from '../../../model/prediction/limit.ts';
import { exhaustionOfSignal } from '../../../model/prediction/signal.ts';
import type { Signal } from '../../../model/signal.ts';
import { dayMs, hourMs } from '../../../model/time.ts';
import { watchMsFor } from '../../analyze/predict/resources/relief.ts';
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
  if (track === undefined || exhaustion === undefined || !limit || exhaustion.doubt) return [];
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

/** The predicted failures behind these signals, soonest first. Growth that is not known to end in a failure has none. */
export function predictionsOfSignals(
  { analysis }: Pick<PlaybookConditionFacts, 'analysis'>,
  signals: readonly Signal[],
): Prediction[] {
  return signals
    .filter((signal) => exhaustionOfSignal(signal) !== undefined)
    .flatMap(({ entity, metric }) => predictionOf(leadingTrack(tracksOf(analysis.resources, entity, metric ?? ''))))
    .sort((a, b) => a.soonestMs - b.soonestMs);
}

/** The instances whose restart would give a resource back: the clients that hold it, or else the one that leaks. */
export function leakersOf({ track, exhaustion }: Prediction): readonly string[] {
  return track.holder?.instanceIds ?? (exhaustion.pattern === 'leak' ? [track.entity.id] : []);
}

/**
 * The entity's predictions, soonest first. They are found through the signals, so that a plan is drafted on no weaker
 * evidence than it claims.
 * @param what a resource's name or `anyLeak`; by default every resource
 */
export function predictionsFor(facts: PlaybookConditionFacts, entity: EntityRef, what?: string): Prediction[] {
  if (what === anyLeak)
    return predictionsOfSignals(facts, facts.signals).filter(
      (found) => entity.kind === 'instance' && leakersOf(found).includes(entity.id),
    );
  const own = facts.signals.filter((signal) => isSameEntity(signal.entity, entity));
  return predictionsOfSignals(facts, own).filter(
    ({ exhaustion }) => exhaustion.resource === (what ?? exhaustion.resource),
  );
}

/** What a plan records of the prediction that it answers. */
export function preventionRecordOf(facts: PlaybookConditionFacts, own: Prediction): Prevention {
  const { track, exhaustion, limit, leftMs } = own;
  const { entity, metric, isQueried, workloadId, firstLimit, predictor } = track;
  const ratioPerMs = limit > 0 ? (predictor.outlook?.growth?.perMs ?? 0) / limit : 0;
  // The next replica must not wait for that watch.
  const isLast = replicasAfter(facts, own).length === 0 && leakersOf(own).length <= 1;
  const watchMs = isLast ? watchMsFor(ratioPerMs) : undefined;
  return {
    ...{ entity, metric, isQueried, limit, leftMs, ratioPerMs },
    usedRatio: limit > 0 ? exhaustion.used / limit : 0,
    ...(watchMs !== undefined && { watchMs }),
    ...(workloadId !== null && { workloadId }),
    ...(track.role === 'usage' && !isStatedCliff(firstLimit) && { isCliffUnreviewed: true }),
    ...(exhaustion.recurs && { recurs: true }),
  };
}

export function isPredictionDue(facts: PlaybookConditionFacts, own: Prediction): boolean {
  const { track, exhaustion } = own;
  if (exhaustion.stage === 'full') return true;
  const isLeak = leakersOf(own).length > 0;
  const isAlone = facts.topology?.workloads.get(track.holder?.id ?? track.workloadId ?? '')?.desired === 1;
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
