import { conditionLines, diagnosisConditions } from '../../../model/conditions/condition-lines.ts';
import { confidenceLevelText } from '../../../model/incidents/confidence-level.ts';
import { phrase, t, term } from '../../../model/messages/language.ts';
import { dateTimeText, durationText, formatTimeOfDay } from '../../../model/text.ts';
import { abnormalSeriesText } from '../../../views/abnormal-series.ts';
import { sparkline } from '../../../views/approval-card/text.ts';
import { briefingLines } from '../../../views/briefing-text.ts';
import { incidentProbabilityLines } from '../../../views/feedback.ts';
import {
  appendIncidentResolution,
  diagnosisText,
  type IncidentSummary,
  type IncidentView,
  incidentView,
} from '../../../views/incident.ts';
import {
  alertDetailLines,
  precedingChangeText,
  type RelatedAlert,
  relatedAlertText,
} from '../../../views/incident-background.ts';
import { type IncidentPage, incidentPage, incidentPageSize } from '../../../views/incident-page.ts';
import { investigationLines, modelWordsIn, ownerReadAccess, withInvestigation } from '../../../views/investigation.ts';
import { newLogLineText } from '../../../views/new-log-lines.ts';
import { pagingWarnings } from '../../../views/notifications.ts';
import { optionText } from '../../../views/options.ts';
import { columnLines, hanging, padToWidth } from '../../../views/plain-text.ts';
import { proposalLines } from '../../../views/proposal.ts';
import { withSituation } from '../../../views/situation/situation.ts';
import { idCells } from '../../../views/situation/text.ts';
import type { NextStep } from '../../../views/situation/types.ts';
import { stormSections } from '../../../views/storm.ts';
import { incidentLinkLines } from '../../../views/web-link.ts';
import { writtenTerminalLines } from '../../../views/written-text.ts';
import { loadConfig } from '../../config-file.ts';
import { parseIncidentIdArgument } from '../../ids.ts';
import {
  type CliIo,
  type CliOptions,
  exitCodes,
  printResult,
  textLayoutOf,
  textOption,
  wholeNumberOption,
} from '../../io.ts';
import { readViewFromDaemonOrJournal } from '../../read-view.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';

export async function incidentListCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const state = options.open === true ? 'open' : 'all';
  const first = textOption(options, 'before');
  const incidents: IncidentSummary[] = [];
  let left = options.all === true ? Infinity : wholeNumberOption(options, 'limit', incidentPageSize.usual);
  let next: string | undefined = first === null ? undefined : parseIncidentIdArgument(first);
  do {
    // Small pages let the daemon's loop run in between.
    const limit = Math.max(1, Math.min(left, 2 * incidentPageSize.usual));
    const path: string = `/v1/incidents?state=${state}&limit=${limit}${next ? `&before=${next}` : ''}`;
    const page: IncidentPage = await readViewFromDaemonOrJournal(
      incidents.length === 0 ? io : { ...io, log: () => {} },
      config,
      path,
      (knowledge) => incidentPage(knowledge, { state, limit, before: next }, io.nowMs()),
    );
    incidents.push(...page.incidents);
    left -= limit;
    next = page.next;
  } while (next !== undefined && left > 0);
  printResult(io, { incidents, ...(next && { next }) }, () => incidentTable(io, incidents));
  if (next !== undefined) io.log(t`there are older incidents: add --before ${next}, or --all`);
  return exitCodes.done;
}

export function incidentTable(io: CliIo, incidents: readonly IncidentSummary[]): string {
  if (incidents.length === 0) return t`no incidents`;
  const head = [phrase('INCIDENT'), phrase('SEV'), phrase('AGE'), phrase('STATE'), phrase('CAUSE'), phrase('WHAT')];
  const rows = incidents.map((row) => [
    row.id,
    String(row.severity),
    durationText((row.resolvedAtMs ?? io.nowMs()) - row.openedAtMs),
    appendIncidentResolution(term(row.state), row),
    causeText(row),
    row.headline ?? row.title,
  ]);
  const { width } = textLayoutOf(io);
  if (io.columns || width >= wideCells) return tableTextWithSelectedColumns(io, head, rows);
  const withoutCause = (cells: readonly string[]) => cells.toSpliced(head.indexOf('CAUSE'), 1);
  return columnLines(withoutCause(head), rows.map(withoutCause), width).join('\n');
}

/** A narrower terminal has no room for the cause, which the title names too. */
const wideCells = 120;

function causeText({ causes: [cause], blamedByModel }: IncidentSummary): string {
  if (blamedByModel !== undefined) return t`the model blames ${blamedByModel}`;
  return cause === undefined ? '-' : `${term(cause.kind)} ${cause.entity}`;
}

export async function showIncident(io: CliIo, args: readonly string[], options: CliOptions = {}): Promise<number> {
  const id = parseIncidentIdArgument(args[0]!);
  const config = loadConfig(io);
  let isStored = false;
  let withWords: ((words: ReturnType<typeof modelWordsIn>) => IncidentView) | undefined;
  let view = await readViewFromDaemonOrJournal(io, config, `/v1/incidents/${id}`, (knowledge) => {
    isStored = knowledge.drafts.size > 0 || !knowledge.incidents.has(id);
    const stored = incidentView(knowledge, id, io.nowMs());
    // Without a running agent, no command would work.
    const sources = { knowledge, nowMs: io.nowMs(), mayUse: () => false };
    if (stored) withWords = (words) => withSituation({ ...sources, modelWordsOf: () => words }, stored);
    return stored && withSituation(sources, stored);
  });
  if (isStored) {
    const { withLocalInvestigator } = await import('../../investigations.ts');
    const found = await withLocalInvestigator(io, config, (local) => local.investigationOf(id, ownerReadAccess));
    view = withInvestigation(withWords?.(modelWordsIn(found)) ?? view, () => found);
  }
  printResult(io, view, () =>
    incidentText(view, textLayoutOf(io).width, { showsAll: options.all === true, pageUrl: config.chatPageUrl }),
  );
  return exitCodes.done;
}

/** The summary of an open incident with its next steps. */
function summaryLines({ briefing, faultSummary, decisions }: IncidentView, width: number): string[] {
  if (briefing === undefined || faultSummary === undefined) return [];
  const notesOf = (step: NextStep) => proposalLines(decisions.find(({ id }) => id === step.id)?.proposal);
  const layout = { width, blocksMax: 1, notesOf };
  const { chart } = briefing;
  // The reader has just run the command that shows the incident.
  const steps = briefing.steps.map((step) => ({
    ...step,
    commands: step.commands.filter(({ kind }) => kind !== 'show' || step.decisionId !== null),
  }));
  const stepCommands = steps.flatMap(({ commands }) => commands.map(({ cli }) => cli));
  const explained = faultSummary.rows.flatMap(({ key, label, lines }) => {
    const margin = (index: number) => padToWidth(`${index === 0 ? label : ''} `, idCells);
    if (key === 'next') return [];
    return [
      ...lines.flatMap((line, index) => hanging(margin(index), line.trim(), width)),
      ...(key === 'impact' && chart ? hanging(margin(1), sparkline(chart), width) : []),
    ];
  });
  // A step that is a finding's own fix states that advice itself.
  const advice = (faultSummary.rows.find(({ key }) => key === 'next')?.lines ?? [])
    .map((line) => line.trim())
    .filter((line) => !stepCommands.includes(line) && !steps.some(({ title }) => line.endsWith(title)))
    .map((text) => ({ kind: /^(homeostat|kubectl|helm|docker) /.test(text) ? 'command' : 'text', text }) as const);
  const rows = [{ key: 'next', label: t`To do`, lines: advice } as const];
  return [...explained, ...briefingLines({ ...briefing, rows, chart: null }, layout)];
}

/** While a repair waits for approval, or the model has explained the incident, the summary is all that the reader needs, and the rest takes `showsAll`. */
export function incidentText(
  view: IncidentView,
  width = Number.POSITIVE_INFINITY,
  { showsAll = true, pageUrl }: { readonly showsAll?: boolean; readonly pageUrl?: string | undefined } = {},
): string {
  const { incident, diagnosis, situation, briefing, faultSummary } = view;
  const end =
    incident.resolvedAtMs === null ? term(incident.state) : t`resolved ${dateTimeText(incident.resolvedAtMs)}`;
  const wrap = (lines: readonly string[]) =>
    lines.flatMap((line) => {
      const [margin] = /^ *([-+] )?/.exec(line)!;
      return hanging(margin, line.slice(margin.length), width);
    });
  const head = [
    t`${incident.id}  severity ${incident.severity}  ${appendIncidentResolution(end, incident)}`,
    ...wrap([view.headline ?? incident.title]),
    '',
    ...(view.stormId ? [t`It is one fault of the storm ${view.stormId}.`] : []),
    ...summaryLines(view, width),
    ...stormSections(view.storm).flatMap(({ title, lines }) => [
      '',
      title.toUpperCase(),
      ...wrap(lines.map((line) => `  ${line}`)),
    ]),
    ...incidentLinkLines(pageUrl, incident.id),
  ];
  const investigation = view.investigation ? ['', ...investigationLines(view.investigation, width)] : [];
  const isWaiting = briefing?.steps.some(({ id, state }) => state === 'approval' && id === faultSummary?.decisionId);
  const isExplained = briefing !== undefined && Boolean(view.investigation?.cause);
  const more = t`The diagnosis and the timeline: ${`homeostat incident show ${incident.id} --all`}`;
  const written = view.written
    ? ['', ...writtenTerminalLines(view.written, '', width), ...wrap(view.afterRepair ?? [])]
    : [];
  if (!showsAll && briefing === undefined && view.investigation?.cause)
    return [...head, ...investigation.slice(1), ...wrap(attemptLines(view)), ...written, '', more].join('\n');
  if (!showsAll && (isWaiting || isExplained)) {
    const unfinished = isExplained && view.investigation?.refused === null ? [] : investigation;
    return [...head, ...wrap(pagingWarnings(view)), ...unfinished, ...wrap(attemptLines(view)), '', more].join('\n');
  }
  return [
    ...head,
    ...(briefing ? ['', t`DIAGNOSIS`] : []),
    ...diagnosisConditions(diagnosis).flatMap((condition) => [...conditionLines(condition), '']),
    ...wrap([
      ...causeLines(view),
      ...(diagnosis?.notSeen ?? []).map((text) => t`not seen: ${text}`),
      ...incidentProbabilityLines(view.chances),
      ...pagingWarnings(view),
    ]),
    ...quotedLines(view, width),
    ...investigation,
    ...blockedLines(view),
    ...wrap(optionLines(view)),
    ...wrap(backgroundLines(view)),
    ...wrap(attemptLines(view)),
    ...written,
    ...evidenceLines(view),
    '',
    t`TIMELINE (UTC)`,
    ...view.timeline.flatMap((entry) => hanging(`  ${formatTimeOfDay(entry.atMs)}  `, entry.text, width)),
    ...(view.decisions.length === 0
      ? []
      : ['', t`next: homeostat why ${situation?.steps[0]?.decisionId ?? view.decisions.at(-1)!.id}`]),
  ].join('\n');
}

function quotedLines({ newLogLines = [], abnormalSeries = [] }: IncidentView, width: number): string[] {
  const section = (heading: string, texts: readonly string[]) =>
    texts.length === 0 ? [] : ['', heading, ...texts.flatMap((text) => hanging('  ', text, width))];
  return [
    ...section(t`NEW LOG LINES`, newLogLines.map(newLogLineText)),
    ...section(t`ABNORMAL SERIES`, abnormalSeries.map(abnormalSeriesText)),
  ];
}

function optionLines({ options }: IncidentView): string[] {
  return options.length === 0 ? [] : ['', t`OPTIONS`, ...options.map((option) => `  - ${optionText(option)}`)];
}

function attemptLines({ trials }: IncidentView): string[] {
  const lines = trials.map(
    ({ atMs, action, target, decisionId, result }) =>
      `  ${formatTimeOfDay(atMs)}  ${action} ${target} (${decisionId ?? t`by an operator`}): ${result === null ? t`no result yet` : term(result)}`,
  );
  return lines.length === 0 ? [] : ['', t`TRIED`, ...lines];
}

function blockedLines({ blockedBy, briefing }: IncidentView): string[] {
  const onlyAsks = briefing?.steps.some(({ state, blocks }) => state === 'approval' && blocks.length === 0);
  if (blockedBy.length === 0 || onlyAsks) return [];
  const lines = blockedBy.flatMap(({ rule, why, freedBy }) => [`  ${rule}: ${why}`, t`      to unblock: ${freedBy}`]);
  return ['', t`REMEDIATION IS BLOCKED BY`, ...lines];
}

function backgroundLines({ incident, changedBefore, suspectChanges, alerts, quiet }: IncidentView): string[] {
  const changes = changedBefore.map((change) => `  ${precedingChangeText(change, incident.openedAtMs)}`);
  return [
    ...(quiet === null ? [] : ['', quiet]),
    ...(suspectChanges ? ['', t`WHAT CHANGED`, ...suspectChanges.map((line) => `  ${line}`)] : []),
    ...(changes.length === 0 || suspectChanges ? [] : ['', t`CHANGED BEFORE`, ...changes]),
    ...(alerts.length === 0 ? [] : ['', t`ALERTS ABOUT IT`, ...alerts.flatMap(alertLines)]),
  ];
}

/**
 * Formats the evidence saved for an incident. Only the first item and the last two are printed in full, because an
 * attack can produce many near-identical ones. `-o json` has them all.
 */
function evidenceLines({ savedEvidence = [] }: IncidentView): string[] {
  return savedEvidence.flatMap(({ actionId, entity, atMs, lines }, index) => [
    '',
    t`EVIDENCE SAVED FROM ${entity} AT ${formatTimeOfDay(atMs)} (${actionId})`,
    ...(index === 0 || index >= savedEvidence.length - 2 ? lines : [t`shown with -o json`]).map((line) => `  ${line}`),
  ]);
}

function causeLines({ diagnosis }: IncidentView): string[] {
  if (diagnosis === null) return [t`not diagnosed yet`];
  if (diagnosis.causes.length > 0) return rankedLines(diagnosis.causes);
  const suspects = rankedLines(diagnosis.suspects ?? []);
  return [
    diagnosisText(diagnosis),
    ...(suspects.length === 0 ? [] : [t`suspects, none of them confirmed:`]),
    ...suspects,
  ];
}

function rankedLines(ranked: NonNullable<IncidentView['diagnosis']>['causes']): string[] {
  return ranked.flatMap((cause) => [
    `${t`${term(cause.kind)} of ${cause.entity.kind}/${cause.entity.id}`} (${confidenceLevelText(cause.confidence)})`,
    ...cause.evidenceFor.map((evidence) => `  + ${evidence.text} [${evidence.id}]`),
    ...cause.evidenceAgainst.map((evidence) => `  - ${evidence.text} [${evidence.id}]`),
  ]);
}

function alertLines(alert: RelatedAlert): string[] {
  return [`  ${relatedAlertText(alert)}`, ...alertDetailLines(alert).map((line) => `    ${line}`)];
}
