import type { AgentState } from '../../agent/agent-state.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { findSeries, lastSampleValue, type SeriesStore } from '../../agent/monitor/series-store.ts';
import { maxSampleGapMs, newestSampleAgeMs, readSeriesWindow } from '../../agent/monitor/series-window.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Inventory, InventoryPart } from '../../model/inventory.ts';
import type { ApplicationWork } from '../../model/telemetry/application-work.ts';
import { minuteMs } from '../../model/time.ts';
import type { ChartPoint } from '../html/line-chart.ts';

export interface EntitySources {
  readonly knowledge: Knowledge;
  readonly inventory: Inventory;
  readonly nowMs: number;
  /** Absent for a journal, which counts no work. */
  readonly monitor?: Monitor;
  /** The application of each workload that belongs to one. The monitoring and the cluster's own workloads do not. */
  readonly applications?: ReadonlyMap<string, ApplicationWork>;
  /** The most trusted first. */
  readonly stores: readonly SeriesStore[];
  /** Keys of the entities whose sources have all fallen silent. */
  readonly stale: ReadonlySet<string>;
}

export function entitySourcesOf(
  { knowledge, monitor }: AgentState,
  inventory: Inventory,
  nowMs: number,
  work: readonly ApplicationWork[] = [],
): EntitySources {
  const { silent = [], heard = [] } = Object.groupBy(monitor.parts, ([source]) => {
    const ageMs = nowMs - (inventory.observedAtMs[source] ?? 0);
    return ageMs > Math.max(minuteMs, 3 * (monitor.cadenceMs.get(source) ?? 0)) ? 'silent' : 'heard';
  });
  const stale = new Set(silent.flatMap(([, { part }]) => keysOf(part)));
  if (stale.size > 0) for (const key of heard.flatMap(([, { part }]) => keysOf(part))) stale.delete(key);
  const stores = [monitor, monitor.pushed].map(({ series }) => series);
  const applications = new Map(work.flatMap((one) => one.workloadIds.map((id) => [id, one] as const)));
  return { knowledge, inventory, nowMs, monitor, applications, stores, stale };
}

function keysOf({ nodes, workloads, instances, queues, jobs, replicaGroups }: InventoryPart): string[] {
  const lists = {
    node: nodes,
    workload: workloads,
    instance: instances,
    queue: queues,
    job: jobs,
    'replica-group': replicaGroups,
  };
  return Object.entries(lists).flatMap(([kind, list = []]) => list.map(({ id }) => `${kind}/${id}`));
}

/** Null if the gauge is not measured, or no longer. */
export function currentValue({ stores, nowMs }: EntitySources, entity: EntityRef, metric: string): number | null {
  for (const store of stores) {
    const id = findSeries(store, entity, metric);
    if (id !== null && newestSampleAgeMs(store, id, nowMs) <= maxSampleGapMs(store, id, 2 * minuteMs))
      return lastSampleValue(store, id);
  }
  return null;
}

/** The mean of a gauge over several entities, for each `stepMs` of the last 30 minutes. */
export function meanOverTime(
  { stores, nowMs }: EntitySources,
  entities: readonly EntityRef[],
  metric: string,
  stepMs: number,
): ChartPoint[] {
  const steps = new Map<number, { total: number; count: number }>();
  for (const entity of entities) {
    const store = stores.find((one) => findSeries(one, entity, metric) !== null);
    if (store === undefined) continue;
    const { atMs, values } = readSeriesWindow(store, findSeries(store, entity, metric)!, nowMs - 30 * minuteMs, nowMs);
    atMs.forEach((at, index) => {
      const key = Math.ceil(at / stepMs);
      const step = steps.get(key) ?? { total: 0, count: 0 };
      step.total += values[index]!;
      if (step.count++ === 0) steps.set(key, step);
    });
  }
  return [...steps]
    .sort(([a], [b]) => a - b)
    .map(([key, { total, count }]) => [Math.min(nowMs, key * stepMs), total / count]);
}

/** At most `count` items at even distances, ending with the last. */
export function thinned<Item>(items: readonly Item[], count: number): Item[] {
  const stride = Math.ceil(items.length / count);
  return items.filter((_, index) => (items.length - 1 - index) % stride === 0);
}
