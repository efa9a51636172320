import {
  type CalibratedProbability,
  ConfidenceCalibration,
  calibrateChronologically,
  calibrationReliability,
} from '../agent/knowledge/calibration.ts';
import {
  causeCalibrationCase,
  detectorCalibrationCase,
  incidentCalibrationCases,
  scoredIncidents,
} from '../agent/knowledge/calibration-cases.ts';
import { activeFeedback, feedbackEffects, isSameCause } from '../agent/knowledge/feedback-history.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { IncidentId } from '../model/entity.ts';
import { t } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { percentText } from '../model/text.ts';

/** The probabilities that an incident is real and that its top cause is right; null if no such prediction was made. */
export interface IncidentProbabilities {
  readonly real: CalibratedProbability | null;
  readonly cause: CalibratedProbability | null;
}

/**
 * Estimates how likely it is that an incident is real and its cause is right, from how earlier incidents turned out.
 */
export function incidentProbabilities(knowledge: Knowledge, id: IncidentId): IncidentProbabilities {
  const predictions = knowledge.claims.get(id);
  if (predictions === undefined) return { real: null, cause: null };
  const calibration = new ConfidenceCalibration();
  for (const incident of scoredIncidents(knowledge)) {
    if (incident.id === id) break;
    for (const prediction of incidentCalibrationCases(knowledge, incident)) calibration.learn(prediction);
  }
  const first = knowledge.diagnoses.get(id)?.causes[0];
  const cause = first && predictions.causes.find((one) => isSameCause(one, first));
  return {
    real: calibration.probabilityOf(detectorCalibrationCase(predictions)),
    cause: cause ? calibration.probabilityOf(causeCalibrationCase(cause)) : null,
  };
}

export function calibratedProbabilityText({ probability, held, cases, casesNeeded }: CalibratedProbability): string {
  return probability === null
    ? t`not known yet (${cases} of ${casesNeeded} cases)`
    : t`${percentText(probability)} (right in ${held} of ${cases} cases)`;
}

export function incidentProbabilityLines({ real, cause }: IncidentProbabilities): string[] {
  return [
    ...(real?.probability == null ? [] : [t`chance that it is real: ${calibratedProbabilityText(real)}`]),
    ...(cause?.probability == null ? [] : [t`chance that the cause is right: ${calibratedProbabilityText(cause)}`]),
  ];
}

/**
 * The calibration report: the current probability for each kind of prediction, and how well past probabilities matched
 * the outcomes.
 */
export function calibrationView(knowledge: Knowledge) {
  const calibration = new ConfidenceCalibration();
  const predictions = scoredIncidents(knowledge).map((incident) => incidentCalibrationCases(knowledge, incident));
  const estimates = calibrateChronologically(
    [...predictions, ...knowledge.predictionsScored.map((prediction) => [prediction])],
    calibration,
  );
  const kinds = new Map(estimates.map(({ of, kind, grade }) => [`${of} ${kind} ${grade}`, { of, kind, grade }]));
  return {
    kinds: [...kinds.keys()]
      .sort()
      .map((key) => ({ ...kinds.get(key)!, ...calibration.probabilityOf(kinds.get(key)!) })),
    fifths: calibrationReliability(estimates),
  };
}

/** The operator feedback that is still in effect, newest first. */
export function feedbackView(knowledge: Knowledge, nowMs: number) {
  const active = activeFeedback(knowledge, nowMs).reverse();
  return renderForDisplay({ feedback: active.map((one) => ({ ...one, effects: feedbackEffects(one) })) });
}
