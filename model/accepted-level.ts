import type { Signal } from './signal.ts';

/** A condition that opens no incident until it gets worse, or has recovered and comes back. */
export interface AcceptedLevel {
  readonly signal: Signal;
  /** Of its incident. */
  readonly workloadIds: readonly string[];
  /** The worst extent that is still accepted, where larger is worse; null where only the signal's severity can be compared. */
  readonly ceiling: number | null;
}
