import { sum } from '../../model/statistics.ts';
import { RandomStream } from '../../sim/twin/kernel/random.ts';

/** The SLO loss of one scenario and seed with the agent and with a baseline. */
export interface PairedSloLoss {
  readonly scenario: string;
  readonly lostMs: number;
  readonly lostMsOther: number;
}

/** The SLO time that the agent saved compared with a baseline on the same scenarios and seeds. */
export interface SloSavingVsBaseline {
  readonly pairs: number;
  /** Number of pairs in which the agent lost less; `worse` counts those in which it lost more. */
  readonly better: number;
  readonly worse: number;
  /** Mean SLO time saved per run, ms; negative if the agent lost more. */
  readonly savedMs: number;
  /** 95 % confidence interval of `savedMs`; null if there are too few runs to resample. */
  readonly savedMs95: readonly [number, number] | null;
}

const resamples = 2_000;

/**
 * Computes the mean SLO time saved per run, with a deterministic bootstrap confidence interval. Whole scenarios are
 * resampled, because the seeds of one scenario are correlated (Davison and Hinkley, "Bootstrap Methods and their
 * Application", 1997, section 3.8). With only one scenario, its seeds are resampled.
 */
export function sloSavingVsBaseline(pairs: readonly PairedSloLoss[]): SloSavingVsBaseline {
  const saved = pairs.map(({ lostMs, lostMsOther }) => lostMsOther - lostMs);
  return {
    pairs: pairs.length,
    better: saved.filter((ms) => ms > 0).length,
    worse: saved.filter((ms) => ms < 0).length,
    savedMs: pairs.length === 0 ? 0 : Math.round(sum(saved) / pairs.length),
    savedMs95: bootstrap(clustersOf(pairs)),
  };
}

function clustersOf(pairs: readonly PairedSloLoss[]): number[][] {
  const byScenario = Map.groupBy(pairs, ({ scenario }) => scenario);
  const groups = byScenario.size > 1 ? [...byScenario.values()] : pairs.map((pair) => [pair]);
  return groups.map((group) => group.map(({ lostMs, lostMsOther }) => lostMsOther - lostMs));
}

function bootstrap(clusters: readonly (readonly number[])[]): [number, number] | null {
  if (clusters.length < 2) return null;
  const random = new RandomStream('paired');
  const sums = clusters.map((cluster) => ({ sum: sum(cluster), count: cluster.length }));
  const means = Array.from({ length: resamples }, () => {
    let [sum, count] = [0, 0];
    for (let draw = 0; draw < sums.length; draw++) {
      const drawn = sums[random.below(sums.length)]!;
      sum += drawn.sum;
      count += drawn.count;
    }
    return sum / count;
  }).sort((a, b) => a - b);
  return [Math.round(means[Math.floor(resamples * 0.025)]!), Math.round(means[Math.ceil(resamples * 0.975) - 1]!)];
}
