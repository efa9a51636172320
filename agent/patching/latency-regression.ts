import type { RolloutHost } from '../../model/patching/rollout.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { median } from '../analyze/detectors/statistics.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { findSeries } from '../monitor/series-store.ts';
import { peekSeriesWindow } from '../monitor/series-window.ts';
import { currentRollout, type PatchingContext } from './state.ts';

const metric = 'work.duration';
const [beforeMs, recentMs] = [10 * 60_000, 2 * 60_000];
/**
 * A service has regressed if its latency grew by this factor since the patch, both in absolute terms and relative to
 * its unpatched peers.
 */
const slowerBy = 1.4;
/** Minimum latency increase that counts as a regression; less may be a rounding error. */
const riseMsMin = 1;
/** Maximum number of peers to compare with, which keeps the check cheap in a large fleet. */
const peersMax = 15;

/**
 * Finds a service on a patched host that has slowed down while its peers have not; null if there is none. SLOs and the
 * regular detectors miss such a slowdown, because rollouts run at low load.
 */
export function findServiceSlowedByPatch(
  step: PatchingContext,
  { watched, beganAtMs, patchedAtMs }: RolloutHost,
): Statement | null {
  if (beganAtMs === null || patchedAtMs === null) return null;
  const changeOf = (id: string) => latencyChange(step, id, beganAtMs, patchedAtMs);
  for (const unit of Object.keys(watched)) {
    const own = changeOf(unit);
    if (own === null || own.factor < slowerBy || own.riseMs < riseMsMin) continue;
    const peers = peersOf(step, unit, beganAtMs).flatMap((id) => changeOf(id)?.factor ?? []);
    if (peers.length > 0 && own.factor >= slowerBy * median(peers))
      return statement('unit-slower', { unit, factor: own.factor });
  }
  return null;
}

/** Replicas of the unit's workload whose code has not changed since this host's patch began. */
function peersOf(step: PatchingContext, unit: string, sinceMs: number): string[] {
  const { instances, instancesOfWorkload } = indexInventory(step.inventory);
  const changed = currentRollout(step).hosts.filter(
    (one) => one.beganAtMs !== null && (one.patchedAtMs ?? Infinity) > sinceMs,
  );
  const nodeIds = new Set<string | null>(changed.map(({ nodeId }) => nodeId));
  return (instancesOfWorkload.get(instances.get(unit)?.workloadId ?? '') ?? [])
    .flatMap(({ id, nodeId }) => (id === unit || nodeIds.has(nodeId) ? [] : id))
    .slice(0, peersMax);
}

/**
 * How an instance's median latency changed across the patch. Samples pushed to the agent are ignored, so that a sender
 * cannot trigger a rollback.
 */
function latencyChange(
  { agent: { monitor }, nowMs }: PatchingContext,
  id: string,
  beganAtMs: number,
  patchedAtMs: number,
) {
  const series = findSeries(monitor.series, { kind: 'instance', id }, metric);
  if (series === null) return null;
  const medianIn = (fromMs: number, toMs: number) => {
    const { values } = peekSeriesWindow(monitor.series, series, fromMs, toMs);
    return values.length === 0 ? 0 : median([...values]);
  };
  const before = medianIn(beganAtMs - beforeMs, beganAtMs);
  const now = medianIn(Math.max(patchedAtMs, nowMs - recentMs), nowMs);
  return before > 0 && now > 0 ? { factor: now / before, riseMs: now - before } : null;
}
