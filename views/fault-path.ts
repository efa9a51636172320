import type { Vitals } from '../agent/analyze/services/readings.ts';
import { infrastructureName } from '../model/cluster/infrastructure.ts';
import { type EntityRef, entityKey, isSameEntity } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import { formatApproximateNumber, formatMetricValue, formatRoundedDuration } from '../model/messages/en/numbers.ts';
import { t } from '../model/messages/language.ts';
import { sum } from '../model/statistics.ts';
import { minuteMs } from '../model/time.ts';
import type { AgentApi } from './agent-api.ts';

/** The faulty components, and all that depend on them, directly or not. */
export function faultPathOf(faulty: readonly string[], edges: readonly (readonly [from: string, to: string])[]) {
  const incoming = Map.groupBy(edges, ([, to]) => to);
  const path = new Set(faulty);
  for (const key of path) for (const [from] of incoming.get(key) ?? []) path.add(from);
  return path;
}

/** The keys of the workloads that only watch the others, or belong to the cluster itself. */
export function monitoringKeysOf({ workloads, edges }: Inventory): Set<string> {
  return new Set([
    ...workloads.filter(({ id }) => infrastructureName.test(id)).map(({ id }) => entityKey({ kind: 'workload', id })),
    ...edges.filter(({ exportsMetrics }) => exportsMetrics).map(({ from }) => entityKey(from)),
  ]);
}

/** A service's rate, errors and latency, or a queue's backlog. What is not measured is left out. */
export function trafficFigures(api: Pick<AgentApi, 'vitals' | 'queryContext'>, entity: EntityRef): string[] {
  const { series, nowMs, inventory } = api.queryContext();
  if (entity.kind === 'queue') {
    const needed = { metric: 'queue.depth', fromMs: nowMs - 2 * minuteMs };
    const depth = series(entity, needed)
      .find(({ metric }) => metric === needed.metric)
      ?.points.at(-1);
    return depth ? [t`backlog ${Math.round(depth[1])}`] : [];
  }
  const vitals = entity.kind === 'workload' ? api.vitals?.(entity.id) : null;
  const measured = vitals ? vitalsFigures(vitals) : [];
  const traced = inventory?.edges.flatMap(({ to, calls }) => (calls && isSameEntity(to, entity) ? calls : [])) ?? [];
  if (measured.length > 0 || traced.length === 0) return measured;
  const perMinute = sum(traced.map((calls) => calls.perMinute));
  return vitalsFigures({
    donePerS: perMinute / 60,
    failedRatio: sum(traced.map((calls) => calls.perMinute * calls.failedRatio)) / perMinute,
    durationMs: Number.NaN,
    // Quantiles cannot be merged, so this is what the worst served caller sees.
    tailMs: Math.max(...traced.map(({ p95Ms }) => p95Ms)),
  });
}

function vitalsFigures(vitals: Pick<Vitals, 'donePerS' | 'failedRatio' | 'durationMs' | 'tailMs'>): string[] {
  const { donePerS, failedRatio, durationMs, tailMs } = vitals;
  const latency = Number.isFinite(tailMs) && `p95 ${formatRoundedDuration(tailMs)}`;
  return [
    Number.isFinite(donePerS) && `${formatApproximateNumber(donePerS)}/s`,
    Number.isFinite(failedRatio) && t`${formatMetricValue(failedRatio, '1')} errors`,
    latency || (Number.isFinite(durationMs) && formatRoundedDuration(durationMs)),
  ].filter((figure) => figure !== false);
}
