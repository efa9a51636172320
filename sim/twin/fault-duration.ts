import type { RandomStream } from './kernel/random.ts';

/** Range of assumed durations of a transient fault. */
const shortestMs = 20_000;
const longestMs = 3 * 3_600_000;

/**
 * Randomly draws how much longer a transient fault will last, given its duration so far. The total duration is
 * log-uniform, so every order of magnitude is equally likely (H. Jeffreys, Proc. R. Soc. A 186, 1946; J. R. Gott,
 * Nature 363, 1993).
 */
export function sampleRemainingFaultMs(soFarMs: number, random: RandomStream): number {
  const low = Math.max(shortestMs, soFarMs);
  const high = Math.max(longestMs, 10 * soFarMs);
  return low * (high / low) ** random.next() - soFarMs;
}
