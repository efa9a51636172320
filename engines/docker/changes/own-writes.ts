import { changeHistoryLimits } from '../../shared/change-sets.ts';

/** When the agent changed limits or counts, which leaves no mark on a container. */
export class OwnWrites {
  readonly #spans = new Map<string, { fromMs: number; toMs: number; isSeen: boolean }>();

  /** @returns a function to call when the write has ended */
  begin(key: string, nowMs: number): (endedAtMs: number) => void {
    const fromMs = this.covers(key, nowMs) ? (this.#spans.get(key)?.fromMs ?? nowMs) : nowMs;
    const span = { fromMs, toMs: Number.POSITIVE_INFINITY, isSeen: false };
    this.#spans.set(key, span);
    return (endedAtMs) => {
      span.toMs = endedAtMs;
    };
  }

  /** A write lasts until the first snapshot after it, which a slow engine may delay for minutes. */
  noteSnapshot(nowMs: number): void {
    for (const span of this.#spans.values())
      if (!span.isSeen && nowMs >= span.toMs) Object.assign(span, { toMs: nowMs, isSeen: true });
  }

  covers(key: string, atMs: number): boolean {
    const span = this.#spans.get(key);
    const { ownWithinMs } = changeHistoryLimits;
    return span !== undefined && atMs > span.fromMs - ownWithinMs && atMs < span.toMs + ownWithinMs;
  }
}
