import { dayMs, hourMs, minuteMs } from '../time.ts';

/** What is known of a rise. */
export interface Rise {
  readonly grownMs: number;
  readonly leftMs: number;
  /** The share of the limit in use at the usual peak. */
  readonly level: number;
  /** The history covers a day before it, so a daily cycle would be known. */
  readonly hasSeenDay: boolean;
  /** Data may be meant to grow until a retention or a clean-up sets in; memory and connections are not. */
  readonly isData: boolean;
  /** A slow rise was given back before, though a smaller one. */
  readonly wasCleaned: boolean;
  /** It began when the process started, or when the resource was first seen. */
  readonly isFromStart: boolean;
  readonly recurs: boolean;
  readonly followsDeploy: boolean;
}

/** Pools and buffers fill at a steady rate after a start, and then stop at once. */
const warmUpMs = 11 * minuteMs;
/** Longer than any part of a daily cycle. */
const overDayMs = dayMs + 2 * hourMs;

/**
 * How many times its remaining headroom a resource must have grown before an incident opens; the least that applies
 * counts. Early growth looks the same in a leak, a batch and a warm-up, so it waits as long as the time left allows.
 */
const thresholds: readonly (readonly [times: number, applies: (rise: Rise) => boolean])[] = [
  [5, () => true],
  // There is no time to wait: for the agent, or for a person.
  [1.7, ({ leftMs, isFromStart, grownMs }) => leftMs <= 15 * minuteMs && !(isFromStart && grownMs < warmUpMs)],
  [3, ({ leftMs, grownMs }) => leftMs <= 2.6 * minuteMs && grownMs >= 5 * minuteMs],
  [1.3, ({ grownMs, leftMs }) => grownMs >= 4.5 * hourMs && leftMs <= 5.5 * hourMs],
  [1.3, ({ grownMs, leftMs }) => grownMs >= overDayMs && leftMs <= 30 * hourMs],
  // It is no nightly job.
  [2.6, ({ hasSeenDay, grownMs }) => hasSeenDay || grownMs >= 4.5 * hourMs],
  [1.2, ({ hasSeenDay, leftMs }) => hasSeenDay && leftMs <= hourMs],
  [
    0.6,
    ({ hasSeenDay, grownMs, leftMs, isData }) => hasSeenDay && isData && grownMs >= 30 * minuteMs && leftMs <= hourMs,
  ],
  [1.4, ({ hasSeenDay, grownMs, isData }) => hasSeenDay && grownMs >= 6 * hourMs && !isData],
  [1, ({ grownMs, isData }) => grownMs >= overDayMs && !isData],
  [0.5, ({ grownMs, level, wasCleaned }) => grownMs >= overDayMs && level >= (wasCleaned ? 0.86 : 0.785)],
  [1.2, ({ followsDeploy, leftMs }) => followsDeploy && leftMs <= 30 * minuteMs],
  [0.5, ({ recurs }) => recurs],
];

export function riseNeededFor(rise: Rise): number {
  return Math.min(...thresholds.map(([times, applies]) => (applies(rise) ? times : Number.POSITIVE_INFINITY)));
}

/** The same for the part of the usage that exceeds that of steady replicas, and for growth that the load explains. */
export const riseNeededIf = { peersAreSteady: 0.3, itFollowsLoad: 6 };
