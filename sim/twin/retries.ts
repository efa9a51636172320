import type { Instance } from '../../model/inventory.ts';
import { mean, median } from '../../model/statistics.ts';
import { measuredValues, sumAtStep, type TwinMetricHistory } from './history.ts';

/** Failed work that returns to the queue. It uses consumer time without reducing the backlog. */
export interface ConsumerRetries {
  /** Share of attempts that currently fail, 0..1. */
  readonly share: number;
  /** How long attempts have failed at about that rate. */
  readonly sinceMs: number;
}

const none: ConsumerRetries = { share: 0, sinceMs: 0 };
/** A failure share below this is ignored, because it is within the error of the capacity estimate. */
const shareMin = 0.02;
/** A time step with fewer attempts than this fraction of the median is treated as an outage and ignored. */
const outageBelow = 0.1;
/** Failure shares that differ by less than this count as the same rate. */
const alikeWithin = 0.1;

/** Items finished or failed per step; NaN for steps without a measurement. */
export function workAttemptsPerStep({ id }: Instance, history: TwinMetricHistory): Float64Array {
  const failed = history.increments({ kind: 'instance', id }, 'work.errors');
  // Count errors only in time steps in which some item finished. Otherwise they come from an outage and say nothing
  // about the processing rate.
  return history
    .increments({ kind: 'instance', id }, 'work.completed')
    .map((done, step) => (done > 0 ? done + (failed[step] || 0) : done));
}

/** The fraction of a consumer's recent attempts that failed, and for how long that has been so. */
export function consumerRetriesOf(instance: Instance, history: TwinMetricHistory): ConsumerRetries {
  const done = history.increments({ kind: 'instance', id: instance.id }, 'work.completed');
  const attempts = workAttemptsPerStep(instance, history);
  const least = outageBelow * median(measuredValues(attempts));
  const shares = [...done.keys()]
    .filter((step) => done[step]! > 0 && attempts[step]! >= least)
    .map((step) => 1 - done[step]! / attempts[step]!);
  const newest = shares.at(-1) ?? 0;
  if (newest < shareMin || measuredValues(done).at(-1) === 0) return none;
  const isOther = (share: number) => share < shareMin || Math.abs(share - newest) > alikeWithin;
  const alike = shares.slice(shares.findLastIndex(isOther) + 1);
  return { share: mean(alike), sinceMs: alike.length * history.stepMs };
}

/**
 * Whether a queue redelivers failed messages. If its dequeue count includes the failures, they are dropped or
 * dead-lettered instead.
 */
export function queueRedeliversFailures(
  queueId: string,
  consumers: readonly Instance[],
  history: TwinMetricHistory,
): boolean {
  const dequeued = history.increments({ kind: 'queue', id: queueId }, 'queue.dequeued');
  const done = consumers.map(({ id }) => history.increments({ kind: 'instance', id }, 'work.completed'));
  const attempts = consumers.map((one) => workAttemptsPerStep(one, history));
  let [failed, left] = [0, 0];
  for (const [step, count] of dequeued.entries()) {
    const failedNow = sumAtStep(attempts, step) - sumAtStep(done, step);
    if (Number.isNaN(count) || failedNow <= shareMin * count) continue;
    failed += failedNow;
    left += count - sumAtStep(done, step);
  }
  // Assume redelivery unless the dequeues beyond the completed items closely match the failures. A loose match could
  // also come from a consumer restart.
  return failed === 0 || Math.abs(left - failed) > failed / 4;
}
