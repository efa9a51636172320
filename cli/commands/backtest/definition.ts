import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

const column = ['--column <name>', phrase('column with the values; default: the last numeric column')] as const;
const encoding = ['--encoding <name>', phrase('encoding of the file, such as cp949; default: UTF-8')] as const;
const tableOptions = [
  encoding,
  ['--decimal <mark>', phrase('point or comma, if numbers such as 1.234 are ambiguous')],
  ['--date-order <order>', phrase('dmy, mdy or ymd, if dates such as 04/12/2026 are ambiguous')],
  ['--where <column=value...>', phrase('read only the rows with this value')],
  ['--skip-invalid', phrase('treat unreadable numbers and times as missing')],
] as const;
const logOptions = [
  encoding,
  ['--skip-invalid', phrase('leave out lines with bytes that are not valid in the encoding')],
] as const;
const report = ['--report <file>', phrase('also write an HTML page')] as const;

export const backtestCommands: readonly CliCommandEntry[] = [
  {
    name: 'backtest detect',
    args: '<file...>',
    summary: phrase('Detect anomalies in your own recorded series'),
    options: [column, ...tableOptions, report],
    example: 'homeostat backtest detect latency.csv --column p95 --report out.html',
    load: async () => (await import('./backtest.ts')).backtestDetectCommand,
  },
  {
    name: 'backtest forecast',
    args: '<file...>',
    summary: phrase('Forecast your own recorded series from their history, and measure the error'),
    options: [column, ['--season <rows>', phrase('rows in one season; a day by default')], ...tableOptions, report],
    example: 'homeostat backtest forecast requests.csv --season 288',
    load: async () => (await import('./backtest.ts')).backtestForecastCommand,
  },
  {
    name: 'backtest failure',
    args: '<file...>',
    summary: phrase('Run the shipped disk failure model on your own SMART history'),
    options: [...tableOptions, report],
    example: 'homeostat backtest failure drives.csv --report out.html',
    load: async () => (await import('./failure.ts')).backtestFailureCommand,
  },
  {
    name: 'backtest diagnose',
    args: '<file...>',
    summary: phrase(
      'Rank root causes from your own per-service metrics: timestamp,checkout.latency_ms,... or timestamp,service,metric,value',
    ),
    options: [
      ['--graph <file>', phrase('call graph, as CSV lines caller,callee')],
      ['--at <time>', phrase("the incident's start: a time, or a row from 1; default: the last 10 % of rows")],
      ['--alert <service>', phrase('the service that raised the alert; needs --graph')],
      ...tableOptions,
      report,
    ],
    example: 'homeostat backtest diagnose services.csv --graph calls.csv --at 2026-03-01T10:00:00Z --alert checkout',
    load: async () => (await import('./diagnose.ts')).backtestDiagnoseCommand,
  },
  {
    name: 'backtest security',
    args: '<file...>',
    summary: phrase('Find intrusions in your own syslog, journal JSON or API server audit log'),
    options: [
      ...logOptions,
      report,
      ['--policy <file>', phrase('policy file that names the expected privileged workloads')],
    ],
    example: 'homeostat backtest security /var/log/auth.log',
    load: async () => (await import('./security.ts')).backtestSecurityCommand,
  },
  {
    name: 'backtest logs',
    args: '<file...>',
    summary: phrase('Extract log templates from your own log file'),
    options: [...logOptions, report],
    example: 'homeostat backtest logs worker.log',
    load: async () => (await import('./backtest.ts')).backtestLogsCommand,
  },
];
