import type { NamedCause } from '../../model/feedback.ts';
import type { Incident } from '../../model/incident.ts';
import type { SignalKind } from '../../model/signal.ts';
import { type Claim, fifthOf } from './calibration.ts';
import type { Knowledge } from './knowledge.ts';
import { type Claims, isSameCause } from './lessons.ts';
import { isOpinion } from './shapes.ts';

/** What is only unusual is real far more often in the aftermath of other trouble than out of the blue. */
export function detectorClaim({ detector: kind, isAftermath }: Claims): Omit<Claim, 'held'> {
  if (!isOpinion({ kind })) return { of: 'detector', kind, grade: 'fact' };
  return { of: 'detector', kind, grade: isAftermath ? 'aftermath' : 'opinion' };
}

export function causeClaim({ kind, confidence }: NamedCause): Omit<Claim, 'held'> {
  return { of: 'cause', kind, grade: fifthOf(confidence) };
}

/** What an incident claimed, the detector first, and whether it held. */
export function judgedClaims(knowledge: Knowledge, incident: Incident): Claim[] {
  const claims = knowledge.claims.get(incident.id);
  if (claims === undefined) return [];
  return [
    { ...detectorClaim(claims), held: wasReal(knowledge, incident) },
    ...claims.causes.map((cause) => ({ ...causeClaim(cause), held: wasCause(knowledge, incident, cause) })),
  ];
}

/** By a person's word, else by how the incident ended. */
function wasReal({ feedback, claims }: Knowledge, { id, trust, signalIds }: Incident): boolean | null {
  const said = feedback.get(id);
  if (said !== undefined) return said.says !== 'not-an-incident';
  const { ranItsCourse, isAftermath, causes } = claims.get(id)!;
  // What anybody may push makes no record without a person.
  if (!ranItsCourse || trust === 'pushed') return null;
  const hasHurt = signalIds.some((one) => !isOpinion({ kind: one.slice(0, one.indexOf(':')) as SignalKind }));
  return hasHurt || causes.length > 0 || isAftermath;
}

/** By a person's word alone: a remedy may help though the cause was misnamed, and fail though it was not (ADR 46). */
function wasCause({ feedback }: Knowledge, { id }: Incident, cause: NamedCause): boolean | null {
  const said = feedback.get(id);
  if (said?.says === 'not-an-incident' || said?.denied.some((one) => isSameCause(one, cause))) return false;
  return said?.cause ? said.cause === cause.kind : null;
}
