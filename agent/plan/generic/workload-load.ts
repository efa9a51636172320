import type { Instance } from '../../../model/inventory.ts';
import { median } from '../../analyze/live/statistics.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { counterIncrease, readWindow } from '../../monitor/series-window.ts';
import { type ConditionFacts, isReady } from '../condition-facts.ts';
import { members } from '../workload-functions.ts';

/** Long enough for two samples at a scrape interval of 30 s. */
const overMs = 65_000;
/** A replica that uses this share of its CPU limit cannot take more work. */
export const saturatedRatio = 0.9;

/** The newest CPU utilization of each ready replica that reports one, highest first. */
export function cpuRatios(facts: ConditionFacts, workloadId: string): number[] {
  return members(facts, workloadId)
    .filter(isReady)
    .flatMap((instance) => valuesOf(facts, instance, 'cpu.utilization', facts.nowMs).at(-1) ?? [])
    .sort((a, b) => b - a);
}

/** Time per item that succeeds, retries included, at the median of the replicas; null where none reports it. */
function costAt(facts: ConditionFacts, workloadId: string, atMs: number): number | null {
  const costs = members(facts, workloadId).flatMap((instance) => {
    const duration = valuesOf(facts, instance, 'work.duration', atMs).at(-1);
    if (duration === undefined) return [];
    const [done, failed] = ['work.completed', 'work.errors'].map((name) => increaseOf(facts, instance, name, atMs));
    return duration * (failed! > 0 ? (done! + failed!) / Math.max(1, done!) : 1);
  });
  return costs.length === 0 ? null : median(costs);
}

/** The cost of an item now, divided by its cost just before the current version started; null where either is unknown. */
export function costSinceRollout(facts: ConditionFacts, workloadId: string): number | null {
  const version = facts.topology?.workloads.get(workloadId)?.version;
  const starts = members(facts, workloadId).flatMap((one) => (one.version === version ? (one.startedAtMs ?? []) : []));
  if (starts.length === 0) return null;
  const [before, now] = [costAt(facts, workloadId, Math.min(...starts) - 1), costAt(facts, workloadId, facts.nowMs)];
  return before === null || now === null || before === 0 ? null : now / before;
}

function valuesOf({ monitor: { series } }: ConditionFacts, { id }: Instance, metric: string, toMs: number): number[] {
  const found = findSeries(series, { kind: 'instance', id }, metric);
  return found === null ? [] : [...readWindow(series, found, toMs - overMs, toMs).values];
}

function increaseOf({ monitor: { series } }: ConditionFacts, { id }: Instance, metric: string, toMs: number): number {
  const found = findSeries(series, { kind: 'instance', id }, metric);
  return found === null ? 0 : (counterIncrease(series, found, toMs - overMs / 3, toMs)?.increase ?? 0);
}
