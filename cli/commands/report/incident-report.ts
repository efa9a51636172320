import type { Knowledge } from '../../../agent/knowledge/knowledge.ts';
import type { Incident } from '../../../model/incident.ts';
import { t, term } from '../../../model/messages/language.ts';
import { isAttempt } from '../../../model/plans/written-steps.ts';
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
import { timelineChart } from '../../../views/html/timeline-chart.ts';
import { incidentDecisions } from '../../../views/query/similar-incidents.ts';
import { type IncidentReport, loginCountsText } from '../../../views/report.ts';
import { faultLineText, isFault, lastedMs } from '../../../views/reporting/faults.ts';
import { repairsOf } from '../../../views/reporting/repairs.ts';
import { reportSectionHtml } from '../../../views/reporting/sheet.ts';
import { incidentTitle } from '../../../views/situation/titles.ts';

/** Renders the HTML report on incidents: a summary, a to-do list, and each incident's timeline. */
export function incidentsReportHtml(
  knowledge: Knowledge,
  { madeAtMs, faults, unattended, todo, incidents, alerts, logins }: IncidentReport['data'],
  headline: string,
): string {
  const ids = new Set<string>(incidents.map(({ incident }) => incident.id));
  const timelines = incidentTimelines(knowledge, madeAtMs).filter(({ id }) => ids.has(id));
  return renderHtmlReport({
    crumbs: [t`Homeostat report`, dateTimeText(madeAtMs)],
    answer: headline,
    figures: figuresOf(
      knowledge,
      incidents.map(({ id }) => knowledge.incidents.get(id)!),
      madeAtMs,
    ),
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

function figuresOf(knowledge: Knowledge, incidents: readonly Incident[], nowMs: number): KeyFigure[] {
  const faults = incidents.filter((one) => isFault(knowledge, one));
  const [longest] = faults.toSorted((a, b) => lastedMs(knowledge, b, nowMs) - lastedMs(knowledge, a, nowMs));
  if (longest === undefined) return [];
  const { ran, helped } = repairsOf(knowledge, faults);
  const unrun = faults
    .flatMap((one) => incidentDecisions(knowledge, one))
    .filter(({ plan, actions }) => actions.size === 0 && isAttempt(plan));
  return [
    {
      of: t`Longest incident`,
      value: durationText(lastedMs(knowledge, longest, nowMs)),
      beside: incidentTitle(knowledge, longest),
    },
    {
      of: t`Plans that ran`,
      value: ran.length === 0 ? term('none') : t`${helped.length} of ${ran.length} helped`,
      beside: t`${unrun.length} did not run`,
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
