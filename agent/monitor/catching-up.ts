import { indexInventory } from './inventory-index.ts';
import type { Monitor } from './monitor.ts';
import { findSeries } from './series-store.ts';
import { peekSeriesWindow } from './series-window.ts';
import { startTimeOf } from './start-time.ts';

/** An instance whose lag has not reached a new minimum for this long is stalled. */
const stalledAfterMs = 60_000;

/**
 * True if an instance is still replaying a log or restoring state, and its lag is shrinking. A restart would lose that
 * progress.
 */
export function isReplicaCatchingUp({ series, inventory }: Monitor, instanceId: string, nowMs: number): boolean {
  const instance = inventory && indexInventory(inventory).instances.get(instanceId);
  const startedAtMs = instance && startTimeOf({ series }, instance, nowMs);
  const lag = findSeries(series, { kind: 'instance', id: instanceId }, 'replica.lag');
  if (lag === null || startedAtMs == null) return false;
  const { atMs, values } = peekSeriesWindow(series, lag, startedAtMs, nowMs);
  const nearest = values.indexOf(Math.min(...values));
  return nearest > 0 && values[nearest]! > 0 && nowMs - atMs[nearest]! < stalledAfterMs;
}
