import type { Rollout, RolloutHost } from '../../model/patching/rollout.ts';
import { statement } from '../../model/statement.ts';
import { sumBy } from '../capacity/capacity-context.ts';
import { loadForecastIntervalMs } from '../capacity/load-forecast.ts';
import type { PatchingContext } from './state.ts';

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The patch window that is open at `atMs`, or else the next one; null if there are none. */
export function patchWindowFrom({ agent }: PatchingContext, atMs: number): Span | null {
  const spans = (agent.guard.policy.patchWindows ?? []).map((window) => window.spanAt(atMs) ?? window.nextSpan(atMs));
  return spans.toSorted((a, b) => a.fromMs - b.fromMs)[0] ?? null;
}

export function isInPatchWindow(step: PatchingContext, atMs = step.nowMs): boolean {
  return (patchWindowFrom(step, atMs)?.fromMs ?? Number.POSITIVE_INFINITY) <= atMs;
}

/** Assumed time per host, used to fit the rollout into its window. */
const hostMs = 3 * 60_000;

/**
 * The start time with the lowest forecast load, from `earliestMs` on, that lets the pending hosts finish within the
 * window.
 */
export function scheduleRollout(
  step: PatchingContext,
  hosts: readonly RolloutHost[],
  earliestMs: number,
): Pick<Rollout, 'startAtMs' | 'timing'> {
  const { nowMs, settings, agent } = step;
  const window = patchWindowFrom(step, earliestMs);
  if (window === null) return { startAtMs: null, timing: statement('no-patch-window') };
  const firstMs = Math.max(earliestMs, window.fromMs);
  const pending = hosts.filter(({ state }) => state === 'pending');
  const takesMs = pending.length * hostMs + new Set(pending.map(({ wave }) => wave)).size * settings.soak;
  const slots = Math.max(1, Math.ceil(Math.min(takesMs, window.toMs - firstMs) / loadForecastIntervalMs));
  const day = agent.patching.load.day(0.5);
  const loadFrom = (atMs: number) => {
    const slot = Math.floor(atMs / loadForecastIntervalMs) - Math.floor(nowMs / loadForecastIntervalMs);
    return slot + slots > day.length ? null : sumBy(day.slice(slot, slot + slots), Number) / slots;
  };
  const atFirst = loadFrom(firstMs);
  if (atFirst === null) return { startAtMs: firstMs, timing: statement('window-start-without-forecast') };
  let best = { atMs: firstMs, load: atFirst };
  for (
    let atMs = (Math.floor(firstMs / loadForecastIntervalMs) + 1) * loadForecastIntervalMs;
    atMs + takesMs <= window.toMs;
    atMs += loadForecastIntervalMs
  ) {
    const load = loadFrom(atMs);
    // Delay the patch only for a load at least 5 % lower; smaller differences are forecast noise.
    if (load !== null && load < best.load && load < 0.95 * atFirst) best = { atMs, load };
  }
  return { startAtMs: best.atMs, timing: statement('quietest-in-window', { ratio: best.load, atFirstRatio: atFirst }) };
}
