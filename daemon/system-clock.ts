import type { Clock, Timer } from '../agent/ports.ts';

/** A process's clock and timer. */
export interface TimeSource {
  readonly clock: Clock;
  readonly timer: Timer;
  /** The monotonic clock. A simulated clock needs none, as it never steps. */
  readonly elapsedMs?: () => number;
}

export const systemTime: TimeSource = {
  clock: { nowMs: () => Date.now() },
  elapsedMs: () => performance.now(),
  timer: {
    setAt(atMs, fire) {
      const timeout = setTimeout(fire, Math.max(0, atMs - Date.now()));
      return () => clearTimeout(timeout);
    },
  },
};
