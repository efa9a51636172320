import { type Signal, signalTraits } from '../../../model/signal.ts';

/** By signal id: when the signal last cleared and its total active time until then, including earlier episodes. */
export type FlapEpisodes = Map<
  string,
  {
    readonly clearedAtMs: number;
    readonly foundUntilMs: number;
    readonly totalMs: number;
    readonly outageSinceMs?: number;
  }
>;

/** A signal that stays clear for this long has ended; one that returns sooner is flapping. */
const forgottenAfterMs = 2 * 60_000;

/**
 * Records on each flapping signal how long it was active before (`flappedMs`). A metric that hovers around its
 * threshold then still counts as a lasting problem. Engine-reported signals are skipped, because an instance may really
 * recover each time.
 */
export function accumulateFlappingTime(episodes: FlapEpisodes, changed: readonly Signal[], nowMs: number): Signal[] {
  return changed.map((signal) => {
    const { from, debounceMs } = signalTraits[signal.kind];
    if (from !== 'level' && from !== 'samples') return signal;
    const before = episodes.get(signal.id);
    const isReturn = before !== undefined && signal.sinceMs - before.clearedAtMs < forgottenAfterMs;
    // Subtract any overlap with the previous episode, because a detector may backdate the new start time.
    const flappedMs = isReturn ? before.totalMs - Math.max(0, before.foundUntilMs - signal.sinceMs) : 0;
    const outage = outageOf(signal, isReturn ? before : undefined);
    if (signal.clearedAtMs !== null) {
      const foundUntilMs = signal.clearedAtMs - (debounceMs?.[1] ?? 0);
      const totalMs = Math.max(0, flappedMs) + Math.max(0, foundUntilMs - signal.sinceMs);
      episodes.delete(signal.id);
      episodes.set(signal.id, { clearedAtMs: signal.clearedAtMs, foundUntilMs, totalMs, ...outage });
      forgetOld(episodes, nowMs);
    }
    return isReturn ? { ...signal, ...(flappedMs > 0 && { flappedMs }), ...outage } : signal;
  });
}

/** The first outage of bad work, over all episodes. A small loss comes and goes, and may then return as an outage. */
function outageOf(
  { kind, severity, sinceMs, outageSinceMs }: Signal,
  before?: { readonly clearedAtMs: number; readonly outageSinceMs?: number },
): Pick<Signal, 'outageSinceMs'> {
  if (kind !== 'bad-work') return {};
  const own = outageSinceMs ?? (severity === 'critical' ? sinceMs : undefined);
  const firstMs = before?.outageSinceMs ?? (own && Math.max(own, before?.clearedAtMs ?? own));
  return firstMs === undefined ? {} : { outageSinceMs: firstMs };
}

/** How long a cleared signal's flapping history is kept. It is longer than any waiting time before an action. */
const retentionMs = 60 * 60_000;

/** Deletes expired episodes. The map is ordered by clear time, so the loop can stop at the first recent entry. */
function forgetOld(episodes: FlapEpisodes, nowMs: number): void {
  for (const [id, { clearedAtMs }] of episodes) {
    if (nowMs - clearedAtMs < retentionMs) return;
    episodes.delete(id);
  }
}
