import { phrase, t, translated } from '../../../model/messages/language.ts';
import { countedText, dateText, durationText, isoTime } from '../../../model/text.ts';
import type { HistoryReplayView, ReplayedIncident, UnmatchedPage } from '../../../views/history-replay.ts';
import { type Html, html } from '../../../views/html/html.ts';
import { htmlTable, type KeyFigure, nextStepsHtml, renderHtmlReport } from '../../../views/html/html-report.ts';
import {
  type IncidentTimeline,
  incidentTimelineRows,
  incidentTimelineSection,
  type TimelineEvent,
} from '../../../views/html/incident-timeline.ts';
import { timelineChart } from '../../../views/html/timeline-chart.ts';
import {
  alertDelayAfterDetectionText,
  formatWholeMinutes,
  replayBlindSpots,
  replaySummaryLines,
} from './replay-text.ts';

/** Number of incidents shown as timelines; the rest are listed in a table. */
const timelinesMax = 5;

/**
 * The shareable HTML report of a replay: what the agent would have changed, each incident, and what it would have got
 * wrong.
 */
export function replayReportHtml(view: HistoryReplayView): string {
  const { fromMs, toMs, incidents, needlessPages, unseenPages } = view;
  const withStatus = (which: ReplayedIncident['standing']) => incidents.filter((one) => one.standing === which);
  const real = [...withStatus('borne-out'), ...withStatus('unconfirmed')];
  const timelines = real.slice(0, timelinesMax).map(incidentTimelineOf);
  const lines = replaySummaryLines(view);
  const [answer, beside] = view.isPartial ? [lines[1]!, lines[0]!] : [lines[0]!, ''];
  return renderHtmlReport({
    crumbs: [t`Homeostat replay`, t`${dateText(fromMs)} to ${dateText(toMs)}`, t`read only: nothing was changed`],
    answer,
    beside,
    figures: figuresOf(view),
    body: [
      ...(timelines.length === 0 ? [] : [timelineChart(incidentTimelineRows(timelines, toMs), fromMs, toMs)]),
      ...timelines.map((incidentTimeline) => incidentTimelineSection(incidentTimeline, null)),
      ...section(t`The other incidents`, real.slice(timelinesMax).map(incidentRow), incidentHead),
      ...section(t`Predictions that were still open at the end`, withStatus('warning').map(wrongRow), wrongHead),
      ...section(t`False alarms`, withStatus('false-alarm').map(wrongRow), wrongHead),
      ...section(t`Recorded without a notification`, withStatus('note').map(wrongRow), wrongHead),
      ...section(t`Pages without a measured fault`, needlessPages.map(pageRow), pageHead),
      ...section(t`Possible misses: pages that this replay cannot judge`, unseenPages.map(pageRow), pageHead),
      html`<h2>${t`Not visible in this replay`}</h2><ul>${[...replayBlindSpots(view), lines.at(-1)!].map((line) => html`<li>${line}</li>`)}</ul>`,
      nextStepsHtml(steps()),
    ],
  });
}

const minute = (atMs: number): string => isoTime(atMs).slice(5, 16).replace('T', ' ');

function figuresOf({ summary, needlessPages }: HistoryReplayView): KeyFigure[] {
  const { sooner, medianLeadMs, downMs, downAfterPlanMs, falseAlarms, falseAlarmsPerWeek, pages } = summary;
  return [
    {
      of: t`Before the first alert`,
      value: String(sooner),
      beside: medianLeadMs === null ? t`no alert to compare with` : t`median lead ${formatWholeMinutes(medianLeadMs)}`,
    },
    {
      of: t`Downtime that had a remediation available`,
      value: durationText(downAfterPlanMs),
      beside: t`of ${durationText(downMs)} in all, summed over instances`,
    },
    { of: t`False alarms`, value: String(falseAlarms), beside: t`${falseAlarmsPerWeek.toFixed(1)} a week` },
    { of: t`Needless pages`, value: String(needlessPages.length), beside: t`of ${countedText(pages, 'page')}` },
  ];
}

function incidentTimelineOf(one: ReplayedIncident): IncidentTimeline {
  const { id, title, openedAtMs: fromMs, resolvedAtMs: toMs, cause, proposal, alertedAtMs, alerts } = one;
  const moments: TimelineEvent[] = [
    { atMs: fromMs, tone: 'seen', what: t`It would have detected`, text: html`${cause?.why ?? null}` },
  ];
  if (proposal !== null)
    moments.push({ atMs: proposal.atMs, tone: 'acted', what: t`It would have proposed`, text: html`${proposal.does}` });
  if (alertedAtMs !== null)
    moments.push({
      atMs: alertedAtMs,
      tone: 'other',
      what: t`The on-call was alerted`,
      text: html`${t`by ${alerts.join(', ')}`}`,
    });
  if (toMs !== null) {
    const down = one.downMs === 0 ? null : t`${durationText(one.downMs)} of downtime, summed over instances`;
    moments.push({ atMs: toMs, tone: 'held', what: t`It was resolved`, text: html`${down}` });
  }
  return {
    id,
    title,
    signalIds: [],
    fromMs: minuteOf(fromMs),
    toMs: toMs === null ? null : minuteOf(toMs),
    events: moments.toSorted((a, b) => a.atMs - b.atMs).map(toTheMinute),
  };
}

const minuteOf = (atMs: number): number => 60_000 * Math.round(atMs / 60_000);
const toTheMinute = (moment: TimelineEvent): TimelineEvent => ({ ...moment, atMs: minuteOf(moment.atMs) });

const incidentHead = [
  phrase('detected at'),
  phrase('diagnosis'),
  phrase('it would have proposed'),
  phrase('the on-call was alerted'),
  phrase('down'),
];

function incidentRow(one: ReplayedIncident): (string | Html)[] {
  const down = one.downMs === 0 ? '-' : durationText(one.downMs);
  return [
    minute(one.openedAtMs),
    one.title,
    one.proposal?.does ?? t`To page the on-call`,
    alertDelayAfterDetectionText(one),
    down,
  ];
}

const wrongHead = [phrase('detected at'), phrase('it would have reported'), phrase('resolved after')];

function wrongRow({ openedAtMs, resolvedAtMs, title, cause }: ReplayedIncident): (string | Html)[] {
  const duration = resolvedAtMs === null ? t`unresolved` : durationText(resolvedAtMs - openedAtMs);
  return [minute(openedAtMs), html`${title} <small>${cause?.why ?? null}</small>`, duration];
}

const pageHead = [phrase('fired'), phrase('alert'), phrase('about'), phrase('for')];

function pageRow({ name, entity, fromMs, toMs }: UnmatchedPage): string[] {
  return [minute(fromMs), name, entity ?? '-', durationText(toMs - fromMs)];
}

function section(title: string, rows: readonly (readonly (string | Html)[])[], head: readonly string[]): Html[] {
  return rows.length === 0
    ? []
    : [html`<h2>${title} <small>${rows.length}</small></h2>`, htmlTable(head.map(translated), rows)];
}

const steps = () => [
  {
    what: t`Let it watch from now on.`,
    why: t`It records what it would do, and takes no action.`,
    command: 'homeostat init, then homeostat run',
  },
  {
    what: t`Replay a longer period, or another cluster.`,
    why: t`Any Prometheus-compatible server works.`,
    command: 'homeostat replay --since 90d --url http://10.0.0.5:9090 --report replay.html',
  },
];
