import type { ActionName } from '../../model/actions.ts';
import type { Plan } from '../../model/plan.ts';
import type { PastAction } from '../knowledge/track-record.ts';

/** What was started this long ago says nothing of this outage, ms. */
const withinMs = 15 * 60_000;

const starts: ReadonlySet<ActionName | null> = new Set([
  'instance.start',
  'instance.restart',
  'instance.reconnect-network',
  'workload.scale',
]);

/** How many instances may be started at once now: twice as many after each group that came back, as at first after one that did not. */
export function atOnceNow(history: readonly PastAction[], atFirst: number, nowMs: number): number {
  const helped = new Set<string>();
  for (const past of startsSince(history, nowMs)) {
    if (past.outcome === 'succeeded') helped.add(past.decisionId!);
    else if (past.outcome !== null) helped.clear();
  }
  return atFirst * 2 ** Math.min(helped.size, 10);
}

/**
 * Whether the last thing that was started for this incident did not come back: then what they lack is elsewhere. A plan that
 * ended in an error, as when the agent died between its calls, has shown nothing of the kind.
 */
export function hasFailedSince(
  history: readonly PastAction[],
  { incidentId, decisionId }: Plan,
  nowMs: number,
): boolean {
  const last = startsSince(history, nowMs).findLast(
    (past) => past.incidentId === incidentId && past.decisionId !== decisionId && past.outcome !== null,
  );
  return last !== undefined && last.outcome !== 'succeeded' && last.outcome !== 'error';
}

function startsSince(history: readonly PastAction[], nowMs: number): readonly PastAction[] {
  return history.filter(
    ({ by, purpose, name, cause, atMs, interrupted }) =>
      by === 'agent' &&
      purpose === 'apply' &&
      starts.has(name) &&
      // A generic scale-out is verified by its SLO: its outcome does not say whether instances come up.
      cause !== 'suspected-capacity' &&
      !interrupted &&
      nowMs - atMs <= withinMs,
  );
}
