import { showsEngineDown } from '../../model/deadline.ts';
import type { Incident } from '../../model/incident.ts';
import type { Signal } from '../../model/signal.ts';
import { minuteMs } from '../../model/time.ts';
import type { Knowledge } from './knowledge.ts';

/** Lost telemetry pages once its incident has been open for this long. */
export const blindSpotPagesAfterMs = 3 * minuteMs;

/** Whether signals say that telemetry is lost, and nothing else. */
export function isOnlyLostTelemetry(signals: Iterable<Signal>): boolean {
  const telling = [...signals].filter(({ severity }) => severity !== 'info');
  return telling.length > 0 && telling.every(({ kind }) => kind === 'data-stale');
}

function isEngineDown({ explanation }: Signal): boolean {
  const isOfSource = explanation.code === 'no-picture' || explanation.code === 'no-picture-yet';
  return isOfSource && showsEngineDown(String(explanation.values.detail));
}

/** Whether all that is known of an incident is that the agent cannot see. */
export function isBlindSpot({ signals, clearedSignals }: Knowledge, { signalIds }: Incident): boolean {
  const own = signalIds.flatMap((id) => signals.get(id) ?? clearedSignals.get(id) ?? []);
  return isOnlyLostTelemetry(own) && !own.some(isEngineDown);
}

/** Whether a blind spot has lasted long enough to page, and no silent engine's incident speaks for it. */
export function isBlindSpotOverdue(
  { signals }: Knowledge,
  { openedAtMs, signalIds }: Incident,
  nowMs: number,
): boolean {
  if (Math.abs(nowMs - openedAtMs) < blindSpotPagesAfterMs) return false;
  return (
    signalIds.some((id) => signals.has(id)) ||
    !signals.values().some(({ kind, entity }) => kind === 'data-stale' && entity.kind === 'cluster')
  );
}
