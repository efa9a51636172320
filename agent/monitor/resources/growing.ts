import type { EntityRef } from '../../../model/entity.ts';
import { resourceOfMetric } from '../../../model/prediction/resource.ts';
import { minuteMs } from '../../../model/time.ts';
import type { Monitor } from '../monitor.ts';
import { limitOf } from './limit-of.ts';
import type { Point, RecentUsage } from './quantities.ts';

export interface GrowingResource {
  readonly name: string;
  readonly part: string | null;
  readonly origin: RecentUsage['origin'];
  /** It has risen for minutes, and not in one step. */
  readonly isLasting: boolean;
}

/** A slower growth gets enough samples at the usual pace. */
const fullWithinMs = 30 * minuteMs;
/** A growth in steps has pauses. */
const holdMs = 3 * minuteMs;
const lastingMs = 2 * minuteMs;
/** Without a limit, a rise counts from this many items and this share of the usage. */
const riseMin = { items: 3, ratio: 0.05 };

/** The resources of an entity that have lately risen fast enough to run out soon. */
export function growingResources(monitor: Monitor, entity: EntityRef, nowMs: number): GrowingResource[] {
  return [...monitor.quantities.of(entity)].flatMap(([metric, { used, given, points, origin }]) => {
    const resource = points.some(({ rise }) => rise > 0) ? resourceOfMetric(metric) : null;
    if (resource === null) return [];
    const { limit } = limitOf(monitor, { entity, metric, used, given, isQueried: false });
    if (limit?.kind === 'ceiling') return [];
    const isClimb = (point: Point) =>
      limit === null
        ? point.rise >= Math.max(riseMin.items, riseMin.ratio * point.used)
        : point.rise > 0 && limit.value - point.used <= point.perMs * fullWithinMs;
    const climbs = points.filter(isClimb).map(({ atMs }) => atMs);
    const [first = nowMs, last = -Infinity] = [climbs[0], climbs.at(-1)];
    return nowMs - last <= holdMs ? { ...resource, origin, isLasting: last - first >= lastingMs } : [];
  });
}
