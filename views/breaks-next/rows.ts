import type { ReportedCondition } from '../../model/conditions/condition.ts';
import { conditionTitle } from '../../model/conditions/condition-lines.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { formatResourceAmount } from '../../model/messages/en/exhaustion.ts';
import { t, term, translated } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { exhaustionHorizonMs } from '../../model/prediction/predictor.ts';
import { resourceOfMetric, resourceType } from '../../model/prediction/resource.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';
import { escapeForDisplay, formatDateTimeWithZone } from '../../model/text.ts';
import type { ChartPoint } from '../html/line-chart.ts';
import { metricLabel } from '../metric-label.ts';
import { type ActiveFailurePrediction, type ActiveForecast, failureTargetName } from './active.ts';
import type { UpcomingFailure, UpcomingFailureChart } from './types.ts';

/* One row for each kind of prediction. The list adds their incidents. */

const unknowns = { isUpperBound: false, band: null, probability: null, incidentId: null, chart: null } as const;

/** Also the key of the series' forecast in the knowledge. */
export const seriesRowId = (entity: EntityRef, metric: string): string => `${entityKey(entity)} ${metric}`;

/** Null if the series is not expected to reach its limit. */
export function forecastRow(forecast: ActiveForecast): UpcomingFailure | null {
  const { entity, metric, unit, atMs, ahead, exhaustion } = forecast;
  if (exhaustion?.doubt === 'no-limit') {
    const { title, stage, reasons, advice } = exhaustion;
    const untimed = { inMs: exhaustionHorizonMs, hasNoLimit: true, chart: forecastChart(forecast, null) } as const;
    return {
      ...unknowns,
      ...untimed,
      id: seriesRowId(entity, metric),
      source: 'resource',
      entity,
      metric,
      title,
      stage,
      reasons,
      advice,
    };
  }
  if (ahead?.crossMsP50 == null) return null;
  const inMs = ahead.crossMsP50;
  const band = bandOf(ahead.crossMsP10, inMs, ahead.crossMsP90);
  const chart = forecastChart(forecast, ahead.value);
  const shared = { ...unknowns, id: seriesRowId(entity, metric), entity, metric, inMs, band, chart };
  if (exhaustion === undefined)
    return {
      ...shared,
      source: 'series',
      title: t`${entity.id} will reach the limit of its ${metricLabel(metric)}`,
      stage: 'listed',
      reasons: [t`it is heading for ${formatResourceAmount(ahead.value, unit).trim()}`],
      advice: adviceFor(metric),
    };
  const { title, stage, probability, reasons, advice, pattern, used } = exhaustion;
  const until = pattern === 'expiry' && stage !== 'full' ? [t`valid until ${formatDateTimeWithZone(atMs + used)}`] : [];
  return { ...shared, source: 'resource', title, stage, probability, reasons: [...until, ...reasons], advice };
}

export function predictionRow(prediction: ActiveFailurePrediction, nowMs: number): UpcomingFailure {
  const { entity, disk, how, metric = null, atMs, expectedInMs, leftMs, chance, reasons } = prediction;
  const [soonestMs, inMs, latestMs] = expectedInMs?.map((ms) => Math.max(0, atMs + ms - nowMs)) ?? [];
  const name = failureTargetName(prediction);
  const hardwareAdvice = disk
    ? t`Check that its data has another copy, then replace the disk.`
    : t`Move its instances to other nodes, and check its hardware.`;
  return {
    ...unknowns,
    id: seriesRowId(entity, metric ?? disk?.serial ?? how),
    source: metric === null ? 'hardware' : 'resource',
    entity,
    metric,
    title: disk ? t`disk ${name} may fail` : t`${name} may fail (${term(how)})`,
    stage: 'listed',
    inMs: inMs ?? leftMs,
    isUpperBound: inMs === undefined,
    band: inMs === undefined ? null : bandOf(soonestMs ?? null, inMs, latestMs ?? null),
    probability: chance,
    reasons,
    advice: metric === null ? hardwareAdvice : adviceFor(metric),
  };
}

export function conditionRow(condition: ReportedCondition, inMs: number): UpcomingFailure {
  const { source, key, entity, severity, summary, fix } = condition;
  const command = fix?.command ? `: ${escapeForDisplay(shellQuote(fix.command))}` : '';
  return {
    ...unknowns,
    ...renderForDisplay({ id: `${source} ${key}`, entity, title: conditionTitle(condition), reasons: [summary] }),
    source: 'condition',
    metric: null,
    stage: severity <= 2 ? 'page' : 'notify',
    inMs,
    advice: fix ? renderForDisplay(fix.text) + command : t`See its incident for the evidence and the next step.`,
  };
}

function adviceFor(metric: string): string {
  const resource = resourceOfMetric(metric);
  return resource ? translated(resourceType(resource.name).advice) : t`Add capacity or reduce the load before then.`;
}

/** A falling series reaches its limit first with its lowest quantile, so either end may be the sooner one. */
function bandOf(first: number | null, inMs: number, last: number | null): UpcomingFailure['band'] {
  const ends = [first, inMs, last].filter((ms) => ms !== null);
  const band = { soonestMs: Math.min(...ends), latestMs: ends.length < 3 ? null : Math.max(...ends) };
  return band.soonestMs === band.latestMs ? null : band;
}

function forecastChart(forecast: ActiveForecast, limit: number | null): UpcomingFailureChart {
  const { unit, atMs, stepMs, q10, q50, q90, earlier = [], exhaustion } = forecast;
  const measured = earlier.map((point): ChartPoint => [point.atMs, point.value]);
  const ahead = q50.map((middle, index) => ({
    at: atMs + (index + 1) * stepMs,
    low: q10[index] ?? middle,
    middle,
    high: q90[index] ?? middle,
  }));
  if (exhaustion === undefined) return { unit, limit, measured, ahead };
  const { used, stage } = exhaustion;
  return {
    unit,
    limit,
    measured: [...measured.filter(([at]) => at < atMs), [atMs, used]],
    ahead: stage === 'full' ? [] : [{ at: atMs, low: used, middle: used, high: used }, ...ahead],
  };
}
