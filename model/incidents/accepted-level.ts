import type { Signal } from '../signal.ts';

/**
 * A degraded state that an operator has accepted as normal. Its signal opens no new incident unless it gets worse, or
 * clears and then returns.
 */
export interface AcceptedLevel {
  readonly signal: Signal;
  /** The workloads of the accepted incident. */
  readonly workloadIds: readonly string[];
  /** The worst value that is still accepted (larger is worse). Null if only the signal's severity can be compared. */
  readonly ceiling: number | null;
}
