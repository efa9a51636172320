import { setImmediate } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { Clock, Timer } from '../../../agent/ports.ts';
import { rehearsePlans } from '../../../sim/twin/rehearse.ts';
import type { TwinReply, TwinRequest } from '../../../sim/twin/threaded-twin.ts';
import { replace } from '../../../test/recordings/harness/replace.ts';

const isReadingFiles = (): boolean => process.getActiveResourcesInfo().some((name) => name.startsWith('FSReq'));

/**
 * Virtual time for a daemon in this process. It stands still during a query, a rehearsal or a call to the file system, however busy
 * the machine.
 */
export class ReplayTime implements Disposable {
  readonly #replaced = new DisposableStack();
  /** Earliest first. */
  readonly #alarms: { readonly atMs: number; fire: (() => void) | null }[] = [];
  #realWork: Promise<unknown> = Promise.resolve();
  #nowMs: number;

  readonly clock: Clock = { nowMs: () => this.#nowMs };
  readonly timer: Timer = {
    setAt: (atMs, fire) => {
      const alarm = { atMs, fire: fire as (() => void) | null };
      this.#alarms.splice(this.#alarms.findLastIndex((other) => other.atMs <= atMs) + 1, 0, alarm);
      return () => {
        alarm.fire = null;
      };
    },
  };

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
    this.#replaced.use(replace(Date, 'now', this.clock.nowMs));
    this.#replaced.use(replace(AbortSignal, 'timeout', (ms: number) => this.#timeoutSignal(ms)));
    const listenersOf = new Map<Worker, ReturnType<Worker['listeners']>>();
    const rehearse = (thread: Worker, { number, plans, snapshot }: TwinRequest) => {
      // A thread that has exited loses its listeners.
      const listeners = listenersOf.get(thread) ?? thread.listeners('message');
      listenersOf.set(thread, listeners);
      void thread.terminate();
      const reply: TwinReply = { number, rehearsals: rehearsePlans(plans, snapshot) };
      void this.hold(async () => {
        for (const listener of listeners) listener(reply);
      });
    };
    // The twin runs here, where its code is already loaded and optimized. A new thread would take seconds for each case.
    this.#replaced.use(
      replace(Worker.prototype, 'postMessage', function (this: Worker, request: TwinRequest) {
        rehearse(this, structuredClone(request));
      }),
    );
  }

  #timeoutSignal(ms: number): AbortSignal {
    const timeout = new AbortController();
    this.timer.setAt(this.#nowMs + ms, () =>
      timeout.abort(new DOMException('The operation timed out', 'TimeoutError')),
    );
    return timeout.signal;
  }

  /** Does real work while the clock stands still, one piece at a time so that the order is always the same. */
  hold<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#realWork.then(work);
    this.#realWork = Promise.allSettled([result]);
    return result;
  }

  async advanceTo(untilMs: number): Promise<void> {
    await this.#settle();
    for (let next = this.#alarms[0]; next && next.atMs <= untilMs; next = this.#alarms[0]) {
      this.#alarms.shift();
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.fire?.();
      await this.#settle();
    }
    this.#nowMs = untilMs;
  }

  async #settle(): Promise<void> {
    for (let awaited: unknown; awaited !== this.#realWork || isReadingFiles(); await setImmediate()) {
      awaited = this.#realWork;
      await awaited;
    }
  }

  [Symbol.dispose](): void {
    this.#replaced.dispose();
  }
}
