import { entityKey } from '../../model/entity.ts';
import type { PredictionOutcome } from '../../model/prediction/calibration.ts';
import type { FailurePrediction } from '../../model/prediction/forecast.ts';
import type { TrustLevel } from '../../model/telemetry/trust.ts';
import { dayMs } from '../../model/time.ts';
import { type CalibrationCase, probabilityBinOf } from './calibration.ts';

/** The part of `Knowledge` that holds failure predictions. */
export interface FailurePredictionKnowledge {
  /** The latest prediction for each failure. */
  readonly predictions: Map<string, FailurePrediction>;
  /** Whether recent predictions came true, oldest first. */
  readonly predictionsScored: ScoredPrediction[];
}

type ScoredPrediction = CalibrationCase & PredictionOutcome;

const scoredMax = 1_000;

export function failureCalibrationCase({
  how,
  probability,
  grade = probabilityBinOf(probability),
}: Pick<FailurePrediction, 'how' | 'probability' | 'grade'>): Omit<CalibrationCase, 'held'> {
  return { of: 'failure', kind: how, grade };
}

function scoredCase(record: FailurePrediction, held: boolean): ScoredPrediction {
  const { cameInMs, expectedInMs } = record;
  const timeRatio = cameInMs === undefined || !expectedInMs?.[1] ? undefined : cameInMs / expectedInMs[1];
  return { ...failureCalibrationCase(record), held, ...(timeRatio !== undefined && { timeRatio }) };
}

/** The key in `predictions`. */
export const predictionKey = ({
  entity,
  disk,
  metric,
  how,
}: Pick<FailurePrediction, 'entity' | 'disk' | 'metric' | 'how'>) =>
  `${entityKey(entity)} ${disk?.serial ?? metric ?? how}`;

export function rememberFailurePrediction(
  { predictions, predictionsScored }: FailurePredictionKnowledge,
  record: FailurePrediction,
): void {
  const { came } = record;
  const key = predictionKey(record);
  if (came === undefined) {
    const known = predictions.get(key);
    if (known === undefined)
      for (const [other, old] of predictions)
        if (record.atMs - old.atMs > old.horizonMs + dayMs) predictions.delete(other);
    // Less trusted data must not withdraw a prediction.
    if (known === undefined || !isStanding(known, record.atMs) || rankOf(record) >= rankOf(known))
      predictions.set(key, record);
  } else if (predictionsScored.push(scoredCase(record, came)) > scoredMax) predictionsScored.shift();
}

const trustRanks: Readonly<Record<TrustLevel, number>> = { pushed: 0, queried: 1, engine: 2 };
const rankOf = ({ trust = 'pushed' }: FailurePrediction): number => trustRanks[trust];

const isStanding = ({ atMs, horizonMs, standsForMs = horizonMs }: FailurePrediction, nowMs: number): boolean =>
  nowMs - atMs < standsForMs;

/** The valid predictions about nodes that a plan may rest on, likeliest first. Pushed telemetry justifies none. */
export function standingNodePredictions(
  { predictions }: FailurePredictionKnowledge,
  nowMs: number,
): FailurePrediction[] {
  return [...predictions.values()]
    .filter((one) => one.entity.kind === 'node' && one.trust !== 'pushed' && isStanding(one, nowMs))
    .sort((a, b) => b.probability - a.probability);
}

/**
 * Whether a new machine would cure the predicted failure. Usage that nears a limit moves with the workload, and a
 * failing disk may be part of an array.
 */
export const isMachineFault = ({ disk, metric }: FailurePrediction): boolean =>
  disk === undefined && metric === undefined;
