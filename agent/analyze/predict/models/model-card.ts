import type { ModelCard, ModelContender } from '../../../../model/prediction/model-card.ts';
import { fallbackForecastModel } from './families.ts';
import { errorRatioToReference, meanForecastError } from './scoreboard.ts';
import { activeForecastModel, type SeriesModels } from './series-models.ts';
import { minuteHistoryValues } from './step-history.ts';

/** Builds the registry's model card for one live series. */
export function forecastModelCard(models: SeriesModels, nowMs: number): ModelCard {
  const { selection, boards, fits } = models;
  const size = meanSize(minuteHistoryValues(models.history));
  const reference = boards.get(fallbackForecastModel)!;
  const contenders = [...boards].map(([model, board]): ModelContender => {
    const error = meanForecastError(board);
    return {
      model,
      state: stateOf(models, model),
      scored: board.scored,
      errorRatio: error === null || size === 0 ? null : round(error / size),
      skillRatio: nullable(errorRatioToReference(board, reference)),
      lineage: fits.get(model)?.lineage ?? null,
    };
  });
  return {
    type: 'model-card',
    atMs: nowMs,
    task: 'forecast',
    series: models.key,
    champion: selection.champion,
    former: selection.former,
    pinned: selection.pinned,
    drifts: models.drifts,
    contenders,
  };
}

function stateOf(models: SeriesModels, model: string): ModelContender['state'] {
  const { latest, selection, own, history } = models;
  if (model === activeForecastModel(models)) return 'serves';
  if (selection.refused.has(model)) return 'refused';
  if (latest.has(model)) return 'shadows';
  return own.some(({ name, inputs }) => name === model && history.length >= inputs) ? 'silent' : 'needs-history';
}

/** Mean absolute value over the last two hours. */
function meanSize(values: Float64Array): number {
  const recent = values.subarray(-120);
  return recent.reduce((sum, value) => sum + Math.abs(value), 0) / Math.max(1, recent.length);
}

function nullable(value: number | null): number | null {
  return value === null ? null : round(value);
}

function round(value: number): number {
  return Number(value.toPrecision(4));
}
