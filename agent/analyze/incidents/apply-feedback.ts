import { type Diagnosis, diagnosisConfidenceMin, type RankedCause } from '../../../model/incident.ts';
import type { Feedback, SignalShape } from '../../../model/incidents/feedback.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { isSameCause } from '../../knowledge/feedback-history.ts';
import { isUndismissableSignal, isWithinKnownSignalShape, signalShapeOf } from '../../knowledge/signal-shapes.ts';
import type { SignalTracks } from '../signals/lifecycle.ts';

/** Returns the raised signals that operators may dismiss as harmless, each with the range of values that it has had. */
export function dismissableSignalRanges(
  analyses: readonly { readonly tracks: SignalTracks }[],
): [string, SignalShape][] {
  return analyses
    .flatMap(({ tracks }) => [...tracks.values()])
    .filter(({ signal }) => signal !== null && signal.severity !== 'info' && !isUndismissableSignal(signal))
    .map(({ signal, low, high }) => [signal!.id, signalShapeOf(signal!, [low, high])]);
}

/**
 * Ids of the signals that feedback keeps from opening an incident. They stay raised, so the guard sees them and other
 * incidents can use them as evidence.
 */
export function signalsDismissedByFeedback(
  analyses: readonly { readonly tracks: SignalTracks }[],
  feedback: readonly Feedback[],
  nowMs: number,
): ReadonlySet<string> {
  const harmless = feedback.flatMap(({ says, shapes }) => (says === 'not-an-incident' ? shapes : []));
  const raised = harmless.length === 0 ? [] : dismissableSignalRanges(analyses);
  return new Set(
    raised.filter(([, now]) => harmless.some((known) => isWithinKnownSignalShape(known, now, nowMs))).map(([id]) => id),
  );
}

/**
 * Removes the causes that operators have rejected from a diagnosis.
 * Exception: if the incident is an outage and the rejection was for an earlier incident, the cause stays and the
 * rejection is listed as evidence against it. Old feedback thus cannot block the restart of a dead worker.
 * Feedback never raises confidence, so it cannot get an action past the guard.
 */
export function applyFeedbackToDiagnosis(
  diagnosis: Diagnosis,
  own: readonly Signal[],
  feedback: readonly Feedback[],
): Diagnosis {
  const against = (cause: RankedCause) => feedback.filter(({ denied }) => denied.some((d) => isSameCause(d, cause)));
  const doubted = diagnosis.causes.find((cause) => against(cause).length > 0);
  const suspects = diagnosis.suspects?.filter((suspect) => against(suspect).length === 0);
  if (doubted === undefined) return suspects === undefined ? diagnosis : { ...diagnosis, suspects };
  const isOutage = own.some(isUndismissableSignal);
  const left = diagnosis.causes.flatMap((cause) => {
    const entry = against(cause).at(-1);
    if (entry === undefined) return cause;
    if (!isOutage || against(cause).some(({ incidentId }) => incidentId === diagnosis.incidentId)) return [];
    const evidence = { id: entry.incidentId, signalId: null, text: denialStatement(entry, cause) };
    return { ...cause, evidenceAgainst: [evidence, ...cause.evidenceAgainst] };
  });
  const entry = against(doubted).at(-1)!;
  const confident = left.filter(({ confidence }) => confidence >= diagnosisConfidenceMin);
  const first = confident.find(({ kind }) => kind === entry.cause) ?? confident[0];
  if (first === undefined)
    return { ...diagnosis, causes: [], suspects: left, abstained: denialStatement(entry, doubted) };
  return { ...diagnosis, causes: [first, ...left.filter((cause) => cause !== first)] };
}

function denialStatement({ personId, incidentId, cause: instead }: Feedback, { kind, entity }: RankedCause): Statement {
  return statement('cause-denied', { person: personId, incident: incidentId, cause: kind, of: entity.id, instead });
}
