import type { Clock, Collector, Timer } from '../../agent/ports.ts';
import type { Observation } from '../../model/observation.ts';
import { startRepeatingTask } from '../../net/repeat.ts';

interface TailReader {
  readNew(): Promise<Observation[]>;
  markDelivered(): void;
  /** Saves the position up to which lines have been delivered, and closes the logs. */
  close(): void;
}

/** Polls a reader of logs. Its position advances only once the lines have been emitted. */
export function tailingCollector(
  name: string,
  { clock, timer, intervalMs = 1_000 }: { readonly clock: Clock; readonly timer: Timer; readonly intervalMs?: number },
  open: (report: (problem: string) => void) => TailReader,
): Collector {
  let stop = (): void => {};
  return {
    name,
    start(emit, report) {
      let isStopped = false;
      const reader = open((problem) => isStopped || report(problem));
      const polling = startRepeatingTask({ clock, timer, intervalMs }, async () => {
        try {
          const lines = await reader.readNew();
          if (isStopped) return;
          if (lines.length > 0) emit(lines);
          reader.markDelivered();
        } catch (error) {
          if (!isStopped) report(`cannot read the logs: ${(error as Error).message}`);
        }
      });
      stop = () => {
        isStopped = true;
        polling.end();
        reader.close();
      };
    },
    stop: () => stop(),
    // `readFacts` supplies fresh data for the guard's check before an action. The guard does not use log lines, so the
    // result is empty.
    readFacts: (_request, done) => void timer.setAt(clock.nowMs(), () => done({ ok: true, observations: [] })),
  };
}
