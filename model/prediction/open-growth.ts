import { minuteMs } from '../time.ts';
import { findGrowth, type Growth } from './growth.ts';
import type { Circumstances } from './predictor.ts';
import type { UsageHistory } from './usage-history.ts';

/** Growth of a quantity whose limit is not known. */
export interface OpenGrowth {
  readonly growth: Growth;
  /** It has gone on for long enough, and far enough, to send a notice. */
  readonly isNotable: boolean;
  /** When the growth was last seen. */
  readonly atMs: number;
  readonly circumstances: Circumstances;
}

/**
 * Without a limit, only its own earlier level says whether a growth is large. Healthy programs often double their memory,
 * so bytes must grow more than counts. Half of each figure is enough to list the growth.
 */
const notable = {
  bytes: { timesItsBase: 3, gain: 256 * 2 ** 20 },
  items: { timesItsBase: 1, gain: 100 },
};
const notableAfterMs = 5 * minuteMs;
/** Pools and caches fill steadily after a start. */
const warmUpMs = 11 * minuteMs;

interface Quantity {
  readonly history: UsageHistory;
  readonly used: number;
  readonly unit: string;
  /** The restarts that ended earlier growth of the same kind. */
  readonly renewedAtMs: readonly number[];
}

/** The longest steady growth of a quantity without a limit; null if there is none worth listing. */
export function findOpenGrowth(
  { history, used, unit, renewedAtMs }: Quantity,
  before: OpenGrowth | null,
  circumstancesOf: (growth: Growth) => Circumstances,
): OpenGrowth | null {
  const atMs = history.lastAtMs;
  const { timesItsBase, gain } = unit === 'By' ? notable.bytes : notable.items;
  const standing = before !== null && stillStands(before, used, atMs) ? before : null;
  if (used - history.lowest < gain / 2) return standing;
  const sizeOf = ({ base, trough, sinceMs }: Growth) =>
    Math.min((trough - base) / Math.max(gain, timesItsBase * base), (atMs - sinceMs) / notableAfterMs);
  // Growth that slows down so much that it will never double again levels off.
  const growth = findGrowth(history, used, 2 * used).findLast((one) => !one.levelsOff && sizeOf(one) >= 0.5);
  if (growth === undefined) return standing;
  const earlierPeak = history.range(history.firstAtMs, growth.sinceMs)?.high ?? 0;
  const hasBeenAsHigh = renewedAtMs.length === 0 && used <= 1.25 * earlierPeak;
  const circumstances = circumstancesOf(growth);
  const { isBounded, loadFactor = 1, startedAtMs = history.firstAtMs } = circumstances;
  if (hasBeenAsHigh || isBounded || loadFactor > 1) return standing;
  const isWarmUp = growth.sinceMs - startedAtMs < 3 * minuteMs && atMs - growth.sinceMs < warmUpMs;
  return { growth, atMs, circumstances, isNotable: standing !== null || (sizeOf(growth) >= 1 && !isWarmUp) };
}

/** A notice outlasts a pause, as a prediction does. */
function stillStands({ isNotable, growth, atMs }: OpenGrowth, used: number, nowMs: number): boolean {
  const isGivenBack = used < growth.trough - (growth.trough - growth.base) / 4;
  return isNotable && !isGivenBack && nowMs - atMs <= Math.max(2 * minuteMs, (atMs - growth.sinceMs) / 2);
}
