import { type EntityRef, entityKey } from '../model/entity.ts';
import { t } from '../model/messages/language.ts';
import { whatBreaksNextIn } from '../views/breaks-next/breaks-next.ts';
import { compactMetricValueText } from '../views/format-amounts.ts';
import { axisUnit } from '../views/html/axis.ts';
import type { QueryContext } from '../views/query/query-context.ts';

const pointsMax = 10_000;

/**
 * The data and labels of a forecast chart in the browser. Each row holds the time in seconds, the measured value, and
 * the forecast's low, median and high.
 */
export function forecastChartData({ knowledge, series }: QueryContext, entity: EntityRef, metric: string) {
  const forecast = knowledge.forecasts.get(`${entityKey(entity)} ${metric}`);
  if (forecast === undefined) return null;
  const { atMs, stepMs, q10, q50, q90, unit } = forecast;
  const limit = forecast.limit?.value ?? null;
  // A resource brings its own history, which may be weeks long.
  const [resource] = forecast.exhaustion ? whatBreaksNextIn([forecast], atMs) : [];
  const points =
    resource?.chart?.measured ??
    series(entity)
      .find((one) => one.metric === metric)
      ?.points.slice(-pointsMax) ??
    [];
  const ahead = q50.map((middle, i) => [(atMs + (i + 1) * stepMs) / 1_000, null, q10[i]!, middle, q90[i]!]);
  // The band starts at the last point measured before the forecast.
  const madeAt = points.findLast(([at]) => at <= atMs)?.[0];
  const rows = [
    ...points.map(([at, value]) => [at / 1_000, value, ...Array<number | null>(3).fill(at === madeAt ? value : null)]),
    ...ahead,
  ].sort((a, b) => a[0]! - b[0]!);
  // If there is a limit, scale the axis to it instead of to the forecast, whose values beyond the limit are
  // meaningless.
  const most = Math.max(...points.map(([, value]) => value), ...(limit ? [limit] : q90)) || 1;
  const base = unit.startsWith('By') ? 2 : 10;
  const size = unit === 'ms' ? axisUnit(unit, most).size : 1;
  const power = size * base ** Math.floor(Math.log(most / size / 4) / Math.log(base));
  const step = power * Math.ceil(most / 4 / power);
  const ticks = Array.from({ length: Math.floor(most / step) + 1 }, (_, i) => i * step);
  return {
    rows,
    limit,
    top: 1.15 * most,
    ticks,
    labels: ticks.map((value) => compactMetricValueText(value, unit)),
    limitSays: limit === null ? '' : t`limit ${compactMetricValueText(limit, unit)}`,
    bandSays: resource?.stage === 'full' ? '' : t`expected range (80 %)`,
  };
}
