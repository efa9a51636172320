import { entityKey, type IncidentId } from '../../../model/entity.ts';
import type { Incident, Resolution } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Recovery } from '../recovery/measures.ts';
import type { Case, IncidentBook } from './book.ts';
import { calmMsOf, isAtLimit } from './by-trust.ts';

export interface RecoveryInput {
  /** Raised signals, of every severity and trust. */
  readonly signals: readonly Signal[];
  readonly nowMs: number;
  /** Whether a signal is within a level that was accepted. */
  readonly isAccepted?: (signal: Signal) => boolean;
  /** Measures what a signal that is not raised was about. Absent where there is nothing but signals to go by. */
  readonly recoveryOf?: (signal: Signal, incident: Incident) => Recovery;
}

/** Other numbers in what an incident waits for are worth a record this often, ms. */
const pendingEveryMs = 60_000;

/** Closes the incidents without a raised signal that have recovered, and notes in the others what they wait for. */
export function resolveQuiet(book: IncidentBook, input: RecoveryInput): Incident[] {
  const raised = new Set(input.signals.filter((signal) => !input.isAccepted?.(signal)).map(({ id }) => id));
  const over: Incident[] = [];
  for (const [id, one] of book.cases) {
    if (one.signals.keys().some((signalId) => raised.has(signalId))) {
      one.quietSinceMs = null;
      one.incident = withoutPending(one.incident, input.nowMs);
      continue;
    }
    one.quietSinceMs = Math.min(one.quietSinceMs ?? input.nowMs, input.nowMs);
    // What is being acted on is not over before its outcome is known.
    const busy = one.incident.state === 'acting';
    if (busy || input.nowMs - one.quietSinceMs < calmMsOf(one.incident)) continue;
    const resolution = checkRecovery(book, one, input);
    if (resolution !== null) over.push(...closeIncident(book, id, resolution, input.nowMs));
  }
  return over;
}

/** @returns null where it stays open */
function checkRecovery(book: IncidentBook, one: Case, input: RecoveryInput): Resolution | null {
  const { incident, signals } = one;
  const checked = [...signals.values()].map((signal) => ({
    signal,
    recovery: (input.isAccepted?.(signal) ? undefined : input.recoveryOf?.(signal, incident)) ?? 'recovered',
  }));
  const pending = checked.map(({ recovery }) => recovery).find((recovery) => typeof recovery !== 'string');
  if (pending === undefined) {
    // That a node or a job went away with the trouble does not take back the recovery of what the incident is about.
    const isSubject = ({ entity }: Signal) =>
      entity.kind === 'instance' || entity.kind === 'workload' || entityKey(entity) === entityKey(incident.entity);
    const removed = checked.filter(({ recovery }) => recovery === 'removed').map(({ signal }) => signal);
    return removed.some(isSubject) || (removed.length > 0 && removed.length === checked.length)
      ? 'removed'
      : 'recovered';
  }
  if (
    isAtLimit(
      [...book.cases.values()].map((other) => other.incident),
      incident.trust,
    )
  )
    return 'expired';
  // If what has recovered fails again, that is a new incident.
  for (const { signal } of checked.filter(({ recovery }) => recovery === 'recovered')) {
    signals.delete(signal.id);
    book.recovered.push({ signal, atMs: input.nowMs });
  }
  one.incident = withPending(incident, pending, input.nowMs);
  return null;
}

function withPending(incident: Incident, pendingRecovery: Statement, nowMs: number): Incident {
  const isDue =
    incident.pendingRecovery?.code !== pendingRecovery.code || Math.abs(nowMs - incident.atMs) >= pendingEveryMs;
  const isSame = JSON.stringify(incident.pendingRecovery) === JSON.stringify(pendingRecovery);
  return isDue && !isSame ? { ...incident, atMs: nowMs, pendingRecovery } : incident;
}

export function withoutPending(incident: Incident, nowMs: number): Incident {
  const { pendingRecovery, ...rest } = incident;
  return pendingRecovery === undefined ? incident : { ...rest, atMs: nowMs };
}

export function resolved(incident: Incident, resolution: Resolution, nowMs: number): Incident {
  return { ...withoutPending(incident, nowMs), atMs: nowMs, resolvedAtMs: nowMs, state: 'resolved', resolution };
}

/** @returns the record of its end; none where it was not open */
export function closeIncident(book: IncidentBook, id: IncidentId, resolution: Resolution, nowMs: number): Incident[] {
  const one = book.cases.get(id);
  if (one === undefined) return [];
  book.cases.delete(id);
  // An accepted level is what baselines are to learn.
  if (resolution === 'recovered')
    for (const signal of one.signals.values()) book.recovered.push({ signal, atMs: nowMs });
  return [resolved(one.incident, resolution, nowMs)];
}
