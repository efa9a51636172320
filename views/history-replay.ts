import { isOpenedByPrediction } from '../agent/knowledge/calibration-cases.ts';
import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import type { HistoricalAlert } from '../agent/ports.ts';
import { type EntityKey, type EntityRef, entityKey, type IncidentId } from '../model/entity.ts';
import type { FailurePrediction } from '../model/forecast.ts';
import type { Incident, RankedCause } from '../model/incident.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import type { PageRecord } from '../model/page-record.ts';
import { isPageOnlyPlan as isCall } from '../model/plan.ts';
import { upperMedianOrNull } from '../model/statistics.ts';
import { entityDisplayName, escapeForDisplay } from '../model/text.ts';
import { weekMs } from '../model/time.ts';
import { type DecisionState, decisionState } from './decision.ts';
import { causeText } from './short-descriptions.ts';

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
  /** `wasHealthy`: the work of the alert's entity was measured, and showed no fault. */
  readonly alerts: readonly (HistoricalAlert & { readonly wasHealthy: boolean })[];
  /** What the collectors reported, as they would have in the daemon's log. */
  readonly problems: readonly string[];
  readonly predictions: readonly FailurePrediction[];
  readonly pages: readonly PageRecord[];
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
  readonly proposal: { readonly atMs: number; readonly does: string; readonly state: DecisionState } | null;
  /** When the first matching external alert fired; `alerts` has their names. */
  readonly alertedAtMs: number | null;
  readonly alerts: readonly string[];
  /** How much earlier than the first alert the agent would have responded; negative if later. */
  readonly leadMs: number | null;
  readonly downMs: number;
  readonly downAfterPlanMs: number;
  /**
   * Whether history confirms the incident:
   * - `borne-out`: an alert, downtime or the predicted failure confirms it.
   * - `warning`: a prediction that was still open, without a result, when the replay ended.
   * - `false-alarm`: nothing confirms it.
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
  extends Omit<HistoryReplayResult, 'knowledge' | 'traces' | 'alerts' | 'predictions' | 'pages'> {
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
  readonly summary: {
    readonly incidents: number;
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

/**
 * Compares a replay of the agent on past metrics with the alerts that really fired. Lists the incidents by downtime,
 * and the pages that match no incident.
 */
export function historyReplayView({ knowledge, traces, alerts, ...findings }: HistoryReplayResult): HistoryReplayView {
  // An incident that was merged into another is reported as part of that one.
  const all = [...knowledge.incidents.values()].filter(({ title }) => title.code !== 'part-of');
  const paired = new Map(all.map((incident) => [incident.id, alertsOf(incident, traces.get(incident.id), alerts)]));
  const incidents = all
    .flatMap(
      (incident) =>
        incidentOf(knowledge, incident, traces.get(incident.id), paired.get(incident.id)!, findings.isRecording) ?? [],
    )
    // Without alerts, the lack of one refutes nothing.
    .map(
      (found): ReplayedIncident =>
        findings.isRecording && found.standing !== 'borne-out' ? { ...found, standing: 'unconfirmed' } : found,
    )
    .toSorted((a, b) => b.downMs - a.downMs || a.severity - b.severity || a.openedAtMs - b.openedAtMs);
  const pages = alerts.filter(({ severity }) => severity === null || !nonPagingSeverity.test(severity));
  const matched = new Set([...paired.values()].flat());
  const unmatched = pages.filter((page) => !matched.has(page));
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
    summary: { ...summaryOf(incidents, findings.toMs - findings.fromMs), pages: pages.length },
  };
}

function summaryOf(
  incidents: readonly ReplayedIncident[],
  overMs: number,
): Omit<HistoryReplayView['summary'], 'pages'> {
  const falseAlarms = incidents.filter(({ standing }) => standing === 'false-alarm').length;
  const leads = incidents.flatMap(({ leadMs }) => leadMs ?? []);
  const sum = (of: (one: ReplayedIncident) => number) => incidents.reduce((total, one) => total + of(one), 0);
  return {
    incidents: incidents.length,
    falseAlarms,
    falseAlarmsPerWeek: overMs > 0 ? (falseAlarms * weekMs) / overMs : 0,
    sooner: leads.filter((ms) => ms > 0).length,
    medianLeadMs: upperMedianOrNull(leads),
    downMs: sum(({ downMs }) => downMs),
    downAfterPlanMs: sum(({ downAfterPlanMs }) => downAfterPlanMs),
  };
}

/** The alerts on the incident's entities that overlap it in time. An alert without a known entity never matches. */
function alertsOf(
  incident: Incident,
  stats: IncidentStats | undefined,
  alerts: readonly HistoricalAlert[],
): HistoricalAlert[] {
  const concerns = stats?.concerns ?? new Set([entityKey(incident.entity)]);
  const endMs = (incident.resolvedAtMs ?? Number.POSITIVE_INFINITY) + alertLateMs;
  return alerts.filter(
    ({ entity, fromMs, toMs }) =>
      entity !== null && concerns.has(entityKey(entity)) && fromMs <= endMs && toMs >= incident.openedAtMs,
  );
}

function incidentOf(
  knowledge: Knowledge,
  incident: Incident,
  stats: IncidentStats | undefined,
  alerts: readonly HistoricalAlert[],
  showsBrief = false,
): ReplayedIncident | null {
  const { id, openedAtMs, resolvedAtMs, entity } = incident;
  const isBrief = !showsBrief && resolvedAtMs !== null && resolvedAtMs - openedAtMs < briefMs;
  // A prediction notifies as soon as it opens an incident.
  const isPrediction = isOpenedByPrediction(knowledge.claims.get(id));
  if (stats === undefined || (stats.spokeAtMs === null && isBrief && !isPrediction)) return null;
  const { downMs, downAfterPlanMs, worstSeverity, spokeAtMs, cause } = stats;
  const alertedAtMs = alerts.length === 0 ? null : Math.min(...alerts.map(({ fromMs }) => fromMs));
  return {
    id,
    title: cause === null || isPrediction ? renderForDisplay(incident.title) : causeText(cause),
    entity: entityDisplayName(entity),
    severity: worstSeverity,
    openedAtMs,
    resolvedAtMs,
    spokeAtMs,
    cause: cause === null ? null : causeOf(cause),
    proposal: proposalOf(
      [...knowledge.decisions.values()].filter(({ plan }) => plan.incidentId === id),
      cause,
    ),
    alertedAtMs,
    alerts: [...new Set(alerts.map(({ name }) => escapeForDisplay(name)))],
    leadMs: alertedAtMs === null ? null : alertedAtMs - (spokeAtMs ?? openedAtMs),
    downMs,
    downAfterPlanMs,
    standing: classifyIncident(stats, alerts, { isPrediction, isOpen: resolvedAtMs === null }),
  };
}

function causeOf({ kind, entity, confidence, evidenceFor }: RankedCause): NonNullable<ReplayedIncident['cause']> {
  return { kind, entity: entityDisplayName(entity), confidence, why: renderForDisplay(evidenceFor[0]?.text ?? null) };
}

function classifyIncident(
  { downMs, came, spokeAtMs }: IncidentStats,
  alerts: readonly HistoricalAlert[],
  { isPrediction, isOpen }: { readonly isPrediction: boolean; readonly isOpen: boolean },
): ReplayedIncident['standing'] {
  if (alerts.length > 0 || downMs > 0 || came === true) return 'borne-out';
  if (isPrediction) return isOpen && came === null ? 'warning' : 'false-alarm';
  return spokeAtMs === null ? 'note' : 'false-alarm';
}

/**
 * The last remediation that the agent would have proposed, preferring one for the given cause. Null if it would only
 * have paged.
 */
function proposalOf(decisions: readonly Decision[], cause: RankedCause | null): ReplayedIncident['proposal'] {
  const remediations = decisions.filter(({ plan }) => !isCall(plan));
  const last = remediations.findLast(({ plan }) => plan.cause.kind === cause?.kind) ?? remediations.at(-1);
  if (last === undefined) return null;
  return { atMs: last.plan.atMs, does: renderForDisplay(last.plan.summary), state: decisionState(last) };
}

function pageOf({ name, entity, fromMs, toMs }: HistoricalAlert): UnmatchedPage {
  return { name: escapeForDisplay(name), entity: nameOf(entity), fromMs, toMs };
}

const nameOf = (entity: EntityRef | null): string | null => (entity === null ? null : entityDisplayName(entity));
