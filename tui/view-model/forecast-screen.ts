import { formatTimeLeft } from '../../model/messages/en/exhaustion.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { durationText, entityDisplayName, formatTimeOfDay, percentText } from '../../model/text.ts';
import type { ActiveForecast } from '../../views/breaks-next/active.ts';
import { seriesRowId } from '../../views/breaks-next/rows.ts';
import { failureSparkline } from '../../views/breaks-next/sparkline.ts';
import { bandText, nothingBreaksText, probabilityText } from '../../views/breaks-next/text.ts';
import type { UpcomingFailure } from '../../views/breaks-next/types.ts';
import { forecastsView, otherForecasts } from '../../views/forecasts.ts';
import { compactMetricValueText } from '../../views/format-amounts.ts';
import { metricLabel } from '../../views/metric-label.ts';
import { headingLine } from './bars.ts';
import { forecastChartLines } from './chart.ts';
import { type Glyphs, sparkline, type TuiDisplayOptions } from './glyphs.ts';
import { type FilteredSortedPanel, panelLines } from './panel-lines.ts';
import { type PanelRow, type TuiPanel, tableCell } from './table.ts';
import { clipLine, type ScreenLine, screenLine, styledSpan } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import type { UiState } from './ui-state.ts';

const sparklineWidth = 24;

/** The forecast screen's panels: what breaks next, and the other series that are forecast. */
export function forecastPanels(snapshot: UiSnapshot, glyphs: Glyphs): TuiPanel[] {
  const view = forecastsView(snapshot.knowledge, snapshot);
  const others = otherForecasts(view);
  const notWatched = snapshot.status?.notWatched?.map(({ text }) => text) ?? [];
  return [
    breaksNextPanel(view.breaksNext, glyphs, snapshot.status?.predictionHorizonMs),
    ...(others.length > 0 ? [seriesPanel(others, snapshot, glyphs)] : []),
    ...(notWatched.length > 0 ? [notWatchedPanel(notWatched)] : []),
  ];
}

const stageStyles = { full: 'bad', page: 'bad', notify: 'warn', listed: 'plain' } as const;

function shortTimeLeft(row: UpcomingFailure): string {
  if (row.hasNoLimit) return t`no limit`;
  if (row.inMs === 0) return row.stage === 'full' ? t`now` : t`imminent`;
  return `${row.isUpperBound ? '< ' : ''}${formatTimeLeft(row.inMs)}`;
}

function breaksNextPanel(failures: readonly UpcomingFailure[], glyphs: Glyphs, horizonMs?: number): TuiPanel {
  return {
    key: 'breaks-next',
    title: t`WHAT BREAKS NEXT (${failures.length})`,
    note: t`the soonest on top`,
    columns: [
      { title: phrase('WHEN'), width: 9, priority: 0 },
      { title: phrase('WHAT'), width: 40, grow: true, priority: 0, cutAt: 'middle' },
      { title: phrase('80% BAND'), width: 16, priority: 1 },
      { title: phrase('CHANCE'), width: 6, align: 'right', priority: 2 },
      { title: phrase('INCIDENT'), width: 8, priority: 3 },
      { title: phrase('TREND'), width: 21, priority: 4, isGraphic: true },
    ],
    rows: failures.map((row) => ({
      id: row.id,
      about: entityDisplayName(row.entity),
      opens: row.incidentId === null ? null : { screen: 'incident', id: row.incidentId },
      detail: [row.reasons.join('; '), t`To do: ${row.advice}`].filter(Boolean),
      cells: [
        tableCell(shortTimeLeft(row), stageStyles[row.stage], row.inMs),
        tableCell(row.title),
        tableCell(bandText(row) ?? ''),
        tableCell(probabilityText(row) ?? '', 'plain', row.probability ?? 0),
        tableCell(row.incidentId ?? ''),
        tableCell(row.chart === null ? '' : failureSparkline(row.chart, glyphs.ramp), 'dim'),
      ],
    })),
    empty: nothingBreaksText(horizonMs),
    rowsMin: 6,
    share: 3,
  };
}

function notWatchedPanel(texts: readonly string[]): TuiPanel {
  return {
    key: 'not-watched',
    title: t`NOT WATCHED`,
    note: t`these can run out without a warning`,
    columns: [{ title: phrase('WHAT'), width: 40, grow: true, priority: 0 }],
    rows: texts.map((text) => ({ id: text, about: text, opens: null, detail: [text], cells: [tableCell(text)] })),
    empty: '',
    share: 1,
  };
}

function seriesPanel(forecasts: readonly ActiveForecast[], snapshot: UiSnapshot, glyphs: Glyphs): TuiPanel {
  return {
    key: 'forecasts',
    title: t`OTHER SERIES (${forecasts.length})`,
    note: t`forecast 1 h ahead`,
    columns: [
      { title: phrase('ENTITY'), width: 12, grow: true, priority: 0, cutAt: 'middle' },
      { title: phrase('METRIC'), width: 12, grow: true, priority: 0 },
      { title: phrase('NOW'), width: 9, align: 'right', priority: 1 },
      { title: phrase('EXPECTED'), width: sparklineWidth, priority: 3, isGraphic: true },
      { title: phrase('PAST ERR'), width: 8, align: 'right', priority: 2 },
    ],
    rows: forecasts.map((forecast) => seriesRow(forecast, snapshot, glyphs)),
    empty: '',
    share: 1,
  };
}

function seriesRow(forecast: ActiveForecast, { nowMs }: UiSnapshot, glyphs: Glyphs): PanelRow {
  const { entity, metric, unit, limit, pastErrorRatio: error } = forecast;
  const path = fromNow(forecast, nowMs);
  return {
    id: seriesRowId(entity, metric),
    about: entityDisplayName(entity),
    opens: null,
    cells: [
      tableCell(entityDisplayName(entity)),
      tableCell(metric),
      tableCell(compactMetricValueText(path[0] ?? 0, unit), 'plain', path[0] ?? 0),
      tableCell(sparkline(sampled(path, sparklineWidth), glyphs, limit?.value), 'dim'),
      tableCell(error === null ? t`none yet` : percentText(error), error === null ? 'dim' : 'plain', error ?? 1),
    ],
  };
}

/** The forecast's median values from `nowMs` onward. */
function fromNow({ q50, atMs, stepMs }: ActiveForecast, nowMs: number): readonly number[] {
  return q50.slice(Math.min(q50.length - 1, Math.max(0, Math.floor((nowMs - atMs) / stepMs))));
}

/** Resamples a series to exactly `count` evenly spaced values. */
function sampled(values: readonly number[], count: number): number[] {
  if (values.length === 0) return [];
  return Array.from({ length: count }, (_, index) => values[Math.floor((index * values.length) / count)]!);
}

/** Renders the forecast screen: the lists, with a chart of the selected row below. */
export function forecastScreenLines(
  panels: readonly FilteredSortedPanel[],
  snapshot: UiSnapshot,
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const list = panels.find(({ isFocused }) => isFocused);
  const { forecasts } = forecastsView(snapshot.knowledge, snapshot);
  const chosen = forecasts.find(({ entity, metric }) => seriesRowId(entity, metric) === list?.selected);
  if (chosen === undefined) return panelLines(panels, ui, height, view);
  if (view.isPlain) {
    // The row of a resource says all that its chart shows.
    const description = chosen.exhaustion ? [] : describeForecast(chosen, snapshot.nowMs);
    return [...panelLines(panels, ui, Math.max(3, height - description.length), view), ...description];
  }
  const lists = panelLines(panels, ui, height - Math.floor(height * 0.45), view);
  return [...lists, ...chartSection(chosen, height - lists.length, view)];
}

function chartSection(forecast: ActiveForecast, height: number, view: TuiDisplayOptions): ScreenLine[] {
  const title = `${entityDisplayName(forecast.entity)} ${metricLabel(forecast.metric)}`;
  const made = formatTimeOfDay(forecast.atMs);
  const note = forecast.exhaustion ? t`made ${made}` : t`${forecast.model}, made ${made}, ${errorText(forecast)}`;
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

function errorText({ pastErrorRatio, pastCoverageRatio }: ActiveForecast): string {
  if (pastErrorRatio === null) return t`forecast error not known yet`;
  const error = percentText(pastErrorRatio);
  if (pastCoverageRatio === null) return t`past error ${error}`;
  return t`past error ${error}, ${percentText(pastCoverageRatio)} of values fell inside the band`;
}

/** Describes the chart in text, for screen readers. */
function describeForecast(forecast: ActiveForecast, nowMs: number): ScreenLine[] {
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
