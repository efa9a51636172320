import { readFileSync } from 'node:fs';
import {
  backtestFailure,
  type DriveBacktest,
  failureModelAttributes,
} from '../../../agent/analyze/backtest/failure.ts';
import { diskModelFile } from '../../../daemon/agent-files.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { escapeForDisplay, percentText } from '../../../model/text.ts';
import { html } from '../../../views/html/html.ts';
import { htmlTable } from '../../../views/html/html-report.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';
import { tableText } from '../../table.ts';
import { backtestChartHtml, terminalChart, writeBacktestReport } from './backtest-report.ts';
import { type DriveHistoryFile, readDriveHistoryFile } from './drives-file.ts';

const drivesShown = 20;

/** `homeostat backtest failure`. Exit code 8 if any disk would have raised an alarm. */
export async function backtestFailureCommand(
  io: CliIo,
  files: readonly string[],
  options: CliOptions,
): Promise<number> {
  const modelFile = diskModelFile();
  const modelText = readFileSync(modelFile, 'utf8');
  const attributes = failureModelAttributes(modelText);
  if ('mistake' in attributes) {
    const problem = {
      code: 'MODEL_BROKEN',
      message: attributes.mistake,
      where: modelFile,
      hint: t`reinstall Homeostat`,
    };
    throw new CliError(exitCodes.failed, problem);
  }
  const results = files.map((file) => {
    const read = readDriveHistoryFile(io, file, attributes, options);
    const { drives, horizonHours } = backtestFailure(modelText, read.histories, read.failedHours);
    return { file, read, horizonHours, drives };
  });
  const data = results.map(({ file, read, horizonHours, drives }) => {
    return { file, horizonHours, skippedRows: read.skipped, notes: read.notes, summary: summaryOf(drives), drives };
  });
  printResult(io, { results: data }, () =>
    results.map((one) => failureText(one.file, one.read, one.drives)).join('\n\n'),
  );
  const sectionOf = ({ file, drives }: (typeof results)[number]) => {
    const title = t`${file}: score of ${drives[0]!.drive} at each reading`;
    const chart = backtestChartHtml({ title, values: drives[0]!.scores });
    return html`${chart}<p>${summaryText(drives)}</p>${htmlTable(head.map(translated), shown(drives))}`;
  };
  writeBacktestReport(io, options, t`Back-test of disk failures`, () => results.map(sectionOf));
  return results.some(({ drives }) => drives.some(({ alarmHour }) => alarmHour !== null))
    ? exitCodes.findings
    : exitCodes.done;
}

/**
 * Scores the alarms against the failures labelled in the file: how many were caught, the lead time, and the false alarm
 * rate.
 */
function summaryOf(drives: readonly DriveBacktest[]) {
  const failed = drives.filter(({ failedHour }) => failedHour !== null);
  const healthy = drives.filter(({ failedHour }) => failedHour === null);
  const leadHours = failed
    .flatMap(({ failedHour, alarmHour }) =>
      alarmHour === null || alarmHour >= failedHour! ? [] : failedHour! - alarmHour,
    )
    .sort((a, b) => a - b);
  return {
    disks: drives.length,
    alarmed: drives.filter(({ alarmHour }) => alarmHour !== null).length,
    failed: failed.length,
    caught: leadHours.length,
    leadHoursMedian: leadHours[leadHours.length >> 1] ?? null,
    healthyAlarmedRatio:
      healthy.length === 0 ? null : healthy.filter(({ alarmHour }) => alarmHour !== null).length / healthy.length,
  };
}

function summaryText(drives: readonly DriveBacktest[]): string {
  const { disks, alarmed, failed, caught, leadHoursMedian, healthyAlarmedRatio } = summaryOf(drives);
  const alarms = t`${disks} disks, ${alarmed} would have raised an alarm`;
  if (failed === 0) return t`${alarms}; the file names no failed disk, so there is nothing to score`;
  const lead = leadHoursMedian === null ? '' : t`, median lead time ${(leadHoursMedian / 24).toFixed(1)} days`;
  const falseAlarms =
    healthyAlarmedRatio === null ? '' : t`; false alarms on ${percentText(healthyAlarmedRatio)} of the other disks`;
  return t`${alarms}; ${caught} of ${failed} failures predicted in advance${lead}${falseAlarms}`;
}

const head = [
  phrase('DISK'),
  phrase('READINGS'),
  phrase('FIRST ALARM'),
  phrase('PROBABILITY'),
  phrase('FAILED'),
  phrase('BECAUSE'),
];

function shown(drives: readonly DriveBacktest[]): string[][] {
  return drives
    .slice(0, drivesShown)
    .map(({ drive, readings, alarmHour, probability, failedHour, reasons }) => [
      escapeForDisplay(drive, 40),
      String(readings),
      alarmHour === null ? '-' : t`hour ${alarmHour}`,
      percentText(probability),
      failedHour === null ? '-' : t`hour ${failedHour}`,
      reasons.map(({ feature }) => feature).join('; '),
    ]);
}

function failureText(file: string, { skipped, notes }: DriveHistoryFile, drives: readonly DriveBacktest[]): string {
  const unread = skipped === 0 ? '' : t`; ${skipped} rows without a disk or an hour are left out`;
  const rest = drives.length <= drivesShown ? [] : [t`... and ${drives.length - drivesShown} less likely ones`];
  const chart = terminalChart(drives[0]!.scores);
  return [
    `${file}: ${summaryText(drives)}${unread}`,
    ...notes.map((note) => t`note: ${escapeForDisplay(note)}`),
    chart,
    tableText(head, shown(drives)),
    ...rest,
  ].join('\n');
}
