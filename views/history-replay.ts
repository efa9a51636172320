import { isOpenedByPrediction } from '../agent/knowledge/calibration-cases.ts';
import { decisionsOfIncidents } from '../agent/knowledge/decision-index.ts';
import { listedIncidents } from '../agent/knowledge/incident-queries.ts';
import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import type { HistoricalAlert } from '../agent/ports.ts';
import type { PageRecord } from '../model/alerts/page-record.ts';
import { type EntityKey, type EntityRef, entityKey, type IncidentId } from '../model/entity.ts';
import type { Incident, RankedCause } from '../model/incident.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import { isPageOnlyPlan as isCall } from '../model/plan.ts';
import type { FailurePrediction } from '../model/prediction/forecast.ts';
import { upperMedianOrNull } from '../model/statistics.ts';
import { entityDisplayName, escapeForDisplay } from '../model/text.ts';
import { weekMs } from '../model/time.ts';
import type { VerdictEffect } from '../model/verdict.ts';
import { isAlertAbout, serviceSubject } from './alert-subjects.ts';
import { type DecisionState, decisionState } from './decision.ts';
import { causeText } from './short-descriptions.ts';

/** The series behind an incident, from before its onset until after its end. */
export interface IncidentSeries {
  readonly entity: string;
  /** Null for the number of instances that do not serve. */
  readonly metric: string | null;
  readonly unit: string;
  readonly limit: number | null;
  readonly points: readonly (readonly [atMs: number, value: number])[];
}

/** Data collected while an incident was open, which its final record does not contain. */
export interface IncidentStats {
  /** All entities that the incident involved at any time. */
  readonly concerns: Set<EntityKey>;
  /** Total downtime of the incident's instances, ms. */
  downMs: number;
  /** The part of the downtime after the agent could have proposed a fix, ms. */
  downAfterPlanMs: number;
  worstSeverity: Incident['severity'];
  /** When the agent would first have paged, requested approval or acted; null if it would have done none of these. */
  spokeAtMs: number | null;
  /** The cause with the highest confidence during the incident. */
  cause: RankedCause | null;
  /** Whether a failure that it predicted happened; null without a result. */
  came: boolean | null;
  /** What its signals were about, by `subjectsOfSignal`. */
  readonly subjects: Set<string>;
  /** One of its signals was an observed failure, or a kill for lack of memory in particular. */
  hasFailed: boolean;
  wasKilled: boolean;
  /** It predicted that a resource would run out, before that happened. */
  hasWarned: boolean;
  series: IncidentSeries | null;
}

export interface ObservedKill {
  readonly entity: EntityRef;
  readonly atMs: number;
}

/** The result of running the agent on historical metrics, with the alerts that fired at the time. */
export interface HistoryReplayResult {
  readonly fromMs: number;
  /** The time that the replay reached. */
  readonly toMs: number;
  /** Time between two polls of the replay. */
  readonly stepMs: number;
  readonly knowledge: Knowledge;
  readonly traces: ReadonlyMap<IncidentId, IncidentStats>;
  /** `wasHealthy`: the alert is about requests, which were measured while it fired and showed no fault. */
  readonly alerts: readonly (HistoricalAlert & { readonly wasHealthy: boolean })[];
  /** What the collectors reported, as they would have in the daemon's log. */
  readonly problems: readonly string[];
  readonly predictions: readonly FailurePrediction[];
  readonly pages: readonly PageRecord[];
  readonly kills?: ReadonlyMap<string, ObservedKill>;
  /** Set for a file of `incident export`, which has logs and changes, but no alerts to compare with. */
  readonly isRecording?: true;
  /** Time ranges without data. */
  readonly gaps: readonly (readonly [fromMs: number, toMs: number])[];
  /** The number of nodes, instances and series observed at the end. */
  readonly watched: { readonly nodes: number; readonly instances: number; readonly series: number };
  /** Why the replay ended early; null if it completed. */
  readonly endedBecause: string | null;
}

export interface ReplayedIncident {
  readonly id: IncidentId;
  readonly title: string;
  readonly entity: string;
  readonly severity: Incident['severity'];
  readonly openedAtMs: number;
  readonly resolvedAtMs: number | null;
  /**
   * When the agent would first have paged, requested approval or acted; null if it would only have recorded the
   * incident.
   */
  readonly spokeAtMs: number | null;
  readonly cause: {
    readonly kind: string;
    readonly entity: string;
    readonly confidence: number;
    why: string | null;
  } | null;
  /** The proposed remediation; null if the agent would only have paged. */
  readonly proposal: {
    readonly atMs: number;
    readonly does: string;
    readonly state: DecisionState;
    /** What the guard would have decided outside observe mode; null if it was not asked. */
    readonly effect: VerdictEffect | null;
    /** What the autonomous preset would first have done unattended for this incident. */
    readonly alone?: string;
  } | null;
  /** When the first paging alert about the same subject fired; `alerts` has their names. */
  readonly alertedAtMs: number | null;
  readonly alerts: readonly string[];
  /** Alerts on its entities at that time that confirm nothing: they do not page, or are about another subject. */
  readonly otherAlerts: readonly string[];
  /** How much earlier than the first alert the agent would have responded; negative if later. Null for a false alarm. */
  readonly leadMs: number | null;
  readonly downMs: number;
  readonly downAfterPlanMs: number;
  readonly series: IncidentSeries | null;
  /** The strongest thing that was observed; null if nothing was. */
  readonly followed: 'ran-out' | 'ran-out-unwarned' | 'downtime' | 'failure' | 'did-not-run-out' | 'alert' | null;
  /**
   * Whether history confirms the incident:
   * - `borne-out`: an observed failure confirms it, or a paging alert about the same subject.
   * - `warning`: a prediction that was still open, without a result, when the replay ended.
   * - `false-alarm`: its prediction did not come true, or nothing confirms it.
   * - `note`: nothing confirms it, but the agent would not have notified anyone.
   * - `unconfirmed`: in a recording, which has no alerts that could confirm it.
   */
  readonly standing: 'borne-out' | 'warning' | 'false-alarm' | 'note' | 'unconfirmed';
}

/** A historical paging alert that matches no incident of the agent. */
export interface UnmatchedPage {
  readonly name: string;
  /** Null if the alert's entity is not in the inventory. */
  readonly entity: string | null;
  readonly fromMs: number;
  readonly toMs: number;
}

/** A page that the agent would have sent. */
export interface ReplayedPage extends Pick<PageRecord, 'atMs' | 'incidentId' | 'severity' | 'to' | 'rule' | 'code'> {
  readonly entity: string | null;
}

export interface HistoryReplayView
  extends Omit<HistoryReplayResult, 'knowledge' | 'traces' | 'alerts' | 'predictions' | 'pages' | 'kills'> {
  /** As in the journal, oldest first. A record with `came` is the result of an earlier one. */
  readonly predictions: readonly Rendered<FailurePrediction>[];
  /** The agent's own pages. `summary.pages` counts those that the alerting rules sent at the time. */
  readonly pages: readonly ReplayedPage[];
  readonly isPartial: boolean;
  /** Sorted by downtime. Omits brief incidents that ended before the agent would have responded. */
  readonly incidents: readonly ReplayedIncident[];
  /** The number of brief incidents omitted from `incidents`. */
  readonly leftAlone: number;
  /** Pages about services whose measured work showed no problem. */
  readonly needlessPages: readonly UnmatchedPage[];
  /** Pages that the agent cannot judge, and so may have missed. */
  readonly unseenPages: readonly UnmatchedPage[];
  /** OOM kills in the history that no incident covers. */
  readonly missedKills: readonly { readonly entity: string; readonly atMs: number }[];
  readonly summary: {
    readonly incidents: number;
    /** Incidents that are `borne-out`, and those that are neither that nor a false alarm. */
    readonly confirmed: number;
    readonly unconfirmed: number;
    /** Resources that ran out without a prediction, `missedKills` included. */
    readonly unwarned: number;
    readonly falseAlarms: number;
    readonly falseAlarmsPerWeek: number;
    readonly pages: number;
    /** Number of incidents to which the agent would have responded before an alert fired. */
    readonly sooner: number;
    readonly medianLeadMs: number | null;
    readonly downMs: number;
    readonly downAfterPlanMs: number;
  };
}

/**
 * An alert still matches an incident if it fires within this time after the incident ends, ms. Alerting rules usually
 * wait before firing.
 */
const alertLateMs = 1_800_000;
/** Incidents shorter than this are omitted if the agent would not have responded, ms. */
const briefMs = 300_000;
/** Alert severities that do not page. */
const nonPagingSeverity = /^(none|info|informational|notice|low|warn|warning|ticket|debug)$/i;
const isPage = ({ severity }: HistoricalAlert): boolean => severity === null || !nonPagingSeverity.test(severity);

/**
 * Compares a replay of the agent on past metrics with the alerts that really fired. Lists the incidents by downtime,
 * and the pages that match no incident.
 */
export function historyReplayView(result: HistoryReplayResult): HistoryReplayView {
  const { knowledge, traces, alerts, kills, ...findings } = result;
  // An incident that was merged into another is reported as part of that one.
  const all = listedIncidents(knowledge).filter(({ title }) => title.code !== 'part-of');
  const paired = all.flatMap((incident) => {
    const stats = traces.get(incident.id);
    if (stats === undefined) return [];
    return {
      incident,
      stats,
      ...alertsOf(incident, stats, alerts),
      wasWarned: wasWarned(incident, stats, all, traces),
    };
  });
  const incidents = paired
    .flatMap((evidence) => incidentOf(knowledge, evidence, findings.isRecording) ?? [])
    // Without alerts, the lack of one refutes nothing.
    .map(
      (found): ReplayedIncident =>
        findings.isRecording && found.standing !== 'borne-out' ? { ...found, standing: 'unconfirmed' } : found,
    )
    .toSorted((a, b) => b.downMs - a.downMs || a.severity - b.severity || a.openedAtMs - b.openedAtMs);
  const pages = alerts.filter(isPage);
  const matched = new Set(paired.flatMap(({ confirming }) => confirming));
  const unmatched = pages.filter((page) => !matched.has(page));
  const reported = new Set(incidents.map(({ id }) => id));
  const covering = paired.filter(({ incident }) => reported.has(incident.id));
  const missedKills = [...(kills?.values() ?? [])]
    .filter(
      (kill) => kill.atMs >= findings.fromMs && !covering.some((evidence) => covers(evidence, kill, findings.stepMs)),
    )
    .map(({ entity, atMs }) => ({ entity: entityDisplayName(entity), atMs }));
  const summary = summaryOf(incidents, findings.toMs - findings.fromMs);
  return {
    ...findings,
    problems: findings.problems.map((problem) => escapeForDisplay(problem)),
    isPartial: findings.endedBecause !== null,
    predictions: renderForDisplay(findings.predictions),
    pages: findings.pages.map(({ atMs, incidentId, severity, to, rule, code }) => {
      const entity = nameOf(knowledge.incidents.get(incidentId)?.entity ?? null);
      return { atMs, incidentId, entity, severity, to, rule, code };
    }),
    incidents,
    leftAlone: all.length - incidents.length,
    needlessPages: unmatched.filter(({ wasHealthy }) => wasHealthy).map(pageOf),
    unseenPages: unmatched.filter(({ wasHealthy }) => !wasHealthy).map(pageOf),
    missedKills,
    summary: { ...summary, unwarned: summary.unwarned + missedKills.length, pages: pages.length },
  };
}

function summaryOf(
  incidents: readonly ReplayedIncident[],
  overMs: number,
): Omit<HistoryReplayView['summary'], 'pages'> {
  const falseAlarms = incidents.filter(({ standing }) => standing === 'false-alarm').length;
  const confirmed = incidents.filter(({ standing }) => standing === 'borne-out').length;
  const leads = incidents.flatMap(({ leadMs }) => leadMs ?? []);
  const sum = (of: (one: ReplayedIncident) => number) => incidents.reduce((total, one) => total + of(one), 0);
  return {
    incidents: incidents.length,
    confirmed,
    unconfirmed: incidents.length - confirmed - falseAlarms,
    unwarned: incidents.filter(({ followed }) => followed === 'ran-out-unwarned').length,
    falseAlarms,
    falseAlarmsPerWeek: overMs > 0 ? (falseAlarms * weekMs) / overMs : 0,
    sooner: leads.filter((ms) => ms > 0).length,
    medianLeadMs: upperMedianOrNull(leads),
    downMs: sum(({ downMs }) => downMs),
    downAfterPlanMs: sum(({ downAfterPlanMs }) => downAfterPlanMs),
  };
}

interface IncidentEvidence {
  readonly incident: Incident;
  readonly stats: IncidentStats;
  /** Of the alerts on its entities that overlap it in time: the pages about the same subject, and the rest. */
  readonly confirming: readonly HistoricalAlert[];
  readonly others: readonly HistoricalAlert[];
  readonly wasWarned: boolean;
}

/** An alert without a known entity never matches. */
function alertsOf(incident: Incident, { concerns, subjects, came }: IncidentStats, alerts: readonly HistoricalAlert[]) {
  const endMs = (incident.resolvedAtMs ?? Number.POSITIVE_INFINITY) + alertLateMs;
  const overlapping = alerts.filter(
    ({ entity, fromMs, toMs }) =>
      entity !== null && concerns.has(entityKey(entity)) && fromMs <= endMs && toMs >= incident.openedAtMs,
  );
  // What has run out fails its service too.
  const about = came ? new Set([...subjects, serviceSubject]) : subjects;
  const confirming = overlapping.filter((alert) => isPage(alert) && isAlertAbout(alert.name, about));
  return { confirming, others: overlapping.filter((alert) => !confirming.includes(alert)) };
}

function covers({ incident, stats }: IncidentEvidence, { entity, atMs }: ObservedKill, stepMs: number): boolean {
  const slackMs = briefMs + stepMs;
  const wasOpen = incident.openedAtMs - slackMs <= atMs && atMs <= (incident.resolvedAtMs ?? atMs) + slackMs;
  return wasOpen && stats.concerns.has(entityKey(entity));
}

/** A kill may open an incident of its own, beside that of its prediction. */
function wasWarned(
  { entity, openedAtMs }: Incident,
  { hasWarned, wasKilled }: IncidentStats,
  all: readonly Incident[],
  traces: HistoryReplayResult['traces'],
): boolean {
  const hadWarned = (other: Incident) => {
    const stats = traces.get(other.id);
    const wasOpen = other.openedAtMs < openedAtMs && (other.resolvedAtMs ?? openedAtMs) >= openedAtMs - briefMs;
    return wasOpen && stats?.hasWarned && stats.subjects.has('memory') && stats.concerns.has(entityKey(entity));
  };
  return hasWarned || (wasKilled && all.some(hadWarned));
}

function incidentOf(knowledge: Knowledge, evidence: IncidentEvidence, showsBrief = false): ReplayedIncident | null {
  const { incident, stats, confirming, others } = evidence;
  const { id, openedAtMs, resolvedAtMs, entity } = incident;
  const isBrief = !showsBrief && resolvedAtMs !== null && resolvedAtMs - openedAtMs < briefMs;
  // A prediction notifies as soon as it opens an incident.
  const isPrediction = isOpenedByPrediction(knowledge.claims.get(id));
  if (stats.spokeAtMs === null && isBrief && !isPrediction) return null;
  const { downMs, downAfterPlanMs, worstSeverity, spokeAtMs, cause } = stats;
  const alertedAtMs = confirming.length === 0 ? null : Math.min(...confirming.map(({ fromMs }) => fromMs));
  const followed = whatFollowed(evidence, isPrediction);
  const standing = standingOf(followed, { isPrediction, isOpen: resolvedAtMs === null, hasSpoken: spokeAtMs !== null });
  const namesOf = (alerts: readonly HistoricalAlert[]) => [
    ...new Set(alerts.map(({ name }) => escapeForDisplay(name))),
  ];
  return {
    id,
    title: cause === null || isPrediction ? renderForDisplay(incident.title) : causeText(cause),
    entity: entityDisplayName(entity),
    severity: worstSeverity,
    openedAtMs,
    resolvedAtMs,
    spokeAtMs,
    cause: cause === null ? null : causeOf(cause),
    proposal: proposalOf(decisionsOfIncidents(knowledge, [id]), cause),
    alertedAtMs,
    alerts: namesOf(confirming),
    otherAlerts: namesOf(others),
    leadMs: alertedAtMs === null || standing !== 'borne-out' ? null : alertedAtMs - (spokeAtMs ?? openedAtMs),
    downMs,
    downAfterPlanMs,
    series: stats.series,
    followed,
    standing,
  };
}

function causeOf({ kind, entity, confidence, evidenceFor }: RankedCause): NonNullable<ReplayedIncident['cause']> {
  return { kind, entity: entityDisplayName(entity), confidence, why: renderForDisplay(evidenceFor[0]?.text ?? null) };
}

/** An alert comes last, because it never overrides a known outcome. */
function whatFollowed(
  { stats, confirming, wasWarned }: IncidentEvidence,
  isPrediction: boolean,
): ReplayedIncident['followed'] {
  const { came, wasKilled, hasFailed, downMs } = stats;
  if (came || wasKilled) return wasWarned ? 'ran-out' : 'ran-out-unwarned';
  if (isPrediction && came === false) return 'did-not-run-out';
  // An instance may be down on a node for any reason, which says nothing about a prediction for that node.
  if (downMs > 0 && (hasFailed || !isPrediction)) return 'downtime';
  if (hasFailed) return 'failure';
  return confirming.length > 0 ? 'alert' : null;
}

function standingOf(
  followed: ReplayedIncident['followed'],
  { isPrediction, isOpen, hasSpoken }: Readonly<Record<'isPrediction' | 'isOpen' | 'hasSpoken', boolean>>,
): ReplayedIncident['standing'] {
  if (followed !== null) return followed === 'did-not-run-out' ? 'false-alarm' : 'borne-out';
  if (isPrediction) return isOpen ? 'warning' : 'false-alarm';
  return hasSpoken ? 'false-alarm' : 'note';
}

/**
 * The last remediation that the agent would have proposed, preferring one for the given cause. Null if it would only
 * have paged.
 */
function proposalOf(decisions: readonly Decision[], cause: RankedCause | null): ReplayedIncident['proposal'] {
  const remediations = decisions.filter(({ plan }) => !isCall(plan));
  const last = remediations.findLast(({ plan }) => plan.cause.kind === cause?.kind) ?? remediations.at(-1);
  if (last === undefined) return null;
  const alone = remediations.find(({ verdict }) => verdict?.wouldRunAlone);
  return {
    ...(alone && { alone: renderForDisplay(alone.plan.summary) }),
    atMs: last.plan.atMs,
    does: renderForDisplay(last.plan.summary),
    state: decisionState(last),
    effect: last.verdict?.wouldEffect ?? last.verdict?.effect ?? null,
  };
}

function pageOf({ name, entity, fromMs, toMs }: HistoricalAlert): UnmatchedPage {
  return { name: escapeForDisplay(name), entity: nameOf(entity), fromMs, toMs };
}

const nameOf = (entity: EntityRef | null): string | null => (entity === null ? null : entityDisplayName(entity));
