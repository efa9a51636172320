import { flatMap } from '../../../../model/collections/flat-map.ts';
import type { EntityRef } from '../../../../model/entity.ts';
import type { ModelLineage, ModelTask } from '../../../../model/prediction/model-card.ts';
import type { OwnModel } from '../../../../model/prediction/own-model.ts';
import { statement } from '../../../../model/statement.ts';
import {
  createModelSelection,
  type ModelSelection,
  type RelativeModelError,
  rejectWorseChallengers,
  reviewActiveModel,
  setActiveModel,
} from './champion.ts';
import type { PendingInference } from './custom-models.ts';
import { createErrorDriftTest, detectErrorDrift, type ErrorDriftTest } from './drift.ts';
import { builtInForecasters, ensembleModelName, fallbackForecastModel, forecastModelNames } from './families.ts';
import type { ModelFit } from './family.ts';
import {
  addPendingPredictionInterval,
  createPredictionIntervalState,
  type PredictionIntervalState,
  predictionIntervalOffsets,
  scorePredictionIntervals,
} from './prediction-interval.ts';
import {
  addPendingForecast,
  createForecastScoreboard,
  decayForecastScores,
  errorRatioToReference,
  type ForecastScoreboard,
  isScoredAtEveryHorizon,
  scoreDueForecasts,
  scoredForecastMinutesAhead,
} from './scoreboard.ts';
import { createSeasonSelection, type SeasonSelection, scoreSeasonalBaselines } from './season-selection.ts';
import { steadyRisePerStep } from './steady-rise.ts';
import {
  appendToMinuteHistory,
  createMinuteHistory,
  forecastStepMs,
  type MinuteHistory,
  minuteHistoryValues,
} from './step-history.ts';

/** Minutes ahead for which a value is forecast: 1, 5, 10, ... 60. */
export const forecastMinutesAhead: readonly number[] = [1, ...Array.from({ length: 12 }, (_, i) => 5 * (i + 1))];
const scoredAt = scoredForecastMinutesAhead.map((ahead) => forecastMinutesAhead.indexOf(ahead));

/** The competing models of one series, with their history and scores. */
export interface SeriesModels {
  readonly key: string;
  readonly entity: EntityRef;
  readonly metric: string;
  /** Unit of the forecast values; a counter is forecast as its rate. */
  readonly unit: string;
  readonly history: MinuteHistory;
  readonly boards: Map<string, ForecastScoreboard>;
  readonly fits: Map<string, { readonly fit: ModelFit; readonly lineage: ModelLineage }>;
  /** The user-supplied models that compete to forecast this series. */
  own: readonly OwnModel[];
  pending: { readonly step: number; readonly value: number; readonly inference: PendingInference } | null;
  /** For how many minutes in a row the user-supplied model in use has returned no forecast. */
  silentSteps: number;
  readonly selection: ModelSelection;
  readonly bands: PredictionIntervalState;
  readonly drift: ErrorDriftTest;
  drifts: number;
  /** Tracks whether a seasonal baseline predicts the series better than the last minutes do. */
  readonly season: SeasonSelection;
  /** Typical change of the value from one minute to the next. */
  scatter: number;
  /** Each model's latest forecast: one value for each horizon in `forecastMinutesAhead`. */
  readonly latest: Map<string, Float64Array>;
  /** Minute (since 1970) in which the models were last fitted; null if a fit is due. */
  fittedAtStep: number | null;
  /** When the measured instance last started; a restart invalidates the history. */
  startedAtMs: number;
  writtenAtMs: number;
  /** Last minute (since 1970) in which the agent checked whether to write a forecast to the journal. */
  checkedStep: number;
  cardAtMs: number;
  persistedAtMs: number;
}

export type SeriesIdentity = Pick<SeriesModels, 'key' | 'entity' | 'metric' | 'unit' | 'startedAtMs'>;

export function createSeriesModels(
  identity: SeriesIdentity,
  endStep: number,
  own: readonly OwnModel[] = [],
): SeriesModels {
  return {
    ...identity,
    history: createMinuteHistory(endStep),
    boards: new Map(
      [...forecastModelNames, ...own.map(({ name }) => name)].map((name) => [name, createForecastScoreboard()]),
    ),
    fits: new Map(),
    own,
    pending: null,
    silentSteps: 0,
    selection: createModelSelection(fallbackForecastModel),
    bands: createPredictionIntervalState(),
    drift: createErrorDriftTest(),
    drifts: 0,
    season: createSeasonSelection(),
    scatter: 0,
    latest: new Map(),
    fittedAtStep: null,
    writtenAtMs: 0,
    checkedStep: 0,
    cardAtMs: 0,
    persistedAtMs: 0,
  };
}

/**
 * Interval at which a series' model accuracy report (model card) is written to the journal. It is also written on every
 * model change.
 */
export const modelCardIntervalMs = 3_600_000;

/** A journal entry about a series' models, such as a switch to a more accurate one. */
export type ForecastModelChangeEvent = ReturnType<typeof setActiveModel> & { readonly task?: ModelTask };

/**
 * Replaces the user-supplied models of a series. A new version starts without a score. If the model in use was
 * unloaded, the best remaining model takes over.
 */
export function replaceCustomModels(
  models: SeriesModels,
  own: readonly OwnModel[],
  nowMs: number,
): ForecastModelChangeEvent[] {
  const { boards, latest, selection } = models;
  const gone = models.own.filter((one) => !own.some(({ name }) => name === one.name));
  const added = own.filter(({ name }) => !boards.has(name));
  models.own = own;
  for (const { name } of added) boards.set(name, createForecastScoreboard());
  for (const { name } of gone) for (const held of [boards, latest, selection.refused]) held.delete(name);
  for (const { name } of added) selection.refused.delete(name);
  // Schedule the next accuracy report two minutes from now, so that it includes the new model's first forecast.
  if (gone.length + added.length > 0)
    models.cardAtMs = Math.min(models.cardAtMs, nowMs - modelCardIntervalMs + 2 * forecastStepMs);
  if (boards.has(selection.champion)) return [];
  selection.pinned = false;
  return [setActiveModel(selection, 'demoted', bestOf(scoresOf(models)), statement('model-unloaded'))];
}

const scatterWeight = 0.05;

/**
 * Adds the next minute's value, scores the forecasts that were made for it, and runs every model again.
 * @param value NaN if not measured
 */
export function advanceForecastModels(
  models: SeriesModels,
  value: number,
  answers?: PendingInference['answers'],
): ForecastModelChangeEvent[] {
  const { history, boards, bands, selection } = models;
  const before = history.length > 0 ? minuteHistoryValues(history).at(-1)! : value;
  const step = history.endStep + 1;
  const predicted = boards.get(selection.champion)!.pending[1]![step % scoredForecastMinutesAhead[1]!]!;
  const seasonEvents = checkSeason(models, value);
  const wasRising = steadyRisePerStep(models) !== null;
  appendToMinuteHistory(history, value);
  // A rise, or its end, outdates the recorded forecast at once.
  if (wasRising || steadyRisePerStep(models) !== null) models.writtenAtMs = 0;
  for (const board of boards.values()) scoreDueForecasts(board, step, value);
  scorePredictionIntervals(bands, step, value);
  if (Number.isFinite(value)) models.scatter += scatterWeight * (Math.abs(value - before) - models.scatter);
  if (history.length === 0) return [];
  runFamilies(models);
  // Add the user-supplied forecasts after the built-in ones were averaged, so that an unproven model cannot affect that
  // average.
  for (const { name } of models.own) {
    const path = answers?.get(name);
    const atSteps = path && Float64Array.from(forecastMinutesAhead, (ahead) => path[ahead - 1]!);
    if (atSteps) models.latest.set(name, atSteps);
  }
  const events = [...seasonEvents, ...checkDrift(models, Math.abs(value - predicted)), ...review(models)];
  for (const [name, board] of boards) {
    const latest = models.latest.get(name);
    if (latest !== undefined)
      addPendingForecast(
        board,
        step,
        scoredAt.map((at) => latest[at]!),
      );
  }
  serve(models, step);
  return events;
}

/** Records a minute as missing, without running any model. Used to catch up after a long gap. */
export function skipForecastMinute({ history, boards, bands }: SeriesModels): void {
  appendToMinuteHistory(history, Number.NaN);
  for (const board of boards.values()) scoreDueForecasts(board, history.endStep, Number.NaN);
  scorePredictionIntervals(bands, history.endStep, Number.NaN);
}

function runFamilies({ history, latest, fits, boards }: SeriesModels): void {
  const series = { values: minuteHistoryValues(history), endStep: history.endStep };
  latest.clear();
  for (const family of builtInForecasters) {
    if (series.values.length < family.stepsMin) continue;
    const forecast = family.forecast(series, fits.get(family.name)?.fit ?? null, forecastMinutesAhead);
    if (forecast?.every(Number.isFinite)) latest.set(family.name, forecast);
  }
  const mixed = mixture(latest, boards);
  if (mixed !== null) latest.set(ensembleModelName, mixed);
}

/** In the combined forecast, a model's weight is 1 divided by its error to this power. */
const sharpness = 3;
const includedWithinRatio = 1.3;

/** Mean of the good models, weighted by their error (J. M. Bates and C. W. J. Granger 1969); null with fewer than two. */
function mixture(
  latest: ReadonlyMap<string, Float64Array>,
  boards: ReadonlyMap<string, ForecastScoreboard>,
): Float64Array | null {
  const reference = boards.get(fallbackForecastModel)!;
  const candidates = flatMap(latest, ([name, forecast]) => {
    const skill = errorRatioToReference(boards.get(name)!, reference);
    return skill === null ? [] : [{ forecast, skill }];
  });
  const best = Math.min(...candidates.map(({ skill }) => skill));
  const included = candidates.filter(({ skill }) => skill <= includedWithinRatio * best);
  if (included.length < 2) return null;
  const mixed = new Float64Array(forecastMinutesAhead.length);
  let total = 0;
  for (const { forecast, skill } of included) {
    const weight = (skill + 1e-3) ** -sharpness;
    total += weight;
    for (let i = 0; i < mixed.length; i++) mixed[i]! += weight * forecast[i]!;
  }
  return mixed.map((sum) => sum / total);
}

function checkDrift(models: SeriesModels, error: number): ForecastModelChangeEvent[] {
  if (Number.isNaN(error) || !detectErrorDrift(models.drift, error)) return [];
  models.drifts += 1;
  models.fittedAtStep = null;
  for (const board of models.boards.values()) decayForecastScores(board);
  const { champion } = models.selection;
  return [{ change: 'drifted', from: champion, to: champion, why: statement('model-drifted') }];
}

function checkSeason({ season, history }: SeriesModels, value: number): ForecastModelChangeEvent[] {
  const change = scoreSeasonalBaselines(season, history, value);
  if (change === null) return [];
  const [from, to] = change;
  const why = to === 'recent' ? statement('rhythm-lost', { rhythm: from }) : statement('rhythm-found');
  return [{ task: 'detect', change: to === 'recent' ? 'demoted' : 'promoted', from, to, why }];
}

const silentStepsMax = 5;

function scoresOf(models: SeriesModels): RelativeModelError[] {
  const { boards, selection, latest } = models;
  const own = models.own.map(({ name }) => name);
  const reference = boards.get(fallbackForecastModel)!;
  // A user-supplied model competes only once it has scores at every horizon: it may be accurate a minute ahead and far
  // off an hour ahead.
  return [...latest.keys()]
    .filter(
      (model) => !own.includes(model) || model === selection.champion || isScoredAtEveryHorizon(boards.get(model)!),
    )
    .map((model) => ({ model, skillRatio: errorRatioToReference(boards.get(model)!, reference) }));
}

function bestOf(scores: readonly RelativeModelError[]): string {
  return scores.toSorted((a, b) => (a.skillRatio ?? 1) - (b.skillRatio ?? 1))[0]?.model ?? fallbackForecastModel;
}

function review(models: SeriesModels): ForecastModelChangeEvent[] {
  const { selection, latest } = models;
  const own = models.own.map(({ name }) => name);
  const scores = scoresOf(models);
  const isSilent = own.includes(selection.champion) && !latest.has(selection.champion) && !selection.pinned;
  models.silentSteps = isSilent ? models.silentSteps + 1 : 0;
  if (models.silentSteps >= silentStepsMax) {
    return [
      setActiveModel(selection, 'demoted', bestOf(scores), statement('model-silent', { minutes: silentStepsMax })),
    ];
  }
  const change = reviewActiveModel(selection, scores, fallbackForecastModel);
  return change === null ? rejectWorseChallengers(selection, scores, own) : [change];
}

/**
 * Returns the name of the model whose forecast is used: the selected one, or the default if the selected one has no
 * forecast.
 */
export function activeForecastModel({ selection, latest }: SeriesModels): string {
  return latest.has(selection.champion) ? selection.champion : fallbackForecastModel;
}

function serve(models: SeriesModels, step: number): void {
  const paths = forecastWithInterval(models);
  for (const [i, at] of scoredAt.entries()) {
    addPendingPredictionInterval(models.bands, step, i, {
      low: paths.low[at]!,
      middle: paths.middle[at]!,
      high: paths.high[at]!,
    });
  }
}

interface BandPaths {
  readonly low: number[];
  readonly middle: number[];
  readonly high: number[];
}

/**
 * Returns the active model's forecast with its prediction interval, per entry of `forecastMinutesAhead`. Negative
 * values are clamped to 0.
 */
export function forecastWithInterval(models: SeriesModels): BandPaths {
  const model = activeForecastModel(models);
  const middle = models.latest.get(model)!;
  const { residuals } = models.boards.get(model)!;
  const ends = scoredForecastMinutesAhead.map((_, i) =>
    predictionIntervalOffsets(models.bands, residuals[i]!, i, models.scatter),
  );
  const downs = ends.map(({ down }) => down);
  const ups = ends.map(({ up }) => up);
  return {
    low: forecastMinutesAhead.map((ahead, i) => Math.max(0, middle[i]! + interpolate(downs, ahead))),
    middle: forecastMinutesAhead.map((_, i) => Math.max(0, middle[i]!)),
    high: forecastMinutesAhead.map((ahead, i) => Math.max(0, middle[i]! + interpolate(ups, ahead))),
  };
}

/** Interpolates linearly between the scored horizons. */
function interpolate(atScored: readonly number[], ahead: number): number {
  const above = scoredForecastMinutesAhead.findIndex((scored) => scored >= ahead);
  const to = scoredForecastMinutesAhead[above]!;
  if (to === ahead || above === 0) return atScored[above]!;
  const from = scoredForecastMinutesAhead[above - 1]!;
  return atScored[above - 1]! + ((atScored[above]! - atScored[above - 1]!) * (ahead - from)) / (to - from);
}
