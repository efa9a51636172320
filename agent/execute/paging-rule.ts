import { isSameEntity } from '../../model/entity.ts';
import { type Incident, isHighSeverity } from '../../model/incident.ts';
import { isWorkProtectionVeto } from '../../model/inventory.ts';
import type { ReasonCode } from '../../model/plans/reason-codes.ts';
import { isWrittenPlan } from '../../model/plans/written-steps.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { aftermathMs } from '../analyze/diagnose/rank-changes.ts';
import { queueDrainsInMs } from '../analyze/health/symptoms.ts';
import type { IncidentRegistry } from '../analyze/incidents/incident-registry.ts';
import { isOnlyPredicted } from '../analyze/incidents/only-predicted.ts';
import { harmPagesAfterMs } from '../analyze/incidents/timing.ts';
import { showsHarm } from '../analyze/signals/meaning.ts';
import type { AgentNotification } from '../core.ts';
import { dueEscalationLevel, raisedPages } from '../guard/escalation.ts';
import type { Guard } from '../guard/guard.ts';
import { awaitsTrial, mayTryAgainAfter, unattendedTrialsOf } from '../guard/unattended-trials.ts';
import {
  isBlockedBeforeSloLoss,
  isDecisionBlocked,
  lastDecision,
  remediationBlocksOfIncident,
} from '../knowledge/blocks.ts';
import { decisionsFor } from '../knowledge/cures.ts';
import { isIncidentStillUnhealthy, isMutedOrSilenced } from '../knowledge/incident-queries.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import type { Decision } from '../knowledge/knowledge-types.ts';
import { eventsAbout } from '../monitor/event-queues.ts';
import { hasEngine, type Monitor } from '../monitor/monitor.ts';
import { isHeldBackByModel } from '../plan/model/hold-back.ts';
import type { Planner } from '../plan/planner-state.ts';
import type { Policy } from '../policy/policy.ts';
import { quietPeriodMs } from '../policy/workload-limits.ts';
import { isSevereByPredictionsAlone } from './exhaustion-paging.ts';
import { isMereWarning, planningMs, unrepairedCauseOf } from './unrepaired-cause.ts';

/** How long an incident that needs a person may go unhandled. With 10 s for delivery, the page arrives within a minute. */
export const unhandledMsMax = 50 * secondMs;
/** How long a new leader may take to receive the pages that were sent while the store was away. */
const handOverMs = 20 * secondMs;
/** How long an approved repair may run before its approver is paged again. */
const approvedRepairMsMax = 5 * minuteMs;
/** A backlog that needs longer than this to drain is worth a page. */
const drainsWithinMs = 10 * minuteMs;

export interface PagingRuleScope {
  readonly knowledge: Knowledge;
  readonly monitor: Monitor;
  readonly planner: Pick<Planner, 'byIncident'>;
  readonly analysis: { readonly incidents: Pick<IncidentRegistry, 'cases'> };
  readonly guard: { readonly policy: Pick<Policy, 'mode' | 'rules' | 'limits' | 'escalation'> } & Partial<
    Pick<Guard, 'mode' | 'stop'>
  >;
}

interface PagingQuestion {
  readonly nowMs: number;
  /** How long this agent has been the leader. */
  readonly ledMs?: number;
  /** How long `isUnhandled` has held. */
  readonly unhandledMs?: number;
  /** The question is whether a playbook of the owner's, which does nothing but page, may do so. */
  readonly isAskedByPlaybook?: true;
}

/**
 * The rule that pages: why an incident calls for a person now, or null if it does not.
 * 1. A break-in and a SEV1 page at once. So does an action that made things worse, through `pageAfterAction`.
 * 2. Harm pages after 90 s. An unattended trial can put that off to 5 min, and the model only if the harm is a bare drop.
 *    An agent that repairs on proof pages at once if the guard has seen a danger in its repair, which waiting does not remove.
 * 3. What else needs a person pages after 50 s in which nobody has worked on it.
 * 4. A written repair pages at once, since only a person can run it.
 * 5. Below SEV2, a cause that has no repair pages once it has lasted 60 s, unless it is a mere warning.
 * 6. Nobody is paged again while a repair that they have approved is being judged, or about a muted incident.
 */
export function reasonToPage(
  scope: PagingRuleScope,
  incident: Incident,
  { nowMs, ledMs = 0, unhandledMs = 0, isAskedByPlaybook }: PagingQuestion,
): 'intrusion' | 'harm' | 'unhandled' | 'playbook' | null {
  if (!isIncidentStillUnhealthy(scope.knowledge, incident) || isBacklogDraining(scope, incident, nowMs)) return null;
  if (isMutedOrSilenced(scope.knowledge, incident.id, nowMs) || awaitsApprovedRepair(scope, incident, nowMs))
    return null;
  if (isHeldBackByModel(scope, incident, nowMs)) return null;
  if (isAskedByPlaybook) {
    const isFirstPage = dueEscalationLevel(scope.knowledge, scope.guard.policy, incident, nowMs) === 1;
    return isFirstPage && isMinorAndLeftAlone(scope, incident, nowMs) ? 'playbook' : null;
  }
  const raised = incident.signalIds.flatMap((id) => scope.knowledge.signals.get(id) ?? []);
  if (raised.some(({ condition }) => condition?.type === 'login-after-guessing' && !condition.suspected))
    return 'intrusion';
  if (incident.severity === 1) return ledMs >= handOverMs ? 'harm' : null;

  const harmSinceMs = scope.analysis.incidents.cases.get(incident.id)?.harmSinceMs ?? null;
  const hasHarmLasted = harmSinceMs !== null && nowMs - harmSinceMs >= harmPagesAfterMs;
  const isTrialAwaited = () => awaitsTrial(scope, incident, harmSinceMs, nowMs);
  const decision = lastDecision(scope.knowledge, incident);
  if (awaitsPersonForWritten(scope.knowledge, incident) && !isTrialAwaited())
    return harmSinceMs === null ? 'unhandled' : 'harm';
  // The first page of a new incident waits for the rules to plan, so that it can hold their repair.
  const isBeingPlanned = !decision?.verdict && Math.abs(nowMs - incident.openedAtMs) < planningMs;
  const isHarmDue = hasHarmLasted || (harmSinceMs !== null && repairsOnProof(scope) && needsApprover(decision));
  if (isHarmDue && !isTrialAwaited() && !isBeingPlanned) return 'harm';

  // Harm is about to page by itself, and with a higher severity, which would page twice.
  if (harmSinceMs === null && lacksRepair(scope, incident, nowMs)) return 'unhandled';
  if (unhandledMs < unhandledMsMax) return null;
  // Proving a cause takes longer than 50 s, so an agent that repairs on proof has the whole time of rule 2.
  const mayStartTrial = harmSinceMs !== null && raised.some(showsHarm) && !(decision && isDecisionBlocked(decision));
  return repairsOnProof(scope) && (mayStartTrial || isTrialAwaited()) ? null : 'unhandled';
}

/** In the mode `observe` nothing is ever repaired, so the lack of a repair says nothing about the fault. */
function lacksRepair(scope: PagingRuleScope, incident: Incident, nowMs: number): boolean {
  if (isHighSeverity(incident) || (scope.guard.mode ?? scope.guard.policy.mode) === 'observe') return false;
  const cause = isOnlyPredicted(scope.knowledge, incident) ? undefined : unrepairedCauseOf(scope, incident, nowMs);
  if (cause === undefined || isMereWarning(scope, incident, cause, nowMs)) return false;
  return isMinorAndLeftAlone(scope, incident, nowMs);
}

/** Whether an incident is below SEV2, and neither an operator, nor a patch, nor an unattended trial is about to end it. */
function isMinorAndLeftAlone(scope: PagingRuleScope, incident: Incident, nowMs: number): boolean {
  const { knowledge, monitor, guard } = scope;
  if (isHighSeverity(incident)) return false;
  const isPatchBeingVerified = incident.decisionIds
    .flatMap((id) => knowledge.decisions.get(id) ?? [])
    .some(({ plan, actions, outcome }) => plan.verification.repairs && actions.size > 0 && outcome === null);
  const isOperatorActive = eventsAbout(monitor, incident.entity.id).some(
    ({ name, entity, observedAtMs }) =>
      name === 'person.acted' &&
      isSameEntity(entity, incident.entity) &&
      Math.abs(nowMs - observedAtMs) < quietPeriodMs(entity, guard.policy.limits, monitor.inventory),
  );
  return !isPatchBeingVerified && !isOperatorActive && !awaitsTrial(scope, incident, null, nowMs);
}

/**
 * Whether the page about a plan that did not succeed is left to `reasonToPage`. That is so for a SEV1 or SEV2, which the agent
 * may still repair. It is not if only an operator can go on: the last unattended trial has failed, or was taken back while the harm
 * lasts, or a pull request must be merged.
 */
export function leavesPageToRule(
  scope: PagingRuleScope,
  incident: Incident,
  { decisionId, reason }: Pick<AgentNotification, 'decisionId' | 'reason'>,
): boolean {
  if (reason?.code === 'PLAN_AWAITS_MERGE') return false;
  // The work looks well again, so the rule would tell nobody of the lost jobs.
  if (decisionId !== null && scope.knowledge.decisions.get(decisionId)?.outcome?.dropped) return false;
  // The rule pages for no closed incident, so harm that had raised its severity must not silence this page.
  if (incident.resolvedAtMs !== null) return isHighSeverity({ severity: incident.signalSeverity ?? incident.severity });
  const trials = unattendedTrialsOf(scope, incident);
  const trial = trials.find(({ id }) => id === decisionId);
  const outcome = trial && !mayTryAgainAfter(trials, trial) ? trial.outcome : undefined;
  const isHarmed = scope.analysis.incidents.cases.get(incident.id)?.harmSinceMs != null;
  return isHighSeverity(incident) && outcome?.result !== 'failed' && !(outcome?.undone === 'undone' && isHarmed);
}

/**
 * Whether an approved repair is still being judged, or has just succeeded and its symptoms need time to clear. Whoever was
 * paged and approved it learns nothing from another page until then.
 */
function awaitsApprovedRepair({ knowledge }: PagingRuleScope, incident: Incident, nowMs: number): boolean {
  const { approval, outcome, intendedAtMs } = lastDecision(knowledge, incident) ?? {};
  if (approval?.state !== 'approved' || intendedAtMs === undefined) return false;
  if (!raisedPages(knowledge, incident.stormId ?? incident.id).some(({ severity }) => severity <= incident.severity))
    return false;
  if (outcome) return outcome.result === 'succeeded' && Math.abs(nowMs - outcome.atMs) < unhandledMsMax;
  return Math.abs(nowMs - Math.min(...intendedAtMs.values())) < approvedRepairMsMax;
}

/** Whether an incident needs a person, whatever it does to work, while no plan is under way for it or for its cause. */
export function isUnhandled({ knowledge, monitor }: PagingRuleScope, incident: Incident, nowMs: number): boolean {
  const decision = lastDecision(knowledge, incident);
  // A plan that is still checking its preconditions does not count as under way.
  if (incident.waitsFor != null || (decision?.outcome === null && decision.actions.size > 0)) return false;
  if (isHighSeverity(incident) && !isSevereByPredictionsAlone(knowledge, incident)) return true;
  if (awaitsPersonForWritten(knowledge, incident)) return true;
  // Without an engine, a broken stage of a pipeline can have no repair, whatever its cause.
  const { trust, severity, entity } = incident;
  if (trust === 'queried' && severity === 3 && !hasEngine(monitor.integrations) && monitor.pipeline.nodeOf(entity))
    return true;
  return isBlockedBeforeSloLoss(knowledge, incident) || isRefusedForGood(knowledge, incident, nowMs);
}

/** Whether the model's latest steps wait for an approver, or are shown for a person to run because the agent may not. */
function awaitsPersonForWritten(knowledge: Knowledge, incident: Incident): boolean {
  if (isOnlyPredicted(knowledge, incident)) return false;
  const { id } = incident;
  // A proposal is among its incident's decisions only once it runs.
  const last = decisionsFor(knowledge, id).findLast(({ plan }) => plan.incidentId === id && isWrittenPlan(plan));
  if (last === undefined) return false;
  return last.approval === null ? last.verdict?.effect === 'deny' : last.approval.state === 'requested';
}

const lastingDenials: readonly ReasonCode[] = [
  'GUARD_SHARED_CAUSE',
  'GUARD_FUTILE_RESTART',
  'GUARD_NODES_FAULTY',
  'GUARD_NODE_BUDGET',
  'GUARD_SAME_DEFECT',
];

/** Whether the agent refuses a repair for a reason that only a person can remove, or has vetoed every restart of a hang. */
function isRefusedForGood(knowledge: Knowledge, incident: Incident, nowMs: number): boolean {
  const options = knowledge.options.get(incident.id)?.options ?? [];
  const isHang = knowledge.diagnoses.get(incident.id)?.causes[0]?.kind === 'instance-hang';
  const isAllVetoed = options.length > 0 && options.every(({ droppedBecause }) => droppedBecause !== null);
  if (isHang && isAllVetoed && nowMs - incident.openedAtMs >= aftermathMs) return true;
  return remediationBlocksOfIncident(knowledge, incident, nowMs).some(
    ({ code, found }) =>
      lastingDenials.includes(code) || (found?.code === 'objection' && isWorkProtectionVeto(found.values.objection)),
  );
}

const needsApprover = (decision: Decision | null | undefined): boolean =>
  decision?.approval?.state === 'requested' && decision.verdict?.dangers !== undefined;

export function repairsOnProof({ knowledge, guard: { policy, mode = policy.mode, stop } }: PagingRuleScope): boolean {
  if (stop || knowledge.paused !== null || (mode !== 'guarded' && mode !== 'autonomous')) return false;
  return policy.rules.some(({ effect, evidence }) => effect === 'auto' && evidence === 'proven');
}

/** Whether the fault is over, and only a backlog is left that will soon be gone. */
function isBacklogDraining({ knowledge, monitor }: PagingRuleScope, incident: Incident, nowMs: number): boolean {
  const { pendingRecovery, signalIds } = incident;
  if (pendingRecovery?.code !== 'awaits-level' || signalIds.some((id) => knowledge.signals.has(id))) return false;
  const { entity, metric } = pendingRecovery.values;
  if (typeof entity !== 'string' || (metric !== 'queue.depth' && metric !== 'queue.oldest_age')) return false;
  return queueDrainsInMs({ monitor, nowMs }, { kind: 'queue', id: entity }) <= drainsWithinMs;
}
