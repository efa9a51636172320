import type { Clock } from '../../agent/ports.ts';
import { allowedMs, requestMsMax } from '../../model/deadline.ts';
import type { InventoryObservation } from '../../model/observation.ts';

/** The fixed part of every deadline covers a request that is faster than this. */
const promptMs = 1_000;
const windowMs = 2 * requestMsMax;

/** Measures how long an engine takes to answer, and makes deadlines that follow it. */
export class EngineLatency {
  readonly #clock: Clock;
  /** The requests that are, or will become, the slowest in the window; slowest first. */
  #slowest: { readonly atMs: number; readonly tookMs: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The slowest recent request, or 0 if all were prompt. */
  get ms(): number {
    const nowMs = this.#clock.nowMs();
    return this.#slowest.find(({ atMs }) => Math.abs(nowMs - atMs) <= windowMs)?.tookMs ?? 0;
  }

  /** What a snapshot carries, so that the agent's own deadlines follow too. */
  get reported(): Pick<InventoryObservation, 'latencyMs'> {
    return this.ms > 0 ? { latencyMs: this.ms } : {};
  }

  /** Returns a function to call when the request ends. One that timed out counts too, so the next gets longer. */
  begin(): () => void {
    const beganAtMs = this.#clock.nowMs();
    return () => {
      const atMs = this.#clock.nowMs();
      const tookMs = Math.min(requestMsMax, atMs - beganAtMs);
      if (tookMs < promptMs) return;
      const slower = this.#slowest.filter((other) => other.tookMs > tookMs && atMs - other.atMs <= windowMs);
      this.#slowest = [...slower, { atMs, tookMs }];
    };
  }

  /** Like `AbortSignal.timeout`, with time for `requests` in a row. What is measured meanwhile extends it. */
  deadline(baseMs: number, requests = 1): AbortSignal {
    const expiry = new AbortController();
    const waitFrom = (waitedMs: number): void => {
      const dueMs = allowedMs(baseMs, this.ms, requests);
      if (dueMs > waitedMs)
        AbortSignal.timeout(Math.ceil(dueMs - waitedMs)).addEventListener('abort', () => waitFrom(dueMs), {
          once: true,
        });
      else expiry.abort(new DOMException(`no answer within ${waitedMs} ms`, 'TimeoutError'));
    };
    waitFrom(0);
    return expiry.signal;
  }
}
