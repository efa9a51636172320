import type { Signal } from '../../../../model/signal.ts';
import { type Statement, statement } from '../../../../model/statement.ts';
import { hourMs, minuteMs } from '../../../../model/time.ts';
import type { AnalysisContext } from '../../signals/finding.ts';
import { type ResourceState, type ResourceTrack, tracksOf } from './tracks.ts';

/** What has not reported for this long, while its source has, no longer exists: a deleted claim, an unmounted disk. */
const removedAfterMs = hourMs;
/** A restarted agent needs a while to find a growth again. Until then, only lower usage shows that it has ended. */
const relearnMs = 15 * minuteMs;

/** Whether a resource that was running out is measured to be safe. */
export function resourceRecovery(
  { nowMs, monitor }: AnalysisContext,
  state: ResourceState,
  { entity, metric, kind, numbers, atMs }: Signal,
): 'recovered' | 'removed' | Statement {
  const tracks = tracksOf(state, entity, metric ?? '');
  const isFresh = tracks.some(({ sampledAtMs, cadenceMs }) => nowMs - sampledAtMs <= Math.max(minuteMs, 4 * cadenceMs));
  const isNoLower = ({ predictor }: ResourceTrack) => predictor.used >= (numbers?.value ?? Number.NaN);
  const beganAtMs = monitor.beganAtMs ?? nowMs;
  const isRelearning = atMs < beganAtMs && nowMs - beganAtMs < relearnMs && tracks.some(isNoLower);
  if (isRelearning || tracks.some(({ finding }) => finding !== null))
    return statement('awaits-condition', { entity: entity.id, kind });
  if (isFresh) return 'recovered';
  const lastMs = Math.max(beganAtMs, ...tracks.map(({ sampledAtMs }) => sampledAtMs));
  return nowMs - lastMs > removedAfterMs ? 'removed' : statement('awaits-samples', { entity: entity.id, metric });
}
