import { entityKey } from '../../model/entity.ts';
import type { FailurePrediction } from '../../model/forecast.ts';
import { type Claim, fifthOf } from './calibration.ts';

/** The part of knowledge that is about failures to come. */
export interface Predictions {
  /** The newest of each failure. */
  readonly predictions: Map<string, FailurePrediction>;
  /** What came of the latest ones, oldest first. */
  readonly predictionsScored: Claim[];
}

const scoredMax = 1_000;

export function failureClaim({
  how,
  probability,
}: Pick<FailurePrediction, 'how' | 'probability'>): Omit<Claim, 'held'> {
  return { of: 'failure', kind: how, grade: fifthOf(probability) };
}

export function rememberPrediction({ predictions, predictionsScored }: Predictions, record: FailurePrediction): void {
  const { entity, disk, how, came } = record;
  if (came === undefined) predictions.set(`${entityKey(entity)} ${disk?.serial ?? how}`, record);
  else if (predictionsScored.push({ ...failureClaim(record), held: came }) > scoredMax) predictionsScored.shift();
}
