import { incidentStartMs } from '../agent/knowledge/incident-start.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { IncidentId } from '../model/entity.ts';
import { confidenceLevelText } from '../model/incidents/confidence-level.ts';
import { t, term } from '../model/messages/language.ts';
import { dateTimeText, durationText, formatTimeOfDay } from '../model/text.ts';
import { weekMs } from '../model/time.ts';
import { type AlertHygiene, alertHygiene, suggestedRuleFile } from './alert-hygiene.ts';
import type { AnswerPart } from './answers/answer-parts.ts';
import { type DecisionView, decisionView } from './decision.ts';
import { expectationMetSuffix } from './format-amounts.ts';
import { type IncidentView, incidentsView, incidentView } from './incident.ts';
import { precedingChangeText, relatedAlertText } from './incident-background.ts';
import {
  type InvestigationLookup,
  investigationHeading,
  investigationRows,
  modelWordsIn,
  withInvestigation,
} from './investigation.ts';
import { type FaultLine, faultLines, faultLineText } from './reporting/faults.ts';
import { isLull } from './reporting/lull.ts';
import { type ReportSheet, reportHeadlineMarkdown, reportSectionsMarkdown } from './reporting/sheet.ts';
import { todoItems, todoText } from './reporting/todo.ts';
import { unattendedSections } from './reporting/unattended.ts';
import type { SituationSources } from './situation/sources.ts';
import { writtenMarkdown, writtenPlansOf } from './written-text.ts';

export interface IncidentReportScope {
  /** One incident, or null for all that were open since `fromMs`. */
  readonly only: IncidentId | null;
  readonly fromMs: number;
  readonly nowMs: number;
  /** The summary to show instead of the to-do list, in a report about a single incident. */
  readonly sheet?: ReportSheet;
  readonly investigationOf?: InvestigationLookup;
}

export interface IncidentReport {
  readonly data: {
    readonly madeAtMs: number;
    /** One entry for each fault. Empty in a report about a single incident. */
    readonly faults: readonly FaultLine[];
    /** The incidents in which there was only less to do than usual. They are not among the faults. */
    readonly lulls: readonly IncidentId[];
    /** The unattended changes, and what is left to fix at the source. Empty in a report about a single incident. */
    readonly unattended: readonly AnswerPart[];
    readonly todo: readonly string[];
    readonly incidents: readonly IncidentView[];
    /** Alerting rules that should be changed, judged over at least a week. Null in a report about a single incident. */
    readonly alerts: AlertHygiene | null;
    /** Numbers of failed and accepted logins. Absent if none were recorded, or in a report about a single incident. */
    readonly logins?: LoginCounts;
  };
  readonly markdown: string;
}

/**
 * Builds a report: a line for each fault, the changes and to-dos, and then the evidence. Returns null if the requested incident is
 * unknown.
 */
export function buildIncidentReport(
  knowledge: Knowledge,
  { only, fromMs, nowMs, sheet, investigationOf = () => null }: IncidentReportScope,
): IncidentReport | null {
  const ids = only === null ? incidentsView(knowledge, nowMs).map(({ id }) => id) : [only];
  const incidents = ids
    .flatMap((id) => incidentView(knowledge, id, nowMs) ?? [])
    .filter((view) => (view.incident.resolvedAtMs ?? nowMs) >= fromMs)
    .map((view) => withInvestigation(view, investigationOf));
  if (only !== null && incidents.length === 0) return null;
  const sources = reportSources(knowledge, nowMs, investigationOf);
  const records = incidents.map(({ id }) => knowledge.incidents.get(id)!);
  const items = todoItems(sources, records);
  const todo = (quote: Quote) => items.map((item) => todoText(item, quote));
  const lulls = records.filter((one) => one.resolution !== 'merged' && isLull(knowledge, one)).map(({ id }) => id);
  const alerts = only === null ? alertHygiene(knowledge, Math.min(fromMs, nowMs - alertPeriodMinMs), nowMs) : null;
  const logins = only === null ? loginsSince(knowledge, fromMs) : null;
  const sections = incidents.map((view) => incidentSection(knowledge, view, nowMs));
  const unattended = only === null ? unattendedSections(knowledge, fromMs) : [];
  const faults = only === null ? faultLines(sources, records) : [];
  const markdown = [
    `# ${t`Homeostat report`}`,
    t`Generated ${dateTimeText(nowMs)}; ${incidents.length} incidents.`,
    ...(faults.length === 0
      ? []
      : [`## ${t`Faults`}`, faults.map((one) => `- ${faultLineText(one, inCode)}`).join('\n')]),
    ...reportSectionsMarkdown(unattended),
    ...(sheet === undefined
      ? [todoSection(todo(inCode), unattended.length > 0)]
      : [...reportHeadlineMarkdown(sheet), ...reportSectionsMarkdown(sheet.parts)]),
    ...(lulls.length === 0 ? [] : [`## ${t`Lulls without harm`}`, lulls.join(', ')]),
    ...(alerts === null || alerts.findings.length === 0 ? [] : [alertSection(alerts)]),
    ...(logins === null ? [] : [`## ${t`Logins`}`, loginCountsText(logins)]),
    ...sections,
  ];
  return {
    data: {
      madeAtMs: nowMs,
      faults,
      lulls,
      unattended,
      todo: todo(verbatim),
      incidents,
      alerts,
      ...(logins && { logins }),
    },
    markdown: markdown.join('\n\n'),
  };
}

/** A report is made from the journal, and from the model's stored findings. */
export function reportSources(
  knowledge: Knowledge,
  nowMs: number,
  investigationOf: InvestigationLookup,
): SituationSources {
  return { knowledge, nowMs, modelWordsOf: (id) => modelWordsIn(investigationOf(id)) };
}

interface LoginCounts {
  readonly failed: number;
  readonly accepted: number;
}

function loginsSince(knowledge: Knowledge, fromMs: number): LoginCounts | null {
  const counts = knowledge.logins.flatMap(({ atMs, logins }) => (atMs >= fromMs && logins) || []);
  const sum = (key: keyof LoginCounts) => counts.reduce((all, one) => all + one[key], 0);
  return counts.length === 0 ? null : { failed: sum('failed'), accepted: sum('accepted') };
}

export function loginCountsText({ failed, accepted }: LoginCounts): string {
  return t`${failed} failed and ${accepted} accepted logins`;
}

/** Minimum period over which alert rules are assessed, ms. */
const alertPeriodMinMs = weekMs;

function alertSection(alerts: AlertHygiene): string {
  const indented = suggestedRuleFile(alerts).replace(/^/gm, '    ');
  return [`## ${t`Alert rules to change`}`, t`Only the fields to change are shown.`, indented].join('\n\n');
}

/** A function that quotes untrusted text, such as names, logs or LLM output, for use in a report. */
type Quote = (text: string) => string;

const verbatim: Quote = (text) => text;

/**
 * Wraps text in a code span, where Markdown interprets nothing. Escaping is not enough: GitHub autolinks addresses
 * after resolving escapes (https://github.github.com/gfm/#autolinks-extension-).
 */
const inCode: Quote = (text) => `\`${text.replaceAll('`', "'")}\``;

function decisionsOf(knowledge: Knowledge, view: IncidentView): DecisionView[] {
  return view.decisions.map(({ id }) => decisionView(knowledge, id)).filter((decision) => decision !== null);
}

function todoSection(todo: readonly string[], followsChanges: boolean): string {
  if (todo.length === 0) return `## ${t`To do`}\n\n${followsChanges ? t`Nothing else.` : t`Nothing.`}`;
  return [`## ${t`To do`}`, '', ...todo.map((line, index) => `${index + 1}. ${line}`)].join('\n');
}

function listed(title: string, texts: readonly string[]): string[] {
  return texts.length === 0 ? [] : [title, texts.map((text) => `- ${inCode(text)}`).join('\n')];
}

function incidentSection(knowledge: Knowledge, view: IncidentView, nowMs: number): string {
  const { incident, headline, diagnosis, timeline, changedBefore, suspectChanges = [], alerts, investigation } = view;
  const startMs = incidentStartMs(knowledge, knowledge.incidents.get(incident.id)!);
  const duration = durationText((incident.resolvedAtMs ?? nowMs) - startMs);
  const written = writtenPlansOf(knowledge, knowledge.incidents.get(incident.id)!);
  const causes = (diagnosis?.causes ?? []).map(
    (cause) =>
      t`- ${term(cause.kind)} of ${inCode(`${cause.entity.kind}/${cause.entity.id}`)}, ${confidenceLevelText(cause.confidence)}`,
  );
  const expectations = decisionsOf(knowledge, view).flatMap(({ id, said: rows }) =>
    rows.map(
      ({ said: before, was, hit }) =>
        t`- ${id} expected ${inCode(before)}, measured ${inCode(was)}${expectationMetSuffix(hit)}`,
    ),
  );
  return [
    `## ${incident.id}: ${inCode(headline)}`,
    t`Severity ${incident.severity}, ${term(incident.state)}, ${duration} since ${dateTimeText(startMs)}.`,
    ...(causes.length > 0 ? [t`Causes:`, causes.join('\n')] : []),
    ...(investigation ? listed(`${investigationHeading(investigation)}:`, investigationRows(investigation)) : []),
    ...(written.length > 0 ? [`${t`Written by the model`}:`, writtenMarkdown(written)] : []),
    ...listed(t`What changed:`, suspectChanges),
    ...listed(
      t`Changed before:`,
      changedBefore.map((change) => precedingChangeText(change, incident.openedAtMs)),
    ),
    ...listed(t`Alerts:`, alerts.map(relatedAlertText)),
    timeline.map(({ atMs, text }) => `- ${formatTimeOfDay(atMs)} ${inCode(text)}`).join('\n'),
    ...(expectations.length > 0 ? [t`Expected and measured:`, expectations.join('\n')] : []),
  ].join('\n\n');
}
