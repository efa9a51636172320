import { lineKindOf } from '../../../model/logs/output-lines.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { WorkloadLog } from '../../monitor/logs/log-history.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { topologyOf } from '../../monitor/topology.ts';

/** How far back an agent that arrives late looks for the beginning of the fault. */
export const lateSearchMs = hourMs;
/** A change this shortly before the first sign is taken as the beginning, so that the baseline does not include it. */
const changeLeadsMs = 3 * minuteMs;
/** A template was steady if it had this many lines, and has stopped after this many of its usual gaps. */
const steady = { linesMin: 20, gaps: 10 };

/**
 * When a fault began that was there before the agent. Its signs are the exits of replicas that are still down, errors
 * that began and go on, and steady log lines that stopped. Without a sign, the last change is the best guess.
 */
export function earlierOnsetMs(monitor: Monitor, workloadIds: readonly string[], seenAtMs: number): number {
  const inventory = monitor.observedInventory;
  if (inventory === null) return seenAtMs;
  const isRecent = (atMs: number) => atMs < seenAtMs && seenAtMs - atMs < lateSearchMs;
  const exits = workloadIds
    .flatMap((id) => topologyOf(inventory).instancesOfWorkload.get(id) ?? [])
    .flatMap(({ state, exits }) => (state === 'running' ? [] : exits.map(({ atMs }) => atMs)));
  const logs = workloadIds.flatMap((id) => monitor.logHistory.workloads.get(`workload/${id}`) ?? []);
  const signs = [...exits, ...logs.flatMap((log) => turnsOf(log, seenAtMs))].filter(isRecent);
  const signAtMs = Math.min(seenAtMs, ...signs);
  const change = inventory.recordedChanges?.find(
    ({ atMs, workloadIds: changed }) =>
      isRecent(atMs) && atMs <= signAtMs && changed.some((id) => workloadIds.includes(id)),
  );
  return change && (signs.length === 0 || signAtMs - change.atMs < changeLeadsMs) ? change.atMs : signAtMs;
}

/** When each lasting error began in a log, and each steady line stopped. */
function turnsOf({ recurring, sinceMs }: WorkloadLog, seenAtMs: number): number[] {
  return [...recurring.values()].flatMap(({ counts: { firstAtMs, lastAtMs, total }, sample }) => {
    const silentMs = seenAtMs - lastAtMs;
    if (lineKindOf(sample) === 'error') return silentMs < minuteMs && firstAtMs - sinceMs > minuteMs ? firstAtMs : [];
    const wasSteady = total >= steady.linesMin && lastAtMs - firstAtMs > minuteMs;
    return wasSteady && silentMs > Math.max(minuteMs / 2, (steady.gaps * (lastAtMs - firstAtMs)) / total)
      ? lastAtMs
      : [];
  });
}
