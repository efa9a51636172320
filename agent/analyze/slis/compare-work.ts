import { badRatioOf, type PeriodWork, totalWork, type WorkCounts } from '../../../model/telemetry/sli.ts';

/** Counts are compared at every reading, so chance gets many tries. */
const zMin = 3;
/** Among many requests, a smaller difference in the share of failures is certain but does not matter. */
const differenceMin = 0.02;
/** Fewer jobs than this show neither that waiting work has begun to fail, nor that it is being done. */
const jobsMin = 5;

export type WorkDifference = 'better' | 'worse' | null;

/**
 * The one comparison of two periods of work. Good work is better than waiting work, and waiting work is better than failed
 * work, because it can still be done.
 * @param before null if the work was not measured then
 * @returns null if the counts show no clear difference
 */
export function compareWork(before: PeriodWork | null, after: PeriodWork | null): WorkDifference {
  if (before === null || after === null) return null;
  // Good work that may have been done before the fault must not make an action look worse.
  const ofFault = before.includesEarlierWork ? { ...before, good: 0 } : before;
  if (compareFailures(ofFault, after) === 'worse') return 'worse';
  if (mostlyWaits(ofFault)) {
    if (mostlyFails(after) && !mostlyFails(ofFault)) return 'worse';
    // A trickle is no improvement.
    if (mostlySucceeds(after) && after.good >= (before.waiting ?? 0) / 4) return 'better';
  }
  if (mostlyWaits(after)) return after.waiting && ofFault.bad < jobsMin && mostlySucceeds(ofFault) ? 'worse' : null;
  return compareFailures(before, after) === 'better' ? 'better' : null;
}

/** A period in which no job ended counts too: if jobs fail after it, they had been waiting. */
const mostlyWaits = (work: PeriodWork): boolean => (work.waiting ?? 0) >= totalWork(work);
const mostlyFails = ({ good, bad, waiting = 0 }: PeriodWork): boolean => bad >= jobsMin && bad > good + waiting;
const mostlySucceeds = ({ good, bad, waiting = 0 }: PeriodWork): boolean => good >= jobsMin && good > bad + waiting;

/** Whether the work that ended fails clearly more or less often than it did, by a two-proportion z-test. */
function compareFailures(before: WorkCounts, after: WorkCounts): WorkDifference {
  const pooled = (before.bad + after.bad) / (totalWork(before) + totalWork(after));
  const difference = badRatioOf(after) - badRatioOf(before);
  const error = Math.sqrt(pooled * (1 - pooled) * (1 / totalWork(before) + 1 / totalWork(after)));
  // The test overrates one or two events, where none was expected.
  const events = Math.abs(difference) * Math.min(totalWork(before), totalWork(after));
  if (!(Math.abs(difference) >= Math.max(differenceMin, zMin * error) && events >= zMin)) return null;
  return difference > 0 ? 'worse' : 'better';
}
