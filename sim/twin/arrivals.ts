import { mean, median, pairwiseSlopes } from '../../model/statistics.ts';
import type { ArrivalModel } from './flow-model.ts';
import { measuredValues } from './history.ts';
import type { RandomStream } from './kernel/random.ts';

/** Number of 10 s steps (one minute) averaged to get the current arrival rate. */
const levelSteps = 6;
/** The arrival rate must change by more than this share to count as a new load level. */
const regimeShare = 0.15;
/** Arrival counts within this share of each other belong to the same load level. */
const alikeShare = 0.07;
/** Minutes of data needed to detect a steady rise or fall in the arrival rate. */
const driftMinutes = 6;
/**
 * A load change is treated as five minutes (30 steps) older than it is, so that one that has just begun is not expected
 * to end at once.
 */
const headStartSteps = 30;
/** The arrival rate is assumed to wander randomly by at least this fraction in one minute. */
const walkShare = 0.006;

/**
 * Estimates a queue's arrival rate, its trend and its latest sudden change from the message count per time step. Null
 * with less than two minutes of data.
 */
export function fitArrivalModel(counts: Float64Array): ArrivalModel | null {
  const known = measuredValues(counts);
  if (known.length < 2 * levelSteps) return null;
  // A step with no accepted messages indicates a blocked queue, not zero load.
  const nonZero = known.filter((count) => count > 0);
  if (nonZero.length < levelSteps) return { level: 0, before: 0, regimeSteps: 0, slopePerStep: 0, noise: 0, walk: 0 };
  const noise = noiseOf(nonZero);
  const slopePerStep = slopeOf(nonZero);
  const alike = stepsAlike(nonZero, noise);
  const level = mean(nonZero.slice(-Math.min(alike, levelSteps)));
  const earlier = nonZero.slice(0, nonZero.length - alike);
  const before = earlier.length < levelSteps ? level : median(earlier);
  const changed = slopePerStep === 0 && Math.abs(level - before) > Math.max(regimeShare * before, 4 * noise);
  const steady = changed ? nonZero.slice(-alike) : nonZero;
  const walk = Math.max(walkShare * level, walkOf(minuteMeans(steady), noise)) / Math.sqrt(levelSteps);
  return {
    level,
    before: changed ? before : level,
    regimeSteps: changed ? alike : nonZero.length,
    slopePerStep,
    noise,
    walk,
  };
}

/** How many of the most recent values are close to the latest one. */
function stepsAlike(values: readonly number[], noise: number): number {
  const last = values.at(-1)!;
  const near = Math.max(4 * noise, alikeShare * last);
  const other = values.findLastIndex((value) => Math.abs(value - last) > near);
  return values.length - 1 - other;
}

/** Standard deviation of single steps, estimated from first differences so that slow drift has no effect. */
function noiseOf(values: readonly number[]): number {
  const jumps = values.slice(1).map((value, i) => Math.abs(value - values[i]!));
  // Median of |x - y| of two normal values is 0.954 standard deviations.
  return median(jumps) / 0.954;
}

function minuteMeans(values: readonly number[]): number[] {
  const means: number[] = [];
  for (let end = values.length; end >= levelSteps; end -= levelSteps)
    means.unshift(mean(values.slice(end - levelSteps, end)));
  return means;
}

/** How much the arrival rate wanders in one minute (a standard deviation), beyond what sampling noise explains. */
function walkOf(minutes: readonly number[], noise: number): number {
  if (minutes.length < 4) return 0;
  const jumps = minutes.slice(1).map((value, i) => Math.abs(value - minutes[i]!));
  const seen = median(jumps) / 0.954;
  // Halve the variance, because a difference of two means contains the variation of both. Then subtract the sampling
  // noise.
  return Math.sqrt(Math.max(0, seen ** 2 / 2 - noise ** 2 / levelSteps));
}

/**
 * Trend of the arrival rate per time step (Theil-Sen slope of the minute means); 0 if it is within the noise or mostly
 * due to one jump.
 */
function slopeOf(values: readonly number[]): number {
  const minutes = minuteMeans(values);
  if (minutes.length < driftMinutes) return 0;
  const slopes: number[] = pairwiseSlopes([...minutes.keys()], minutes, []);
  const slope = median(slopes);
  const alike = slopes.filter((one) => Math.sign(one) === Math.sign(slope)).length / slopes.length;
  const jumps = minutes.slice(1).map((value, i) => Math.abs(value - minutes[i]!));
  const change = Math.abs(minutes.at(-1)! - minutes[0]!);
  return alike < 0.9 || Math.max(...jumps) > change / 2 ? 0 : slope / levelSteps;
}

/**
 * Samples one future path of arrivals per step. The longer a load change has lasted, the longer it is expected to
 * continue (the delta-t argument: J. R. Gott, Nature 363, 1993).
 */
export function drawArrivals(model: ArrivalModel, steps: number, random: RandomStream) {
  const [counts, rates] = [new Float64Array(steps), new Float64Array(steps)];
  const remainingSteps = (model.regimeSteps + headStartSteps) * (1 / (1 - random.next()) - 1);
  const isChange = model.before !== model.level;
  // Start with a random offset, because the current rate is estimated from only one minute of noisy data.
  let walked = (model.levelSd ?? model.noise / Math.sqrt(levelSteps)) * random.normal();
  let drifted = 0;
  for (let s = 0; s < steps; s++) {
    walked += model.walk * random.normal();
    const isOver = isChange && s >= remainingSteps;
    if (s < remainingSteps) drifted += model.slopePerStep;
    const mean = isOver ? model.before : Math.max(0, model.level + drifted);
    rates[s] = Math.max(0, mean + walked);
    counts[s] =
      model.levelSd === undefined
        ? Math.max(0, mean + walked + model.noise * random.normal())
        : random.poisson(mean + walked);
  }
  return { counts, rates };
}
