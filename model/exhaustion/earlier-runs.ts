import type { Growth } from './growth.ts';
import { tiers, type UsageHistory, type UsageRange } from './usage-history.ts';

/** What became of earlier rises of the same workload. */
export interface EarlierRuns {
  /** The largest rise that ended without harm: a batch, a rotation, a warm-up before a deploy. */
  readonly givenBack: number;
  /** The usage at the top of that rise. */
  readonly peak: number;
  /** When it ran out or was restarted in time, oldest first. */
  readonly endedAtMs: readonly number[];
}

interface Period extends UsageRange {
  readonly fromMs: number;
  /** Its buckets are too long to tell a spike from a rise as long as the present one. */
  readonly isCoarse: boolean;
}

/** A run has ended once this share of its peak is free again. */
const endedRatio = 0.25;

/**
 * @param exhaustedAt a peak this high was a failure, and so is nothing to get used to
 * @param renewedAtMs restarts that followed a prediction
 */
export function earlierRuns(
  history: UsageHistory,
  { sinceMs, base }: Pick<Growth, 'sinceMs' | 'base'>,
  exhaustedAt: number,
  renewedAtMs: readonly number[],
): EarlierRuns {
  const endedAtMs: number[] = [];
  let usual = { givenBack: 0, peak: 0 };
  let lowestLater = base;
  let run = { peak: 0, fall: 0, sustainedFall: 0 };
  let isInEndedRun = false;
  let renewals = renewedAtMs;
  // Newest first, so that each period is compared with what followed it.
  for (const { low, high, highAtMs, fromMs, isCoarse } of periodsBefore(history, sinceMs)) {
    const renewed = renewals.filter((atMs) => atMs >= fromMs);
    const hasEnded = high >= exhaustedAt && lowestLater < (1 - endedRatio) * high;
    if (renewed.length > 0 || hasEnded) {
      if (!isInEndedRun || !hasEnded) endedAtMs.push(...(renewed.length > 0 ? renewed.toReversed() : [highAtMs]));
      renewals = renewals.filter((atMs) => atMs < fromMs);
      isInEndedRun = true;
      // What precedes a failure is measured against that run's own course.
      lowestLater = low;
      run = { peak: 0, fall: 0, sustainedFall: 0 };
      continue;
    }
    isInEndedRun &&= high > (1 - endedRatio) * exhaustedAt;
    if (high - lowestLater > run.fall) run = { ...run, peak: high, fall: high - lowestLater };
    run.sustainedFall = Math.max(run.sustainedFall, (isCoarse ? high : low) - lowestLater);
    // A short spike says nothing about a long rise.
    const givenBack = Math.min(run.fall, 2 * run.sustainedFall);
    if (givenBack > usual.givenBack) usual = { givenBack, peak: run.peak - run.fall + givenBack };
    lowestLater = Math.min(lowestLater, low);
  }
  return { ...usual, endedAtMs: endedAtMs.reverse() };
}

/** The history before a rise, newest first, in periods of a sixth of its duration or else of one bucket. */
function* periodsBefore(history: UsageHistory, sinceMs: number): Generator<Period> {
  const periodMs = (history.lastAtMs - sinceMs) / 6;
  let toMs = sinceMs;
  for (const tier of tiers) {
    const { bucketMs } = tier;
    const oldest = history.newestBucket(tier) - tier.size + 1;
    let last = Math.ceil(toMs / bucketMs) - 1;
    // The bucket in which a rise begins may also hold the peak before it, but a long one holds the rise itself.
    if (toMs === sinceMs && bucketMs <= periodMs) last = Math.floor(toMs / bucketMs);
    else if ((last + 1) * bucketMs > sinceMs) last -= 1;
    while (last >= oldest && toMs > history.firstAtMs) {
      const size = toMs === sinceMs ? 1 : Math.max(1, Math.round(periodMs / bucketMs));
      const from = Math.max(oldest, last - size + 1);
      const range = history.buckets(tier, from, last);
      toMs = Math.min(toMs - 1, from * bucketMs);
      if (range !== null) yield { ...range, fromMs: toMs, isCoarse: bucketMs > 2 * periodMs };
      last = from - 1;
    }
  }
}
