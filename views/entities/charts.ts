import type { AgentState } from '../../agent/agent-state.ts';
import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import { findSeries } from '../../agent/monitor/series-store.ts';
import { type EntityRef, entityKey, isSameEntity } from '../../model/entity.ts';
import { phrase, t, translated } from '../../model/messages/language.ts';
import { wellKnownMetric } from '../../model/metrics.ts';
import { minuteMs } from '../../model/time.ts';
import { liveQueryContext } from '../ask/query-context.ts';
import { forecastsView } from '../forecasts.ts';
import type { ChartPoint } from '../html/line-chart.ts';
import { someInstancesOf } from './list.ts';
import { type EntitySources, meanOverTime, thinned } from './sources.ts';
import type { EntityChart } from './types.ts';

const [pastMs, aheadMs] = [30 * minuteMs, 10 * minuteMs];
const [chartsMax, pointsMax, instancesMax] = [8, 120, 50];

/** In the order shown. Other metrics follow under their own names. */
const titles = new Map<string, string>([
  ['queue.oldest_age', phrase('Oldest message')],
  ['queue.depth', phrase('Backlog')],
  ['cpu.utilization', phrase('CPU usage')],
  ['memory.usage', phrase('Memory')],
  ['work.errors', phrase('Errors per second')],
  ['work.completed', phrase('Items finished per second')],
  ['work.duration', phrase('Service time')],
  ['queue.enqueued', phrase('Messages in per second')],
  ['queue.dequeued', phrase('Messages out per second')],
  ['replica.lag', phrase('Replication lag')],
  ['disk.usage', phrase('Disk usage')],
]);

const titleOf = (metric: string) => (titles.has(metric) ? translated(titles.get(metric)!) : metric);

/** The last 30 minutes of what is measured on an entity, anomalous metrics first. */
export function entityCharts(agent: AgentState, sources: EntitySources, entity: EntityRef): EntityChart[] {
  const { knowledge, inventory, nowMs } = sources;
  const signals = [...knowledge.signals.values()].filter((one) => isSameEntity(one.entity, entity));
  const { forecasts } = forecastsView(knowledge, { nowMs, inventory, about: entityKey(entity) });
  const order = [
    ...signals.filter(({ severity }) => severity !== 'info').map(({ metric }) => metric),
    ...titles.keys(),
  ];
  const rank = ({ metric }: EntityChart) => (order.includes(metric) ? order.indexOf(metric) : order.length);
  const own = liveQueryContext(agent, nowMs)
    .series(entity)
    .map(({ metric, unit, points }): EntityChart => {
      const forecast = forecasts.find((one) => one.metric === metric);
      const band = forecast?.q50.map(
        (median, i) => [forecast.atMs + (i + 1) * forecast.stepMs, forecast.q10[i]!, median, forecast.q90[i]!] as const,
      );
      const usual = signals.find((one) => one.metric === metric && one.numbers?.usual && one.numbers.unit === unit)
        ?.numbers?.usual;
      return {
        metric,
        title: titleOf(metric),
        unit,
        measured: peaksOf(points.filter(([atMs]) => atMs >= nowMs - pastMs)),
        baseline: usual ? { low: usual.low, high: usual.high } : baselineOf(agent, entity, metric),
        forecast: band?.filter(([atMs]) => atMs >= nowMs && atMs <= nowMs + aheadMs) ?? [],
        limit: limitOf(sources, entity, metric) || (forecast?.limit?.value ?? null),
      };
    });
  return [...own, ...(entity.kind === 'workload' ? meanCharts(sources, entity) : [])]
    .filter(({ measured }) => measured.length > 1)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, chartsMax);
}

/** Thinning must not lose the highest or the lowest point. */
function peaksOf(points: readonly ChartPoint[]): ChartPoint[] {
  const byValue = points.toSorted((a, b) => a[1] - b[1]);
  const kept = new Set([...thinned(points, pointsMax), byValue[0], byValue.at(-1)]);
  return points.filter((point) => kept.has(point));
}

/** The level detector's own baseline, which leaves out incidents. */
function baselineOf({ monitor, analysis }: AgentState, entity: EntityRef, metric: string): EntityChart['baseline'] {
  const id = findSeries(monitor.series, entity, metric);
  const recent = id === null ? undefined : analysis.levels.get(id)?.recent;
  if (recent === undefined) return null;
  const low = recent.center - 2 * recent.spread;
  return { low: recent.center < 0 ? low : Math.max(0, low), high: recent.center + 2 * recent.spread };
}

function limitOf({ inventory }: EntitySources, { kind, id }: EntityRef, metric: string): number | null | undefined {
  const { instance, node } = wellKnownMetric(metric)?.limit ?? {};
  const { instances, nodes } = indexInventory(inventory);
  if (kind === 'instance') return instance && instances.get(id)?.[instance];
  return kind === 'node' ? node && nodes.get(id)?.[node] : null;
}

function meanCharts(sources: EntitySources, workload: EntityRef): EntityChart[] {
  const instances = someInstancesOf(sources, workload, instancesMax);
  return ['cpu.utilization', 'memory.usage', 'work.duration'].map((metric) => ({
    metric,
    title: t`${titleOf(metric)}, mean of ${instances.length} instances`,
    unit: wellKnownMetric(metric)!.unit,
    measured: meanOverTime(sources, instances, metric, minuteMs / 2),
    baseline: null,
    forecast: [],
    limit: null,
  }));
}
