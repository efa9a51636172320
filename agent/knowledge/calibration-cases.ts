import { entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { CauseSummary } from '../../model/incidents/feedback.ts';
import type { FailurePrediction } from '../../model/prediction/forecast.ts';
import { type SignalKind, signalTraits } from '../../model/signal.ts';
import { type CalibrationCase, probabilityBinOf } from './calibration.ts';
import { type IncidentFindingsForScoring, isSameCause } from './feedback-history.ts';
import type { Knowledge } from './knowledge-types.ts';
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

export const isOpenedByPrediction = (findings: IncidentFindingsForScoring | undefined): boolean =>
  findings?.detector === 'trend-to-limit';

type PredictedSeries = Pick<FailurePrediction, 'entity' | 'metric'>;

/** The ids that the signal of a prediction can have: the series comes from an engine, or from a query. */
function predictionSignalIds({ entity, metric }: PredictedSeries): string[] {
  const id = `trend-to-limit:${entityKey(entity)}:${metric}`;
  return [id, `${id} (queried)`];
}

/** Looks up a prediction in a map that is keyed by signal id. */
export function ofPredictionSignal<Value>(
  bySignal: ReadonlyMap<string, Value>,
  series: PredictedSeries,
): Value | undefined {
  return predictionSignalIds(series).flatMap((id) => bySignal.get(id) ?? [])[0];
}

interface FindingsWithResult extends IncidentFindingsForScoring {
  /** Whether a failure that the incident predicted happened. */
  readonly came?: boolean;
}

/** Notes a prediction's result with the latest incident about it. One that came true outweighs any that did not. */
export function rememberPredictionResult({ incidents, claims }: Knowledge, result: FailurePrediction): void {
  if (result.came === undefined) return;
  const ids = predictionSignalIds(result);
  const incident = [...incidents.values()].findLast(({ signalIds }) => ids.some((id) => signalIds.includes(id)));
  const known: FindingsWithResult | undefined = incident && claims.get(incident.id);
  if (incident === undefined || known === undefined) return;
  const scored: FindingsWithResult = { ...known, came: known.came || result.came };
  claims.set(incident.id, scored);
}

const failedWork = /:(work\.errors|call\.failures|slo\.errors)\b/;
/** An engine reports these, but nothing has failed. */
const harmless: readonly SignalKind[] = ['changed', 'restart-asked'];

/** Whether a signal is an observed failure: an engine-reported fault, or work that failed or stalled. */
export function isObservedFailure(signalId: string): boolean {
  const kind = signalId.slice(0, signalId.indexOf(':')) as SignalKind;
  if (kind === 'level-high' || kind === 'peer-outlier') return failedWork.test(signalId);
  // The journal may come from a version with other signal kinds.
  return kind === 'hung' || kind === 'slo-burn' || (signalTraits[kind]?.from === 'engine' && !harmless.includes(kind));
}

/** Whether an incident was real, by operator feedback or an observed failure. The agent's own reasoning confirms nothing. */
function wasReal({ feedback, claims }: Knowledge, { id, trust, signalIds }: ScoredIncident): boolean | null {
  const given = feedback.get(id);
  if (given !== undefined) return given.says !== 'not-an-incident';
  const findings: FindingsWithResult = claims.get(id)!;
  const { ranItsCourse, came = null } = findings;
  // The cause that the agent finds for a prediction only restates it.
  if (isOpenedByPrediction(findings)) return trust === 'pushed' ? null : came;
  // Incidents from pushed telemetry count only with operator feedback.
  if (!ranItsCourse || trust === 'pushed') return null;
  return signalIds.some(isObservedFailure) || null;
}

/**
 * Whether a diagnosed cause was right. Only operator feedback decides this, because a remediation can succeed after a
 * wrong diagnosis or fail after a right one (ADR 21).
 */
function wasCause({ feedback }: Knowledge, { id }: ScoredIncident, cause: CauseSummary): boolean | null {
  const given = feedback.get(id);
  if (given?.says === 'not-an-incident' || given?.denied.some((one) => isSameCause(one, cause))) return false;
  return given?.cause ? given.cause === cause.kind : null;
}
