import type { TimeSource } from '../system-clock.ts';

/**
 * Runs `work` after every `intervalMs`.
 * @returns a function that stops it
 */
export function repeat(
  { clock, timer }: Pick<TimeSource, 'clock' | 'timer'>,
  intervalMs: number,
  work: () => void,
): () => void {
  const schedule = (): (() => void) =>
    timer.setAt(clock.nowMs() + intervalMs, () => {
      cancel = schedule();
      work();
    });
  let cancel = schedule();
  return () => cancel();
}
