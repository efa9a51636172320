import { entityKey } from '../../model/entity.ts';
import type { Plan } from '../../model/plan.ts';
import type { Forecast } from '../../model/prediction/forecast.ts';
import type { ModelCard } from '../../model/prediction/model-card.ts';
import type { OwnModelRecord } from '../../model/prediction/own-model.ts';
import { dayMs } from '../../model/time.ts';
import { modelOutputsForPlan } from './own-models.ts';
import { type FailurePredictionKnowledge, predictionKey } from './predictions.ts';

/*
 * The latest forecast and model card of each series. They are cached in the model store, one row each, and enter the
 * journal only as evidence for a signal, a plan or an operator's command.
 */

export type RoutineOutput = Forecast | ModelCard;

interface OutputKnowledge extends FailurePredictionKnowledge {
  readonly forecasts: Map<string, Forecast>;
  readonly models: Map<string, ModelCard>;
  readonly ownModels: ReadonlyMap<string, OwnModelRecord>;
}

export const cachedOutputPrefix = 'latest ';
/** More than the series that are forecast at one time. Journals of earlier releases hold a card for every past pod. */
const cardsMax = 600;
const earlierMax = 24;

const forecastKey = ({ entity, metric }: Forecast) => `${entityKey(entity)} ${metric}`;
const cardKey = ({ task, series }: ModelCard) => `${task} ${series}`;

/** The key of an output in the model store. */
export function cachedOutputKey(output: RoutineOutput): string {
  return output.type === 'forecast'
    ? `${cachedOutputPrefix}forecast ${entityKey(output.entity)}:${output.metric}`
    : `${cachedOutputPrefix}${output.task}-card ${output.series}`;
}

export function rememberForecast(knowledge: OutputKnowledge, forecast: Forecast): void {
  const { forecasts } = knowledge;
  const key = forecastKey(forecast);
  if (forecast.standsForMs === 0) knowledge.predictions.delete(predictionKey({ ...forecast, how: '' }));
  if (!forecasts.has(key))
    for (const [other, { atMs }] of forecasts) if (forecast.atMs - atMs > dayMs) forecasts.delete(other);
  forecasts.set(key, forecast.earlier ? forecast : withEarlierValues(knowledge, forecast));
}

export function rememberModelCard({ models }: OutputKnowledge, card: ModelCard): void {
  models.set(cardKey(card), card);
  if (models.size <= cardsMax) return;
  const routine = [...models.values()].filter(({ task, pinned }) => task === 'forecast' && !pinned);
  for (const old of routine.sort((a, b) => b.atMs - a.atMs).slice(cardsMax)) models.delete(cardKey(old));
}

/** Adds the starting points of the series' previous forecasts, for charts. */
export function withEarlierValues({ forecasts }: OutputKnowledge, forecast: Forecast): Forecast {
  const last = forecasts.get(forecastKey(forecast));
  if (last === undefined || last.atMs >= forecast.atMs || forecast.earlier !== undefined) return forecast;
  const earlier = [...(last.earlier ?? []), { atMs: last.atMs, value: last.q50[0] ?? 0 }];
  return { ...forecast, earlier: earlier.slice(-earlierMax) };
}

/** Adds the outputs among the model store's rows to the knowledge, unless the journal had newer ones. */
export function restoreCachedOutputs(knowledge: OutputKnowledge, stored: ReadonlyMap<string, string>): void {
  for (const [key, text] of stored) {
    const output = key.startsWith(cachedOutputPrefix) ? parseOutput(key, text) : null;
    if (output === null) continue;
    if (output.type === 'forecast') {
      if (output.atMs >= (knowledge.forecasts.get(forecastKey(output))?.atMs ?? 0)) rememberForecast(knowledge, output);
    } else if (output.atMs > (knowledge.models.get(cardKey(output))?.atMs ?? 0)) rememberModelCard(knowledge, output);
  }
}

function parseOutput(key: string, text: string): RoutineOutput | null {
  try {
    const output = JSON.parse(text) as RoutineOutput;
    const lists = output.type === 'forecast' ? [output.q10, output.q50, output.q90] : [output.contenders];
    return cachedOutputKey(output) === key && lists.every(Array.isArray) ? output : null;
  } catch {
    // A damaged row is overwritten by the series' next output.
    return null;
  }
}

/**
 * The valid forecasts about a plan's entities that foresee a limit or come from a user-supplied model, each with the
 * card of its model.
 */
export function outputsBehindPlan(knowledge: OutputKnowledge, plan: Plan): RoutineOutput[] {
  const subjects = new Set([plan.cause.entity, ...plan.steps.map(({ action }) => action.target)].map(entityKey));
  const own = new Set(modelOutputsForPlan(knowledge, plan).map((one) => `${entityKey(one.entity)} ${one.metric}`));
  const outputs: RoutineOutput[] = [];
  for (const [key, forecast] of knowledge.forecasts) {
    const { atMs, entity, metric, limit, model, stepMs, q50, standsForMs = stepMs * q50.length } = forecast;
    const warns = limit?.crossMsP50 != null && plan.atMs - atMs < standsForMs && subjects.has(entityKey(entity));
    if (!warns && !own.has(key)) continue;
    const card = knowledge.models.get(`forecast ${entityKey(entity)}:${metric}`);
    outputs.push(forecast, ...(card?.champion === model ? [card] : []));
  }
  const predictors = [...knowledge.predictions.values()]
    .filter(({ entity, atMs, horizonMs }) => subjects.has(entityKey(entity)) && plan.atMs - atMs < horizonMs)
    .map(({ model }) => model);
  const cards = knowledge.models.values().filter((one) => one.task === 'failure' && predictors.includes(one.champion));
  return [...outputs, ...cards];
}
