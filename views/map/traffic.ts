import { recentMean, seriesFor, type Vitals, vitalsAt } from '../../agent/analyze/services/readings.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { formatApproximateNumber, formatMetricValue, formatRoundedDuration } from '../../model/messages/en/numbers.ts';
import { t } from '../../model/messages/language.ts';
import { sum } from '../../model/statistics.ts';
import { sumWork, totalWork } from '../../model/telemetry/sli.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { type Dependency, dependenciesOf, faultPathOf } from './dependencies.ts';

/** The figures on a map, in the reader's language. Whatever is not measured is left out. */
export interface TrafficView {
  /** A workload's rate, errors and latency, or a queue's backlog. */
  readonly components: readonly { readonly key: string; readonly figures: readonly string[] }[];
  /** What flows along a dependency, where that is known for this caller alone. */
  readonly edges: readonly { readonly from: string; readonly to: string; readonly figures: readonly string[] }[];
}

interface TrafficSources {
  readonly monitor: Monitor;
  readonly inventory: Inventory;
  readonly nowMs: number;
}

type Flow = Pick<Vitals, 'donePerS' | 'failedRatio' | 'durationMs' | 'tailMs'>;

const unmeasured: Flow = { donePerS: Number.NaN, failedRatio: Number.NaN, durationMs: Number.NaN, tailMs: Number.NaN };

const componentsMax = 50;

/** The components whose rates are read if the reader names none: those with a symptom and their callers come first. */
export function tellingKeysOf(inventory: Inventory, { signals }: Pick<Knowledge, 'signals'>): string[] {
  const dependencies = dependenciesOf(inventory);
  const linked = new Set(dependencies.flatMap(({ from, to }) => [from, to]));
  const raised = [...signals.values()].flatMap(({ severity, entity }) =>
    severity === 'info' ? [] : entityKey(entity),
  );
  return [...faultPathOf(raised, dependencies).intersection(linked).union(linked)].slice(0, componentsMax);
}

/** @param keys the components that the map shows */
export function trafficView(sources: TrafficSources, keys: readonly string[]): TrafficView {
  const { inventory } = sources;
  const shown = new Set(keys);
  const entities = [
    ...inventory.workloads.map(({ id }): EntityRef => ({ kind: 'workload', id })),
    ...inventory.queues.map(({ id }): EntityRef => ({ kind: 'queue', id })),
  ].filter((entity) => shown.has(entityKey(entity)));
  const isMeasured = ({ figures }: { readonly figures: readonly string[] }) => figures.length > 0;
  return {
    components: entities
      .map((entity) => ({ key: entityKey(entity), figures: trafficFigures(sources, entity) }))
      .filter(isMeasured),
    edges: dependenciesOf(inventory)
      .filter(({ from, to }) => shown.has(from) && shown.has(to))
      .map((one) => ({ from: one.from, to: one.to, figures: edgeFigures(sources, one) }))
      .filter(isMeasured),
  };
}

/** A workload's rate, errors and latency, or a queue's backlog. */
export function trafficFigures(sources: TrafficSources, entity: EntityRef): string[] {
  if (entity.kind === 'queue') {
    const depth = recentValue(sources, entity, 'queue.depth');
    return Number.isFinite(depth) ? [t`backlog ${Math.round(depth)}`] : [];
  }
  const incoming = dependenciesOf(sources.inventory).filter(({ to }) => to === entityKey(entity));
  const flows = [
    vitalsAt(scopeOf(sources), entity.id),
    countedFlow(sources, entity.id),
    tracedFlow(incoming.flatMap(({ edges }) => edges)),
  ];
  // The rate and the share of errors come from one source, so that they agree with each other.
  const hasRate = ({ donePerS }: Flow) => Number.isFinite(donePerS);
  const best = flows.find((flow) => hasRate(flow) && Number.isFinite(flow.failedRatio)) ?? flows.find(hasRate);
  const timed = flows.find(({ tailMs, durationMs }) => Number.isFinite(tailMs) || Number.isFinite(durationMs));
  const { donePerS, failedRatio } = best ?? flows[0]!;
  return flowFigures({ ...(timed ?? unmeasured), donePerS, failedRatio });
}

/** Traces count the calls of each caller. A queue's own rates belong to a client only if it has no other. */
function edgeFigures(sources: TrafficSources, { from, to, target, edges }: Dependency): string[] {
  if (target.kind !== 'queue') return flowFigures({ ...tracedFlow(edges), tailMs: Number.NaN });
  const isOnly = (kind: TopologyEdge['kind']) => {
    const clients = dependenciesOf(sources.inventory).filter(
      (other) => other.to === to && other.edges.some((edge) => edge.kind === kind),
    );
    return clients.length === 1 && clients[0]!.from === from;
  };
  const added = isOnly('produces-to') ? recentValue(sources, target, 'queue.enqueued') : Number.NaN;
  const taken = isOnly('consumes-from') ? recentValue(sources, target, 'queue.dequeued') : Number.NaN;
  return [
    ...(Number.isFinite(added) ? [t`adds ${rateText(added)}`] : []),
    ...(Number.isFinite(taken) ? [t`takes ${rateText(taken)}`] : []),
  ];
}

const scopeOf = ({ monitor, inventory, nowMs }: TrafficSources) => ({
  monitor,
  topology: topologyOf(monitor.observedInventory ?? inventory),
  nowMs,
});

/** The present level of a gauge, or rate of a counter; NaN if it is not measured. */
function recentValue(sources: TrafficSources, entity: EntityRef, metric: string): number {
  const scope = scopeOf(sources);
  const [id] = seriesFor(scope, entity, metric);
  return id === undefined ? Number.NaN : recentMean(scope)(id, true);
}

/** What a workload's SLI counted in the last minute. Probes are the agent's own requests, and no traffic. */
function countedFlow({ monitor: { work }, nowMs }: TrafficSources, workloadId: string): Flow {
  const own = work.list().filter((sli) => sli.workloadId === workloadId && sli.unit !== 'probes');
  // An SLO on latency counts slow work as bad, although it did not fail.
  const counters = own.filter(({ source }) => source !== 'slo');
  const sli = counters.find(({ isTrusted }) => isTrusted) ?? counters[0];
  const steps = sli ? work.steps(sli.id, nowMs).filter(({ toMs }) => toMs > nowMs - minuteMs) : [];
  if (steps.length === 0) return unmeasured;
  const counts = sumWork(steps);
  const donePerS = (secondMs * totalWork(counts)) / (steps.at(-1)!.toMs - steps[0]!.fromMs);
  return { ...unmeasured, donePerS, failedRatio: counts.bad / totalWork(counts) };
}

function tracedFlow(edges: readonly TopologyEdge[]): Flow {
  const traced = edges.flatMap(({ calls }) => calls ?? []);
  if (traced.length === 0) return unmeasured;
  const perMinute = sum(traced.map((calls) => calls.perMinute));
  return {
    donePerS: perMinute / 60,
    failedRatio: sum(traced.map((calls) => calls.perMinute * calls.failedRatio)) / perMinute,
    durationMs: Number.NaN,
    // Quantiles cannot be merged, so this is what the worst served caller sees.
    tailMs: Math.max(...traced.map(({ p95Ms }) => p95Ms)),
  };
}

const rateText = (perS: number): string => `${formatApproximateNumber(perS)}/s`;

function flowFigures({ donePerS, failedRatio, durationMs, tailMs }: Flow): string[] {
  const latency = Number.isFinite(tailMs) && `p95 ${formatRoundedDuration(tailMs)}`;
  return [
    Number.isFinite(donePerS) && rateText(donePerS),
    Number.isFinite(failedRatio) && t`${formatMetricValue(failedRatio, '1')} errors`,
    latency || (Number.isFinite(durationMs) && formatRoundedDuration(durationMs)),
  ].filter((figure) => figure !== false);
}
