import type { Feedback, Shape } from '../../../model/feedback.ts';
import { type Diagnosis, type RankedCause, surelyRatio } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import { isSameCause } from '../../knowledge/lessons.ts';
import { covers, isBeyondDoubt, shapeOf } from '../../knowledge/shapes.ts';
import type { SignalTracks } from '../signals/lifecycle.ts';

/** Shapes so far of the raised signals that people may talk away, by signal id. */
export function raisedShapes(analyses: readonly { readonly tracks: SignalTracks }[]): [string, Shape][] {
  return analyses
    .flatMap(({ tracks }) => [...tracks.values()])
    .filter(({ signal }) => signal !== null && signal.severity !== 'info' && !isBeyondDoubt(signal))
    .map(({ signal, low, high }) => [signal!.id, shapeOf(signal!, [low, high])]);
}

/** Ids of the signals that open no incident. They stay raised: the guard sees them, and they are evidence in any other. */
export function excusedSignals(
  analyses: readonly { readonly tracks: SignalTracks }[],
  feedback: readonly Feedback[],
  nowMs: number,
): ReadonlySet<string> {
  const harmless = feedback.flatMap(({ says, shapes }) => (says === 'not-an-incident' ? shapes : []));
  const raised = harmless.length === 0 ? [] : raisedShapes(analyses);
  return new Set(raised.filter(([, now]) => harmless.some((known) => covers(known, now, nowMs))).map(([id]) => id));
}

/**
 * A diagnosis without the causes that people denied. In a later outage these stay, with the objection beside them: a word of
 * last month must not keep a dead worker dead. No confidence is raised, so feedback lets nothing past the guard.
 */
export function corrected(diagnosis: Diagnosis, own: readonly Signal[], feedback: readonly Feedback[]): Diagnosis {
  const against = (cause: RankedCause) => feedback.filter(({ denied }) => denied.some((d) => isSameCause(d, cause)));
  const doubted = diagnosis.causes.find((cause) => against(cause).length > 0);
  const suspects = diagnosis.suspects?.filter((suspect) => against(suspect).length === 0);
  if (doubted === undefined) return suspects === undefined ? diagnosis : { ...diagnosis, suspects };
  const isOutage = own.some(isBeyondDoubt);
  const left = diagnosis.causes.flatMap((cause) => {
    const said = against(cause).at(-1);
    if (said === undefined) return cause;
    if (!isOutage || against(cause).some(({ incidentId }) => incidentId === diagnosis.incidentId)) return [];
    const evidence = { id: said.incidentId, signalId: null, text: objection(said, cause) };
    return { ...cause, evidenceAgainst: [evidence, ...cause.evidenceAgainst] };
  });
  const said = against(doubted).at(-1)!;
  const sure = left.filter(({ confidence }) => confidence >= surelyRatio);
  const first = sure.find(({ kind }) => kind === said.cause) ?? sure[0];
  if (first === undefined) return { ...diagnosis, causes: [], suspects: left, abstained: objection(said, doubted) };
  return { ...diagnosis, causes: [first, ...left.filter((cause) => cause !== first)] };
}

function objection({ personId, incidentId, cause: instead }: Feedback, { kind, entity }: RankedCause): Statement {
  return stated('cause-denied', { person: personId, incident: incidentId, cause: kind, of: entity.id, instead });
}
