import { type IncidentId, noIncident } from '../../model/entity.ts';
import { causeTraits, type Incident, isHighSeverity } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import { createControlRecord } from '../../model/record.ts';
import { statement, templated } from '../../model/statement.ts';
import { withSeverityAtLeast } from '../analyze/incidents/severity.ts';
import { applicationOfIncident } from '../analyze/services/incident-application.ts';
import type { ActiveAlertNotification, AgentNotification, CoreInput } from '../core.ts';
import { dueEscalationLevel, pageRecipientsOf, raisedPages } from '../guard/escalation.ts';
import { acknowledgementsOf } from '../knowledge/acknowledgements.ts';
import {
  isDecisionBlocked,
  lastDecision,
  noPlanRemediationBlock,
  remediationBlocksOfIncident,
} from '../knowledge/blocks.ts';
import { modelCauseLines } from '../knowledge/briefing/cause.ts';
import { inPlainWords } from '../knowledge/briefing/plain-words.ts';
import {
  continuingIncidentOf,
  externalSilenceOf,
  isMutedOrSilenced,
  openIncidents,
  openListedIncidents,
} from '../knowledge/incident-queries.ts';
import { incidentHeadline } from '../knowledge/incident-title.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { activeMuteOf, pagesOfIncident } from '../knowledge/notifications.ts';
import { isStorm, openFaultsOfStorm, stormOf } from '../knowledge/storms.ts';
import type { ProposalState } from '../plan/proposals/state.ts';
import type { Policy } from '../policy/policy.ts';
import type { NotificationMessage, PagerAcknowledgement } from '../ports.ts';
import type { StepLog } from '../step-log.ts';
import { liveStorms } from '../storms/follow-storms.ts';
import { blindSpotNotice, isBlindSpotNotice } from './blind-spot-notice.ts';
import { type ExhaustionScope, type ExhaustionWatch, exhaustionNewsOf } from './exhaustion-paging.ts';
import { followUpNotice, writtenOfferPage } from './follow-up-notice.ts';
import { incidentNotification } from './incident-notification.ts';
import { describeIncidentForPage, type PageScope } from './page-details.ts';
import { pageTitleOf } from './page-impact.ts';
import { isUnhandled, leavesPageToRule, type PagingRuleScope, reasonToPage, unhandledMsMax } from './paging-rule.ts';
import { stormRepairNotice } from './storm-notice.ts';
import { leavesPageToStorm, reasonToPageStorm } from './storm-paging.ts';
import { isMereWarning, unrepairedCauseOf } from './unrepaired-cause.ts';

/** How often active alerts are re-sent, in ms. Some receivers expire alerts that are not renewed. */
const renewMs = 60_000;
/**
 * How long after an incident ends its resolve notification may still be sent, in ms. The agent may have been down in
 * between.
 */
const resolveWindowMs = 5 * 60_000;

interface PagingStatus extends ExhaustionWatch {
  /** When the incident became unhandled. Null while it is being handled or needs no operator. */
  aloneSinceMs: number | null;
  /** The key of the last notice about its cause or its repair. */
  announced?: string | undefined;
  isBlindSpotTold?: boolean;
  isWarningTold?: boolean;
  hasPagedAsMinor?: boolean;
}

/** In-memory state of on-call paging. */
export interface PagingState {
  readonly attention: Map<IncidentId, PagingStatus>;
  /** When active alerts were last re-sent to the receivers. */
  alertsRenewedAtMs: number;
  /** When the unattended repairs of each live storm were last reported. */
  repairsToldAtMs?: ReadonlyMap<IncidentId, number>;
  firstStepAtMs?: number;
}

export function createPagingState(): PagingState {
  return { attention: new Map(), alertsRenewedAtMs: Number.NEGATIVE_INFINITY };
}

interface PagingScope extends PagingRuleScope, Pick<PageScope, 'pushed'> {
  readonly analysis: PagingRuleScope['analysis'] & PageScope['analysis'] & ExhaustionScope['analysis'];
  readonly calls: PagingState;
  readonly proposals?: Pick<ProposalState, 'drafting'>;
  readonly guard: PagingRuleScope['guard'] & { readonly policy: Pick<Policy, 'people'> };
}

/** Pages on-call for every incident that the paging rule names, and keeps the alerts already sent up to date. */
export function pageOnCall(agent: PagingScope, log: StepLog, nowMs: number, inputs: readonly CoreInput[]): void {
  agent.calls.firstStepAtMs ??= nowMs;
  for (const input of inputs) if (input.type === 'taken') recordPagerAcknowledgement(agent, log, nowMs, input);
  for (const incident of openListedIncidents(agent.knowledge)) {
    if (!pageIfDue(agent, log, incident, nowMs)) reportExhaustion(agent, log, incident, nowMs);
    reportNews(agent, log, incident, nowMs);
    reportBlindSpot(agent, log, incident, nowMs);
    reportWarning(agent, log, incident, nowMs);
  }
  reportStormRepairs(agent, log, nowMs);
  dropResolved(agent, log, nowMs);
  renewAlerts(agent, log, nowMs);
}

/** The open incidents about which a playbook of the owner's may page now. */
export function incidentsOpenToPlaybookPages(agent: PagingRuleScope, nowMs: number): Set<IncidentId> {
  const mayPage = (incident: Incident) =>
    incident.stormId === undefined && reasonToPage(agent, incident, { nowMs, isAskedByPlaybook: true }) !== null;
  return new Set(openIncidents(agent.knowledge).flatMap((incident) => (mayPage(incident) ? incident.id : [])));
}

/**
 * Journals a page that an engine, such as the simulator, delivered. Pages sent through the outbox are journalled by the
 * outbox.
 */
export function recordPage(
  { guard, knowledge }: PagingScope,
  log: StepLog,
  nowMs: number,
  notification: Omit<NotificationMessage, 'title' | 'text' | 'to'>,
): void {
  const { incidentId, decisionId, severity, reason, rung = 1 } = notification;
  if (incidentId === null || reason === null) return;
  if (pagesOfIncident(knowledge, incidentId).some(({ note }) => note.decisionId === decisionId)) return;
  const to = guard.policy.escalation[rung - 1]?.to ?? [];
  log.note({ type: 'call', atMs: nowMs, incidentId, decisionId, severity, to, rung, ...reason });
}

/**
 * Treats an acknowledgement in the paging tool like one made in Homeostat. Duplicates are ignored, because paging tools
 * resend them.
 */
function recordPagerAcknowledgement(
  { knowledge }: PagingScope,
  log: StepLog,
  nowMs: number,
  { incidentId, by }: PagerAcknowledgement,
): void {
  const isKnown = acknowledgementsOf(knowledge, incidentId).some((known) => known.by === by);
  if (isKnown || !knowledge.incidents.has(incidentId)) return;
  const why = statement('owned-by', { person: by, incident: incidentId });
  log.note({ ...createControlRecord('owned', nowMs, why), person: { id: by, via: 'pager' }, incidentId });
}

/**
 * Turns an action's outcome into a page. Returns null if no page is due: another action may still help, or on-call
 * already knows.
 */
export function pageAfterAction(
  agent: PagingScope,
  notification: AgentNotification,
  nowMs: number,
  log?: StepLog,
): AgentNotification | null {
  if (notification.incidentId === noIncident) return { ...notification, incidentId: null };
  const fault = notification.incidentId === null ? undefined : agent.knowledge.incidents.get(notification.incidentId);
  if (fault === undefined) return notification;
  const incident = stormOf(agent.knowledge, fault.id) ?? fault;
  if ([fault, incident].some(({ id }) => activeMuteOf(agent.knowledge, id, nowMs) !== null)) return null;
  const mayBeRemediated =
    leavesPageToRule(agent, fault, notification) || leavesPageToStorm(agent, incident, notification);
  const shouldDefer = mayBeRemediated || externalSilenceOf(agent.knowledge, fault.id, nowMs) !== null;
  if (shouldDefer && notification.severity > 1) return null;
  // The reader may have had no page about this incident, so the page says what fails before what became of the action.
  const next = [notification.title, ...notification.text].map(inPlainWords);
  const text = incident.resolvedAtMs === null ? describeIncidentForPage(agent, incident, nowMs, { next }) : next;
  const page = { ...notification, incidentId: incident.id, title: pageTitleOf(agent, incident), text };
  // The plans of a wave end in the same step.
  const isTold = incident !== fault && log !== undefined && isPageRaised(log, incident);
  const due = isTold ? null : toEscalationPage(agent, page, incident, nowMs);
  // Whoever has had a page, or has acknowledged one, does not know yet that a change could not be taken back.
  const outcome = notification.decisionId && agent.knowledge.decisions.get(notification.decisionId)?.outcome;
  return (
    due ??
    (outcome?.undone === 'undo-failed' ? { ...page, rung: 1, to: pageRecipientsOf(agent.guard.policy, 1) } : null)
  );
}

/**
 * Builds the page for the escalation level that is due, or returns null if no level is due. Each level is paged once.
 * The page is at least as severe as the incident, because receivers may route on severity alone.
 */
function toEscalationPage(
  agent: PagingScope,
  notification: AgentNotification,
  incident: Incident,
  nowMs: number,
): AgentNotification | null {
  const severity = Math.min(notification.severity, incident.severity) as Incident['severity'];
  const rung = dueEscalationLevel(agent.knowledge, agent.guard.policy, { id: incident.id, severity }, nowMs);
  return rung === null ? null : { ...notification, severity, rung, to: pageRecipientsOf(agent.guard.policy, rung) };
}

/** A page says what blocks the repair. These are its reasons while nothing does. */
const urgentReasons = {
  intrusion: { rule: 'security', code: 'INTRUSION_SUSPECTED' },
  harm: { rule: 'harm', code: 'HARM_LASTS' },
  unhandled: null,
  playbook: null,
} as const;

/** The journal learns of a page only after the step that has raised it. */
const isPageRaised = ({ requests }: StepLog, { id }: Incident): boolean =>
  requests.some((sent) => sent.type === 'notify' && sent.note.incidentId === id && sent.note.rung);

/** Asks the paging rule, and keeps track of how long the incident has been unhandled. */
function currentReasonOf(agent: PagingScope, incident: Incident, nowMs: number): ReturnType<typeof reasonToPage> {
  const { knowledge, calls } = agent;
  const status = pagingStatusOf(agent, incident);
  calls.attention.set(incident.id, status);
  if (isStorm(incident))
    return reasonToPageStorm(agent, incident, {
      nowMs,
      status,
      reasonOf: (fault) => currentReasonOf(agent, fault, nowMs),
    });
  const isMuted = isMutedOrSilenced(knowledge, incident.id, nowMs);
  const isAlone = !isMuted && isUnhandled(agent, incident, nowMs);
  status.aloneSinceMs = isAlone ? Math.min(status.aloneSinceMs ?? nowMs, nowMs) : null;
  const ledMs = Math.abs(nowMs - (calls.firstStepAtMs ?? nowMs));
  const unhandledMs = nowMs - (status.aloneSinceMs ?? nowMs);
  return reasonToPage(agent, incident, { nowMs, ledMs, unhandledMs });
}

/** @returns whether it paged */
function pageIfDue(agent: PagingScope, log: StepLog, incident: Incident, nowMs: number): boolean {
  const { knowledge } = agent;
  const why = currentReasonOf(agent, incident, nowMs);
  if (why === null) return false;
  const status = pagingStatusOf(agent, incident);
  if (isPageRaised(log, incident)) return true;
  // Give a recent acknowledgement time to take effect before paging again. If the clock was set back, it need not be
  // the one with the latest date.
  if (acknowledgementsOf(knowledge, incident.id).some(({ atMs }) => Math.abs(nowMs - atMs) < unhandledMsMax))
    return false;
  if (dueEscalationLevel(knowledge, agent.guard.policy, incident, nowMs) === null) return false;
  // The journal keeps no page below SEV2 that has no receiver, so it would be due again at every step.
  if (!isHighSeverity(incident)) {
    if (status.hasPagedAsMinor && raisedPages(knowledge, incident.id).length === 0) return false;
    status.hasPagedAsMinor = true;
  }
  const urgency = urgentReasons[why];
  const [block = urgency ? null : noPlanRemediationBlock] = remediationBlocksOfIncident(knowledge, incident, nowMs);
  // A plan that will start by itself in a moment is not blocked.
  const decision = lastDecision(knowledge, incident);
  const isAboutToStart =
    urgency !== null &&
    decision?.verdict?.effect === 'deny' &&
    decision.outcome === null &&
    !isDecisionBlocked(decision);
  const raised = raiseAboveWarning(agent, log, incident, nowMs);
  const note = incidentNotification(agent, raised, isAboutToStart ? null : block, nowMs);
  const page = toEscalationPage(agent, { ...note, reason: note.reason ?? urgency }, raised, nowMs);
  if (page !== null) log.requests.push({ type: 'notify', note: page });
  return page !== null;
}

/** A SEV4 is a warning, which wakes nobody. An incident that needs a person is more than that, so it becomes a SEV3. */
function raiseAboveWarning({ analysis }: PagingScope, log: StepLog, incident: Incident, nowMs: number): Incident {
  const raised = withSeverityAtLeast(incident, 3, nowMs);
  if (raised === incident) return incident;
  const tracked = analysis.incidents.cases.get(incident.id);
  if (tracked) tracked.incident = withSeverityAtLeast(tracked.incident, 3, nowMs);
  log.note(raised);
  return raised;
}

/** Sends one notice about a lasting cause that is a mere warning. A symptom of a service says too little for that. */
function reportWarning(agent: PagingScope, log: StepLog, incident: Incident, nowMs: number): void {
  const { id, openedAtMs } = incident;
  const status = pagingStatusOf(agent, incident);
  if (isHighSeverity(incident) || status.isWarningTold || agent.knowledge.notifications.has(id)) return;
  const cause = isPageRaised(log, incident) ? undefined : unrepairedCauseOf(agent, incident, nowMs);
  if (
    cause === undefined ||
    !isMereWarning(agent, incident, cause, nowMs) ||
    causeTraits[cause.kind]?.symptomOn !== undefined
  )
    return;
  if (isMutedOrSilenced(agent.knowledge, id, nowMs)) return;
  status.isWarningTold = true;
  const note = incidentNotification(agent, incident, noPlanRemediationBlock, nowMs);
  // Such a cause may rest on forged text, so the notice quotes none.
  const text = [templated(phrase('Details: {0}'), `homeostat incident show ${id}`)];
  const key = `${id}-${openedAtMs}-warning`;
  log.requests.push({ type: 'notify', note: { ...note, text, kind: 'notice', severity: 4, reason: null, key } });
}

function reportNews(agent: PagingScope, log: StepLog, incident: Incident, nowMs: number): void {
  const draft = agent.proposals?.drafting.get(incident.id);
  const isWorking = draft !== undefined && draft.checking?.waitsSinceMs === undefined;
  const scope = { knowledge: agent.knowledge, inventory: agent.monitor.observedInventory, nowMs };
  const status = pagingStatusOf(agent, incident);
  // Such a page states the present cause and repair.
  if (isPageRaised(log, incident) || isMutedOrSilenced(agent.knowledge, incident.id, nowMs)) return;
  const expectsPage =
    status.aloneSinceMs !== null || agent.analysis.incidents.cases.get(incident.id)?.harmSinceMs != null;
  const note = writtenOfferPage(scope, incident) ?? (isWorking ? null : followUpNotice(scope, incident, expectsPage));
  if (note === null) return;
  if (status.announced !== note.key) log.requests.push({ type: 'notify', note });
  status.announced = note.key;
}

function reportStormRepairs({ knowledge, calls }: PagingScope, log: StepLog, nowMs: number): void {
  const toldAtMs = new Map<IncidentId, number>();
  for (const storm of liveStorms(knowledge, nowMs)) {
    const lastAtMs = calls.repairsToldAtMs?.get(storm.id) ?? 0;
    const note = stormRepairNotice(knowledge, storm, lastAtMs, nowMs);
    if (note !== null) log.requests.push({ type: 'notify', note });
    toldAtMs.set(storm.id, note === null ? lastAtMs : nowMs);
  }
  calls.repairsToldAtMs = toldAtMs;
}

function reportBlindSpot(agent: PagingScope, log: StepLog, incident: Incident, nowMs: number): void {
  const status = pagingStatusOf(agent, incident);
  const note = status.isBlindSpotTold ? null : blindSpotNotice(agent.knowledge, incident, nowMs);
  if (note === null || isMutedOrSilenced(agent.knowledge, incident.id, nowMs)) return;
  status.isBlindSpotTold = true;
  log.requests.push({ type: 'notify', note });
}

/** Sends the notice or the page that the time left of a resource calls for. */
function reportExhaustion(agent: PagingScope, log: StepLog, incident: Incident, nowMs: number): void {
  const faults = isStorm(incident) ? openFaultsOfStorm(agent.knowledge, incident) : [incident];
  const all = faults.flatMap((fault) => exhaustionNewsOf(agent, fault, pagingStatusOf(agent, fault), nowMs) ?? []);
  const isTold =
    isStorm(incident) &&
    (pagingStatusOf(agent, incident).isNoticeSent || agent.knowledge.notifications.has(incident.id));
  const news = all.find(({ kind }) => kind !== 'notice') ?? (isTold ? undefined : all[0]);
  if (news === undefined || isMutedOrSilenced(agent.knowledge, incident.id, nowMs)) return;
  const note = () => incidentNotification(agent, incident, news.block, nowMs);
  if (news.kind === 'notice') {
    pagingStatusOf(agent, incident).isNoticeSent = true;
    const key = `${incident.id}-${incident.openedAtMs}-notice`;
    log.requests.push({ type: 'notify', note: { ...note(), kind: 'notice', severity: 4, reason: null, key } });
    return;
  }
  // Receivers may wake somebody only for SEV1 and SEV2.
  const severity = Math.min(2, incident.severity) as Incident['severity'];
  const rung = dueEscalationLevel(agent.knowledge, agent.guard.policy, { id: incident.id, severity }, nowMs);
  if (rung === null || (rung === 1 && news.isRepeat)) return;
  const to = pageRecipientsOf(agent.guard.policy, rung);
  log.requests.push({ type: 'notify', note: { ...note(), severity, rung, to } });
}

/**
 * Returns an incident's paging status. If none is in memory, as after a restart, the incident counts as unhandled
 * since its last plan ended, or else since it opened.
 */
function pagingStatusOf({ calls, knowledge }: PagingScope, incident: Incident): PagingStatus {
  const aloneSinceMs = lastDecision(knowledge, incident)?.outcome?.atMs ?? incident.openedAtMs;
  return calls.attention.get(incident.id) ?? { aloneSinceMs };
}

/** Drops the paging state of resolved incidents. Sends a notice for each SEV1 that ended before anybody was paged. */
function dropResolved({ calls: { attention }, knowledge }: PagingScope, log: StepLog, nowMs: number): void {
  for (const id of attention.keys()) {
    const incident = knowledge.incidents.get(id);
    if (incident?.resolvedAtMs === null) continue;
    attention.delete(id);
    if (
      incident?.severity !== 1 ||
      incident.stormId !== undefined ||
      raisedPages(knowledge, id).some(isHighSeverity) ||
      isMutedOrSilenced(knowledge, id, nowMs)
    )
      continue;
    // An incident that was merged into another is not resolved.
    if (incident.title.code !== 'part-of')
      log.requests.push({ type: 'notify', note: resolvedWithoutPageNotice(knowledge, incident) });
  }
}

/**
 * The notice for an incident that resolved without a page. It has the lowest severity, because receivers may wake
 * someone on severity alone.
 */
function resolvedWithoutPageNotice(knowledge: Knowledge, incident: Incident): AgentNotification {
  const { id, decisionIds, openedAtMs, atMs } = incident;
  const title = incidentHeadline(knowledge, incident);
  const done = decisionIds
    .flatMap((one) => [...(knowledge.decisions.get(one)?.actions.values() ?? [])])
    .filter(({ ok }) => ok);
  return {
    kind: 'notice',
    severity: 4,
    title: statement('resolved-without-page', { incident: id, title, afterMs: atMs - openedAtMs }),
    text: [
      ...modelCauseLines(knowledge, incident),
      ...done.map(({ spec }) => statement('action', { spec })),
      statement('command', { command: `homeostat incident show ${id}` }),
    ],
    incidentId: id,
    decisionId: decisionIds.at(-1) ?? null,
    reason: null,
  };
}

function renewAlerts(agent: PagingScope, log: StepLog, nowMs: number): void {
  const isDue = Math.abs(nowMs - agent.calls.alertsRenewedAtMs) >= renewMs;
  if (!isDue && !agent.knowledge.incidents.values().some(({ resolvedAtMs }) => resolvedAtMs === nowMs)) return;
  const alerts = alertsOf(agent, nowMs);
  const hasEnded = alerts.some(({ endedAtMs }) => endedAtMs === nowMs);
  if (alerts.length === 0 || (!hasEnded && !isDue)) return;
  agent.calls.alertsRenewedAtMs = nowMs;
  log.requests.push({ type: 'renew-alerts', alerts });
}

/** Whether another incident harms the same application and has not paged yet. On-call would take "resolved" for the end of that too. */
function hasUnpagedHarmBeside({ knowledge, monitor, analysis }: PagingScope, ended: Incident): boolean {
  return openIncidents(knowledge).some(
    (other) =>
      analysis.incidents.cases.get(other.id)?.harmSinceMs != null &&
      raisedPages(knowledge, other.stormId ?? other.id).length === 0 &&
      applicationOfIncident(monitor, other) === applicationOfIncident(monitor, ended),
  );
}

/**
 * Builds one alert for each paged incident that is still open, and an ended one for each that has just been resolved after
 * a page or a notice. A merge does not end a fault, so the alert of a merged incident lasts as long as the other incident.
 * That of a storm's fault lasts as long as the storm.
 */
function alertsOf(agent: PagingScope, nowMs: number): ActiveAlertNotification[] {
  const { knowledge } = agent;
  return [...new Set([...knowledge.calls.keys(), ...knowledge.notifications.keys()])].flatMap((id) => {
    const continuing = continuingIncidentOf(knowledge, id);
    const incident = (continuing && stormOf(knowledge, continuing.id)) ?? continuing;
    const endedAtMs = incident?.resolvedAtMs ?? null;
    if (incident === undefined || (endedAtMs !== null && nowMs - endedAtMs > resolveWindowMs)) return [];
    const wasPaged = knowledge.calls.has(id) || pagesOfIncident(knowledge, id).length > 0;
    const mayWait = wasPaged && endedAtMs !== null && nowMs - endedAtMs < resolveWindowMs - 2 * renewMs;
    if (mayWait && hasUnpagedHarmBeside(agent, incident)) return [];
    const calls = wasPaged ? raisedPages(knowledge, id) : [];
    // A notice that is sent after the end says so itself. Telemetry that is lost again is not announced again, so
    // "resolved" could remain as a false last word.
    const notice = knowledge.notifications
      .get(id)
      ?.find(({ raisedAtMs, note }) => raisedAtMs < (endedAtMs ?? -Infinity) && !isBlindSpotNotice(note));
    const sinceMs = calls[0]?.atMs ?? notice?.raisedAtMs;
    if (sinceMs === undefined) return [];
    const [block = null] = remediationBlocksOfIncident(knowledge, incident, nowMs);
    const about = incidentNotification(agent, incident, block, nowMs);
    // Never lower an alert's severity below that of a page already sent.
    const severities = [knowledge.incidents.get(id)!, ...calls].map(({ severity }) => severity);
    const severity = Math.min(...severities) as Incident['severity'];
    const rungs = new Set(calls.map(({ rung = 1 }) => rung));
    const to = [...rungs].flatMap((rung) => pageRecipientsOf(agent.guard.policy, rung));
    return [{ note: { ...about, incidentId: id, severity, to }, sinceMs, endedAtMs }];
  });
}
