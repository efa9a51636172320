import type { EntityRef } from '../../../../model/entity.ts';
import { entityKey } from '../../../../model/entity.ts';
import { wellKnownMetrics } from '../../../../model/telemetry/metrics.ts';
import { seriesNamesWithVolumes } from '../../../monitor/series-name.ts';
import type { SeriesId } from '../../../monitor/series-store.ts';
import { findSeries } from '../../../monitor/series-store.ts';
import type { AnalysisContext } from '../../signals/finding.ts';

/** Maximum number of series that are forecast, taken in order of priority. */
const servedMax = 200;

/** The name of a series in the registry: `queue/orders:queue.depth`. */
function seriesKey(entity: EntityRef, metric: string): string {
  return `${entityKey(entity)}:${metric}`;
}

/** Pairs of metric and entity kind that are forecast, highest priority first. */
const inOrder = Object.entries(wellKnownMetrics)
  .flatMap(([metric, { forecast = {} }]) =>
    (['queue', 'node', 'instance'] as const).flatMap((kind) =>
      forecast[kind] === undefined ? [] : { metric, kind, rank: forecast[kind] },
    ),
  )
  .sort((a, b) => a.rank - b.rank);

/**
 * Selects the series to forecast, up to a limit. Metrics with an SLO come first, then the others by their forecast
 * priority.
 */
export function selectSeriesToForecast(context: AnalysisContext): Map<string, SeriesId> {
  const served = new Map<string, SeriesId>();
  if (context.monitor.series.count === 0) return served;
  const add = (entity: EntityRef, metric: string): void => {
    const id = served.size < servedMax ? findSeries(context.monitor.series, entity, metric) : null;
    if (id !== null) served.set(seriesKey(entity, metric), id);
  };
  for (const { entity, metric } of context.slos) add(entity, metric);
  const { queues, nodes, instances } = context.inventory;
  for (const { metric, kind } of inOrder) {
    if (served.size === servedMax) break;
    if (kind !== 'node' && !context.monitor.series.names.hasMetric(metric)) continue;
    if (kind === 'node')
      for (const node of nodes)
        for (const name of seriesNamesWithVolumes(node, metric)) add({ kind, id: node.id }, name);
    else if (kind === 'queue') for (const { id } of queues) add({ kind, id }, metric);
    else
      for (const { id, state } of instances) {
        if (served.size === servedMax) break;
        if (state === 'running') add({ kind, id }, metric);
      }
  }
  return served;
}
