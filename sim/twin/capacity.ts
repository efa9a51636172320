import type { EntityRef } from '../../model/entity.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import { median, sum } from '../../model/statistics.ts';
import { measuredValues, type TwinMetricHistory } from './history.ts';
import { workAttemptsPerStep } from './retries.ts';

/** An instance's current capacity is estimated from this many 10 s steps (two minutes). */
export const capacityWindowSteps = 12;
/** A running instance is stuck after 30 s without progress while its peers make some. */
const stuckSteps = 3;
/** If no peer finished this many items meanwhile, they may just take long. */
const stuckItems = 5;
/** Capacity is not extrapolated from a CPU utilization below this, because the estimate would be too noisy. */
const cpuRatioMin = 0.05;
/** An instance's speed has changed if its time per item differs from the latest value by more than this fraction. */
const changedShare = 0.2;
/**
 * Work is CPU-bound if CPU time is at least this fraction of the time per item. If CPU time exceeds the time per item
 * by the inverse factor, something else is using the CPU.
 */
const computingShare = 0.8;

export interface InstanceCapacity {
  /** Items that the instance can attempt per time step at full load; NaN if it did no work in the snapshot. */
  readonly perStep: number;
  /** How long the instance is known to have run at its current speed. */
  readonly sinceMs: number;
}

/**
 * Estimates an instance's maximum throughput per time step.
 * - CPU-bound work: from the time per item.
 * - CPU shared with something else: from throughput divided by CPU utilization.
 * - Work that waits for I/O, or whose CPU use is unknown: the lower of the two.
 */
export function estimateInstanceCapacity(instance: Instance, history: TwinMetricHistory): InstanceCapacity {
  const { id, cpuLimitCores } = instance;
  const entity: EntityRef = { kind: 'instance', id };
  const done = workAttemptsPerStep(instance, history);
  const took = history.values(entity, 'work.duration');
  const worked = [...done.keys()].filter((i) => done[i]! > 0).slice(-capacityWindowSteps);
  if (worked.length < 2) return { perStep: Number.NaN, sinceMs: 0 };
  const alike = stepsSinceLastChange(worked, took);
  const at = (steps: readonly number[], values: Float64Array) =>
    median(steps.map((i) => values[i] ?? Number.NaN).filter((value) => !Number.isNaN(value)));
  const [rate, tookMs] = [at(alike, done), at(alike, took)];
  const busy = at(alike, history.values(entity, 'cpu.utilization'));
  const sinceMs = alike.length * history.stepMs;
  const byTime = tookMs > 0 ? history.stepMs / tookMs : Number.POSITIVE_INFINITY;
  const computedMs = busy * (cpuLimitCores ?? 1) * history.stepMs;
  // Estimate how many items are processed in parallel. After a recent change of speed, use the earlier samples,
  // assuming that this number stayed the same.
  const before = alike.length < worked.length / 2 ? worked.slice(0, -alike.length) : alike;
  const concurrency = Math.max(1, Math.ceil((at(before, done) * at(before, took)) / history.stepMs - 0.2));
  // Just after a change of speed, use only the service time, because the throughput counts still include earlier work.
  if (alike.length < Math.min(3, worked.length)) return { perStep: byTime * concurrency, sinceMs };
  const byBusy = busy >= cpuRatioMin ? rate / Math.min(1, busy) : Number.POSITIVE_INFINITY;
  const share = computedMs / (rate * tookMs);
  const could =
    share < computingShare || Number.isNaN(busy)
      ? Math.min(byBusy, byTime * concurrency)
      : share > 1 / computingShare
        ? byBusy
        : byTime * (cpuLimitCores ?? concurrency);
  const perStep = Math.max(rate, Number.isFinite(could) ? could : Math.max(...worked.map((i) => done[i]!)));
  return { perStep, sinceMs };
}

/** The most recent time steps since the instance's time per item last changed; all steps if it was not measured. */
function stepsSinceLastChange(worked: readonly number[], took: Float64Array): readonly number[] {
  const newest = took[worked.findLast((i) => !Number.isNaN(took[i] ?? Number.NaN)) ?? -1] ?? Number.NaN;
  const other = worked.findLastIndex((i) => Math.abs((took[i] ?? Number.NaN) / newest - 1) > changedShare);
  return worked.slice(other + 1);
}

/** Time since an instance last finished an item; the whole history if it never did. */
export function msWithoutProgress({ id }: Instance, history: TwinMetricHistory): number {
  const done = history.increments({ kind: 'instance', id }, 'work.completed');
  const last = [...done.keys()].findLast((i) => done[i]! > 0) ?? -1;
  return (done.length - 1 - last) * history.stepMs;
}

/** Whether a running instance has finished nothing recently while its peers have. */
export function isStuckConsumer(
  { id, workloadId }: Instance,
  inventory: Inventory,
  history: TwinMetricHistory,
): boolean {
  const recent = (one: string) =>
    measuredValues(history.increments({ kind: 'instance', id: one }, 'work.completed'), history.asOf - stuckSteps);
  const own = recent(id);
  if (own.length < stuckSteps || own.some((count) => count > 0)) return false;
  const peers = inventory.instances.filter((peer) => peer.workloadId === workloadId && peer.id !== id);
  return peers.some((peer) => sum(recent(peer.id)) >= stuckItems);
}
