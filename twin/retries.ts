import type { Instance } from '../model/inventory.ts';
import { type History, meanOf, medianOf, numbersOf, sumAt } from './history.ts';

/** Failed work that goes back to the queue. It takes a consumer's time and removes nothing from the backlog. */
export interface Retries {
  /** Share of the attempts that fail now, 0..1. */
  readonly share: number;
  /** For how long they have failed at about that rate, ms. */
  readonly sinceMs: number;
}

const none: Retries = { share: 0, sinceMs: 0 };
/** Fewer failures than this are within the error of a measured capacity. */
const shareMin = 0.02;
/** A step with less than this share of the usual attempts lay mostly in an outage. */
const outageBelow = 0.1;
/** Failure shares that differ by less than this belong to one regime. */
const alikeWithin = 0.1;

/** Items finished or failed per step; NaN where nothing was measured. */
export function attemptsOf({ id }: Instance, history: History): Float64Array {
  const failed = history.increments({ kind: 'instance', id }, 'work.errors');
  // Errors without any finished item come from an outage, and say nothing about the pace of work.
  return history
    .increments({ kind: 'instance', id }, 'work.completed')
    .map((done, step) => (done > 0 ? done + (failed[step] || 0) : done));
}

/** The failures of one consumer in its newest steps. */
export function retriesOf(instance: Instance, history: History): Retries {
  const done = history.increments({ kind: 'instance', id: instance.id }, 'work.completed');
  const attempts = attemptsOf(instance, history);
  const least = outageBelow * medianOf(numbersOf(attempts));
  const shares = [...done.keys()]
    .filter((step) => done[step]! > 0 && attempts[step]! >= least)
    .map((step) => 1 - done[step]! / attempts[step]!);
  const newest = shares.at(-1) ?? 0;
  if (newest < shareMin || numbersOf(done).at(-1) === 0) return none;
  const isOther = (share: number) => share < shareMin || Math.abs(share - newest) > alikeWithin;
  const alike = shares.slice(shares.findLastIndex(isOther) + 1);
  return { share: meanOf(alike), sinceMs: alike.length * history.stepMs };
}

/**
 * Whether a queue takes back what its consumers fail at. Where its dequeue count includes the failures, they are dropped or
 * dead-lettered instead.
 */
export function isRetrying(queueId: string, consumers: readonly Instance[], history: History): boolean {
  const dequeued = history.increments({ kind: 'queue', id: queueId }, 'queue.dequeued');
  const done = consumers.map(({ id }) => history.increments({ kind: 'instance', id }, 'work.completed'));
  const attempts = consumers.map((one) => attemptsOf(one, history));
  let [failed, left] = [0, 0];
  for (const [step, count] of dequeued.entries()) {
    const failedNow = sumAt(attempts, step) - sumAt(done, step);
    if (Number.isNaN(count) || failedNow <= shareMin * count) continue;
    failed += failedNow;
    left += count - sumAt(done, step);
  }
  // A consumer that restarts loses counts, which looks like dropping: only a close match counts as that.
  return failed === 0 || Math.abs(left - failed) > failed / 4;
}
