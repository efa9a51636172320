import { ofPredictionSignal } from '../../agent/knowledge/calibration-cases.ts';
import { openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { ReportedCondition } from '../../model/conditions/condition.ts';
import { type IncidentId, isSameEntity } from '../../model/entity.ts';
import { pipelineConditionTypes } from '../../model/pipeline/condition-types.ts';
import { exhaustionStages } from '../../model/prediction/exhaustion.ts';
import type { Forecast } from '../../model/prediction/forecast.ts';
import { resourceOfMetric } from '../../model/prediction/resource.ts';
import type { Signal } from '../../model/signal.ts';
import { activeForecastOf, activePredictions, isForecastActive, isInScope, type PredictionScope } from './active.ts';
import { conditionRow, forecastRow, predictionRow, seriesRowId } from './rows.ts';
import type { UpcomingFailure } from './types.ts';

type IncidentsBySignal = ReadonlyMap<string, IncidentId>;

/** "What breaks next": every predicted failure once, soonest first. All front ends show this list. */
export function whatBreaksNext(knowledge: Knowledge, scope: PredictionScope): UpcomingFailure[] {
  const incidents: IncidentsBySignal = new Map(
    openListedIncidents(knowledge).flatMap(({ id, signalIds }) => signalIds.map((signalId) => [signalId, id] as const)),
  );
  const measured = [...forecastRows(knowledge, scope), ...predictionRows(knowledge, scope)];
  const rows = new Map(measured.map((row) => [row.id, withIncident(row, incidents)]));
  for (const signal of knowledge.signals.values()) {
    const condition = dueCondition(signal, scope);
    if (condition === null) continue;
    const own = conditionRow(condition, Math.max(0, condition.dueAtMs - scope.nowMs));
    const incidentId = incidents.get(signal.id) ?? null;
    const same = rows.values().find((row) => isSameDisk(row, condition));
    if (same === undefined) rows.set(own.id, { ...own, incidentId });
    else if (!isWithinNotice(same)) rows.set(same.id, { ...same, stage: own.stage, incidentId });
  }
  return soonestFirst([...rows.values()]);
}

/** The same list from forecasts alone, as a scan makes them. */
export function whatBreaksNextIn(forecasts: readonly Forecast[], nowMs: number): UpcomingFailure[] {
  return soonestFirst(forecasts.flatMap((forecast) => forecastRow(activeForecastOf(forecast, nowMs)) ?? []));
}

/** The current row for a signal that predicts a limit. The signal itself has the figures of when it was raised. */
export function upcomingFailureOf(knowledge: Knowledge, signal: Signal, nowMs: number): UpcomingFailure | null {
  const { kind, entity, metric } = signal;
  const forecast = kind === 'trend-to-limit' && metric ? knowledge.forecasts.get(seriesRowId(entity, metric)) : null;
  return forecast && isForecastActive(forecast, { nowMs }) ? forecastRow(activeForecastOf(forecast, nowMs)) : null;
}

/** Includes what is full. */
export const isWithinNotice = ({ stage }: UpcomingFailure): boolean => stage !== 'listed';

function forecastRows(knowledge: Knowledge, scope: PredictionScope): UpcomingFailure[] {
  // The hour-ahead models know nothing of a resource's ceiling or warm-up, so their word alone does not list it.
  const counts = ({ entity, metric, exhaustion, limit }: Forecast): boolean =>
    exhaustion !== undefined ||
    (limit?.crossMsP50 != null &&
      (resourceOfMetric(metric) === null || ofPredictionSignal(knowledge.signals, { entity, metric }) !== undefined));
  return [...knowledge.forecasts.values()]
    .filter((forecast) => counts(forecast) && isForecastActive(forecast, scope))
    .flatMap((forecast) => forecastRow(activeForecastOf(forecast, scope.nowMs)) ?? [])
    .filter((row) => !hasBroken(knowledge, row));
}

/**
 * An SLO that is being missed is an impact, and no longer a forecast. Once the time of the breach has come, it has either
 * happened or the forecast was wrong; the signal of a breach comes later, and may have cleared again.
 */
function hasBroken({ signals }: Knowledge, { source, inMs, entity, metric }: UpcomingFailure): boolean {
  if (source !== 'series') return false;
  if (inMs === 0 && resourceOfMetric(metric) === null) return true;
  return signals
    .values()
    .some((one) => one.kind === 'slo-burn' && one.metric === metric && isSameEntity(one.entity, entity));
}

/** The forecast of a series is newer than its journalled prediction, and may have withdrawn it. */
function predictionRows(knowledge: Knowledge, scope: PredictionScope): UpcomingFailure[] {
  return activePredictions(knowledge, scope)
    .filter(({ entity, metric }) =>
      metric === undefined ? entity.kind === 'node' : !knowledge.forecasts.has(seriesRowId(entity, metric)),
    )
    .map((prediction) => predictionRow(prediction, scope.nowMs));
}

function withIncident(row: UpcomingFailure, incidents: IncidentsBySignal): UpcomingFailure {
  const { entity, metric } = row;
  const incidentId = metric === null ? undefined : ofPredictionSignal(incidents, { entity, metric });
  return incidentId === undefined ? row : { ...row, incidentId, stage: isWithinNotice(row) ? row.stage : 'notify' };
}

/** The inventory has the engine's latest estimate; the signal has the one with which it was raised. */
function dueCondition(
  { condition }: Signal,
  scope: PredictionScope,
): (ReportedCondition & { readonly dueAtMs: number }) | null {
  if (condition === undefined || !isInScope(scope, condition.entity)) return null;
  const { dueAtMs, summary } = scope.inventory?.conditions?.find(({ key }) => key === condition.key) ?? condition;
  return dueAtMs === undefined ? null : { ...condition, dueAtMs, summary };
}

function isSameDisk({ entity, metric }: UpcomingFailure, condition: ReportedCondition): boolean {
  return (
    condition.type === pipelineConditionTypes.filling.id &&
    resourceOfMetric(metric)?.name === 'disk' &&
    [condition.entity, ...condition.explains].some((other) => isSameEntity(other, entity))
  );
}

function soonestFirst(rows: UpcomingFailure[]): UpcomingFailure[] {
  const urgency = ({ stage }: UpcomingFailure): number => exhaustionStages.indexOf(stage);
  return rows.sort((a, b) => a.inMs - b.inMs || urgency(b) - urgency(a) || a.id.localeCompare(b.id));
}
