import type { Instance } from '../../model/inventory.ts';
import type { Monitor } from './monitor.ts';

/** Clocks routinely differ by this much, in ms. */
const skewMsMax = 5_000;
const rememberedMax = 20_000;
/** Keyed by the series store, which the copies of a monitor share. */
const futureStarts = new WeakMap<object, Map<string, { readonly reportedMs: number; readonly seenAtMs: number }>>();

/**
 * When an instance started, for measuring its age. If the agent's clock is behind the engine's, the reported time is in
 * the future, and the instance would stay "just started". Its age then counts from when the agent first saw that start.
 * The inventory keeps the reported time, because engines compare it with their own.
 */
export function startTimeOf(
  { series }: Pick<Monitor, 'series'>,
  { id, startedAtMs }: Pick<Instance, 'id' | 'startedAtMs'>,
  nowMs: number,
): number | null {
  let starts = futureStarts.get(series);
  const known = starts?.get(id);
  if (known !== undefined && known.reportedMs === startedAtMs) return known.seenAtMs;
  if (startedAtMs === null || startedAtMs <= nowMs + skewMsMax) return startedAtMs;
  if (starts === undefined || starts.size >= rememberedMax) starts = new Map();
  futureStarts.set(series, starts.set(id, { reportedMs: startedAtMs, seenAtMs: nowMs }));
  return nowMs;
}
