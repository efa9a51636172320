import { mean } from '../../model/statistics.ts';
import type { TwinInstance } from './flow-model.ts';
import { measuredValues, sumAtStep, type TwinMetricHistory } from './history.ts';

/** How long a pool's tasks hold a slot, whether they compute or wait, and how many slots a worker has. */
export interface TaskTimes {
  /** The mean over the last `steps`, or else over the whole history; NaN if no duration is reported. */
  readonly tookMs: number;
  /** The most tasks that a worker was seen to run at once; NaN if that is not reported. */
  readonly slotsEach: number;
  /** Tasks waited while so many ran, so there are no more slots. */
  readonly isBounded: boolean;
}

/** Depth and tasks in progress are not read at the same instant, so one coincidence proves nothing. */
const fullStepsMin = 3;

export function measureTaskTimes(
  history: TwinMetricHistory,
  { queueId, workers, steps }: { queueId: string; workers: readonly TwinInstance[]; steps: number },
  workersAt: (step: number) => number,
): TaskTimes {
  const seriesOf = (metric: string) => {
    const read = (kind: 'workload' | 'instance', ids: readonly string[]) =>
      [...new Set(ids)].map((id) => history.values({ kind, id }, metric)).filter(({ length }) => length > 0);
    const whole = read(
      'workload',
      workers.map(({ workloadId }) => workloadId),
    );
    return whole.length > 0
      ? whole
      : read(
          'instance',
          workers.map(({ id }) => id),
        );
  };
  const [durations, active] = [seriesOf('work.duration'), seriesOf('work.active')];
  const meanSince = (step: number) => mean(durations.flatMap((values) => measuredValues(values, step)));
  const each = Array.from({ length: history.asOf }, (_, step) => sumAtStep(active, step) / workersAt(step) || 0);
  const slotsEach = Math.ceil(Math.max(...each)) || Number.NaN;
  const depths = history.values({ kind: 'queue', id: queueId }, 'queue.depth');
  const full = each.filter((tasks, step) => tasks === slotsEach && (depths[step] ?? 0) > 0);
  return { tookMs: meanSince(history.asOf - steps) || meanSince(0), slotsEach, isBounded: full.length >= fullStepsMin };
}
