import type { Clock, PastTime } from '../../../agent/ports.ts';
import type { Observation } from '../../../model/observation.ts';
import { formatHttpFailure } from '../../../net/fetch-text.ts';
import type { PrometheusMetricsReader } from '../server-reader.ts';
import type { PrometheusSnapshot } from '../snapshot.ts';

interface ResourcePollPorts {
  readonly reader: PrometheusMetricsReader['resources'];
  readonly clock: Clock;
  readonly past?: PastTime | undefined;
  readonly signal: AbortSignal;
  readonly emit: (observations: readonly Observation[]) => void;
  readonly report: (problem: string) => void;
}

const pollTimeoutMs = 60_000;
const backfillTimeoutMs = 600_000;
/** Each poll reads about this many resources on average. More are read less often, but at every fourth poll. */
const resourcesPerPoll = 2_500;
const skippedPollsMax = 3;

/** Returns a function that emits the current readings. Its first call also starts the backfill, which runs on beside it. */
export function createResourcePoller(ports: ResourcePollPorts): (snapshot: PrometheusSnapshot) => Promise<void> {
  const { reader, clock, signal, emit, report } = ports;
  let backfill: 'due' | 'running' | 'done' = reader.backfill === undefined ? 'done' : 'due';
  let pollsToSkip = 0;
  const within = (timeoutMs: number) => AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
  return async (snapshot) => {
    if (backfill === 'running' || pollsToSkip-- > 0) return;
    const nowMs = clock.nowMs();
    const { readings, failures } = await reader.current(snapshot, nowMs, within(pollTimeoutMs));
    if (signal.aborted) return;
    for (const problem of new Set(failures.map(formatHttpFailure))) report(problem);
    pollsToSkip = Math.min(skippedPollsMax, Math.floor(readings.length / resourcesPerPoll));
    if (readings.length === 0) return;
    if (backfill === 'done') return emit(readings);
    backfill = 'running';
    const take = (past: readonly Observation[]) => signal.aborted || past.length === 0 || emit(past);
    const filled = reader
      .backfill?.(snapshot, { nowMs, resources: readings.length }, within(backfillTimeoutMs), take)
      .then((gaps) => {
        backfill = 'done';
        if (signal.aborted) return;
        // The current readings come last, so that the first prediction already has the history.
        emit(readings);
        for (const gap of new Set(gaps.map(formatHttpFailure))) report(`the history backfill is incomplete: ${gap}`);
      });
    if (filled !== undefined) ports.past?.track(filled);
  };
}
