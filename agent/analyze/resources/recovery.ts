import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { type ResourceState, tracksOf } from './tracks.ts';

/** What has not reported for this long, while its source has, no longer exists: a deleted claim, an unmounted disk. */
const removedAfterMs = hourMs;

/** Whether a resource that was running out is measured to be safe. */
export function resourceRecovery(
  { nowMs, monitor }: AnalysisContext,
  state: ResourceState,
  { entity, metric, kind }: Signal,
): 'recovered' | 'removed' | Statement {
  const tracks = tracksOf(state, entity, metric ?? '');
  const isFresh = tracks.some(({ sampledAtMs, cadenceMs }) => nowMs - sampledAtMs <= Math.max(minuteMs, 4 * cadenceMs));
  if (tracks.some(({ finding }) => finding !== null)) return statement('awaits-condition', { entity: entity.id, kind });
  if (isFresh) return 'recovered';
  const lastMs = Math.max(monitor.beganAtMs ?? nowMs, ...tracks.map(({ sampledAtMs }) => sampledAtMs));
  return nowMs - lastMs > removedAfterMs ? 'removed' : statement('awaits-samples', { entity: entity.id, metric });
}
