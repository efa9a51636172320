import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** V8's own limit, almost 200 MiB, can be lowered only on the command line. */
const youngBytesMax = 16 * 2 ** 20;
const startupMs = 40_000;

/** Tunes V8 for a process that runs for months and works in short bursts. */
export function tuneV8ForDaemon(): void {
  // On a host with much memory, V8 would let the heap grow to four times its live size between full collections.
  setFlagsFromString('--heap-growing-percent=100');
  // Most functions run too rarely to repay the slowest compiler, and minor collections are too short to repay threads.
  setFlagsFromString('--invocation-count-for-turbofan=30000');
  setFlagsFromString('--no-parallel-scavenge');
  // The young generation shrinks while the process is idle. It must grow back, or each scrape's samples are promoted.
  // Not during startup, though: it is one long task, in which no observer could stop the growth.
  let factor = 1;
  setFlagsFromString('--semi-space-growth-factor=1');
  const limitYoungGeneration = () => {
    const young = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space');
    const wanted = (young?.space_size ?? 0) < youngBytesMax ? 2 : 1;
    if (wanted !== factor) setFlagsFromString(`--semi-space-growth-factor=${wanted}`);
    factor = wanted;
  };
  setTimeout(() => new PerformanceObserver(limitYoungGeneration).observe({ entryTypes: ['gc'] }), startupMs).unref();
}
