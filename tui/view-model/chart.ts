import type { Forecast } from '../../model/forecast.ts';
import { t } from '../../model/messages/language.ts';
import { formatTimeOfDay } from '../../model/text.ts';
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
  forecast: Forecast,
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

function scaleOf(forecast: Forecast, history: readonly Point[], rows: number, columns: number): Scale {
  const { q10, q90, atMs, stepMs, q50, limit } = forecast;
  const toMs = atMs + stepMs * q50.length;
  // Show history for a third of the forecast horizon, which is enough to see the trend.
  const fromMs = Math.max(history[0]?.atMs ?? atMs, atMs - (toMs - atMs) / 3);
  const shown = history.filter((point) => point.atMs >= fromMs).map((point) => point.value);
  const values = [...q10, ...q90, ...shown, ...(limit === null ? [] : [limit.value])];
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
  { q10, q50, q90, atMs, stepMs, limit }: Forecast,
  scale: Scale,
  { glyphs }: TuiDisplayOptions,
): void {
  const columns = grid[0]!.length;
  if (limit !== null) {
    for (let column = 0; column < columns; column += 1)
      put(grid, scale.rowOf(limit.value), column, glyphs.limit, 'bad');
  }
  for (let column = scale.columnOf(atMs); column < columns; column += 1) {
    const at = scale.fromMs + (column / (columns - 1)) * (scale.toMs - scale.fromMs);
    const step = Math.max(0, Math.min(q50.length - 1, Math.round((at - atMs) / stepMs) - 1));
    for (let rowAt = scale.rowOf(q90[step]!); rowAt <= scale.rowOf(q10[step]!); rowAt += 1) {
      put(grid, rowAt, column, glyphs.band, 'dim');
    }
    put(grid, scale.rowOf(q50[step]!), column, glyphs.expected, 'accent');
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

function axisLine({ atMs }: Forecast, scale: Scale, columns: number, view: TuiDisplayOptions): ScreenLine {
  const minute = (ms: number) => formatTimeOfDay(ms).slice(0, 5);
  const madeAt = scale.columnOf(atMs);
  const before = (madeAt > 'hh:mm '.length ? minute(scale.fromMs) : '').padEnd(madeAt);
  const marks = fitToWidth(before + t`made ${minute(atMs)}`, columns - 'hh:mm'.length) + minute(scale.toMs);
  return screenLine(styledSpan(`${' '.repeat(labelWidth)} ${view.glyphs.verticalRule}${marks}`, 'dim'));
}
