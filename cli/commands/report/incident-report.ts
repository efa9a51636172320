import type { Knowledge } from '../../../agent/knowledge/knowledge.ts';
import { t, term } from '../../../model/messages/language.ts';
import { dateTimeText, durationText } from '../../../model/text.ts';
import { type Html, html } from '../../../views/html/html.ts';
import { type KeyFigure, renderHtmlReport } from '../../../views/html/html-report.ts';
import {
  type IncidentTimeline,
  incidentTimelineRows,
  incidentTimelineSection,
  incidentTimelines,
} from '../../../views/html/incident-timeline.ts';
import { investigationSection } from '../../../views/html/investigation-section.ts';
import type { ChartTone } from '../../../views/html/line-chart.ts';
import { timelineChart } from '../../../views/html/timeline-chart.ts';
import { type IncidentReport, loginCountsText } from '../../../views/report.ts';
import { faultLineText } from '../../../views/reporting/faults.ts';
import { reportSectionHtml } from '../../../views/reporting/sheet.ts';

/** Renders the HTML report on incidents: a summary, a to-do list, and each incident's timeline. */
export function incidentsReportHtml(
  knowledge: Knowledge,
  { madeAtMs, faults, unattended, todo, incidents, alerts, logins }: IncidentReport['data'],
): string {
  const ids = new Set<string>(incidents.map(({ incident }) => incident.id));
  const timelines = incidentTimelines(knowledge, madeAtMs).filter(({ id }) => ids.has(id));
  return renderHtmlReport({
    crumbs: [t`Homeostat report`, dateTimeText(madeAtMs)],
    answer: headlineOf(timelines),
    figures: timelines.length === 0 ? [] : figuresOf(timelines, madeAtMs),
    body: [
      ...listSection(
        t`Faults`,
        faults.map((fault) => faultLineText(fault)),
      ),
      ...unattended.map(reportSectionHtml),
      ...listSection(t`To do`, todo),
      ...overview(timelines, madeAtMs),
      ...timelines.map((incidentTimeline) => incidentTimelineSection(incidentTimeline, null)),
      ...incidents.flatMap(({ id, investigation }) => investigationSection(investigation, id)),
      ...alertSection(alerts),
      ...(logins === undefined ? [] : [html`<h2>${t`Logins`}</h2><p>${loginCountsText(logins)}</p>`]),
    ],
  });
}

function headlineOf(timelines: readonly IncidentTimeline[]): string {
  const open = timelines.filter(({ toMs }) => toMs === null).length;
  if (timelines.length === 0) return t`Nothing went wrong.`;
  if (timelines.length === 1)
    return open === 0 ? t`${timelines[0]!.title}; it is resolved.` : t`${timelines[0]!.title}; it is still open.`;
  return t`${timelines.length} incidents, ${open === 0 ? t`all resolved` : t`${open} still open`}.`;
}

function figuresOf(timelines: readonly IncidentTimeline[], nowMs: number): KeyFigure[] {
  const durationMs = ({ fromMs, toMs }: IncidentTimeline) => (toMs ?? nowMs) - fromMs;
  const longest = timelines.reduce((a, b) => (durationMs(b) > durationMs(a) ? b : a));
  const moments = timelines.flatMap((incidentTimeline) => incidentTimeline.events);
  const count = (tone: ChartTone) => moments.filter((moment) => moment.tone === tone).length;
  return [
    { of: t`Longest incident`, value: durationText(durationMs(longest)), beside: longest.title },
    {
      of: t`Plans that ran`,
      value: count('acted') === 0 ? term('none') : t`${count('held')} of ${count('acted')} helped`,
      beside: t`${moments.filter(({ isNotDone }) => isNotDone).length} did not run`,
    },
  ];
}

/** A combined timeline, shown if there are several incidents. */
function overview(timelines: readonly IncidentTimeline[], nowMs: number): Html[] {
  if (timelines.length < 2) return [];
  const endMs = Math.max(...timelines.map(({ toMs }) => toMs ?? nowMs));
  return [timelineChart(incidentTimelineRows(timelines, nowMs), timelines[0]!.fromMs, endMs)];
}

function listSection(heading: string, texts: readonly string[]): Html[] {
  if (texts.length === 0) return [];
  return [html`<h2>${heading}</h2><ol class="next">${texts.map((text) => html`<li><p>${text}</p></li>`)}</ol>`];
}

/** Lists noisy alert rules, each with the suggested change. */
function alertSection(alerts: IncidentReport['data']['alerts']): Html[] {
  const items = (alerts?.findings ?? []).map(
    ({ why, change }) => html`<li><p>${why}</p><pre class="log">${change.join('\n')}</pre></li>`,
  );
  return items.length === 0 ? [] : [html`<h2>${t`Alert rules to change`}</h2><ol class="next">${items}</ol>`];
}
