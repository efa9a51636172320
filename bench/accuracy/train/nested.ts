import type { BoostedTrees } from '../../../agent/analyze/failure/boosted-trees.ts';
import { calibrationOf, reliabilityText, type Stated, statedDaily } from './reliability.ts';
import { alarmScoreAt } from './threshold.ts';
import type { Life } from './training-rows.ts';
import { alarmedHealthyShare, judge, trainVoters } from './voters.ts';

/**
 * Each fold is scored by trees learned on the others, and its threshold and calibration come from a cross-validation
 * among those others alone. Scores are divided by the threshold, so that 1 is an alarm in all folds.
 */
export function nestedPredictions(folds: readonly Life[][], attributes: readonly string[]) {
  const stated: Stated[][] = [];
  const trained = new Map<string, BoostedTrees>();
  const without = (...left: number[]) => {
    const key = left.sort().join();
    if (!trained.has(key)) trained.set(key, trainVoters(folds.filter((_, i) => !left.includes(i)).flat(), attributes));
    return trained.get(key)!;
  };
  const lines = folds.flatMap((lives, outer) => {
    const others = folds.flatMap((own, inner) => (inner === outer ? [] : judge(without(outer, inner), own)));
    const alarmScore = alarmScoreAt(others, alarmedHealthyShare);
    const judged = judge(without(outer), lives);
    stated.push(statedDaily(judged, alarmScore, calibrationOf(others)));
    return judged.flatMap(({ drive, hours, scores }) => {
      let highest = 0;
      return hours.map((hour, i) => {
        highest = Math.max(highest, scores[i]!);
        return `${drive},${hour},${(highest / alarmScore).toFixed(6)}\n`;
      });
    });
  });
  return { csv: `drive,hour,score\n${lines.join('')}`, reliability: reliabilityText(stated.flat()) };
}
