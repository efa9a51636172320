import { manualRepairOf } from '../../agent/knowledge/briefing/changes.ts';
import { decisionsOfIncidents } from '../../agent/knowledge/decision-index.ts';
import { incidentStartMs } from '../../agent/knowledge/incident-start.ts';
import { recordedDiagnosisOf } from '../../agent/knowledge/incident-title.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { conditionLinesWithoutFix, diagnosisConditions } from '../../model/conditions/condition-lines.ts';
import type { Incident } from '../../model/incident.ts';
import { formatMetricValue } from '../../model/messages/en/numbers.ts';
import { currentLocale, phrase, t, term } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { countedText, durationText, formatTimeOfDay, timeZone } from '../../model/text.ts';
import { timeTicks } from '../html/axis.ts';
import { type Html, html } from '../html/html.ts';
import { collapsibleListHtml, type KeyFigure } from '../html/html-report.ts';
import { type IncidentTimeline, incidentTimeline, timelineEventList } from '../html/incident-timeline.ts';
import { investigationSection } from '../html/investigation-section.ts';
import { lineChartSvg } from '../html/line-chart.ts';
import { writtenHtml } from '../html/written-text.ts';
import { incidentView } from '../incident.ts';
import { type IncidentAccount, incidentAccountOf } from '../incident-account.ts';
import { type InvestigationView, modelWordsIn } from '../investigation.ts';
import { operatorActivity } from '../operator-activity.ts';
import { nextStepsForOpenIncident } from '../query/next-steps.ts';
import { incidentCauseText, similarIncidentsTool } from '../query/related-incidents.ts';
import { similarIncidents } from '../query/similar-incidents.ts';
import { incidentPages } from '../sent-pages.ts';
import { completedActionText } from '../short-descriptions.ts';
import { withOwnNames } from '../situation/own-names.ts';
import { writtenPlansOf } from '../written-text.ts';
import type { IncidentAnnex, IncidentChart } from './annex.ts';
import { lastedMs } from './faults.ts';
import { longTermRecommendations } from './recommendations.ts';
import { type Repairs, repairsOf } from './repairs.ts';
import { dayAndTimeText, nonEmptySections, type ReportSheet, reportSectionHtml, reportSheetHtml } from './sheet.ts';

export interface IncidentSheetInput extends IncidentAnnex {
  readonly knowledge: Knowledge;
  readonly incident: Incident;
  readonly clusterId: string;
  readonly nowMs: number;
  readonly investigation?: InvestigationView | null | undefined;
}

const draftHeading = () => t`First draft, by a language model`;

/** The summary of one incident, for a reader without prior context. Each output format adds the timeline itself. */
export function incidentSummaryReport(input: IncidentSheetInput): ReportSheet {
  const { knowledge, incident, clusterId, nowMs, draft } = input;
  const { id, resolvedAtMs } = incident;
  const repairs = repairsOf(knowledge, [incident]);
  const account = incidentAccountOf(
    { knowledge, nowMs, modelWordsOf: () => modelWordsIn(input.investigation) },
    incident,
  );
  // The title of a prediction is in the future tense, which does not fit an account of how it ended.
  const lead = account.causeBy === 'model' ? account.title : incidentCauseText({ knowledge }, incident);
  const recurrences = similarIncidents(knowledge, incident).filter(
    ({ alike }) => alike.includes('cause') && alike.includes('place'),
  );
  const now = resolvedAtMs === null ? nextStepsForOpenIncident(input, incident) : [];
  const recommendations = longTermRecommendations(
    knowledge,
    [...recurrences.map((one) => one.incident).toReversed(), incident],
    nowMs,
  );
  const earlier = similarIncidentsTool({ ...input, inventory: null, entity: null }).slice(0, 3);
  return renderForDisplay({
    crumbs: [clusterId, id, `${dayAndTimeText(incidentStartMs(knowledge, incident))} ${timeZone()}`],
    answer: withOwnNames(`${lead}. ${endingOf(input, repairs)}`, incident.namePrefix),
    figures: figuresOf(input, repairs),
    parts: nonEmptySections({
      [phrase('Explanation')]: explanationOf(input, account).map((text) => ({ text })),
      [draftHeading()]: draft?.claims ?? [],
      [phrase('Next steps, by expected benefit')]: [...now, ...recommendations],
      [phrase('It has happened before')]: earlier.map((fact) => ({ text: `${fact.text}.`, evidence: [fact.id] })),
    }),
  });
}

/** The last diagnosis has seen only what outlasted the fault, and the rules' guess must not stand beside the model's cause. */
function explanationOf({ knowledge, incident }: IncidentSheetInput, { cause, causeBy }: IncidentAccount): string[] {
  if (causeBy === 'model') return [cause];
  return diagnosisConditions(recordedDiagnosisOf(knowledge, incident.id)).flatMap(conditionLinesWithoutFix);
}

function endingOf({ knowledge, incident, chart, nowMs }: IncidentSheetInput, { ran, helped: all }: Repairs): string {
  const { resolvedAtMs } = incident;
  const duration = durationText(lastedMs(knowledge, incident, nowMs));
  if (resolvedAtMs === null) return t`Still unresolved after ${duration}.`;
  const helped = all.at(-1);
  const repair = helped ? null : manualRepairOf(knowledge, incident);
  if (repair) return t`Resolved after ${duration}; ${renderForDisplay(repair.text)}.`;
  if (helped === undefined)
    return ran.length === 0
      ? t`Resolved after ${duration}, without any action by the agent.`
      : t`Resolved after ${duration}.`;
  const { spec, atMs } = [...helped.actions.values()][0]!;
  // In English, refer to the target as "it" if the sentence before already names it. Korean repeats the name.
  const target =
    spec.target.id === helped.plan.cause.entity.id && currentLocale() === 'en'
      ? { ...spec.target, id: 'it' }
      : spec.target;
  const did = completedActionText({ ...spec, target }).replace(/^./, (first) => first.toLowerCase());
  // How many minutes before reaching the limit the agent acted. The forecast's second-to-last point is the median time
  // of reaching the limit.
  const sparedMinutes = Math.round(((chart?.ahead.at(-2)?.at ?? 0) - atMs) / 60_000);
  return sparedMinutes > 0
    ? t`The agent ${did} about ${countedText(sparedMinutes, 'minute')} before the limit.`
    : t`The agent ${did}; all clear after ${duration}.`;
}

function figuresOf({ knowledge, incident, nowMs }: IncidentSheetInput, { ran, helped }: Repairs): KeyFigure[] {
  const { id, resolvedAtMs, severity } = incident;
  const hasHurt = incident.signalIds.some((signal) => signal.startsWith('slo-burn:'));
  const claims = ran.flatMap(({ outcome }) => outcome?.saidWas ?? []);
  const [pages, interventions] = [incidentPages(knowledge, id).length, operatorActivity(knowledge, incident).length];
  return [
    {
      of: resolvedAtMs === null ? t`Open for` : t`Time to resolve`,
      value: durationText(lastedMs(knowledge, incident, nowMs)),
      beside: t`severity ${severity}; ${hasHurt ? t`an SLO was affected` : t`no SLO alarm`}`,
    },
    {
      of: t`Plans that ran`,
      value: ran.length === 0 ? term('none') : t`${helped.length} of ${ran.length} helped`,
      beside:
        claims.length === 0
          ? t`${decisionsOfIncidents(knowledge, [id]).length} considered`
          : t`${claims.filter(({ hit }) => hit).length} of ${claims.length} expectations met`,
    },
    {
      of: t`People`,
      value: pages === 0 ? t`not paged` : countedText(pages, 'call'),
      beside:
        interventions === 0
          ? t`no manual intervention`
          : t`operators intervened ${interventions === 1 ? t`once` : t`${interventions} times`}`,
    },
  ];
}

export function incidentHtmlReport(input: IncidentSheetInput): string {
  const sheet = incidentSummaryReport(input);
  return reportSheetHtml({ ...sheet, parts: [] }, bodyOf(input, sheet));
}

/** The report without its headline and its next steps, to stand below a briefing. */
export function incidentHistoryHtml(input: IncidentSheetInput): Html[] {
  const sheet = incidentSummaryReport(input);
  return bodyOf(input, {
    ...sheet,
    parts: sheet.parts.filter(({ heading }) => heading !== t`Next steps, by expected benefit`),
  });
}

function bodyOf(input: IncidentSheetInput, sheet: ReportSheet): Html[] {
  const { knowledge, incident, nowMs, chart, draft } = input;
  const view = incidentView(knowledge, incident.id, nowMs)!;
  const timeline = incidentTimeline(knowledge, view);
  const entries = view.timeline.map(({ atMs, text }) => `${formatTimeOfDay(atMs)}  ${text}`);
  const written = writtenPlansOf(knowledge, incident);
  const explanation = sheet.parts.filter(({ heading }) => heading === t`Explanation`);
  return [
    ...explanation.map(reportSectionHtml),
    ...investigationSection(input.investigation),
    chart === null ? html`<h2>${t`How it happened`}</h2>` : chartFigure(chart, timeline),
    timelineEventList(timeline),
    ...(written.length > 0 ? [html`<h2>${t`Written by the model`}</h2>${writtenHtml(written)}`] : []),
    ...(draft === null ? [] : [draftSection(draft)]),
    ...sheet.parts
      .filter((part) => part.heading !== draftHeading() && !explanation.includes(part))
      .map(reportSectionHtml),
    collapsibleListHtml(t`Timeline from the journal`, entries),
  ];
}

function chartFigure(
  { entity, metric, unit, numbers, ahead, points }: IncidentChart,
  { events, title }: IncidentTimeline,
): Html {
  const from = points[0]![0];
  // Leave space for the forecast label next to the limit label.
  const to = Math.max(points.at(-1)![0], from + 1.1 * ((ahead.at(-1)?.at ?? 0) - from), events.at(-1)?.atMs ?? 0);
  const peers = numbers?.peers
    ? t` Its ${numbers.peers.count} peers were at ${formatMetricValue(numbers.peers.median, unit)}.`
    : '';
  const caption = t`${metric} of ${entity.id}, peaking at ${formatMetricValue(Math.max(...points.map(([, value]) => value)), unit)}.${peers}`;
  const svg = lineChartSvg({
    description: `${title}: ${caption}`,
    unit,
    from,
    to,
    ticks: timeTicks(from, to),
    measured: points,
    ahead,
    forecastLabel: t`expected without action`,
    baseline: numbers?.usual ?? null,
    limit: numbers?.limit ?? null,
    pins: events.map(({ atMs, tone }) => ({ at: Math.max(from, atMs), tone })),
  });
  return html`<figure>${svg}<figcaption>${caption}</figcaption></figure>`;
}

/** Renders the LLM draft. Each sentence links to its cited records, which are embedded in the report. */
function draftSection({ id, claims, records }: NonNullable<IncidentAnnex['draft']>): Html {
  const link = (cited: string) => html`<a href="#record-${records.findIndex((one) => one.id === cited)}">${cited}</a>`;
  return html`<h2>${draftHeading()} <small>${id}</small></h2>
<ul>${claims.map(({ text, evidence }) => html`<li>${text} <small>${evidence.map(link)}</small></li>`)}</ul>
<details><summary>${t`Cited records`}</summary><ol class="log">${records.map((one, index) => html`<li id="record-${index}">${one.id}  ${one.text}</li>`)}</ol></details>`;
}
