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
  /** The least time from the end of a run to one that `now` asks for; none by default. */
  readonly pauseMs?: () => number;
  readonly past?: PastTime | undefined;
}

/** Runs `work` now, and again `intervalMs` after each run ends, so that requests to a slow source do not pile up. */
export function startRepeatingTask(
  { clock, timer, intervalMs, pauseMs = () => 0, past }: Schedule,
  work: () => Promise<void>,
): RepeatingTask {
  let ended = false;
  let busy = false;
  let isRerunRequested = false;
  let pausedUntilMs = 0;
  let cancel = (): void => {};

  const run = async (): Promise<void> => {
    cancel();
    busy = true;
    do {
      isRerunRequested = false;
      await work();
    } while (isRerunRequested && !ended && pauseMs() === 0);
    busy = false;
    if (ended) return;
    const afterMs = typeof intervalMs === 'number' ? intervalMs : intervalMs();
    pausedUntilMs = clock.nowMs() + Math.min(afterMs, pauseMs());
    cancel = timer.setAt(isRerunRequested ? pausedUntilMs : clock.nowMs() + afterMs, start);
  };
  const start = (): void => {
    const running = run();
    past?.track(running);
  };

  start();
  return {
    now() {
      if (busy) isRerunRequested = true;
      if (busy || ended) return;
      const waitMs = Math.min(pauseMs(), pausedUntilMs - clock.nowMs());
      if (waitMs <= 0) return start();
      cancel();
      cancel = timer.setAt(clock.nowMs() + waitMs, start);
    },
    end() {
      ended = true;
      cancel();
    },
  };
}
