import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { median } from '../../analyze/detectors/statistics.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { counterIncrease, readSeriesWindow, windowStartMs } from '../../monitor/series-window.ts';
import type { PlaybookConditionFacts } from '../conditions/condition-facts.ts';
import { workloadInstances } from '../conditions/workload-functions.ts';

/** Window for reading a metric; long enough for two samples at a 30 s scrape interval. */
const overMs = 65_000;
/** A replica that uses this share of its CPU limit cannot take more work. */
export const cpuSaturationRatio = 0.9;

/** The newest CPU utilization of each ready replica that reports one, highest first. */
export function replicaCpuRatios(facts: PlaybookConditionFacts, workloadId: string): number[] {
  return workloadInstances(facts, workloadId)
    .filter(isInstanceReady)
    .flatMap((instance) => valuesOf(facts, instance, 'cpu.utilization', facts.nowMs).at(-1) ?? [])
    .sort((a, b) => b - a);
}

/** Whether a ready replica is known to use nearly all of its CPU limit. */
export function isReplicaSaturated(facts: PlaybookConditionFacts, instance: Instance): boolean {
  const ratio = valuesOf(facts, instance, 'cpu.utilization', facts.nowMs).at(-1) ?? 0;
  return isInstanceReady(instance) && ratio >= cpuSaturationRatio;
}

/** Whether a replica is known to be too slow for even half of the load that its peers carry with ease. */
export function isOverloadedAtHalfShare(facts: PlaybookConditionFacts, instance: Instance): boolean {
  const peers = workloadInstances(facts, instance.workloadId).filter(({ id }) => id !== instance.id);
  const [own, usual] = [costAt(facts, [instance], facts.nowMs), costAt(facts, peers, facts.nowMs)];
  if (own === null || usual === null || !isInstanceReady(instance)) return false;
  const busy = median(peers.flatMap((one) => valuesOf(facts, one, 'cpu.utilization', facts.nowMs).at(-1) ?? []));
  return busy < cpuSaturationRatio && (busy * own) / usual > 2;
}

/** Median time per successful item across the replicas, including retries; null if none reports it. */
function costAt(facts: PlaybookConditionFacts, replicas: readonly Instance[], atMs: number): number | null {
  const costs = replicas.flatMap((instance) => {
    // Ignore samples from before this replica started: they belong to an earlier replica with the same id.
    const { startedAtMs } = instance;
    const sinceMs = startedAtMs !== null && startedAtMs <= atMs ? startedAtMs : 0;
    const duration = valuesOf(facts, instance, 'work.duration', atMs, sinceMs).findLast((value) => value > 0);
    if (duration === undefined) return [];
    const [done, failed] = ['work.completed', 'work.errors'].map((name) => increaseOf(facts, instance, name, atMs));
    return duration * (failed! > 0 ? (done! + failed!) / Math.max(1, done!) : 1);
  });
  return costs.length === 0 ? null : median(costs);
}

/** Current time per item, divided by its value just before the current version started; null if either is unknown. */
export function itemCostRatioSinceRollout(facts: PlaybookConditionFacts, workloadId: string): number | null {
  const version = facts.topology?.workloads.get(workloadId)?.version;
  const all = workloadInstances(facts, workloadId);
  // During a rollout, only replicas that already run the new version count.
  const replaced = all.filter((one) => one.version === version);
  const starts = replaced.flatMap(({ startedAtMs }) => startedAtMs ?? []);
  if (starts.length === 0) return null;
  const [before, now] = [costAt(facts, all, Math.min(...starts) - 1), costAt(facts, replaced, facts.nowMs)];
  return before === null || now === null || before === 0 ? null : now / before;
}

function valuesOf(
  { monitor: { series } }: PlaybookConditionFacts,
  { id }: Instance,
  metric: string,
  toMs: number,
  sinceMs = 0,
): number[] {
  const found = findSeries(series, { kind: 'instance', id }, metric);
  return found === null ? [] : [...readSeriesWindow(series, found, Math.max(sinceMs, toMs - overMs), toMs).values];
}

function increaseOf(
  { monitor: { series } }: PlaybookConditionFacts,
  { id }: Instance,
  metric: string,
  toMs: number,
): number {
  const found = findSeries(series, { kind: 'instance', id }, metric);
  return found === null
    ? 0
    : (counterIncrease(series, found, windowStartMs(series, found, toMs, overMs / 3), toMs)?.increase ?? 0);
}
