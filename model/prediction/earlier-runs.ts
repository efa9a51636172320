import type { Growth } from './growth.ts';
import { endSlackMs } from './run-ends.ts';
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
  readonly untilMs: number;
  /** Its buckets are too long to tell a spike from a rise as long as the present one. */
  readonly isCoarse: boolean;
}

/** A run has ended once this share of its peak is free again. */
const endedRatio = 0.25;

/** What was observed of the ends of earlier runs. */
interface ObservedEnds {
  /** Kills, and restarts that followed a prediction. */
  readonly renewedAtMs: readonly number[];
  /** Other restarts, boots, and ends of the stage `full`. */
  readonly interruptedAtMs: readonly number[];
  /** A peak this high was a failure if it was interrupted. */
  readonly exhaustedAt: number;
  /** Whether such a peak was harmless otherwise. A write may fail without any restart. */
  readonly isSurvivalKnown: boolean;
}

/** A fall alone is no failure: a run has failed only if its end was observed. */
export function earlierRuns(
  history: UsageHistory,
  { sinceMs, base }: Pick<Growth, 'sinceMs' | 'base'>,
  { renewedAtMs, interruptedAtMs, exhaustedAt, isSurvivalKnown }: ObservedEnds,
): EarlierRuns {
  const endedAtMs: number[] = [];
  let usual = { givenBack: 0, peak: 0 };
  let lowestLater = base;
  let run = { peak: 0, fall: 0, sustainedFall: 0 };
  let isInEndedRun = false;
  let renewals = renewedAtMs;
  let laterFromMs = sinceMs;
  // Newest first, so that each period is compared with what followed it.
  for (const { low, high, highAtMs, fromMs, untilMs, isCoarse } of periodsBefore(history, sinceMs)) {
    const renewed = renewals.filter((atMs) => atMs >= fromMs);
    const hasFallen = high >= exhaustedAt && lowestLater < (1 - endedRatio) * high;
    // A machine that is down leaves a gap before its boot.
    const latestMs = Math.max(untilMs, laterFromMs) + endSlackMs;
    const hasEnded: boolean =
      hasFallen && (isInEndedRun || interruptedAtMs.some((atMs) => atMs >= fromMs - endSlackMs && atMs <= latestMs));
    laterFromMs = fromMs;
    const isEnd: boolean = renewed.length > 0 || hasEnded;
    if (isEnd || (hasFallen && !isSurvivalKnown)) {
      if (isEnd && !(isInEndedRun && hasEnded))
        endedAtMs.push(...(renewed.length > 0 ? renewed.toReversed() : [highAtMs]));
      renewals = renewals.filter((atMs) => atMs < fromMs);
      isInEndedRun = isEnd;
      // What precedes a failure is measured against that run's own course.
      lowestLater = isEnd ? low : Number.POSITIVE_INFINITY;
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
      const untilMs = (last + 1) * bucketMs;
      if (range !== null) yield { ...range, fromMs: toMs, untilMs, isCoarse: bucketMs > 2 * periodMs };
      last = from - 1;
    }
  }
}
