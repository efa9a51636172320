import type { Rehearsal } from '../plan.ts';

/** Whether a plan costs one of the twin's time steps of SLO time in the median, or six in one sample of ten. */
export function mayCostSloTime(rehearsal: Rehearsal, stepMs: number): boolean {
  return rehearsal.status === 'rehearsed' && (rehearsal.spared[1] <= -stepMs || rehearsal.spared[0] <= -6 * stepMs);
}
