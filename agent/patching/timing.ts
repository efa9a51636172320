import type { Rollout, RolloutHost } from '../../model/rollout.ts';
import { stated } from '../../model/statement.ts';
import { slotMs } from '../capacity/load-forecast.ts';
import { sumOf } from '../capacity/sight.ts';
import type { PatchStep } from './state.ts';

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The window that is open at a moment, or else the next one; null without windows. */
export function windowFrom({ agent }: PatchStep, atMs: number): Span | null {
  const spans = (agent.guard.policy.patchWindows ?? []).map((window) => window.spanAt(atMs) ?? window.nextSpan(atMs));
  return spans.toSorted((a, b) => a.fromMs - b.fromMs)[0] ?? null;
}

export function isInWindow(step: PatchStep, atMs = step.nowMs): boolean {
  return (windowFrom(step, atMs)?.fromMs ?? Number.POSITIVE_INFINITY) <= atMs;
}

/** Assumed for one host, to leave the rollout room in its window, ms. */
const hostMs = 3 * 60_000;

/** The quietest start from `earliestMs` on that lets the pending hosts finish in the window. */
export function timingOf(
  step: PatchStep,
  hosts: readonly RolloutHost[],
  earliestMs: number,
): Pick<Rollout, 'startAtMs' | 'timing'> {
  const { nowMs, settings, agent } = step;
  const window = windowFrom(step, earliestMs);
  if (window === null) return { startAtMs: null, timing: stated('no-patch-window') };
  const firstMs = Math.max(earliestMs, window.fromMs);
  const pending = hosts.filter(({ state }) => state === 'pending');
  const takesMs = pending.length * hostMs + new Set(pending.map(({ wave }) => wave)).size * settings.soak;
  const slots = Math.max(1, Math.ceil(Math.min(takesMs, window.toMs - firstMs) / slotMs));
  const day = agent.patching.load.day(0.5);
  const loadFrom = (atMs: number) => {
    const slot = Math.floor(atMs / slotMs) - Math.floor(nowMs / slotMs);
    return slot + slots > day.length ? null : sumOf(day.slice(slot, slot + slots), Number) / slots;
  };
  const atFirst = loadFrom(firstMs);
  if (atFirst === null) return { startAtMs: firstMs, timing: stated('window-start-without-forecast') };
  let best = { atMs: firstMs, load: atFirst };
  for (let atMs = (Math.floor(firstMs / slotMs) + 1) * slotMs; atMs + takesMs <= window.toMs; atMs += slotMs) {
    const load = loadFrom(atMs);
    // Noise in the forecast is no reason to stay exposed for longer.
    if (load !== null && load < best.load && load < 0.95 * atFirst) best = { atMs, load };
  }
  return { startAtMs: best.atMs, timing: stated('quietest-in-window', { ratio: best.load, atFirstRatio: atFirst }) };
}
