import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { t, term } from '../../model/messages/language.ts';
import { type Rendered, renderForDisplay } from '../../model/messages/render.ts';
import type { PredictionCheck } from '../../model/outcome.ts';
import type { Rehearsal } from '../../model/plan.ts';
import type { Statement } from '../../model/statement.ts';
import { durationText, formatTimeOfDay, isoTime } from '../../model/text.ts';
import { type DecisionView, decisionView } from '../decision.ts';
import { type IncidentView, incidentView } from '../incident.ts';
import { precedingChangeText, relatedAlertText } from '../incident-background.ts';
import { notificationLines } from '../notifications.ts';
import { operatorActivity } from '../operator-activity.ts';
import { outcomeLabel, outcomeReason, workText } from '../outcome-reason.ts';
import { proposalLines, proposalModelAndReasonLines } from '../proposal.ts';
import { pageTimelineEntries } from '../sent-pages.ts';
import { completedActionText } from '../short-descriptions.ts';
import { type Html, html } from './html.ts';
import type { ChartTone } from './line-chart.ts';
import type { TimelineRow } from './timeline-chart.ts';

const changesShownMax = 3;
/** SLO losses shorter than this are reported as none, because SLO time is counted in whole seconds. */
const reportedLossMinMs = 1_000;

/** One event in an incident's timeline. Its marker in the chart has the same number. */
export interface TimelineEvent {
  readonly atMs: number;
  readonly tone: ChartTone;
  readonly what: string;
  readonly text: Html;
  /** Set for a plan that never ran. */
  readonly isNotDone?: true;
  /** The expected effects, each with its measured result. */
  readonly claims?: readonly Rendered<PredictionCheck>[];
}

/** An incident as a sequence of events, from detection to resolution. */
export interface IncidentTimeline {
  readonly id: string;
  readonly title: string;
  readonly signalIds: readonly string[];
  readonly fromMs: number;
  /** Null while the incident is open. */
  readonly toMs: number | null;
  readonly events: readonly TimelineEvent[];
}

/** The timelines of all incidents as of `nowMs`, ordered by start time. */
export function incidentTimelines(knowledge: Knowledge, nowMs: number): IncidentTimeline[] {
  return [...knowledge.incidents.keys()]
    .map((id) => incidentTimeline(knowledge, incidentView(knowledge, id, nowMs)!))
    .toSorted((a, b) => a.fromMs - b.fromMs);
}

export function incidentTimeline(knowledge: Knowledge, view: IncidentView): IncidentTimeline {
  const { incident, decisions } = view;
  return {
    id: incident.id,
    title: view.headline,
    signalIds: incident.signalIds,
    fromMs: incident.openedAtMs,
    toMs: incident.resolvedAtMs,
    events: [
      ...backgroundEvents(view),
      ...detectionEvents(view, knowledge.histories.get(incident.id)?.openedAs),
      ...[
        ...pageTimelineEntries(view.called),
        ...notificationLines(view.notifications),
        ...operatorActivity(knowledge, knowledge.incidents.get(incident.id)!),
      ].map(({ atMs, text }): TimelineEvent => ({ atMs, tone: 'other', what: t`People`, text: html`${text}` })),
      ...decisions
        .map(({ id }) => decisionView(knowledge, id)!)
        // A plan that only waited until it was due is told by the one that replaced it.
        .filter(({ plan, state }, index) => !(plan.waits && state === 'planned' && index < decisions.length - 1))
        .flatMap((decision) => decisionEvents(knowledge, decision)),
    ].toSorted((a, b) => a.atMs - b.atMs),
  };
}

/** Events for the preceding changes, external alerts and silences of an incident. */
function backgroundEvents({ incident: { openedAtMs }, changedBefore, alerts, quiet }: IncidentView): TimelineEvent[] {
  const changes = changedBefore.slice(0, changesShownMax);
  const entries = [
    ...changes.map((change) => ({
      atMs: change.atMs,
      what: t`Changed before`,
      text: precedingChangeText(change, openedAtMs),
    })),
    ...alerts.map((alert) => ({ atMs: alert.startedAtMs, what: t`Alert`, text: relatedAlertText(alert) })),
    ...(quiet === null ? [] : [{ atMs: openedAtMs, what: t`Silenced`, text: quiet }]),
  ];
  return entries.map(({ atMs, what, text }) => ({ atMs, tone: 'other', what, text: html`${text}` }));
}

/** Events for the detection and for the diagnosis with its strongest evidence; merged if both happened at once. */
function detectionEvents({ incident, diagnosis }: IncidentView, openedAs: Statement | undefined): TimelineEvent[] {
  const { openedAtMs } = incident;
  const title = openedAs === undefined ? incident.title : renderForDisplay(openedAs);
  const seen = { atMs: openedAtMs, tone: 'seen', what: t`Detected`, text: html`${title}` } as const;
  const evidence = diagnosis?.causes[0]?.evidenceFor[0];
  if (diagnosis === null || evidence === undefined) return [seen];
  const text = html`${evidence.text}`;
  if (diagnosis.atMs <= openedAtMs) return [{ ...seen, text }];
  return [seen, { atMs: diagnosis.atMs, tone: 'seen', what: t`Diagnosed`, text }];
}

function decisionEvents({ decisions }: Knowledge, decision: DecisionView): TimelineEvent[] {
  const { id, plan, actions, outcome, state, verdict } = decision;
  const rule = verdict === null ? null : html`${t`by the rule`} <code>${verdict.rule}</code>: ${verdict.why}`;
  const done = actions.filter(({ purpose }) => purpose === 'apply');
  const proposal = (done.length === 0 ? proposalModelAndReasonLines : proposalLines)(decision.proposal).join('; ');
  const source = html`<small>${id}${proposal && `, ${proposal}`}</small>`;
  if (done.length === 0) {
    const text = html`${plan.summary}${rule === null ? null : html`, ${rule}`} ${source}`;
    return [
      { atMs: verdict?.atMs ?? plan.atMs, tone: 'other', what: t`Not done (${term(state)})`, text, isNotDone: true },
    ];
  }
  const acted: TimelineEvent = {
    atMs: done.at(-1)!.atMs,
    tone: 'acted',
    what: done.map(({ spec }) => completedActionText(spec)).join(t`, then `),
    text: html`${rule} ${rehearsedText(plan.rehearsal)} ${source}`,
  };
  if (outcome === null) return [acted];
  const recorded = decisions.get(id)?.outcome;
  const counts = recorded ? workText(recorded) : null;
  const held: TimelineEvent = {
    atMs: outcome.atMs,
    tone: outcome.result === 'succeeded' ? 'held' : 'missed',
    what: outcomeLabel(outcome),
    text: html`${outcome.result === 'succeeded' && outcome.saidWas.length > 0 ? counts : outcomeReason(outcome)}`,
    claims: outcome.saidWas,
  };
  return [acted, held];
}

/** Summarizes the rehearsal; null if no SLO time was at risk. */
function rehearsedText(rehearsal: Rendered<Rehearsal>): string | null {
  if (rehearsal.status !== 'rehearsed') return null;
  const { doNothing, withPlan } = rehearsal;
  if (doNothing[1] < reportedLossMinMs && withPlan[1] < reportedLossMinMs) return null;
  const lost = (ms: number) => (ms < reportedLossMinMs ? t`nothing` : durationText(ms));
  return t`Rehearsal: ${lost(doNothing[1])} of ${rehearsal.service === undefined ? 'SLO' : t`service`} time lost without the plan, ${lost(withPlan[1])} with it.`;
}

function expectationHtml({ said, was }: Rendered<PredictionCheck>): Html {
  return html`<div><dt>${t`expected`}</dt><dd>${said}</dd><dt>${t`measured`}</dt><dd>${was}</dd></div>`;
}

/** One row of the overview chart for each incident, linked to its section. */
export function incidentTimelineRows(timelines: readonly IncidentTimeline[], nowMs: number): TimelineRow[] {
  return timelines.map(({ id, title, fromMs, toMs }) => ({
    what: html`<a href="#${id}">${title}</a>`,
    spans: [[fromMs, toMs ?? nowMs]],
    tone: toMs === null ? 'missed' : 'held',
    duration: durationText((toMs ?? nowMs) - fromMs),
  }));
}

/** Shows times after the start as offsets, such as `+4 s`, which are easier to read than clock times. */
function whenText(atMs: number, fromMs: number): string {
  return atMs <= fromMs ? formatTimeOfDay(atMs) : `+${durationText(atMs - fromMs)}`;
}

/** Renders an incident's timeline as a section, with its chart if there is one. */
export function incidentTimelineSection(timeline: IncidentTimeline, chart: Html | null): Html {
  const { id, title, fromMs, toMs } = timeline;
  const duration = toMs === null ? t`unresolved` : t`resolved after ${durationText(toMs - fromMs)}`;
  return html`<section id="${id}"><h2>${title} <small>${id}, ${duration}</small></h2>
${chart}
${timelineEventList(timeline)}</section>`;
}

export function timelineEventList({ fromMs, events }: IncidentTimeline): Html {
  const items = events.map(({ atMs, tone, what, text, claims = [] }) => {
    const pairs = claims.length === 0 ? null : html`<dl>${claims.map(expectationHtml)}</dl>`;
    return html`<li class="${tone}"><time datetime="${isoTime(atMs)}">${whenText(atMs, fromMs)}</time><div><b>${what}</b> ${text}${pairs}</div></li>`;
  });
  return html`<ol class="moments">${items}</ol>`;
}
