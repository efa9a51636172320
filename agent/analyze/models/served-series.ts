import type { EntityRef } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import { wellKnownMetrics } from '../../../model/metrics.ts';
import { withVolumes } from '../../monitor/series-name.ts';
import type { SeriesId } from '../../monitor/series-store.ts';
import { findSeries } from '../../monitor/series-store.ts';
import type { Scene } from '../signals/finding.ts';

/** Most series that are forecast; those named first matter most. */
const servedMax = 200;

/** The name of a series in the registry: `queue/orders:queue.depth`. */
function seriesKey(entity: EntityRef, metric: string): string {
  return `${entityKey(entity)}:${metric}`;
}

/** Where which metric is forecast, what matters most first. */
const inOrder = Object.entries(wellKnownMetrics)
  .flatMap(([metric, { forecast = {} }]) =>
    (['queue', 'node', 'instance'] as const).flatMap((kind) =>
      forecast[kind] === undefined ? [] : { metric, kind, rank: forecast[kind] },
    ),
  )
  .sort((a, b) => a.rank - b.rank);

/** Series that are worth a forecast, in order of weight: indicators first, then as the table of metrics ranks them. */
export function servedSeries(scene: Scene): Map<string, SeriesId> {
  const served = new Map<string, SeriesId>();
  if (scene.monitor.series.count === 0) return served;
  const add = (entity: EntityRef, metric: string): void => {
    const id = served.size < servedMax ? findSeries(scene.monitor.series, entity, metric) : null;
    if (id !== null) served.set(seriesKey(entity, metric), id);
  };
  for (const { entity, metric } of scene.slos) add(entity, metric);
  const { queues, nodes, instances } = scene.inventory;
  const running = instances.filter(({ state }) => state === 'running');
  for (const { metric, kind } of inOrder) {
    if (served.size === servedMax) break;
    if (kind === 'node')
      for (const node of nodes) for (const name of withVolumes(node, metric)) add({ kind, id: node.id }, name);
    else for (const { id } of kind === 'queue' ? queues : running) add({ kind, id }, metric);
  }
  return served;
}
