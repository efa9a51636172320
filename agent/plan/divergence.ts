import type { Rehearsal } from '../../model/plan.ts';
import { toldFromMs } from '../guard/rehearsed.ts';

export interface Divergence {
  /** The end of the predicted interval that the measured loss has passed. */
  readonly boundMs: number;
  readonly lostMs: number;
}

/**
 * Whether the SLO time lost in the `afterMs` since a rehearsal has left its 80 % interval for doing nothing. A loss only
 * grows, so between two checkpoints it must lie between the low end of the first and the high end of the second.
 */
export function divergenceOf(rehearsal: Rehearsal, lostMs: number, afterMs: number): Divergence | null {
  if (rehearsal.status !== 'rehearsed' || rehearsal.service !== undefined) return null;
  const next = rehearsal.checkpoints.find((checkpoint) => checkpoint.afterMs >= afterMs);
  if (next === undefined) return null;
  const lowMs = rehearsal.checkpoints.findLast((checkpoint) => checkpoint.afterMs <= afterMs)?.doNothing[0] ?? 0;
  const highMs = next.doNothing[2];
  if (lostMs > highMs + toldFromMs) return { boundMs: highMs, lostMs };
  return lostMs < lowMs - toldFromMs ? { boundMs: lowMs, lostMs } : null;
}
