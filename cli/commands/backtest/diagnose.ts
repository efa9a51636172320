import {
  type BacktestDiagnosis,
  backtestDiagnose,
  type SuspectService,
} from '../../../agent/analyze/backtest/diagnose.ts';
import { parseInstant } from '../../../config/files/time-column.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { type Html, html } from '../../../views/html/html.ts';
import { htmlTable } from '../../../views/html/html-report.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, textOption, usageError } from '../../io.ts';
import { tableText } from '../../table.ts';
import {
  backtestChartHtml,
  type ChartAnnotations,
  formatTimestamp,
  terminalChart,
  writeBacktestReport,
} from './backtest-report.ts';
import { tableSourceFromOptions } from './data-file.ts';
import { readCallGraphFile, readServiceMetricsFile, type ServiceMetricsFile } from './services-file.ts';

interface Result {
  readonly file: string;
  readonly read: ServiceMetricsFile;
  readonly startRow: number;
  readonly diagnosis: BacktestDiagnosis;
}

/** `homeostat backtest diagnose`. Exit code 8 if a service is suspected as the root cause, 0 if none is. */
export async function backtestDiagnoseCommand(
  io: CliIo,
  files: readonly string[],
  options: CliOptions,
): Promise<number> {
  const graphFile = textOption(options, 'graph');
  const calls = graphFile === null ? null : readCallGraphFile(io, graphFile, options);
  const alerting = textOption(options, 'alert');
  if (alerting !== null && calls === null) {
    const hint = t`add --graph with the call graph; --alert limits the suspects to the dependencies of that service`;
    throw usageError('--alert', t`needs --graph`, hint);
  }
  const results = files.map((file): Result => {
    const read = readServiceMetricsFile(io, file, options);
    if (alerting !== null && !read.services.has(alerting)) throw unknownAlert(alerting, file, read);
    const startRow = startRowOf(read, file, options);
    const { services, atMs } = read;
    return {
      file,
      read,
      startRow,
      diagnosis: backtestDiagnose({ services, rows: atMs.length, startRow, calls, alerting }),
    };
  });
  const data = results.map(({ file, read, startRow, diagnosis }) => {
    return {
      file,
      incidentAt: formatTimestamp(read.atMs[startRow]!),
      skippedRows: read.skippedRows,
      notes: read.notes,
      ...diagnosis,
    };
  });
  printResult(io, { results: data }, () => results.map(diagnosisText).join('\n\n'));
  writeBacktestReport(io, options, t`Root cause back-test`, () => results.map(sectionOf));
  return results.some(({ diagnosis }) => diagnosis.suspects.length > 0) ? exitCodes.findings : exitCodes.done;
}

function unknownAlert(alerting: string, file: string, { services }: ServiceMetricsFile) {
  const some = [...services.keys()].slice(0, 10).join(', ');
  return usageError('--alert', t`${file} has no service ${alerting}`, t`one of: ${some}`);
}

/**
 * The incident's first row. `--at` is a 1-based row number or a time; the default is the start of the last 10 % of
 * rows.
 */
function startRowOf({ atMs }: ServiceMetricsFile, file: string, options: CliOptions): number {
  const given = textOption(options, 'at');
  if (given === null) return atMs.length - Math.ceil(atMs.length / 10);
  const row = Number(given);
  if (Number.isInteger(row) && row >= 1 && row <= atMs.length) return row - 1;
  const startMs = parseInstant(given, tableSourceFromOptions(file, options).dateOrder);
  const found = atMs.findIndex((instantMs) => instantMs >= startMs);
  if (found >= 0) return found;
  const hint = t`a row from 1 to ${atMs.length}, or a time up to ${formatTimestamp(atMs.at(-1)!)}`;
  throw usageError('--at', t`"${given}" is not a row or time of ${file}`, hint);
}

const head = [
  phrase('SUSPECT'),
  phrase('WEIGHT'),
  phrase('METRIC'),
  phrase('BASELINE'),
  phrase('IN THE INCIDENT'),
  phrase('TIMES BASELINE'),
];
const suspectsShown = 10;

function rowsOf(suspects: readonly SuspectService[]): string[][] {
  return suspects
    .slice(0, suspectsShown)
    .flatMap(({ service, weightNats, evidence }) =>
      evidence.map(({ metric, usualMedian, incidentMedian, timesUsual }, index) => [
        index === 0 ? escapeForDisplay(service, 40) : '',
        index === 0 ? weightNats.toFixed(1) : '',
        escapeForDisplay(metric, 40),
        usualMedian.toPrecision(4),
        incidentMedian.toPrecision(4),
        timesUsual.toFixed(1),
      ]),
    );
}

function diagnosisText({ file, read, startRow, diagnosis }: Result): string {
  const unread = read.skippedRows === 0 ? '' : t`; ${read.skippedRows} unreadable rows are left out`;
  const settle = diagnosis.wouldSettle.map((what) => t`to narrow it down, add: ${what}`);
  const heading = t`${file}: ${read.services.size} services, incident from row ${startRow + 1} (${formatTimestamp(read.atMs[startRow]!)})${unread}`;
  const title = [heading, ...read.notes.map((note) => t`note: ${escapeForDisplay(note)}`)].join('\n');
  if (diagnosis.abstained !== null) {
    const rows = rowsOf(diagnosis.weakSuspects);
    const weak = rows.length === 0 ? [] : [t`suspects, none of them confirmed:`, tableText(head, rows)];
    return [title, t`abstains: ${diagnosis.abstained}`, ...weak, ...settle].join('\n');
  }
  const { name, values } = strongestSeries(read, diagnosis.suspects[0]!);
  return [
    title,
    escapeForDisplay(name),
    terminalChart(values, incidentOf({ read, startRow })),
    tableText(head, rowsOf(diagnosis.suspects)),
    ...settle,
  ].join('\n');
}

/** Returns the metric series that points most strongly to the suspected service. */
function strongestSeries({ services }: ServiceMetricsFile, { service, evidence }: SuspectService) {
  const { metric } = evidence.reduce((a, b) => (b.harmShareRatio > a.harmShareRatio ? b : a));
  return { name: `${service}.${metric}`, values: services.get(service)!.get(metric)! };
}

/** The rows of the incident, which the charts mark. */
function incidentOf({ read, startRow }: Pick<Result, 'read' | 'startRow'>): ChartAnnotations {
  return { atMs: read.atMs, spans: [{ firstRow: startRow, lastRow: read.atMs.length - 1 }] };
}

function sectionOf({ file, read, startRow, diagnosis }: Result): Html {
  const settle = diagnosis.wouldSettle.map((what) => html`<li>${what}</li>`);
  const rest = settle.length === 0 ? null : html`<p>${t`To narrow it down, add:`}</p><ul>${settle}</ul>`;
  if (diagnosis.abstained !== null) {
    const rows = rowsOf(diagnosis.weakSuspects);
    const weak = html`<h3>${t`Suspects, none of them confirmed`}</h3>${htmlTable(head.map(translated), rows)}`;
    return html`<h2>${file}</h2><p>${t`Abstains: ${diagnosis.abstained}`}</p>${rows.length === 0 ? null : weak}${rest}`;
  }
  const { name, values } = strongestSeries(read, diagnosis.suspects[0]!);
  const chart = backtestChartHtml({ title: `${file}: ${name}`, values, ...incidentOf({ read, startRow }) });
  return html`${chart}${htmlTable(head.map(translated), rowsOf(diagnosis.suspects))}${rest}`;
}
