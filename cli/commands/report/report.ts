import { extname, resolve } from 'node:path';
import { writePrivateFile } from '../../../config/private-file.ts';
import { t } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { recallSince } from '../../../views/agent-api.ts';
import type { Investigator } from '../../../views/answers/investigator.ts';
import { type InvestigationLookup, ownerReadAccess } from '../../../views/investigation.ts';
import { recallWithSimilar } from '../../../views/query/similar-incidents.ts';
import { buildIncidentReport, reportSources } from '../../../views/report.ts';
import { onCallHandoverReport, onCallShiftMs } from '../../../views/reporting/handover.ts';
import {
  type IncidentSheetInput,
  incidentHtmlReport,
  incidentSummaryReport,
} from '../../../views/reporting/incident-sheet.ts';
import {
  incidentReportScreen,
  periodReportScreen,
  type ReportScreen,
  reportScreenLines,
} from '../../../views/reporting/report-screen.ts';
import { type ReportSheet, reportSheetHtml, reportSheetMarkdown } from '../../../views/reporting/sheet.ts';
import { weeklyReport } from '../../../views/reporting/week.ts';
import { loadConfig } from '../../config-file.ts';
import { parseIncidentIdArgument } from '../../ids.ts';
import { withLocalInvestigator } from '../../investigations.ts';
import {
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  textLayoutOf,
  textOption,
  usageError,
} from '../../io.ts';
import { sinceOptionStartMs } from '../../since.ts';
import { incidentsReportHtml } from './incident-report.ts';

/** `homeostat report`: what happened, what was predicted and measured, and what to do next. */
export async function reportCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const out = textOption(options, 'out');
  const format = formatOf(io, out, textOption(options, 'format'));
  if (io.json && out === null && format !== 'json')
    throw usageError(
      '--format',
      t`${format} cannot be combined with JSON or YAML output`,
      t`add --out, or leave out -o and --jq`,
    );
  const about = aboutOf(args[0], textOption(options, 'period'));
  const config = { ...loadConfig(io), llm: null };
  const text = await withLocalInvestigator(io, config, (investigator, knowledge) => {
    const known = { knowledge, clusterId: config.cluster.id, nowMs: io.nowMs() };
    const fromMs = (since: string) => sinceOptionStartMs(io, { since, ...options });
    const { screen, ...writers } = writersOf(about, known, investigator, fromMs);
    // A file, or a format that was asked for by name, is not read on a screen.
    const isWhole = options.all === true || out !== null || io.json || options.format !== undefined;
    if (isWhole || screen === undefined) return writers[format]().trimEnd();
    const since = textOption(options, 'since');
    const all = shellQuote(['homeostat', 'report', ...args.slice(0, 1), ...(since ? ['--since', since] : []), '--all']);
    return reportScreenLines(screen(), textLayoutOf(io), all).join('\n');
  });
  if (out === null) io.out(text);
  else {
    writePrivateFile(resolve(io.workDir, out), `${text}\n`);
    io.log(t`written to ${out}`);
  }
  return exitCodes.done;
}

function aboutOf(named: string | undefined, period: string | null): string | undefined {
  if (period === null) return named;
  if (named !== undefined)
    throw usageError('--period', t`--period cannot be combined with "${named}"`, t`remove one of the two`);
  if (period !== 'day' && period !== 'week')
    throw usageError('--period', t`"${period}" is not a period`, t`day or week`);
  return period === 'week' ? period : undefined;
}

const formats = ['html', 'md', 'json'] as const;
type Format = (typeof formats)[number];
type Writers = Readonly<Record<Format, () => string>> & { readonly screen?: () => ReportScreen };

const json = (data: object) => JSON.stringify(data, null, 2);

/**
 * Returns one rendering function per format for the requested report.
 * @param fromMs returns the start time from `--since`, or else from the given default duration
 */
function writersOf(
  about: string | undefined,
  known: Pick<IncidentSheetInput, 'knowledge' | 'clusterId' | 'nowMs'>,
  investigator: Investigator,
  fromMs: (since: string) => number,
): Writers {
  const { clusterId, nowMs } = known;
  const investigationOf: InvestigationLookup = (id) => investigator.investigationOf(id, ownerReadAccess);
  const since = (duration: string) => recallSince(known.knowledge, fromMs(duration));
  if (about === 'week') return sheetWriters(weeklyReport(known.knowledge, clusterId, nowMs));
  if (about === 'handover')
    return sheetWriters(
      onCallHandoverReport(since(`${onCallShiftMs}ms`), clusterId, fromMs(`${onCallShiftMs}ms`), nowMs),
    );
  if (about === undefined) {
    const knowledge = since('24h');
    const whole = () => buildIncidentReport(knowledge, { only: null, fromMs: fromMs('24h'), nowMs, investigationOf })!;
    const screen = () => periodReportScreen(reportSources(knowledge, nowMs, investigationOf), fromMs('24h'));
    return {
      screen,
      html: () => incidentsReportHtml(knowledge, whole().data, screen().headline),
      md: () => whole().markdown,
      json: () => json(whole().data),
    };
  }
  const only = parseIncidentIdArgument(about);
  const knowledge = recallWithSimilar(known.knowledge, only);
  const incident = knowledge.incidents.get(only);
  if (incident === undefined) throw notFoundError('journal', t`there is no ${only}`, 'homeostat incident ls');
  const annex = investigator.annex(only);
  const reportInput = { ...known, ...annex, knowledge, incident, investigation: investigationOf(only) };
  const sheet = incidentSummaryReport(reportInput);
  const { data, markdown } = buildIncidentReport(knowledge, { only, fromMs: 0, nowMs, sheet, investigationOf })!;
  return {
    screen: () => incidentReportScreen(reportSources(knowledge, nowMs, investigationOf), incident),
    html: () => incidentHtmlReport(reportInput),
    md: () => markdown,
    json: () => json({ ...data, story: sheet, ...annex }),
  };
}

function sheetWriters(sheet: ReportSheet): Writers {
  return { html: () => reportSheetHtml(sheet), md: () => reportSheetMarkdown(sheet), json: () => json(sheet) };
}

/** The format from `--format`, else from the file extension, else the command's output format. */
function formatOf(io: CliIo, out: string | null, named: string | null): Format {
  const [where, name] = named === null ? ['--out', extname(out ?? '').slice(1) || null] : ['--format', named];
  if (name === null) return io.json ? 'json' : 'md';
  if (formats.includes(name as Format)) return name as Format;
  throw usageError(where, t`"${name}" is not a report format`, t`one of ${formats.join(', ')}`);
}
