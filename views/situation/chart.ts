import { type EntityRef, entityKey } from '../../model/entity.ts';
import { formatMetricValue } from '../../model/messages/en/numbers.ts';
import { limitForecastTtlMs } from '../../model/prediction/forecast.ts';
import { durationText, formatPropertyOfEntity } from '../../model/text.ts';
import { minuteMs } from '../../model/time.ts';
import type { UpcomingFailure } from '../breaks-next/types.ts';
import type { ChartPoint } from '../html/line-chart.ts';
import { metricLabel, seriesLabel } from '../metric-label.ts';
import type { SituationSources } from './sources.ts';
import type { SituationChart } from './types.ts';

const pastMs = 30 * minuteMs;
const aheadMs = 15 * minuteMs;
const pointsMax = 60;

/** Drops the seconds from a minute on. A second of slack keeps a new 10 min from reading as 9. */
export const roughDuration = (ms: number): string =>
  durationText(ms < minuteMs ? Math.max(1_000, ms) : Math.floor((ms + 1_000) / minuteMs) * minuteMs);

export const amountText = (value: number, unit: string): string => formatMetricValue(value, unit).trim();

/** When the current forecast has the series reach its limit, or null. */
export function limitReachedAtMs({ knowledge, nowMs }: SituationSources, entity: EntityRef, metric: string) {
  const forecast = knowledge.forecasts.get(`${entityKey(entity)} ${metric}`);
  const inMs = forecast?.limit?.crossMsP50;
  if (!forecast || inMs == null || nowMs - forecast.atMs > (forecast.standsForMs ?? limitForecastTtlMs)) return null;
  return forecast.atMs + inMs > nowMs ? forecast.atMs + inMs : null;
}

export function chartOf(
  sources: SituationSources,
  { entity, metric, limit }: Pick<SituationChart, 'entity' | 'metric' | 'limit'>,
): SituationChart | null {
  const series = sources
    .series?.(entity, { metric, fromMs: sources.nowMs - pastMs })
    .find((one) => one.metric === metric);
  const recent =
    series?.points.filter(([atMs, value]) => atMs >= sources.nowMs - pastMs && Number.isFinite(value)) ?? [];
  if (series === undefined || recent.length < 2) return null;
  const stride = Math.ceil(recent.length / pointsMax);
  const measured = recent.filter((_, index) => (recent.length - 1 - index) % stride === 0);
  const reachedAtMs = limitReachedAtMs(sources, entity, metric);
  const last = measured.at(-1)!;
  const without = limit === null || reachedAtMs === null || last[1] >= limit ? [] : lineTo(last, [reachedAtMs, limit]);
  const title = formatPropertyOfEntity(seriesLabel(sources.inventory, entity, metric), entity.id);
  return { title, entity, metric, unit: series.unit, measured, limit, without, withPlan: [] };
}

/** A resource brings its own history, which may be weeks long. */
export function chartOfUpcomingFailure({ entity, metric, chart }: UpcomingFailure): SituationChart | null {
  if (metric === null || chart === null || chart.measured.length < 2) return null;
  const { unit, limit, measured, ahead } = chart;
  const expected = ahead.map(({ at, middle }): ChartPoint => [at, middle]);
  const reachedAt = expected.findIndex(([, value]) => limit !== null && (limit > 0 ? value >= limit : value <= limit));
  const without = reachedAt === 0 ? [] : expected.slice(0, reachedAt < 0 ? undefined : reachedAt + 1);
  const title = formatPropertyOfEntity(metricLabel(metric), entity.id);
  return { title, entity, metric, unit, measured, limit, without, withPlan: [] };
}

/** A straight line, cut off where it would leave the measurements too little room. */
export function lineTo(from: ChartPoint, [atMs, value]: ChartPoint): ChartPoint[] {
  const share = Math.min(1, aheadMs / Math.max(1, atMs - from[0]));
  return [from, [from[0] + share * (atMs - from[0]), from[1] + share * (value - from[1])]];
}
