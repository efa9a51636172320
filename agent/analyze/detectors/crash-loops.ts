import { listChanges } from '../../../model/collections/list-changes.ts';
import type { Instance } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { latencyOf } from '../../monitor/monitor.ts';
import { startTimeOf } from '../../monitor/start-time.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';

/** Automatic restarts of one instance. */
interface RestartState {
  restarts: number;
  startedAtMs: number | null;
  /** When each restart was noticed, oldest first. */
  atMs: number[];
  /** Longest uptime of the process between recent restarts. */
  livedMs: number;
  looping: boolean;
}

export class RestartHistory extends Map<string, RestartState> {
  /**
   * The instances seen in the previous check. Those that restarted recently are also in `unsettled`, and are checked
   * every time.
   */
  listed: readonly Instance[] = [];
  unsettled: readonly Instance[] = [];
}

// A single restart is normal; three within ten minutes are a crash loop.
const loopRestarts = 3;
const withinMs = 600_000;
// Minimum uptime that ends a crash loop; long enough for the process to hit the same failure again.
const settledMs = 30_000;
const settledTimes = 2;

/**
 * Finds instances in a crash loop. An instance looks healthy between crashes, so the finding stays until it has run
 * clearly longer than before any recent crash.
 */
export function findCrashLoops(context: AnalysisContext, history: RestartHistory): Finding[] {
  const { instances } = context.inventory;
  let due = history.unsettled;
  if (instances !== history.listed) {
    const { added, removed } = listChanges(history.listed, instances);
    for (const { id } of removed) if (!context.topology.instances.has(id)) history.delete(id);
    due = due.length === 0 ? added : instances;
  }
  history.unsettled = due.filter((instance) => {
    const { looping, atMs, livedMs } = recordRestarts(context, history, instance);
    return looping || atMs.length > 0 || livedMs > 0;
  });
  history.listed = instances;
  return history.unsettled.flatMap((instance): Finding[] => {
    const starts = history.get(instance.id)!;
    if (!starts.looping) return [];
    const entity = { kind: 'instance', id: instance.id } as const;
    const [sinceMs = null] = starts.atMs;
    const overMs = context.nowMs - (sinceMs ?? context.nowMs);
    const times = starts.atMs.length;
    // Earlier exits, and those of other containers, are no part of the loop.
    const exits = instance.exits.filter(({ container }) => container === instance.exits.at(-1)?.container);
    const explanation = statement('starts-again', { times, overMs, exits: exits.slice(-Math.max(1, times)) });
    const finding = { kind: 'crash-looping', entity, metric: null, sinceMs, score: 10, explanation } as const;
    return [{ ...finding, severity: 'critical', model: 'inventory' }];
  });
}

function recordRestarts(context: AnalysisContext, history: RestartHistory, instance: Instance): RestartState {
  const { id, restarts, startedAtMs, exits, state } = instance;
  if (!history.has(id)) history.set(id, { restarts, startedAtMs, atMs: [], livedMs: 0, looping: false });
  const known = history.get(id)!;
  const added = restarts - known.restarts;
  // The instance was started externally, which resets the engine's restart count.
  if (added < 0) known.atMs.length = 0;
  if (added > 0) {
    // The run before the first crash was healthy, and says nothing about how soon the fault shows.
    const hasCrashedBefore = known.atMs.length > 0 || known.looping;
    for (let i = 0; i < Math.min(added, loopRestarts); i += 1) known.atMs.push(context.nowMs);
    const endedAtMs = exits.at(-1)?.atMs ?? context.nowMs;
    if (hasCrashedBefore && known.startedAtMs !== null)
      known.livedMs = Math.max(known.livedMs, endedAtMs - known.startedAtMs);
  }
  known.restarts = restarts;
  known.startedAtMs = startedAtMs;
  while (known.atMs.length > 0 && known.atMs[0]! < context.nowMs - withinMs) known.atMs.shift();
  // A slow engine's snapshot does not show that the process has run since.
  const { monitor, nowMs } = context;
  const unseenMs = known.looping && latencyOf(monitor) > 0 ? monitor.dataAgeMs(nowMs, [{ kind: 'instance', id }]) : 0;
  const isSettled =
    state === 'running' &&
    startedAtMs !== null &&
    nowMs - unseenMs - startTimeOf(monitor, instance, nowMs)! >
      Math.min(withinMs, Math.max(settledMs, settledTimes * known.livedMs));
  known.looping = !isSettled && (known.looping || known.atMs.length >= loopRestarts || state === 'crash-looping');
  if (isSettled) known.livedMs = 0;
  // The engine has stopped restarting the instance, so it counts as down, not as crash-looping.
  if (instance.stoppedBy !== undefined) Object.assign(known, { looping: false, atMs: [] });
  return known;
}
