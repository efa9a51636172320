import type { Forecast } from '../../model/forecast.ts';
import { phrase, t, term } from '../../model/messages/language.ts';
import { durationText, entityDisplayName, formatTimeOfDay, percentText } from '../../model/text.ts';
import {
  type ActiveFailurePrediction,
  type ActiveForecast,
  failureTargetName,
  forecastsView,
} from '../../views/forecasts.ts';
import { compactMetricValueText } from '../../views/format-amounts.ts';
import { headingLine } from './bars.ts';
import { forecastChartLines } from './chart.ts';
import { timeToLimitRangeText } from './cluster-panel.ts';
import { compactDuration } from './format.ts';
import { type Glyphs, sparkline, type TuiDisplayOptions } from './glyphs.ts';
import { type FilteredSortedPanel, panelLines } from './panel-lines.ts';
import { type PanelRow, type TuiPanel, tableCell } from './table.ts';
import { clipLine, type ScreenLine, screenLine, styledSpan } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import type { UiState } from './ui-state.ts';

const sparklineWidth = 24;

/** The forecast screen's panels: metric forecasts, sorted by how soon they reach a limit, and predicted failures. */
export function forecastPanels(snapshot: UiSnapshot, glyphs: Glyphs): TuiPanel[] {
  const { forecasts, predictions } = forecastsView(snapshot.knowledge, snapshot);
  const lists: TuiPanel[] = [
    {
      key: 'forecasts',
      title: t`FORECASTS (${forecasts.length})`,
      note: t`the soonest limit on top`,
      columns: [
        { title: phrase('ENTITY'), width: 12, grow: true, priority: 0, cutAt: 'middle' },
        { title: phrase('METRIC'), width: 12, grow: true, priority: 0 },
        { title: phrase('NOW'), width: 9, align: 'right', priority: 1 },
        { title: phrase('EXPECTED'), width: sparklineWidth, priority: 4, isGraphic: true },
        { title: phrase('LIMIT IN'), width: 8, priority: 0 },
        { title: phrase('80% BAND'), width: 16, priority: 2 },
        { title: phrase('PAST ERR'), width: 8, align: 'right', priority: 3 },
      ],
      rows: forecasts.map((forecast) => forecastRow(forecast, snapshot, glyphs)),
      empty: t`none yet: a series is forecast once it heads for a limit`,
      share: 2,
    },
  ];
  if (predictions.length > 0) lists.push(predictionsPanel(predictions));
  return lists;
}

function forecastRow(forecast: ActiveForecast, { nowMs }: UiSnapshot, glyphs: Glyphs): PanelRow {
  const { ahead, limit, pastErrorRatio: error } = forecast;
  const inMs = ahead?.crossMsP50 ?? null;
  const path = fromNow(forecast, nowMs);
  return {
    id: forecastId(forecast),
    about: entityDisplayName(forecast.entity),
    opens: null,
    cells: [
      tableCell(entityDisplayName(forecast.entity)),
      tableCell(forecast.metric),
      tableCell(compactMetricValueText(path[0] ?? 0, forecast.unit), 'plain', path[0] ?? 0),
      tableCell(sparkline(sampled(path, sparklineWidth), glyphs, limit?.value), ahead === null ? 'dim' : 'warn'),
      tableCell(
        ahead === null ? t`not seen` : inMs === null ? t`later` : compactDuration(inMs),
        ahead === null ? 'dim' : 'warn',
        inMs ?? Number.MAX_SAFE_INTEGER,
      ),
      tableCell(ahead === null ? '' : timeToLimitRangeText(ahead)),
      tableCell(error === null ? t`none yet` : percentText(error), error === null ? 'dim' : 'plain', error ?? 1),
    ],
  };
}

/** The forecast's median values from `nowMs` onward. */
function fromNow({ q50, atMs, stepMs }: Forecast, nowMs: number): readonly number[] {
  return q50.slice(Math.min(q50.length - 1, Math.max(0, Math.floor((nowMs - atMs) / stepMs))));
}

function forecastId({ entity, metric }: Forecast): string {
  return `${entity.kind}/${entity.id} ${metric}`;
}

function predictionsPanel(predictions: readonly ActiveFailurePrediction[]): TuiPanel {
  return {
    key: 'predictions',
    title: t`FAILURE PREDICTIONS (${predictions.length})`,
    note: '',
    columns: [
      { title: phrase('ENTITY'), width: 12, grow: true, priority: 0, cutAt: 'middle' },
      { title: phrase('HOW'), width: 16, grow: true, priority: 0 },
      { title: phrase('PROBABILITY'), width: 11, priority: 0 },
      { title: phrase('WITHIN'), width: 6, priority: 1 },
      { title: phrase('BECAUSE'), width: 24, grow: true, priority: 2 },
    ],
    rows: predictions.map((prediction) => ({
      id: `${prediction.entity.kind}/${prediction.entity.id} ${prediction.disk?.serial ?? prediction.how}`,
      about: entityDisplayName(prediction.entity),
      opens: null,
      cells: [
        tableCell(failureTargetName(prediction)),
        tableCell(term(prediction.how)),
        tableCell(
          prediction.chance?.toFixed(2) ?? t`not known`,
          prediction.probability > 0.5 ? 'warn' : 'plain',
          prediction.probability,
        ),
        tableCell(compactDuration(prediction.leftMs), 'plain', prediction.leftMs),
        tableCell(prediction.reasons.join('; ')),
      ],
    })),
    empty: '',
    share: 1,
  };
}

/** Resamples a series to exactly `count` evenly spaced values. */
function sampled(values: readonly number[], count: number): number[] {
  if (values.length === 0) return [];
  return Array.from({ length: count }, (_, index) => values[Math.floor((index * values.length) / count)]!);
}

/** Renders the forecast screen: the list of forecasts, with a chart of the selected one below. */
export function forecastScreenLines(
  panels: readonly FilteredSortedPanel[],
  snapshot: UiSnapshot,
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const list = panels[0];
  const { forecasts } = forecastsView(snapshot.knowledge, snapshot);
  const chosen = forecasts.find((forecast) => forecastId(forecast) === list?.selected);
  if (chosen === undefined) return panelLines(panels, ui, height, view);
  if (view.isPlain) {
    const description = describeForecast(chosen, snapshot.nowMs);
    return [...panelLines(panels, ui, Math.max(3, height - description.length), view), ...description];
  }
  const lists = panelLines(panels, ui, height - Math.floor(height * 0.6), view);
  return [...lists, ...chartSection(chosen, height - lists.length, view)];
}

function chartSection(forecast: Forecast, height: number, view: TuiDisplayOptions): ScreenLine[] {
  const title = `${entityDisplayName(forecast.entity)} ${forecast.metric}`;
  const note = t`${forecast.model}, made ${formatTimeOfDay(forecast.atMs)}, ${errorText(forecast)}`;
  return [
    headingLine(title, note, false, view),
    ...forecastChartLines(forecast, forecast.earlier ?? [], height - 2, view),
    legendLine(view),
  ];
}

function legendLine({ glyphs, columns }: TuiDisplayOptions): ScreenLine {
  const parts = [
    t`${glyphs.measured} earlier`,
    t`${glyphs.expected} expected`,
    t`${glyphs.band} 80% band`,
    t`${glyphs.limit} limit`,
  ];
  return clipLine(screenLine(styledSpan(`           ${parts.join('   ')}`, 'dim')), columns);
}

function errorText({ pastErrorRatio, pastCoverageRatio }: Forecast): string {
  if (pastErrorRatio === null) return t`forecast error not known yet`;
  const error = percentText(pastErrorRatio);
  if (pastCoverageRatio === null) return t`past error ${error}`;
  return t`past error ${error}, ${percentText(pastCoverageRatio)} of values fell inside the band`;
}

/** Describes the chart in text, for screen readers. */
function describeForecast(forecast: Forecast, nowMs: number): ScreenLine[] {
  const { q10, q50, q90, unit, stepMs, atMs } = forecast;
  const [first, last] = [fromNow(forecast, nowMs)[0] ?? 0, q50.at(-1) ?? 0];
  const leftMs = atMs + stepMs * q50.length - nowMs;
  const band = t`${compactMetricValueText(q10.at(-1) ?? 0, unit)} to ${compactMetricValueText(q90.at(-1) ?? 0, unit)}`;
  const text = t`${entityDisplayName(forecast.entity)} ${forecast.metric}: ${compactMetricValueText(first, unit)} now, ${compactMetricValueText(last, unit)} in ${durationText(leftMs)} (80% band ${band}).`;
  return [
    screenLine(text),
    screenLine(
      t`Limit ${forecast.limit === null ? t`none` : compactMetricValueText(forecast.limit.value, unit)}; ${errorText(forecast)}.`,
    ),
  ];
}
