import { isSameData } from '../../../../model/collections/same-data.ts';
import { type Forecast, limitForecastTtlMs } from '../../../../model/prediction/forecast.ts';
import type { ModelCard, ModelChange } from '../../../../model/prediction/model-card.ts';
import { mean } from '../../../../model/statistics.ts';
import { hourMs } from '../../../../model/time.ts';
import { activeFeedback, type FeedbackKnowledge } from '../../../knowledge/feedback-history.ts';
import type { SeriesId } from '../../../monitor/series-store.ts';
import { seriesLabelsOf } from '../../../monitor/series-store.ts';
import {
  counterIncrease,
  newestSampleAgeMs,
  oldestSampleAtMs,
  peekSeriesWindow,
} from '../../../monitor/series-window.ts';
import { metricLimitOf } from '../../detectors/limits.ts';
import type { AnalysisContext } from '../../signals/finding.ts';
import { backfillFromHourlyMeans } from './backfill-steps.ts';
import { restoreModelSelection } from './champion.ts';
import { type CustomModels, isInferenceDone } from './custom-models.ts';
import { fitForecastModels, needsModelRefit } from './fitting.ts';
import { buildForecastRecord } from './forecast-record.ts';
import { forecastModelCard } from './model-card.ts';
import {
  activeForecastModel,
  advanceForecastModels,
  createSeriesModels,
  type ForecastModelChangeEvent,
  modelCardIntervalMs,
  replaceCustomModels,
  type SeriesModels,
  skipForecastMinute,
} from './series-models.ts';
import { selectSeriesToForecast } from './served-series.ts';
import {
  clearMinuteHistory,
  dropMinutesAfter,
  forecastStepMs,
  forecastStepsPerDay,
  minuteHistoryValues,
} from './step-history.ts';
import { restoreForecastModels, serializeForecastModels } from './stored-state.ts';

/** The forecast models of all series in the running agent. Only the control loop modifies them. */
export interface LiveForecasts {
  readonly own: CustomModels;
  /** The list of user-supplied models that the series were last synchronized with. */
  competing: CustomModels['all'];
  readonly byKey: Map<string, SeriesModels>;
  served: ReadonlyMap<string, SeriesId>;
  /** Models of the series that are currently being forecast. */
  bySeries: ReadonlyMap<SeriesId, SeriesModels>;
  servedAtMs: number;
  /** What the choice of series depended on; null while one of them awaits a recent sample. */
  servedFor: readonly unknown[] | null;
  /** Operator feedback on incidents; the same map object as in `Knowledge`. */
  feedback: FeedbackKnowledge['feedback'];
  /** Position in the round-robin over the series. */
  cursor: number;
  /** The last complete minute if no series has work left for it; otherwise null. */
  idleAtStep: number | null;
  /**
   * Model cards and saved states to restore when their series is first
   * forecast.
   */
  readonly known: Map<string, ModelCard>;
  readonly stored: Map<string, string>;
  /** Whether learned state is written to the model store. */
  shouldPersist: boolean;
}

export function createLiveForecasts(own: CustomModels): LiveForecasts {
  return {
    own,
    competing: own.all,
    byKey: new Map(),
    served: new Map(),
    bySeries: new Map(),
    servedAtMs: 0,
    servedFor: null,
    feedback: new Map(),
    cursor: 0,
    idleAtStep: null,
    known: new Map(),
    stored: new Map(),
    shouldPersist: true,
  };
}

/** A serialized model state to write to the model store. */
export interface StoredModelState {
  readonly key: string;
  readonly text: string;
}

export interface ForecastUpdateResult {
  readonly records: readonly (ModelChange | ModelCard)[];
  /** The next model state to save; null if none is due. */
  readonly keep: StoredModelState | null;
}

// How often the agent chooses which series to forecast.
const chooseEveryMs = 10_000;
// A minute counts as complete after this allowance for late samples.
const lateMs = 5_000;
// Maximum minutes of data processed in one tick of the control loop, summed over all series. It keeps each tick short.
const stepsPerTick = 12;
// Maximum minutes of past samples that are read to fill a forecast history.
const backfillSteps = 60;

/** Advances the models of each series whose minute is complete, and fits at most one series. */
export function updateForecasts(context: AnalysisContext, state: LiveForecasts): ForecastUpdateResult {
  if (context.nowMs - state.servedAtMs >= chooseEveryMs) {
    chooseServedSeries(context, state);
    forgetGone(state, context.nowMs);
  }
  const records = syncCustomModels(state, context.nowMs);
  const step = lastCompleteStepAt(context.nowMs);
  if (state.idleAtStep === step) return { records, keep: null };
  const keys = [...state.served.keys()];
  let budget = stepsPerTick;
  let visited = 0;
  for (; visited < keys.length && budget > 0; visited++) {
    const key = keys[(state.cursor + visited) % keys.length]!;
    const models = state.byKey.get(key)!;
    const { events, steps } = catchUp(context, state.own, models, state.served.get(key)!, budget);
    budget -= steps;
    records.push(...recordsOf(models, events, context.nowMs));
  }
  if (keys.length > 0) state.cursor = (state.cursor + visited) % keys.length;
  const unfitted = keys.find((key) => needsModelRefit(state.byKey.get(key)!));
  if (unfitted !== undefined)
    fitForecastModels(state.byKey.get(unfitted)!, context.nowMs, activeFeedback(state, context.nowMs));
  const keep = state.shouldPersist ? nextToPersist(state, keys, context.nowMs) : null;
  const isDone =
    budget > 0 &&
    unfitted === undefined &&
    keep === null &&
    keys.every((key) => state.byKey.get(key)!.history.endStep >= step);
  state.idleAtStep = isDone ? step : null;
  return { records, keep };
}

const lastCompleteStepAt = (nowMs: number): number => Math.floor((nowMs - lateMs) / forecastStepMs) - 1;

/** Updates every series after user-supplied model versions were loaded or unloaded. */
function syncCustomModels(state: LiveForecasts, nowMs: number): (ModelChange | ModelCard)[] {
  if (state.competing === state.own.all) return [];
  state.competing = state.own.all;
  return [...state.byKey.values()].flatMap((models) => {
    const events = replaceCustomModels(models, customModelsFor(state, models.metric), nowMs);
    return events.length === 0 ? [] : recordsOf(models, events, nowMs);
  });
}

function customModelsFor({ own }: LiveForecasts, metric: string) {
  return own.of('forecast').filter(({ metrics }) => metrics?.includes(metric) ?? true);
}

function chooseServedSeries(context: AnalysisContext, state: LiveForecasts): void {
  // Start forecasting a series only once it has a recent sample. Until then, its source may still be sending older data
  // that the new models would miss.
  const isPresent = ([key, id]: [string, SeriesId]) =>
    state.byKey.has(key) || newestSampleAgeMs(context.monitor.series, id, context.nowMs) <= freshWithinMs;
  const { queues, nodes, instances } = context.inventory;
  const inputs = [context.monitor.series.names.version, queues, nodes, instances, context.slos];
  const isUnchanged = state.servedAtMs !== 0 && isSameData(inputs, state.servedFor);
  state.servedAtMs = context.nowMs;
  state.idleAtStep = null;
  if (isUnchanged) return;
  const selected = selectSeriesToForecast(context);
  state.served = new Map([...selected].filter(isPresent));
  state.servedFor = state.served.size === selected.size ? inputs : null;
  for (const [key, id] of state.served) {
    const startedAtMs = startOf(context, id);
    const models = state.byKey.get(key) ?? initSeriesModels(context, state, key, id);
    if (startedAtMs > models.startedAtMs) clearMinuteHistory(models.history);
    models.startedAtMs = startedAtMs;
  }
  state.bySeries = new Map([...state.served].map(([key, id]) => [id, state.byKey.get(key)!]));
}

/** Start time of the instance behind a series; 0 for other entities. */
function startOf(context: AnalysisContext, id: SeriesId): number {
  const { entity } = seriesLabelsOf(context.monitor.series, id);
  return entity.kind === 'instance' ? (context.topology.instances.get(entity.id)?.startedAtMs ?? 0) : 0;
}

function initSeriesModels(context: AnalysisContext, state: LiveForecasts, key: string, id: SeriesId): SeriesModels {
  const { entity, metric, unit, type } = seriesLabelsOf(context.monitor.series, id);
  const rate = type === 'counter' ? `${unit}/s` : unit;
  const firstMs = Math.max(
    oldestSampleAtMs(context.monitor.series, id)!,
    context.nowMs - backfillSteps * forecastStepMs,
  );
  const identity = { key, entity, metric, unit: rate, startedAtMs: startOf(context, id) };
  const models = createSeriesModels(identity, Math.ceil(firstMs / forecastStepMs) - 1, customModelsFor(state, metric));
  const stored = state.stored.get(key);
  if (stored !== undefined && restoreForecastModels(models, stored)) {
    dropMinutesAfter(models.history, Math.floor(context.nowMs / forecastStepMs));
  }
  const hourly = context.monitor.series.hourly.read(id);
  // History from before the process started is irrelevant.
  if (hourly.hours.length > 0 && hourMs * hourly.hours[0]! >= models.startedAtMs)
    backfillFromHourlyMeans(models.history, hourly);
  const card = state.known.get(key);
  if (card !== undefined) {
    restoreModelSelection(models.selection, card, models.boards);
    models.drifts = card.drifts;
  }
  state.stored.delete(key);
  state.byKey.set(key, models);
  return models;
}

// A series' models are kept for this long after the agent stops forecasting it.
const goneMs = 3_600_000;

function forgetGone(state: LiveForecasts, nowMs: number): void {
  for (const [key, models] of state.byKey) {
    const seenMs = (models.history.endStep + 1) * forecastStepMs;
    if (!state.served.has(key) && nowMs - seenMs > goneMs) state.byKey.delete(key);
  }
}

function catchUp(
  context: AnalysisContext,
  own: CustomModels,
  models: SeriesModels,
  id: SeriesId,
  budget: number,
): { events: ForecastModelChangeEvent[]; steps: number } {
  const { history } = models;
  const lastCompleteStep = lastCompleteStepAt(context.nowMs);
  const events: ForecastModelChangeEvent[] = [];
  // After a gap of more than a day, the history is obsolete.
  if (lastCompleteStep - history.endStep > forecastStepsPerDay) {
    clearMinuteHistory(history);
    history.endStep = lastCompleteStep - forecastStepsPerDay;
  }
  while (lastCompleteStep - history.endStep > backfillSteps) skipForecastMinute(models);
  let steps = 0;
  while (history.endStep < lastCompleteStep && steps < budget) {
    const step = history.endStep + 1;
    const pending = models.pending?.step === step ? models.pending : null;
    if (pending !== null && !isInferenceDone(pending.inference, context.nowMs)) break;
    const value = pending?.value ?? measured(context, models, id, step);
    // Before adding the newest minute, wait for the user-supplied models' results, so that all models forecast from the
    // same history.
    const able = models.own.filter(({ inputs }) => inputs <= history.length + 1);
    if (pending === null && step === lastCompleteStep && able.length > 0 && Number.isFinite(value)) {
      const known = minuteHistoryValues(history);
      const inference = own.infer(
        able,
        ({ inputs }) => [...known.subarray(known.length + 1 - inputs), value],
        context.nowMs,
      );
      models.pending = { step, value, inference };
    } else {
      events.push(...advanceForecastModels(models, value, pending?.inference.answers));
    }
    steps += 1;
  }
  return { events, steps };
}

// Samples from a process's warm-up are not representative and are ignored.
const warmUpMs = 30_000;

/** Mean of a gauge, or rate per second of a counter, over one step; NaN if nothing was measured. */
function measured({ monitor }: AnalysisContext, { startedAtMs }: SeriesModels, id: SeriesId, step: number): number {
  const { series } = monitor;
  const fromMs = step * forecastStepMs;
  if (fromMs < startedAtMs + warmUpMs) return Number.NaN;
  if (series.names.isCounter(id)) {
    const grown = counterIncrease(series, id, fromMs, fromMs + forecastStepMs - 1);
    return grown === null || grown.overMs < forecastStepMs / 4 ? Number.NaN : (1_000 * grown.increase) / grown.overMs;
  }
  const { values } = peekSeriesWindow(series, id, fromMs, fromMs + forecastStepMs - 1);
  return mean(values);
}

const firstCardSteps = 15;

function recordsOf(
  models: SeriesModels,
  events: readonly ForecastModelChangeEvent[],
  nowMs: number,
): (ModelChange | ModelCard)[] {
  const { history, cardAtMs, key } = models;
  const due = history.length >= firstCardSteps && nowMs - cardAtMs >= modelCardIntervalMs;
  if (events.length === 0 && !due) return [];
  models.cardAtMs = nowMs;
  const changes = events.map((event): ModelChange => {
    return { type: 'model-change', atMs: nowMs, task: 'forecast', series: key, person: null, ...event };
  });
  return [...changes, forecastModelCard(models, nowMs)];
}

const persistEveryMs = 900_000;

function nextToPersist(state: LiveForecasts, keys: readonly string[], nowMs: number): StoredModelState | null {
  for (const key of keys) {
    const models = state.byKey.get(key)!;
    if (models.history.length < firstCardSteps || nowMs - models.persistedAtMs < persistEveryMs) continue;
    models.persistedAtMs = nowMs;
    return { key, text: serializeForecastModels(models) };
  }
  return null;
}

// Interval between recorded forecasts; shorter if the limit is forecast to be reached.
const writeEveryMs = 600_000;
const writeNearLimitMs = limitForecastTtlMs / 2;
// How long a forecast stays valid: the write interval plus two minutes, because the next forecast may be written late.
const standsForMs = writeEveryMs + 2 * forecastStepMs;
const writtenPerTick = 4;
const historyMin = 10;
// No forecast is written if less than this share of recent steps was measured, or the newest sample is older than
// `freshWithinMs`.
const measuredMin = 0.5;
const freshWithinMs = 180_000;

/**
 * Returns the forecasts that are due to be renewed.
 * @param nearingLimit the series that have a forecast of running out, which this one must not replace
 */
export function emitDueForecasts(
  context: AnalysisContext,
  state: LiveForecasts,
  nearingLimit: ReadonlyMap<string, unknown>,
): Forecast[] {
  const written: Forecast[] = [];
  for (const [id, models] of state.bySeries) {
    if (written.length >= writtenPerTick) break;
    const { key, history, entity, metric, writtenAtMs } = models;
    // Skip the series if this minute was already checked, or if no forecast has been made since the restart.
    if (models.checkedStep === history.endStep || models.latest.size === 0) continue;
    models.checkedStep = history.endStep;
    if (context.nowMs - writtenAtMs < writeNearLimitMs || nearingLimit.has(key)) continue;
    if (history.length < historyMin || history.measuredRatio < measuredMin) continue;
    if (newestSampleAgeMs(context.monitor.series, id, context.nowMs) > freshWithinMs) continue;
    const limit = metricLimitOf(context.topology, context.slos, entity, metric);
    const isNear =
      limit !== null && models.latest.get(activeForecastModel(models))!.some((value) => Math.max(0, value) >= limit);
    if (!isNear && context.nowMs - writtenAtMs < writeEveryMs) continue;
    const record = buildForecastRecord(models, limit, context.nowMs);
    if (record === null) continue;
    models.writtenAtMs = context.nowMs;
    written.push({ ...record, standsForMs });
  }
  return written;
}
