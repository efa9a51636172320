import { t } from '../../model/messages/language.ts';
import { formatLocalDateTime, formatTimeOfDay } from '../../model/text.ts';
import { dayMs } from '../../model/time.ts';
import type { ActiveForecast } from '../../views/breaks-next/active.ts';
import { compactMetricValueText } from '../../views/format-amounts.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { fitToWidth, type ScreenLine, type SpanStyle, screenLine, styledSpan, type TextSpan } from './text.ts';

interface Point {
  readonly atMs: number;
  readonly value: number;
}

const labelWidth = 10;
const margin = 2;

/**
 * Draws a forecast as a text chart with its history, median, band and limit.
 * @param history the levels at the times of earlier forecasts, oldest first
 * @param height number of rows, including the axis
 */
export function forecastChartLines(
  forecast: ActiveForecast,
  history: readonly Point[],
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const plotRows = Math.max(3, height - 1);
  const plotColumns = Math.max(10, view.columns - labelWidth - margin - 2);
  const scale = scaleOf(forecast, history, plotRows, plotColumns);
  const grid = emptyGrid(plotRows, plotColumns);
  drawFuture(grid, forecast, scale, view);
  drawHistory(grid, history, scale, view);
  const rows = grid.map((cells, index) => {
    const value = scale.top - (index / Math.max(1, plotRows - 1)) * (scale.top - scale.bottom);
    const label = index % 3 === 0 || index === plotRows - 1 ? compactMetricValueText(value, forecast.unit) : '';
    return screenLine(
      styledSpan(`${fitToWidth(label, labelWidth, 'right')} ${view.glyphs.verticalRule}`, 'dim'),
      ...joinCells(cells),
    );
  });
  return [...rows, axisLine(forecast, scale, plotColumns, view)];
}

interface Scale {
  readonly top: number;
  readonly bottom: number;
  readonly fromMs: number;
  readonly toMs: number;
  rowOf(value: number): number;
  columnOf(atMs: number): number;
}

function scaleOf(forecast: ActiveForecast, history: readonly Point[], rows: number, columns: number): Scale {
  const { q10, q90, atMs, stepMs, q50, limit, exhaustion } = forecast;
  const toMs = atMs + Math.max(1, stepMs * q50.length);
  // A third of the forecast horizon is enough to see a trend. The history of a resource is the reason for its forecast.
  const fromMs = Math.max(history[0]?.atMs ?? atMs, exhaustion ? 0 : atMs - (toMs - atMs) / 3);
  const shown = history.filter((point) => point.atMs >= fromMs).map((point) => point.value);
  // Usage cannot go beyond its limit.
  const reachable = (value: number) => !exhaustion || (value >= 0 && (!limit?.value || value <= limit.value));
  const values = [...[...q10, ...q90].filter(reachable), ...shown, ...(limit === null ? [] : [limit.value])];
  const high = Math.max(...values);
  const low = Math.min(...values);
  const padding = (high - low || Math.abs(high) || 1) * 0.05;
  const [top, bottom] = [high + padding, low >= 0 ? Math.max(0, low - padding) : low - padding];
  const clampTo = (value: number, max: number) => Math.max(0, Math.min(max, Math.round(value)));
  return {
    top,
    bottom,
    fromMs,
    toMs,
    rowOf: (value) => clampTo(((top - value) / (top - bottom)) * (rows - 1), rows - 1),
    columnOf: (at) => clampTo(((at - fromMs) / (toMs - fromMs)) * (columns - 1), columns - 1),
  };
}

type Grid = TextSpan[][];

function emptyGrid(rows: number, columns: number): Grid {
  return Array.from({ length: rows }, () => Array.from({ length: columns }, () => styledSpan(' ')));
}

function put(grid: Grid, rowAt: number, columnAt: number, text: string, style: SpanStyle): void {
  grid[rowAt]![columnAt] = styledSpan(text, style);
}

function drawFuture(
  grid: Grid,
  { q10, q50, q90, atMs, stepMs, limit }: ActiveForecast,
  scale: Scale,
  { glyphs }: TuiDisplayOptions,
): void {
  const columns = grid[0]!.length;
  if (limit !== null) {
    for (let column = 0; column < columns; column += 1)
      put(grid, scale.rowOf(limit.value), column, glyphs.limit, 'bad');
  }
  for (let column = scale.columnOf(atMs); column < columns && q50.length > 0; column += 1) {
    const at = scale.fromMs + (column / (columns - 1)) * (scale.toMs - scale.fromMs);
    const step = Math.max(0, Math.min(q50.length - 1, Math.round((at - atMs) / stepMs) - 1));
    if ((q10[step] ?? 0) > scale.top || (q90[step] ?? 0) < scale.bottom) continue;
    for (let rowAt = scale.rowOf(q90[step]!); rowAt <= scale.rowOf(q10[step]!); rowAt += 1) {
      put(grid, rowAt, column, glyphs.band, 'dim');
    }
    const expected = q50[step] ?? 0;
    if (expected <= scale.top && expected >= scale.bottom)
      put(grid, scale.rowOf(expected), column, glyphs.expected, 'accent');
  }
}

function drawHistory(grid: Grid, history: readonly Point[], scale: Scale, { glyphs }: TuiDisplayOptions): void {
  for (const { atMs, value } of history) {
    if (atMs >= scale.fromMs) put(grid, scale.rowOf(value), scale.columnOf(atMs), glyphs.measured, 'strong');
  }
}

/** Merges adjacent cells of the same style, to keep the number of spans small. */
export function joinCells(cells: readonly TextSpan[]): TextSpan[] {
  const joined: TextSpan[] = [];
  for (const { text, style } of cells) {
    const last = joined.at(-1);
    if (last?.style === style) joined[joined.length - 1] = styledSpan(last.text + text, style);
    else joined.push(styledSpan(text, style));
  }
  return joined;
}

function axisLine({ atMs }: ActiveForecast, scale: Scale, columns: number, view: TuiDisplayOptions): ScreenLine {
  const isLong = scale.toMs - scale.fromMs > 2 * dayMs;
  const minute = (ms: number) => (isLong ? formatLocalDateTime(ms).slice(5, 10) : formatTimeOfDay(ms).slice(0, 5));
  const madeAt = Math.min(scale.columnOf(atMs), columns - 'made hh:mm  hh:mm'.length);
  const before = (madeAt > 'hh:mm '.length ? minute(scale.fromMs) : '').padEnd(madeAt);
  const marks = fitToWidth(before + t`made ${minute(atMs)}`, columns - 'hh:mm'.length) + minute(scale.toMs);
  return screenLine(styledSpan(`${' '.repeat(labelWidth)} ${view.glyphs.verticalRule}${marks}`, 'dim'));
}
