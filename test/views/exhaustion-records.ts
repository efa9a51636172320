import type { EntityRef } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { Exhaustion } from '../../model/prediction/exhaustion.ts';
import type { Forecast } from '../../model/prediction/forecast.ts';
import { resourceMetric } from '../../model/prediction/resource.ts';
import type { Signal } from '../../model/signal.ts';
import { statement, verbatimStatement } from '../../model/statement.ts';
import { dayMs, hourMs, minuteMs } from '../../model/time.ts';
import { incident, signal, startMs } from './records.ts';

interface Given extends Partial<Exhaustion> {
  readonly entity: EntityRef;
  readonly resource: string;
  readonly inMs: number;
  readonly limit: number;
  readonly atMs?: number;
}

/** A resource at 80 % of its limit, or at the limit if no time is left, that grew for three times the time left. */
export function exhaustionForecast({ entity, inMs, limit, atMs = startMs, ...given }: Given): Forecast {
  const { resource, part = null } = given;
  const isFull = inMs === 0;
  const used = isFull ? limit : 0.8 * limit;
  const overMs = 3 * (inMs || dayMs);
  const perMs = (0.6 * limit) / overMs;
  const stepMs = (1.5 * inMs) / 12;
  const path = (speed: number) =>
    Array.from({ length: isFull ? 0 : 12 }, (_, index) => used + speed * perMs * stepMs * (index + 1));
  const usage = { used, limit, unit: 'By' };
  const band = { inMs, soonestMs: inMs / 1.25, latestMs: inMs / 0.625 };
  return {
    ...{ type: 'forecast', atMs, entity, metric: resourceMetric(resource, part), unit: 'By', model: 'test', stepMs },
    ...{ q10: path(0.625), q50: path(1), q90: path(1.25), pastErrorRatio: null, pastCoverageRatio: null },
    limit: { value: limit, crossMsP10: band.soonestMs, crossMsP50: inMs, crossMsP90: band.latestMs },
    standsForMs: hourMs,
    earlier: Array.from({ length: 60 }, (_, index) => {
      const agoMs = (overMs * (60 - index)) / 60;
      return { atMs: atMs - agoMs, value: used - perMs * agoMs };
    }),
    exhaustion: {
      ...{ part, used, stage: isFull ? 'full' : 'listed', pattern: 'growth', sinceMs: atMs - overMs },
      probability: isFull ? null : 0.85,
      title: statement(isFull ? 'has-run-out' : 'will-run-out', { entity: entity.id, resource, part }),
      reasons: isFull
        ? [statement('resource-full', usage)]
        : [statement('resource-grows', { ...usage, perMs, overMs }), statement('runs-out-in', band)],
      advice: verbatimStatement('Free some of it, or raise its limit.'),
      ...given,
    },
  };
}

/** A leak with 20 min left, a volume with 9 days, and a full disk. */
export const exhaustionForecasts = (atMs = startMs): [leak: Forecast, volume: Forecast, full: Forecast] => [
  exhaustionForecast({
    ...{ entity: { kind: 'instance', id: 'worker-2' }, resource: 'memory', stage: 'notify', pattern: 'leak' },
    ...{ inMs: 20 * minuteMs, limit: 2 ** 29, atMs },
  }),
  exhaustionForecast({
    ...{ entity: { kind: 'resource', id: 'shop/data-db-0' }, resource: 'disk' },
    ...{ inMs: 9 * dayMs, limit: 2 ** 37, atMs },
  }),
  exhaustionForecast({
    ...{ entity: { kind: 'node', id: 'node-1' }, resource: 'disk', part: '/data' },
    ...{ inMs: 0, limit: 2 ** 36, atMs },
  }),
];

/** The signal and the incident of a forecast that is within its notice. */
export function predictionIncident(
  { entity, metric, atMs, exhaustion }: Forecast,
  id: Incident['id'],
): [Signal, Incident] {
  const signalId = `trend-to-limit:${entity.kind}/${entity.id}:${metric}`;
  const explanation = verbatimStatement('limit in 55 min');
  return [
    { ...signal, id: signalId, kind: 'trend-to-limit', severity: 'warning', atMs, entity, metric, explanation },
    {
      ...incident,
      ...{ id, entity, atMs, openedAtMs: atMs, state: 'open', severity: 3, signalIds: [signalId], decisionIds: [] },
      title: exhaustion?.title ?? explanation,
    },
  ];
}
