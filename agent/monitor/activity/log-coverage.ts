import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { secondMs } from '../../../model/time.ts';
import { type Meter, periodAt, resolutions } from './meter.ts';
import type { WorkloadActivity } from './workload-activity.ts';

/** Lines reach the agent this long after they were written. */
const deliveryMs = 2 * secondMs;
/** Where the logs of replicas are read in turns, so many must have been, and within so many periods. */
const inTurns = { replicas: 3, periods: 18, share: 0.8 };

/** The period up to which a log has been read well enough to show silence; null if it has not been read lately. */
export function readUntil(watchedMs: Meter['watchedMs'], nowMs: number, share: number): number | null {
  const newest = periodAt(nowMs - deliveryMs);
  for (let end = newest; end > newest - inTurns.periods; end -= 1)
    if (watchedMs.fine.at(end - 1) >= inTurns.share * share * resolutions.fine.widthMs) return end;
  return null;
}

export function logReadUntil(
  { loggedMs }: WorkloadActivity,
  replicas: readonly Instance[],
  nowMs: number,
): number | null {
  const running = replicas.filter(({ state }) => state === 'running');
  const ready = running.filter(isInstanceReady).length;
  return ready === 0 ? null : readUntil(loggedMs, nowMs, Math.min(ready, inTurns.replicas) / running.length);
}
