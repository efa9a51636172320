import type { Signal } from '../../../model/signal.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';

/** What one fault causes directly begins within this time, whichever source sees it. */
export const sameOnsetMs = 2 * minuteMs;
/** Its slower effects, such as a backlog, a burning SLO or the next crash, follow within this time. */
export const sameFaultMs = 5 * minuteMs;
/** An effect may be detected up to this long before its cause. */
export const causeLateMs = minuteMs;
/** A change's symptoms begin within this time, except for leaks. A slightly slower version needs minutes for a backlog. */
export const changeShowsWithinMs = 10 * minuteMs;
/** Time for the others to rebalance and catch up after a replica has started or a fault has ended. */
export const catchUpMs = 2 * minuteMs;
/** Harm that has lasted this long makes its incident a SEV2, and pages. */
export const harmPagesAfterMs = 90 * secondMs;

export const onsetMsOf = (signals: readonly Pick<Signal, 'sinceMs'>[]): number =>
  Math.min(...signals.map(({ sinceMs }) => sinceMs));
