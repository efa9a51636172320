import type { BoostedTrees } from '../../../agent/analyze/predict/failure/boosted-trees.ts';
import {
  type DailyFailurePrediction,
  dailyFailurePredictions,
  fitFailureCalibration,
  formatReliability,
} from './reliability.ts';
import { alarmScoreAt } from './threshold.ts';
import type { LabelledDrive } from './training-rows.ts';
import { alarmedHealthyShare, scoreDrives, trainFailureEnsemble } from './voters.ts';

/**
 * Nested cross-validation: each fold is scored by trees trained on the other folds, and its threshold and calibration
 * come from a cross-validation among those folds only. Scores are divided by the threshold, so that 1 is an alarm in
 * every fold.
 */
export function nestedPredictions(folds: readonly LabelledDrive[][], attributes: readonly string[]) {
  const predictions: DailyFailurePrediction[][] = [];
  const trained = new Map<string, BoostedTrees>();
  const without = (...left: number[]) => {
    const key = left.sort().join();
    if (!trained.has(key))
      trained.set(key, trainFailureEnsemble(folds.filter((_, i) => !left.includes(i)).flat(), attributes));
    return trained.get(key)!;
  };
  const lines = folds.flatMap((lives, outer) => {
    const others = folds.flatMap((own, inner) => (inner === outer ? [] : scoreDrives(without(outer, inner), own)));
    const alarmScore = alarmScoreAt(others, alarmedHealthyShare);
    const scored = scoreDrives(without(outer), lives);
    predictions.push(dailyFailurePredictions(scored, alarmScore, fitFailureCalibration(others)));
    return scored.flatMap(({ drive, hours, scores }) => {
      let highest = 0;
      return hours.map((hour, i) => {
        highest = Math.max(highest, scores[i]!);
        return `${drive},${hour},${(highest / alarmScore).toFixed(6)}\n`;
      });
    });
  });
  return { csv: `drive,hour,score\n${lines.join('')}`, reliability: formatReliability(predictions.flat()) };
}
