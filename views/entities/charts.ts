import type { AgentState } from '../../agent/agent-state.ts';
import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import { findSeries } from '../../agent/monitor/series-store.ts';
import { type EntityRef, entityKey, isSameEntity } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { wellKnownMetric } from '../../model/telemetry/metrics.ts';
import { minuteMs } from '../../model/time.ts';
import { forecastsView } from '../forecasts.ts';
import type { ChartPoint } from '../html/line-chart.ts';
import { metricLabel, seriesLabel } from '../metric-label.ts';
import { liveQueryContext } from '../query/query-context.ts';
import { someInstancesOf } from './list.ts';
import { type EntitySources, meanOverTime, thinned } from './sources.ts';
import type { EntityChart } from './types.ts';

const [pastMs, aheadMs] = [30 * minuteMs, 10 * minuteMs];
const [chartsMax, pointsMax, instancesMax] = [8, 120, 50];

/** Other metrics follow these. */
const leadingMetrics = [
  'queue.oldest_age',
  'queue.depth',
  'cpu.utilization',
  'memory.usage',
  'work.errors',
  'work.completed',
];

/** The last 30 minutes of what is measured on an entity, anomalous metrics first. */
export function entityCharts(agent: AgentState, sources: EntitySources, entity: EntityRef): EntityChart[] {
  const { knowledge, inventory, nowMs } = sources;
  const signals = [...knowledge.signals.values()].filter((one) => isSameEntity(one.entity, entity));
  const { forecasts } = forecastsView(knowledge, { nowMs, inventory, about: entityKey(entity) });
  const objectives = agent.analysis.slos.flatMap(({ objective }) =>
    objective && isSameEntity(objective.entity, entity) ? objective : [],
  );
  const order = [
    ...signals.filter(({ severity }) => severity !== 'info').map(({ metric }) => metric),
    ...leadingMetrics,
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
        title: unit.endsWith('/s') ? t`${metricLabel(metric)}, per second` : seriesLabel(inventory, entity, metric),
        unit,
        measured: peaksOf(points.filter(([atMs]) => atMs >= nowMs - pastMs)),
        baseline: usual ? { low: usual.low, high: usual.high } : baselineOf(agent, entity, metric),
        forecast: band?.filter(([atMs]) => atMs >= nowMs && atMs <= nowMs + aheadMs) ?? [],
        limit:
          limitOf(sources, entity, metric) ||
          (objectives.find((one) => one.metric === metric)?.bound ?? forecast?.limit?.value ?? null),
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
    title: t`${metricLabel(metric)}, mean of ${instances.length} instances`,
    unit: wellKnownMetric(metric)!.unit,
    measured: meanOverTime(sources, instances, metric, minuteMs / 2),
    baseline: null,
    forecast: [],
    limit: null,
  }));
}
