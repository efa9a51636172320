import { resolve } from 'node:path';
import asciichart from 'asciichart';
import { writePrivateFile } from '../../../config/private-file.ts';
import { t } from '../../../model/messages/language.ts';
import { isoTime } from '../../../model/text.ts';
import { numberTicks, timeTicks } from '../../../views/html/axis.ts';
import { type Html, html } from '../../../views/html/html.ts';
import { renderHtmlReport } from '../../../views/html/html-report.ts';
import { lineChartSvg } from '../../../views/html/line-chart.ts';
import { type CliIo, type CliOptions, textOption } from '../../io.ts';

/** A range of rows, inclusive at both ends. */
export interface RowSpan {
  readonly firstRow: number;
  readonly lastRow: number;
}

/** Timestamps and marked ranges that a chart shows with its values. */
export interface ChartAnnotations {
  /** Unix ms per row; null if the rows have no timestamps. */
  readonly atMs: readonly number[] | null;
  /** Row ranges marked as anomalous. */
  readonly spans: readonly RowSpan[];
}

const noAnnotations: ChartAnnotations = { atMs: null, spans: [] };
/** Maximum number of chart columns. With its axis labels, the chart then fits a 100-column terminal. */
const chartColumns = 80;

/**
 * Draws a line chart of at most 80 columns, with anomaly marks and times below. A column shows the mean of the rows
 * that it covers. If some of those rows are anomalous, it shows the most extreme of them instead.
 */
export function terminalChart(values: readonly number[], notes: ChartAnnotations = noAnnotations): string {
  const width = Math.max(1, Math.ceil(values.length / chartColumns));
  const columns = columnsOf(values, width, notes.spans);
  if (columns.length < 2) return '';
  const plot = asciichart.plot(flattened(columns.map(({ value }) => value)), { height: 8 });
  const margin = plot.split('\n')[0]!.search(/[┤┼]/) + 1;
  const marks = columns.map(({ isMarked }) => (isMarked ? '^' : ' ')).join('');
  const lines = [plot, ...(marks.trim() === '' ? [] : [`${' '.repeat(margin)}${marks.trimEnd()}`])];
  return [...lines, ...timesLine(notes.atMs, margin, columns.length)].join('\n');
}

/**
 * Makes a series constant if its values differ only by rounding error. asciichart would loop forever on such a series.
 */
function flattened(values: readonly number[]): number[] {
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const isFlat = !(high - low > 1e-9 * Math.max(Math.abs(low), Math.abs(high)));
  return values.map((value) => (isFlat ? values[0]! : value));
}

function columnsOf(values: readonly number[], width: number, spans: readonly RowSpan[]) {
  const columns: { value: number; isMarked: boolean }[] = [];
  for (let first = 0; first < values.length; first += width) {
    const rows = values.slice(first, first + width);
    const known = rows.filter(Number.isFinite);
    if (known.length === 0) continue;
    const mean = known.reduce((sum, value) => sum + value / known.length, 0);
    const near = spans.filter(({ firstRow, lastRow }) => firstRow < first + width && lastRow >= first);
    const anomalous = rows.filter(
      (value, i) => Number.isFinite(value) && near.some((span) => isWithin(span, first + i)),
    );
    const farthest = anomalous.reduce(
      (far, value) => (Math.abs(value - mean) > Math.abs(far - mean) ? value : far),
      mean,
    );
    columns.push({ value: farthest, isMarked: anomalous.length > 0 });
  }
  return columns;
}

function isWithin({ firstRow, lastRow }: RowSpan, row: number): boolean {
  return row >= firstRow && row <= lastRow;
}

/** Largest absolute timestamp that a `Date` supports, in ms. */
const dateMaxMs = 8.64e15;

/** Formats as `2026-03-07T10:00:00Z`, or as a plain number if outside the range of `Date`. */
export function formatTimestamp(atMs: number): string {
  return Math.abs(atMs) <= dateMaxMs ? isoTime(atMs) : `${atMs} ms`;
}

function timesLine(atMs: readonly number[] | null, margin: number, columns: number): string[] {
  if (atMs === null || atMs.length === 0) return [];
  const [from, to] = [formatTimestamp(atMs[0]!), formatTimestamp(atMs.at(-1)!)];
  return [`${' '.repeat(margin)}${from} ${to.padStart(columns - from.length - 1)}`];
}

export interface BacktestChart extends Partial<ChartAnnotations> {
  readonly title: string;
  readonly values: readonly number[];
  /** Forecast for the rows after the last one. */
  readonly next?: {
    readonly mean: readonly number[];
    readonly q10: readonly number[];
    readonly q90: readonly number[];
  };
}

/** Renders a heading and a line chart with the anomalies marked and the forecast band. */
export function backtestChartHtml({ title, values, atMs = null, spans = [], next }: BacktestChart): Html {
  const isTimed = atMs?.every((at) => Math.abs(at) <= dateMaxMs) === true;
  const at = isTimed ? timeOfRow(atMs) : (row: number) => row + 1;
  const [from, to] = [at(0), at(values.length + (next?.mean.length ?? 0) - 1)];
  const chart = lineChartSvg({
    description: t`${values.length} values${spans.length === 0 ? '' : t`, anomalous in ${spans.length} intervals`}`,
    unit: '{}',
    from,
    to,
    ticks: isTimed ? timeTicks(from, to) : numberTicks(from, to),
    measured: values.map((value, row) => [at(row), value]),
    anomalies: spans.map(({ firstRow, lastRow }) => [at(firstRow), at(lastRow + 1)]),
    ahead: (next?.mean ?? []).map((middle, i) => {
      return { at: at(values.length + i), low: next!.q10[i]!, middle, high: next!.q90[i]! };
    }),
  });
  const axis = isTimed ? t`${formatTimestamp(from)} to ${formatTimestamp(to)}` : t`by row`;
  return html`<h2>${title}</h2><figure>${chart}<figcaption>${axis}</figcaption></figure>`;
}

/** Maps a row to its timestamp, extrapolating at the mean interval after the last row. */
function timeOfRow(atMs: readonly number[]): (row: number) => number {
  const last = atMs.length - 1;
  const stepMs = last > 0 ? (atMs[last]! - atMs[0]!) / last : 1;
  return (row) => atMs[row] ?? atMs[last]! + stepMs * (row - last);
}

/** Writes the HTML report if `--report` is given. */
export function writeBacktestReport(
  io: CliIo,
  options: CliOptions,
  title: string,
  sections: () => readonly Html[],
): void {
  const out = textOption(options, 'report');
  if (out === null) return;
  writePrivateFile(
    resolve(io.workDir, out),
    renderHtmlReport({ crumbs: ['homeostat backtest'], answer: title, body: sections() }),
  );
  io.log(t`report: ${out}`);
}
