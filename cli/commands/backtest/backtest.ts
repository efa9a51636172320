import {
  type AnomalyBacktestResult,
  backtestAnomalyDetection,
  backtestForecast,
  backtestLogs,
  type ForecastBacktest,
} from '../../../agent/analyze/backtest/backtest.ts';
import { createLogEventStartDetector } from '../../../collectors/stack-traces.ts';
import type { FileSeries } from '../../../config/files/series.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { LogRedactor } from '../../../model/secrets/log-redactor.ts';
import { escapeForDisplay, percentText } from '../../../model/text.ts';
import { type Html, html } from '../../../views/html/html.ts';
import { htmlTable } from '../../../views/html/html-report.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, textOption } from '../../io.ts';
import { tableText } from '../../table.ts';
import { backtestChartHtml, formatTimestamp, terminalChart, writeBacktestReport } from './backtest-report.ts';
import { readLogFileLines } from './data-file.ts';
import { fillSeriesGaps, readSeriesFile, seriesStepMs } from './series-file.ts';

interface Detected extends AnomalyBacktestResult {
  readonly series: FileSeries;
}

/**
 * `homeostat backtest detect`. Exit code 8 if an anomaly was found; 0 if none was, or if the detector cannot judge the
 * data.
 */
export async function backtestDetectCommand(io: CliIo, files: readonly string[], options: CliOptions): Promise<number> {
  const results = files.map((file): Detected => {
    const series = readSeriesFile(io, file, options);
    return { series, ...backtestAnomalyDetection(series.values, series.atMs) };
  });
  const data = results.map(({ series, episodes, abstained, limits }) => {
    const timed = episodes.map((one) => ({ since: formatTimestamp(series.atMs[one.firstRow]!), ...one }));
    return { ...described(series), notes: [...series.notes, ...limits], abstained, episodes: timed };
  });
  printResult(io, { results: data }, () => results.map(detectText).join('\n\n'));
  writeBacktestReport(io, options, t`Back-test of detection`, () => results.map(detectSection));
  return results.some(({ episodes }) => episodes.length > 0) ? exitCodes.findings : exitCodes.done;
}

function described({ file, column, values }: FileSeries) {
  return { file, column, rows: values.length };
}

const episodeHead = [phrase('SINCE'), phrase('ROWS'), phrase('WHAT')];

function episodeRows({ series, episodes }: Detected): string[][] {
  return episodes.map(({ firstRow, lastRow, explanation }) => {
    const rows = firstRow === lastRow ? `${firstRow + 1}` : `${firstRow + 1}-${lastRow + 1}`;
    return [formatTimestamp(series.atMs[firstRow]!), rows, explanation];
  });
}

function titleOf({ file, column, values }: FileSeries): string {
  return t`${file}${column === null ? '' : `, ${escapeForDisplay(column, 60)}`}: ${values.length} rows`;
}

/** The message to show instead of the anomaly table, or null if there are anomalies. */
function verdictOf({ episodes, abstained }: Detected): string | null {
  if (abstained !== null) return t`abstains: ${abstained}`;
  return episodes.length === 0 ? t`no anomalies` : null;
}

function detectText(result: Detected): string {
  const { series, episodes, limits } = result;
  const verdict = verdictOf(result) ?? tableText(episodeHead, episodeRows(result));
  const notes = [...series.notes, ...limits].map((note) => t`note: ${escapeForDisplay(note)}`);
  const shown = terminalChart(series.values, { atMs: series.atMs, spans: episodes });
  return [titleOf(series), ...notes, shown, verdict].filter((text) => text !== '').join('\n');
}

function detectSection(result: Detected): Html {
  const { series, episodes, limits } = result;
  const { values, atMs, notes } = series;
  const verdict = verdictOf(result);
  return html`${backtestChartHtml({ title: titleOf(series), values, atMs, spans: episodes })}
${paragraphs([...notes, ...limits])}
${verdict === null ? htmlTable(episodeHead.map(translated), episodeRows(result)) : paragraphs([verdict])}`;
}

function paragraphs(texts: readonly string[]): Html[] {
  return texts.map((text) => html`<p>${text}</p>`);
}

interface Forecasted {
  readonly series: FileSeries;
  readonly season: number;
  readonly result: ForecastBacktest | null;
}

/** `homeostat backtest forecast`. Exit code 8 if a series is too short or too constant to evaluate. */
export async function backtestForecastCommand(
  io: CliIo,
  files: readonly string[],
  options: CliOptions,
): Promise<number> {
  const results = files.map((file): Forecasted => {
    const series = fillSeriesGaps(readSeriesFile(io, file, options));
    const season = seasonOf(series, options);
    return { series, season, result: backtestForecast(series.values, season) };
  });
  const data = results.map(({ series, season, result }) => {
    return { ...described(series), notes: series.notes, season, result };
  });
  printResult(io, { results: data }, () => results.map(forecastText).join('\n\n'));
  writeBacktestReport(io, options, t`Back-test of forecasts`, () => results.map(forecastSection));
  return results.some(({ result }) => result === null) ? exitCodes.findings : exitCodes.done;
}

function forecastText(forecasted: Forecasted): string {
  const { series, result } = forecasted;
  const notes = series.notes.map((note) => t`note: ${escapeForDisplay(note)}`);
  const head = [titleOf(series), ...notes, ...sentencesOf(forecasted)];
  if (result === null) return head.join('\n');
  const atMs = result.next.mean.map((_, i) => nextAtMs(series, i));
  return [...head, t`the next season:`, terminalChart(result.next.mean, { atMs, spans: [] })].join('\n');
}

function sentencesOf({ series, season, result }: Forecasted): string[] {
  if (result === null) {
    return [
      t`no forecast: it needs three seasons of ${season} rows with varying values, and the file has ${series.values.length} rows`,
    ];
  }
  const { errorRatio, coverageRatio, origins, next, families } = result;
  const served = kindsOf(families).map(([kind, weight]) => `${kind} ${percentText(weight)}`);
  const peak = next.mean.reduce((most, value, i) => (value > next.mean[most]! ? i : most), 0);
  const band = t`${shown(next.q10[peak]!)} to ${shown(next.q90[peak]!)}`;
  return [
    t`error ${errorRatio.toFixed(2)} relative to a seasonal naive forecast, 80 % band coverage ${percentText(coverageRatio)}, over ${origins} forecast origins`,
    t`weights by past errors: ${served.join(', ')}`,
    t`forecast peak: ${shown(next.mean[peak]!)} (80 % band ${band}) at ${formatTimestamp(nextAtMs(series, peak))}`,
  ];
}

/**
 * Returns the five forecast model types with the largest total weight. A model's type is the part of its name before
 * the first dash.
 */
function kindsOf(families: ForecastBacktest['families']): [string, number][] {
  const weights = new Map<string, number>();
  for (const { family, weight } of families) {
    const kind = family.split('-')[0]!;
    weights.set(kind, (weights.get(kind) ?? 0) + weight);
  }
  return [...weights].sort(([, a], [, b]) => b - a).slice(0, 5);
}

const shown = (value: number) => String(Number(value.toPrecision(3)));

function nextAtMs(series: FileSeries, step: number): number {
  return series.atMs.at(-1)! + (step + 1) * seriesStepMs(series);
}

/** Number of past seasons (repeating periods, by default days) that the chart shows before the forecast. */
const seasonsShown = 4;

function forecastSection(forecasted: Forecasted): Html {
  const { series, season, result } = forecasted;
  const [values, atMs] = [series.values, series.atMs].map((all) => all.slice(-seasonsShown * season)) as [
    number[],
    number[],
  ];
  const chart = { title: titleOf(series), values, atMs };
  const drawn = backtestChartHtml(result === null ? chart : { ...chart, next: result.next });
  return html`${drawn}${paragraphs([...series.notes, ...sentencesOf(forecasted)])}`;
}

/**
 * Number of rows in one season, the period at which the series repeats. Comes from `--season`; the default is one day's
 * rows.
 */
function seasonOf(series: FileSeries, options: CliOptions): number {
  const given = textOption(options, 'season');
  const season = given === null ? Math.round(86_400_000 / seriesStepMs(series)) : Number(given);
  if (Number.isInteger(season) && season >= 2) return season;
  const hint = t`set the number of rows per season, such as --season 288`;
  throw new CliError(exitCodes.usage, { code: 'SEASON_UNKNOWN', message: t`has no season`, where: series.file, hint });
}

/** Maximum number of log templates printed to the terminal. */
const templatesShown = 100;

/** Redacts the lines and joins multi-line events such as stack traces, as the agent does. */
function eventsOf(lines: readonly string[]): string[] {
  const starts = createLogEventStartDetector();
  const events: string[] = [];
  const redactor = new LogRedactor();
  for (const line of lines) {
    const text = redactor.redact('file', line);
    events.push(starts(line) ? text : `${events.pop()}\n${text}`);
  }
  return events;
}

export async function backtestLogsCommand(io: CliIo, files: readonly string[], options: CliOptions): Promise<number> {
  const results = files.map((file) => ({
    file,
    templates: backtestLogs(eventsOf(readLogFileLines(io, file, options))),
  }));
  const rowsOf = (templates: (typeof results)[number]['templates']) =>
    templates.map(({ lines, template }): [number, string] => [lines, escapeForDisplay(template, 400)]);
  printResult(io, { results }, () =>
    results
      .map(({ file, templates }) => {
        const lines = templates.reduce((sum, each) => sum + each.lines, 0);
        const rest = templates.length - templatesShown;
        const more = rest > 0 ? [t`... and ${rest} rarer ones; --report or -o json has them all`] : [];
        const table = tableText([phrase('LINES'), phrase('TEMPLATE')], rowsOf(templates.slice(0, templatesShown)));
        return [t`${file}: ${lines} lines, ${templates.length} templates`, table, ...more].join('\n');
      })
      .join('\n\n'),
  );
  writeBacktestReport(io, options, t`Log templates`, () =>
    results.map(
      ({ file, templates }) => html`<h2>${file}</h2>${htmlTable([t`lines`, t`template`], rowsOf(templates))}`,
    ),
  );
  return exitCodes.done;
}
