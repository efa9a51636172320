import type { AgentState } from '../../agent/agent-state.ts';
import type { EngineQuerySubject } from '../../agent/integration.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { withCallEdges } from '../../agent/monitor/calls/call-metrics.ts';
import { type SeriesId, type SeriesStore, seriesLabelsOf, seriesOfEntity } from '../../agent/monitor/series-store.ts';
import { readSeriesWindow } from '../../agent/monitor/series-window.ts';
import { entityNamesBySource } from '../../agent/monitor/subjects.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { CauseKind } from '../../model/incident.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { ClusterEvent } from '../../model/observation.ts';
import type { ChartPoint } from '../html/line-chart.ts';

/** The full-resolution samples of one metric. Counters are converted to a rate per second. */
export interface MetricSeries {
  readonly metric: string;
  readonly unit: string;
  readonly points: readonly ChartPoint[];
}

/** The result of one diagnostic query to an integration. */
export interface EngineQueryResult {
  readonly integration: string;
  readonly question: string;
  readonly means: string;
  readonly lines: readonly string[];
  /** Why the query failed; null on success. */
  readonly problem: string | null;
}

/** The read-only data that an investigation can query. It comes from a running agent, a journal or a recording. */
export interface QueryContext {
  readonly nowMs: number;
  readonly knowledge: Knowledge;
  /** Null if there is no current inventory. */
  readonly inventory: Inventory | null;
  readonly events: readonly ClusterEvent[];
  readonly playbooks: readonly {
    readonly name: string;
    readonly summary: string;
    readonly causes: readonly CauseKind[];
  }[];
  /** Topics and outputs are stages of a pipeline, and not in the inventory. */
  stagesNamed?(name: string): EntityRef[];
  /** What each integration that reports the entity calls it. */
  namesBySource?(entity: EntityRef): ReadonlyMap<string, EngineQuerySubject>;
  /** @param needed lets a live store skip the rest, which may still be returned */
  series(entity: EntityRef, needed?: { readonly metric: string; readonly fromMs: number }): readonly MetricSeries[];
  /** The entity's most recent log lines, unredacted. */
  lines(entity: EntityRef): readonly string[];
}

const seriesPerEntityMax = 100;

export function liveQueryContext(
  {
    knowledge,
    monitor,
    options,
  }: Pick<AgentState, 'knowledge' | 'monitor'> & { readonly options: Pick<AgentState['options'], 'playbooks'> },
  nowMs: number,
): QueryContext {
  const sources = [monitor, monitor.pushed];
  return {
    nowMs,
    knowledge,
    inventory: withCallEdges(monitor.observedInventory, monitor.calls),
    events: monitor.events,
    playbooks: options.playbooks.map(({ name, summary, trigger }) => ({ name, summary, causes: trigger.causes })),
    namesBySource: (entity) => entityNamesBySource(monitor, entity),
    stagesNamed: (name) => monitor.pipeline.find(name).map(({ stage }) => stage.entity),
    series: (entity, needed) =>
      sources
        .flatMap(({ series }) =>
          seriesOfEntity(series, entity)
            .filter((id) => needed === undefined || seriesLabelsOf(series, id).metric === needed.metric)
            .slice(0, seriesPerEntityMax)
            .map((id) => readSeries(series, id, needed?.fromMs ?? 0, nowMs)),
        )
        .filter(({ points }) => points.length > 0),
    lines: (entity) => sources.flatMap(({ logs }) => logs.lastLines(entity)),
  };
}

/** A query context built from a journal alone, without inventory, metrics or logs. */
export function journalQueryContext(knowledge: Knowledge, nowMs: number): QueryContext {
  return { nowMs, knowledge, inventory: null, events: [], playbooks: [], series: () => [], lines: () => [] };
}

function readSeries(store: SeriesStore, id: SeriesId, fromMs: number, nowMs: number): MetricSeries {
  const { metric, unit, type } = seriesLabelsOf(store, id);
  const { atMs, values } = readSeriesWindow(store, id, fromMs, nowMs);
  const points = Array.from(atMs, (at, index): ChartPoint => [at, values[index]!]);
  if (type === 'gauge') return { metric, unit, points };
  const rates = points
    .slice(1)
    .map(([at, value], before): ChartPoint => [at, (1_000 * (value - values[before]!)) / (at - atMs[before]!)]);
  // A negative rate means that the counter was reset.
  return { metric, unit: `${unit}/s`, points: rates.filter(([, rate]) => rate >= 0) };
}
