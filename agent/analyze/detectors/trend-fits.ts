import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { seriesNamesWithVolumes, volumeUsageSeriesName } from '../../monitor/series-name.ts';
import { findSeries, type SeriesId } from '../../monitor/series-store.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { metricsWithLimit } from './limits.ts';

/** The last fit of one series. */
export interface TrendFit<Trend> {
  /** The entity key and the metric name, separated by a space. */
  readonly key: string;
  readonly entity: EntityRef;
  readonly metric: string;
  fittedAtMs: number;
  trend: Trend | null;
  /**
   * Time of the newest sample in the last fit. A refit can be skipped if no newer sample exists, or the value is still
   * below `steadyBelow`.
   */
  sampleAtMs: number;
  steadyBelow: number;
  /** Time of the newest sample when no window had risen. None can until there is another sample. */
  flatAtMs: number;
}

/** Trend fits of the series that have a limit, and the state for scheduling their refits. */
export interface TrendFits<Trend> {
  readonly fits: Map<string, TrendFit<Trend>>;
  /** The fits by series id, which avoids building the key. An id may have been reused for another series. */
  readonly bySeries: Map<SeriesId, TrendFit<Trend>>;
  /** The series in which a rising trend was found. */
  rising: TrendFit<Trend>[];
  /**
   * Cached ids of the series that have a limit; valid while the inventory and the store's series names are unchanged.
   */
  limited: { readonly inventory: Inventory; readonly version: number; readonly ids: SeriesId[] } | null;
  /** Time of the oldest fit among the series that have a limit. It tells cheaply whether any refit is due. */
  limitedSinceMs: number;
  allSinceMs: number;
}

export function createTrendFits<Trend>(): TrendFits<Trend> {
  return { fits: new Map(), bySeries: new Map(), rising: [], limited: null, limitedSinceMs: 0, allSinceMs: 0 };
}

const fitEveryMs = 5_000;
const retentionMs = 3 * fitEveryMs;
const limited = { instance: metricsWithLimit('instance'), node: metricsWithLimit('node') };

/**
 * Refits each series that has a limit once its last fit is five seconds old. A tick in which none is due costs nothing.
 */
export function refitDueTrends<Trend>(
  context: AnalysisContext,
  state: TrendFits<Trend>,
  update: (id: SeriesId, last: TrendFit<Trend>) => void,
): void {
  const { inventory, monitor, nowMs } = context;
  const { version } = monitor.series.names;
  let hasChanged = false;
  const visit = (id: SeriesId): number => {
    const last = fitOf(context, state, id);
    if (nowMs - last.fittedAtMs < fitEveryMs) return last.fittedAtMs;
    last.fittedAtMs = nowMs;
    update(id, last);
    hasChanged = true;
    return nowMs;
  };
  const isKnown =
    state.limited?.inventory.instances === inventory.instances &&
    state.limited.inventory.nodes === inventory.nodes &&
    state.limited.version === version;
  if (!isKnown) state.limited = { inventory, version, ids: limitedSeries(context) };
  if (!isKnown || nowMs - state.limitedSinceMs >= fitEveryMs)
    state.limitedSinceMs = state.limited!.ids.reduce((oldest, id) => Math.min(oldest, visit(id)), nowMs);
  for (const { direction, entity, metric } of context.slos) {
    const id = direction === 'below' ? findSeries(monitor.series, entity, metric) : null;
    if (id !== null) visit(id);
  }
  if (hasChanged || nowMs - state.allSinceMs > retentionMs) sweep(state, nowMs);
}

function fitOf<Trend>(
  { monitor }: AnalysisContext,
  { fits, bySeries }: TrendFits<Trend>,
  id: SeriesId,
): TrendFit<Trend> {
  const { names } = monitor.series;
  const entity = names.entityOf(id);
  const metric = names.metricOf(id);
  const known = bySeries.get(id);
  if (known?.entity === entity && known.metric === metric) return known;
  const key = `${entityKey(entity)} ${metric}`;
  const never = Number.NEGATIVE_INFINITY;
  const fit = {
    key,
    entity,
    metric,
    fittedAtMs: never,
    trend: null,
    sampleAtMs: 0,
    steadyBelow: never,
    flatAtMs: never,
  };
  fits.set(key, fit);
  bySeries.set(id, fit);
  return fit;
}

/** Forgets the fits of series that have lost their limit, and lists those that have a trend. */
function sweep<Trend>(state: TrendFits<Trend>, nowMs: number): void {
  const { fits, bySeries } = state;
  const before = fits.size;
  state.rising = [];
  state.allSinceMs = nowMs;
  for (const fit of fits.values()) {
    if (nowMs - fit.fittedAtMs > retentionMs) fits.delete(fit.key);
    else {
      state.allSinceMs = Math.min(state.allSinceMs, fit.fittedAtMs);
      if (fit.trend !== null) state.rising.push(fit);
    }
  }
  if (fits.size < before)
    bySeries.forEach((fit, id) => void (nowMs - fit.fittedAtMs > retentionMs && bySeries.delete(id)));
}

function limitedSeries({ inventory, monitor: { series } }: AnalysisContext): SeriesId[] {
  const ids: SeriesId[] = [];
  if (series.count === 0) return ids;
  const add = (entity: EntityRef, metric: string) => {
    const id = findSeries(series, entity, metric);
    if (id !== null) ids.push(id);
  };
  for (const { id, state, volumes = [] } of inventory.instances) {
    if (state !== 'running') continue;
    for (const metric of limited.instance) add({ kind: 'instance', id }, metric);
    for (const volume of volumes) add({ kind: 'instance', id }, volumeUsageSeriesName(volume.id));
  }
  for (const node of inventory.nodes)
    for (const name of limited.node.flatMap((metric) => seriesNamesWithVolumes(node, metric)))
      add({ kind: 'node', id: node.id }, name);
  return ids;
}
