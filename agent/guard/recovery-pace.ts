import { actionSets, bringsInstanceUp } from '../../model/actions.ts';
import type { Plan } from '../../model/plan.ts';
import type { ActionHistoryEntry } from '../knowledge/track-record.ts';

/** Only instance starts within this time count as part of the current recovery. */
const withinMs = 15 * 60_000;

/**
 * How many instances may start at once. The number doubles after each successful batch and resets after a failed one.
 */
export function recoveryBatchSize(history: readonly ActionHistoryEntry[], atFirst: number, nowMs: number): number {
  const helped = new Set<string>();
  for (const entry of startsSince(history, nowMs)) {
    if (cameUp(entry)) helped.add(entry.decisionId!);
    else if (entry.outcome !== null) helped.clear();
  }
  return atFirst * 2 ** Math.min(helped.size, 10);
}

/**
 * Whether the last start for this incident failed to recover, which suggests that the cause is elsewhere. A plan that
 * ended in an error, such as an agent crash, does not count.
 */
export function hasLastStartFailed(
  history: readonly ActionHistoryEntry[],
  { incidentId, decisionId }: Plan,
  nowMs: number,
): boolean {
  const last = startsSince(history, nowMs).findLast(
    (entry) => entry.incidentId === incidentId && entry.decisionId !== decisionId && entry.outcome !== null,
  );
  return last !== undefined && !cameUp(last) && last.outcome !== 'error';
}

/** An instance that exits later is left to the breaker, and one whose work cannot be measured delays no other start. */
const cameUp = ({ outcome, hadEffect }: ActionHistoryEntry): boolean => outcome === 'succeeded' || hadEffect === true;

function startsSince(history: readonly ActionHistoryEntry[], nowMs: number): readonly ActionHistoryEntry[] {
  return history.filter(
    ({ by, purpose, name, cause, atMs, interrupted }) =>
      by === 'agent' &&
      purpose === 'apply' &&
      (bringsInstanceUp(name) || actionSets(name, 'replicas')) &&
      // Skip scale-outs that were tried only on suspicion of overload. Their outcome shows whether an SLO recovered,
      // not whether the instances started.
      cause !== 'suspected-capacity' &&
      !interrupted &&
      nowMs - atMs <= withinMs,
  );
}
