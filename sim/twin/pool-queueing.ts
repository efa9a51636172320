import type { WorkerPool } from './flow-model.ts';
import type { RandomStream } from './kernel/random.ts';
import { type Station, shareWaitingOver, waitProbability } from './queueing.ts';

/*
 * Tasks wait by chance even while their workers keep up, which a flow of means does not show. Few tasks are played one
 * by one. Many short ones reach their steady state within a step, which M/M/c gives.
 */

/** The tasks of one worker pool in one simulated future. */
export interface PoolState {
  /** Tasks in progress, if they are played one by one. */
  busy: number;
  readonly random: RandomStream;
  /** Set while the pool is in a steady state. */
  station: Station | null;
}

/** Arrivals per step up to which tasks are played one by one; more if they outlast half a step. */
const playedMax = { short: 10, long: 100 };
/** Nearer to its capacity, a pool takes longer than a rehearsal to settle. */
const steadyUtilizationMax = 0.9;

export function isPlayedByTask({ arrivals, slotsEach, healthyEach }: WorkerPool): boolean {
  return arrivals.level <= (healthyEach <= 2 * slotsEach ? playedMax.long : playedMax.short);
}

/** One step of a pool. `capacity` is what its `slots` finish in a step if they are all busy. */
type PoolStep = Readonly<Record<'waiting' | 'arrived' | 'slots' | 'capacity', number>>;

/** Plays a step with exponential service times, and returns how many tasks left the queue. */
export function startTasks(state: PoolState, { waiting, arrived, slots, capacity }: PoolStep): number {
  const { random } = state;
  if (capacity <= 0) return 0;
  let [queued, coming, started, left] = [Math.ceil(waiting - 1e-6), Math.floor(arrived + random.next()), 0, 1];
  // A backlog that outlasts the step keeps every slot busy.
  if (queued > 2 * capacity + 30 && state.busy === slots) return random.poisson(capacity);
  for (;;) {
    const starting = Math.max(0, Math.min(queued, slots - state.busy));
    queued -= starting;
    started += starting;
    state.busy += starting;
    const toArrival = coming > 0 ? left * (1 - random.next() ** (1 / coming)) : left;
    const toEnd = state.busy > 0 ? random.exponential(slots / capacity / Math.min(state.busy, slots)) : left;
    left -= Math.min(toArrival, toEnd);
    if (toEnd < toArrival) state.busy--;
    else if (coming-- > 0) queued++;
    else return started;
  }
}

/** The pool as an M/M/c station; null while it works off a backlog or is near its capacity. */
export function steadyStation({ waiting, arrived, slots, capacity }: PoolStep, stepMs: number): Station | null {
  if (arrived >= steadyUtilizationMax * capacity || waiting > capacity) return null;
  return { arrivalsPerMs: arrived / stepMs, serviceMs: (stepMs * slots) / capacity, servers: slots };
}

/** Rarer excesses pass between two scrapes. */
const visibleShare = 0.01;

/** The share of time in which the age or depth of a steady queue exceeds a bound. */
export function shareOfTimeOver(station: Station, of: 'age' | 'depth', bound: number): number {
  const utilization = (station.arrivalsPerMs * station.serviceMs) / station.servers;
  const over =
    of === 'age' ? shareWaitingOver(station, bound) : waitProbability(station) * utilization ** Math.floor(bound);
  return utilization * over < visibleShare ? 0 : utilization * over;
}
