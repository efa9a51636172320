import type { Rehearsal } from '../../../model/plan.ts';
import { twinResolutionMs } from '../../guard/rehearsed.ts';

export interface RehearsalDivergence {
  /** The predicted upper or lower bound on SLO violation time that the measured value has crossed. */
  readonly boundMs: number;
  readonly lostMs: number;
}

/** SLO time is measured for the whole cluster, so it may well exceed what was predicted for a part. */
export const isRehearsalOfPart = (rehearsal: Rehearsal): boolean =>
  rehearsal.status === 'rehearsed' && rehearsal.assumptions.some(({ code }) => code === 'workloads-left-out');

/**
 * Compares the SLO violation time measured since a rehearsal with the twin's 80 % interval for doing nothing. Returns
 * the bound that was crossed, or null if the prediction holds.
 */
export function rehearsalDivergenceOf(
  rehearsal: Rehearsal,
  lostMs: number,
  afterMs: number,
): RehearsalDivergence | null {
  if (rehearsal.status !== 'rehearsed' || rehearsal.service !== undefined) return null;
  const next = rehearsal.checkpoints.find((checkpoint) => checkpoint.afterMs >= afterMs);
  if (next === undefined) return null;
  const lowMs = rehearsal.checkpoints.findLast((checkpoint) => checkpoint.afterMs <= afterMs)?.doNothing[0] ?? 0;
  const highMs = next.doNothing[2];
  if (lostMs > highMs + twinResolutionMs && !isRehearsalOfPart(rehearsal)) return { boundMs: highMs, lostMs };
  return lostMs < lowMs - twinResolutionMs ? { boundMs: lowMs, lostMs } : null;
}

/** Measured SLO loss can be off by one scrape interval. */
export const measuredWithinMs = 30_000;

/** Whether the loss of all SLOs since a rehearsal is too far from its interval to blame the measurement. */
export function isContradictedBy(rehearsal: Rehearsal, lostMs: number, afterMs: number): boolean {
  const found = rehearsalDivergenceOf(rehearsal, lostMs, afterMs);
  if (found === null || rehearsal.status !== 'rehearsed') return false;
  const isPartial = rehearsal.assumptions.some(({ code }) => code === 'slo-left-out');
  return found.boundMs - lostMs > measuredWithinMs || (!isPartial && lostMs - found.boundMs > measuredWithinMs);
}
