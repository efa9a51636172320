import { calibratedProbability } from '../../../agent/analyze/predict/failure/failure-model.ts';
import { probabilityBinOf } from '../../../agent/knowledge/calibration.ts';
import { fitIsotonic } from './isotonic.ts';
import { failureHorizonHours, type scoreDrives } from './voters.ts';

type ScoredDrives = ReturnType<typeof scoreDrives>;

/** Whether the drive failed within the horizon from this hour; null in a healthy drive's last month, which is undecided. */
function failsAfter({ endHour, failed }: ScoredDrives[number], hour: number): boolean | null {
  const isLastMonth = endHour - hour <= failureHorizonHours;
  return isLastMonth && !failed ? null : isLastMonth;
}

/**
 * Fits the mapping from log-odds to probabilities on held-out drives. Each reading is weighted by how long it stays
 * current: failing drives change daily, and would otherwise outweigh worn drives that keep running for a year.
 */
export function fitFailureCalibration(unseen: ScoredDrives) {
  const intervals = unseen.flatMap(({ hours, odds, endHour, failed }) =>
    hours.map((from, i) => {
      const until = hours[i + 1] ?? endHour;
      const survivingHours = Math.max(0, Math.min(until, endHour - failureHorizonHours) - from);
      const failingHours = failed ? Math.max(0, until - from - survivingHours) : 0;
      return { logOdds: odds[i]!, hours: survivingHours + failingHours, failingHours };
    }),
  );
  return fitIsotonic(intervals.filter(({ hours }) => hours > 0));
}

export interface DailyFailurePrediction {
  readonly drive: string;
  readonly probability: number;
  readonly came: boolean;
}

/** The probabilities that the daemon would show: one per day after a drive's alarm, from its latest reading. */
export function dailyFailurePredictions(
  drives: ScoredDrives,
  alarmScore: number,
  steps: ReturnType<typeof fitFailureCalibration>,
): DailyFailurePrediction[] {
  const predictions: DailyFailurePrediction[] = [];
  for (const one of drives) {
    const { drive, hours, odds, scores, endHour } = one;
    for (let hour = hours[scores.findIndex((score) => score >= alarmScore)] ?? endHour; hour < endHour; hour += 24) {
      const came = failsAfter(one, hour);
      const probability = calibratedProbability(steps, odds[hours.findLastIndex((at) => at <= hour)]!);
      if (came !== null) predictions.push({ drive, probability, came });
    }
  }
  return predictions;
}

/**
 * Formats each probability bin as `0.2-0.4: 0.29 / 0.26 (521)`. The count is of drives, as their days are not
 * independent.
 */
export function formatReliability(predictions: readonly DailyFailurePrediction[]): string {
  const fifths = [...Map.groupBy(predictions, ({ probability }) => probabilityBinOf(probability))].map(
    ([fifth, all]) => {
      const mean = (of: (one: DailyFailurePrediction) => number) =>
        (all.reduce((sum, one) => sum + of(one), 0) / all.length).toFixed(2);
      const drives = new Set(all.map(({ drive }) => drive)).size;
      return `${fifth}: ${mean((one) => one.probability)} / ${mean((one) => Number(one.came))} (${drives})`;
    },
  );
  return fifths.sort().join('; ');
}
