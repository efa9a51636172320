import type { Clock, PastTime, Timer } from '../agent/ports.ts';

/** A task that runs periodically and never overlaps with itself. */
export interface RepeatingTask {
  /** Runs the task now or, if it is running, once more right afterwards. */
  now(): void;
  end(): void;
}

interface Schedule {
  readonly clock: Clock;
  readonly timer: Timer;
  /** A function is asked after each run. */
  readonly intervalMs: number | (() => number);
  readonly past?: PastTime | undefined;
}

/** Runs `work` now, and again `intervalMs` after each run ends, so that requests to a slow source do not pile up. */
export function startRepeatingTask(
  { clock, timer, intervalMs, past }: Schedule,
  work: () => Promise<void>,
): RepeatingTask {
  let ended = false;
  let busy = false;
  let isRerunRequested = false;
  let cancel = (): void => {};

  const run = async (): Promise<void> => {
    cancel();
    busy = true;
    do {
      isRerunRequested = false;
      await work();
    } while (isRerunRequested && !ended);
    busy = false;
    if (!ended)
      cancel = timer.setAt(clock.nowMs() + (typeof intervalMs === 'number' ? intervalMs : intervalMs()), start);
  };
  const start = (): void => {
    const running = run();
    past?.track(running);
  };

  start();
  return {
    now() {
      if (busy) isRerunRequested = true;
      else if (!ended) start();
    },
    end() {
      ended = true;
      cancel();
    },
  };
}
