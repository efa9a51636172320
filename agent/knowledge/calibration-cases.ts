import type { CauseSummary } from '../../model/feedback.ts';
import type { Incident } from '../../model/incident.ts';
import type { SignalKind } from '../../model/signal.ts';
import { type CalibrationCase, probabilityBinOf } from './calibration.ts';
import { type IncidentFindingsForScoring, isSameCause } from './feedback-history.ts';
import type { Knowledge } from './knowledge.ts';
import { isAnomalySignal } from './signal-shapes.ts';
import { numberOfId } from './summaries.ts';

/**
 * Assigns a detection to a group whose accuracy is tracked. Anomalies that closely follow another incident form their
 * own group, because they are real far more often.
 */
export function detectorCalibrationCase({
  detector: kind,
  isAftermath,
}: IncidentFindingsForScoring): Omit<CalibrationCase, 'held'> {
  if (!isAnomalySignal({ kind })) return { of: 'detector', kind, grade: 'fact' };
  return { of: 'detector', kind, grade: isAftermath ? 'aftermath' : 'opinion' };
}

export function causeCalibrationCase({ kind, confidence }: CauseSummary): Omit<CalibrationCase, 'held'> {
  return { of: 'cause', kind, grade: probabilityBinOf(confidence) };
}

type ScoredIncident = Pick<Incident, 'id' | 'trust' | 'signalIds'>;

/** The incidents that calibration learns from, whole or summarized, oldest first. */
export function scoredIncidents({ incidents, oldIncidents }: Knowledge): ScoredIncident[] {
  const all = new Map<string, ScoredIncident>([...oldIncidents, ...incidents]);
  return [...all.values()].sort((a, b) => numberOfId(a.id) - numberOfId(b.id));
}

/** An incident's detection and diagnosed causes, in that order, each with whether it proved right. */
export function incidentCalibrationCases(knowledge: Knowledge, incident: ScoredIncident): CalibrationCase[] {
  const claims = knowledge.claims.get(incident.id);
  if (claims === undefined) return [];
  return [
    { ...detectorCalibrationCase(claims), held: wasReal(knowledge, incident) },
    ...claims.causes.map((cause) => ({ ...causeCalibrationCase(cause), held: wasCause(knowledge, incident, cause) })),
  ];
}

/** Whether an incident was real, from operator feedback or else from how it ended. */
function wasReal({ feedback, claims }: Knowledge, { id, trust, signalIds }: ScoredIncident): boolean | null {
  const given = feedback.get(id);
  if (given !== undefined) return given.says !== 'not-an-incident';
  const { ranItsCourse, isAftermath, causes } = claims.get(id)!;
  // Incidents from pushed telemetry count only with operator feedback.
  if (!ranItsCourse || trust === 'pushed') return null;
  const hadImpact = signalIds.some((one) => !isAnomalySignal({ kind: one.slice(0, one.indexOf(':')) as SignalKind }));
  return hadImpact || causes.length > 0 || isAftermath;
}

/**
 * Whether a diagnosed cause was right. Only operator feedback decides this, because a remediation can succeed after a
 * wrong diagnosis or fail after a right one (ADR 46).
 */
function wasCause({ feedback }: Knowledge, { id }: ScoredIncident, cause: CauseSummary): boolean | null {
  const given = feedback.get(id);
  if (given?.says === 'not-an-incident' || given?.denied.some((one) => isSameCause(one, cause))) return false;
  return given?.cause ? given.cause === cause.kind : null;
}
