import { dayMs, hourMs, minuteMs } from '../time.ts';
import { type Tier, tiers, type UsageHistory, type UsageRange } from './usage-history.ts';

/** Growth that is not given back, as one window of the history shows it. */
export interface Growth {
  readonly sinceMs: number;
  readonly perMs: number;
  /** The usage between peaks, at `sinceMs` and now. */
  readonly base: number;
  readonly trough: number;
  /** The usage if the usual peak came now. */
  readonly peak: number;
  /** It slows down, and at that pace ends below the limit. */
  readonly levelsOff: boolean;
  /** How much its rate has varied: the fastest of its blocks, or of windows of similar length, over the slowest. */
  readonly rateSpread: number;
  /** The usual distance between trough and peak. */
  readonly ripple: number;
  readonly leftMs: number;
}

/** A window is four blocks of this many buckets. Whole days are among them, so that each block has one daily trough. */
const blockSizes = [
  [3, 4, 6, 8, 11, 15, 20, 26, 32],
  [7, 9, 12, 16, 20, 25, 32],
  [4, 5, 6, 8, 11, 15, 20, 26, 32],
  [3, 4, 5, 6, 8, 10, 13, 17, 24, 32, 42],
  [12, 18, 24, 30, 42],
];
/** Samples that are a minute apart must do for a leak of ten minutes, but a few close ones may be a single burst. */
const bucketsMinOf = (tier: Tier, size: number): number =>
  tier.index === 0 && size * tier.bucketMs >= minuteMs ? 5 : 8;
/** Growth counts from this share of the limit, or of the headroom if that is less. */
const riseMin = { ofLimit: 0.02, ofHeadroom: 0.25 };
const riseMinOf = (used: number, limit: number): number =>
  Math.min(riseMin.ofLimit * limit, riseMin.ofHeadroom * Math.max(0.01 * limit, limit - used));
/** Each block must add this share of the mean, so that a single step is no trend. */
const evenRatio = 0.25;

/**
 * Looks for steady growth in windows from a minute to four weeks, shortest first. It follows the lowest value of each
 * quarter of a window, so whatever a collection, a rotation or the end of a batch gives back is left out.
 */
export function findGrowth(history: UsageHistory, used: number, limit: number): Growth[] {
  const found: Growth[] = [];
  for (const tier of tiers) {
    // No window ends higher than its newest bucket, or begins below the lowest usage.
    const newest = history.newestBucket(tier);
    const end = history.buckets(tier, newest, newest);
    if (end !== null && 4 * ((end.low - history.lowest) / 3) <= riseMinOf(used, limit)) continue;
    for (const size of blockSizes[tier.index] ?? []) {
      if (history.lastAtMs - history.firstAtMs < 3 * size * tier.bucketMs) break;
      const growth = growthIn(history, tier, size, used, limit);
      if (growth !== null) found.push(growth);
    }
  }
  // One window may miss a slowdown through noise, or because the rise also began slowly. Its shorter neighbours vote.
  return found.map((growth, index) => {
    const spanMs = history.lastAtMs - growth.sinceMs;
    const voters = found.slice(0, index + 1).filter(({ sinceMs }) => history.lastAtMs - sinceMs >= spanMs / 3);
    const levelsOff = growth.levelsOff || voters.filter((voter) => voter.levelsOff).length >= voters.length / 2;
    const rates = found.flatMap(({ sinceMs, perMs }) => {
      const ratio = (history.lastAtMs - sinceMs) / spanMs;
      return ratio >= 1 / 6 && ratio <= 3 ? perMs : [];
    });
    return { ...growth, levelsOff, rateSpread: Math.max(growth.rateSpread, Math.max(...rates) / Math.min(...rates)) };
  });
}

function growthIn(history: UsageHistory, tier: Tier, size: number, used: number, limit: number): Growth | null {
  const newest = history.newestBucket(tier);
  const block = (age: number) => history.buckets(tier, newest - (age + 1) * size + 1, newest - age * size);
  const last = block(0);
  const first = last && block(3);
  if (last === null || first === null) return null;
  const mean = (last.low - first.low) / 3;
  if (!(4 * mean > riseMinOf(used, limit))) return null;
  const second = block(2);
  const third = block(1);
  if (second === null || third === null) return null;
  const rises = [second.low - first.low, third.low - second.low, last.low - third.low] as const;
  const blocks = [first, second, third, last];
  const count = first.count + second.count + third.count + last.count;
  if (count < bucketsMinOf(tier, size) || rises.some((rise) => rise < evenRatio * mean)) return null;
  // The rise may have begun within the first block, or with a dip, such as a restart.
  const laterMsPer = (last.lowAtMs - second.lowAtMs) / (rises[1] + rises[2]);
  const base = Math.max(first.low, second.low - 1.25 * Math.max(rises[1], rises[2]));
  const sinceMs = Math.max(first.lowAtMs, Math.round(second.lowAtMs - rises[0] * laterMsPer));
  const perMs = (last.low - base) / (last.lowAtMs - sinceMs);
  const nowMs = history.lastAtMs;
  const trough = Math.min(used, last.low + perMs * (nowMs - last.lowAtMs));
  const usualPeak = middleOf(blocks.map(({ high, highAtMs }) => high + perMs * (nowMs - highAtMs)));
  const ripple = Math.max(0, middleOf(blocks.map(({ low, high }) => high - low)) - mean);
  const isCyclic = ripple > 0.75 * mean;
  // The troughs of a noisy series rise in a row by chance. Those of whole days do not.
  if (ripple > 3 * mean && size * tier.bucketMs < dayMs) return null;
  // The troughs lag by a block. The peaks show whether it still rises.
  const latest = last.high - third.high;
  if (!isCyclic && latest < evenRatio * mean) return null;
  const peak = isCyclic ? Math.max(used, usualPeak) : last.high;
  const headroom = Math.max(0, limit - peak);
  const [early, late] = isCyclic ? [2 * rises[0], 2 * rises[2]] : [rises[0] + rises[1], rises[2] + latest];
  return {
    sinceMs,
    perMs,
    base,
    trough,
    peak,
    levelsOff: late < early && (late * late) / (early - late) < headroom,
    rateSpread: Math.max(...rises) / Math.min(...rises),
    ripple,
    leftMs: headroom / perMs + (isCyclic ? untilNextPeakMs(last, used, size * tier.bucketMs) : 0),
  };
}

function middleOf(four: number[]): number {
  const [, lower = 0, upper = 0] = four.sort((a, b) => a - b);
  return (lower + upper) / 2;
}

/** A cycle is at most a block long, and most are daily. */
function untilNextPeakMs({ low, high }: UsageRange, used: number, blockMs: number): number {
  return (Math.min(blockMs / 4, 6 * hourMs) * (high - used)) / (high - low || 1);
}
