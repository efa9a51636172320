import type { Instance } from '../../../../model/inventory.ts';
import type { PastUsage, ResourceReading } from '../../../../model/observation.ts';
import { metricLimitOf } from '../../detectors/limits.ts';
import type { AnalysisContext } from '../../signals/finding.ts';
import type { ResourceTrack } from './tracks.ts';

/** Notes the last restart, kill or boot that the inventory shows, also if nothing was predicted at the time. */
export function noteInventoryEnds({ topology }: AnalysisContext, track: ResourceTrack, instance?: Instance): void {
  const { predictor, type, entity, startedAtMs } = track;
  if (!type.isFreedByRestart) return;
  const atMs = entity.kind === 'node' ? topology.nodes.get(entity.id)?.upSinceMs : startedAtMs;
  // The exit of a container that waits for its restart may have no date yet.
  if (atMs == null || (instance !== undefined && instance.state !== 'running')) return;
  predictor.noteEnd({ atMs, wasKilled: false });
  const exit = instance?.exits.at(-1);
  if (type.name === 'memory' && exit?.reason === 'out-of-memory')
    predictor.noteEnd({ atMs: exit.atMs, wasKilled: true });
}

/** Notes the ends that a source reports, and the times at which its backfill shows the stage `full`. */
export function noteReadingEnds(
  { topology }: AnalysisContext,
  { predictor, type, entity, metric }: ResourceTrack,
  { ends = [], past, limit }: ResourceReading,
): void {
  for (const { atMs, wasKilled } of ends) predictor.noteEnd({ atMs, wasKilled: wasKilled && type.name === 'memory' });
  if (past === undefined || type.fullRatio === null) return;
  const fullAt = type.fullRatio * (limit ?? metricLimitOf(topology, [], entity, metric) ?? Number.NaN);
  for (const atMs of fullUntilMs(past, fullAt)) predictor.noteEnd({ atMs, wasKilled: false });
}

/** A spell counts if it fills one step and reaches into another, because a step may hold a single sample. */
function fullUntilMs({ fromMs, stepMs, lows, highs }: PastUsage, fullAt: number): number[] {
  const isFull = (values: PastUsage['lows'], step: number) => (values[step] ?? Number.NaN) >= fullAt;
  return lows.flatMap((_, step) => {
    if (!isFull(lows, step) || isFull(lows, step + 1)) return [];
    if (isFull(highs, step + 1)) return fromMs + (step + 0.5) * stepMs;
    return isFull(highs, step - 1) ? fromMs + (step - 0.5) * stepMs : [];
  });
}
