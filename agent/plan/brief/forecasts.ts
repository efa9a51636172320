import { formatMetricValue } from '../../../model/messages/en/numbers.ts';
import type { Exhaustion } from '../../../model/prediction/exhaustion.ts';
import { type Forecast, limitForecastTtlMs } from '../../../model/prediction/forecast.ts';
import { percentText } from '../../../model/text.ts';
import { exhaustionsOfIncident } from '../../knowledge/exhaustions.ts';
import { ago, nameOf, span } from './figures.ts';
import type { BriefScope } from './scope.ts';

/** What is predicted to run out or to fail, the soonest first. What the incident itself predicts comes before all. */
export function forecastFacts(scope: BriefScope): string[] {
  const { forecasts, predictions } = scope.agent.knowledge;
  const ofIncident = scope.incident ? exhaustionsOfIncident(scope.agent.knowledge, scope.incident) : [];
  const own = new Set<Exhaustion | undefined>(ofIncident.map(({ exhaustion }) => exhaustion));
  const limits = [...forecasts.values()].flatMap((forecast) => {
    const { atMs, limit, entity, standsForMs = limitForecastTtlMs } = forecast;
    if (scope.nowMs - atMs >= standsForMs || !scope.concerns(entity)) return [];
    if (forecast.exhaustion?.doubt === 'no-limit')
      return { inMs: Number.MAX_VALUE, text: describeExhaustion(scope, forecast.exhaustion, '') };
    if (limit?.crossMsP50 == null) return [];
    const inMs = atMs + limit.crossMsP50 - scope.nowMs;
    return {
      inMs: own.has(forecast.exhaustion) ? -Number.MAX_VALUE : inMs,
      text: describeLimit(scope, forecast, limit.value, inMs),
    };
  });
  const failures = [...predictions.values()].flatMap((prediction) => {
    const { atMs, entity, how, probability, horizonMs, standsForMs = horizonMs, reasons, metric } = prediction;
    const isForecast = limits.length > 0 && metric !== undefined;
    if (isForecast || scope.nowMs - atMs >= standsForMs || !scope.concerns(entity)) return [];
    const why = reasons.slice(0, 2).map((reason) => `; ${scope.quote(reason, 140)}`);
    const chance = `${percentText(probability)} within ${span(horizonMs)}`;
    return { inMs: horizonMs, text: `forecast: ${nameOf(entity)} may fail (${how}), ${chance}${why.join('')}` };
  });
  return [...limits, ...failures].sort((a, b) => a.inMs - b.inMs).map(({ text }) => text);
}

function describeLimit(scope: BriefScope, forecast: Forecast, limit: number, inMs: number): string {
  const { entity, metric, unit, exhaustion } = forecast;
  const when = inMs > 0 ? `in about ${span(inMs)}` : 'now';
  if (exhaustion === undefined)
    return `forecast: ${scope.quote(metric, 60)} of ${nameOf(entity)} reaches its limit of ${formatMetricValue(limit, unit)} ${when}`;
  return describeExhaustion(scope, exhaustion, ` ${when}`);
}

function describeExhaustion(scope: BriefScope, exhaustion: Exhaustion, when: string): string {
  const { title, reasons, sinceMs, version, recurs, doubt } = exhaustion;
  const parts = [
    `forecast: ${scope.quote(title, 140)}${when}`,
    ...reasons.slice(0, 2).map((reason) => scope.quote(reason, 160)),
    ...(doubt === undefined ? [] : ['no limit is known at which work fails']),
    `the growth began ${ago(scope, sinceMs)}${version ? `, with version ${scope.quote(version, 60)}` : ''}`,
    ...(recurs ? [`it has happened ${recurs.times} times, about every ${span(recurs.everyMs)}`] : []),
  ];
  return parts.join('; ');
}
