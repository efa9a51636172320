import type { OpenTransaction } from './facts.ts';

const scoreMin = 3;
const scoreMax = 8;

/**
 * Whether a reader of transactions commits the offset after its last record, not its position. Such a reader has
 * nothing to commit while transactions are aborted, whereas a position moves over them.
 */
export class CommitStyle {
  /** Rises with each commit that stops one short of the log end, where a transaction's marker is. */
  #markerScore = 0;
  #hasSeenTransaction = false;
  #passesMarkers = false;

  get stopsAtMarkers(): boolean {
    return !this.#passesMarkers && (this.#hasSeenTransaction || this.#markerScore >= scoreMin);
  }

  observeCommit(committed: number, end: number | undefined): void {
    if (end === undefined) return;
    this.#passesMarkers ||= committed >= end;
    this.#markerScore = Math.max(0, Math.min(scoreMax, this.#markerScore + (end - committed === 1 ? 1 : -1)));
  }

  observeTransaction(committed: number, { offset }: OpenTransaction): void {
    this.#hasSeenTransaction = true;
    this.#passesMarkers ||= offset === committed;
  }
}
