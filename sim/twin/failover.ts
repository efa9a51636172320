import { median } from '../../model/statistics.ts';
import { measuredValues, type TwinMetricHistory } from './history.ts';

/** A queue's intake counts as stalled while arrivals are below this fraction of their median. */
const stoppedShare = 0.7;
/** A stall in arrivals longer than this is not counted as a leader failover. */
const longestMs = 30_000;

/**
 * Estimates past leader failover times in ms from short dips in a queue's arrivals, each of which is assumed to have
 * been a failover.
 */
export function observedFailoverDurations(queueId: string, history: TwinMetricHistory): number[] {
  const counts = history.increments({ kind: 'queue', id: queueId }, 'queue.enqueued');
  const baseline = median(measuredValues(counts));
  const found: number[] = [];
  let began = -1;
  for (const [i, count] of counts.entries()) {
    if (count < stoppedShare * baseline) {
      if (began === -1) began = i;
    } else if (began !== -1) {
      const missed = counts.subarray(began, i).reduce((sum, one) => sum + (baseline - one), 0);
      const durationMs = (missed / baseline) * history.stepMs;
      // A load that is low from the first step on is not a stall.
      if (began > 1 && durationMs <= longestMs) found.push(durationMs);
      began = -1;
    }
  }
  return found;
}
