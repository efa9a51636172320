import { calibrated } from '../../../agent/analyze/failure/failure-model.ts';
import { fifthOf } from '../../../agent/knowledge/calibration.ts';
import { fitIsotonic } from './isotonic.ts';
import { horizonHours, type judge } from './voters.ts';

type Judged = ReturnType<typeof judge>;

/** Whether the drive failed within the horizon from this hour; null in a healthy drive's last month, which is undecided. */
function failsAfter({ endHour, failed }: Judged[number], hour: number): boolean | null {
  const isLastMonth = endHour - hour <= horizonHours;
  return isLastMonth && !failed ? null : isLastMonth;
}

/**
 * From log-odds to probabilities, by drives that the trees had not seen. A reading counts for as long as it is shown: dying
 * drives change daily, and by readings they would outvote the worn ones that go on for a year.
 */
export function calibrationOf(unseen: Judged) {
  const standings = unseen.flatMap(({ hours, odds, endHour, failed }) =>
    hours.map((from, i) => {
      const until = hours[i + 1] ?? endHour;
      const lastingHours = Math.max(0, Math.min(until, endHour - horizonHours) - from);
      const failingHours = failed ? Math.max(0, until - from - lastingHours) : 0;
      return { logOdds: odds[i]!, hours: lastingHours + failingHours, failingHours };
    }),
  );
  return fitIsotonic(standings.filter(({ hours }) => hours > 0));
}

export interface Stated {
  readonly drive: string;
  readonly probability: number;
  readonly came: boolean;
}

/** What the daemon would show: on each day from a drive's alarm on, the probability of its last reading. */
export function statedDaily(drives: Judged, alarmScore: number, steps: ReturnType<typeof calibrationOf>): Stated[] {
  const stated: Stated[] = [];
  for (const one of drives) {
    const { drive, hours, odds, scores, endHour } = one;
    for (let hour = hours[scores.findIndex((score) => score >= alarmScore)] ?? endHour; hour < endHour; hour += 24) {
      const came = failsAfter(one, hour);
      const probability = calibrated(steps, odds[hours.findLastIndex((at) => at <= hour)]!);
      if (came !== null) stated.push({ drive, probability, came });
    }
  }
  return stated;
}

/** `0.2-0.4: 0.29 / 0.26 (521)`, for each fifth. The days of one drive are no separate cases. */
export function reliabilityText(stated: readonly Stated[]): string {
  const fifths = [...Map.groupBy(stated, ({ probability }) => fifthOf(probability))].map(([fifth, all]) => {
    const mean = (of: (one: Stated) => number) => (all.reduce((sum, one) => sum + of(one), 0) / all.length).toFixed(2);
    const drives = new Set(all.map(({ drive }) => drive)).size;
    return `${fifth}: ${mean((one) => one.probability)} / ${mean((one) => Number(one.came))} (${drives})`;
  });
  return fifths.sort().join('; ');
}
