import type { DecisionId } from '../../model/entity.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import type { Plan } from '../../model/plan.ts';
import { statement, templated } from '../../model/statement.ts';
import type { CoreInput } from '../core.ts';
import { rememberReplicaCounts } from '../guard/replica-history.ts';
import { actionHistory } from '../knowledge/action-history.ts';
import { openIncidents, silencedUntilMs } from '../knowledge/incident-queries.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { hasInventory } from '../monitor/monitor.ts';
import type { StepLog } from '../step-log.ts';
import { awaitPatchPreview, storePatchPreviews } from './candidates/finding-patches.ts';
import { draftsFor } from './candidates/incident-drafts.ts';
import { adopt, dropCurrent, isPending, isPermanentlyDenied, unapprovedPlans } from './decide.ts';
import { applyLlmRankings, requestLlmRankings } from './llm-ranking/llm-ranking.ts';
import { isInLlmPreferenceWindow } from './llm-ranking/preference.ts';
import { moveDrafts } from './moves/move-drafts.ts';
import { repairToLearn, watchForRepair } from './moves/repair-watch.ts';
import { Dropped, recordOptions } from './options.ts';
import { isApprovalAwaitingEngine, isApprovedAndWaiting, isRequestAwaitingWarmUp } from './pending-approval.ts';
import type { AgentStateForPlanner } from './planner-scope.ts';
import { currentDecision, type IncidentPlanning, incidentPlanningOf } from './planner-state.ts';
import type { PlanDraft } from './playbooks/bind-playbook.ts';
import { finalizePlan } from './playbooks/bind-playbook.ts';
import { arrangePreventions, hasTimingChanged } from './prevention/arrange.ts';
import { rankByFleetSuccessRate } from './ranking/priors.ts';
import { lastingDenialOf, orderPlansByReadiness } from './ranking/ready-first.ts';
import { repeatRehearsals } from './rehearsal/repeat-rehearsals.ts';
import { hasStaleRehearsal } from './rehearsal/stale-rehearsal.ts';
import { recordsOfIncident, surroundingsOf } from './review-pace.ts';
import { draftsAllowedAfterLastPlan, isAwaitingPlanEffect, isIncidentPlanUnderWay } from './settling.ts';
import { isStopgapInsufficient } from './stopgap.ts';
import { orderAroundUndo, undoDrafts } from './undo/offer-undo.ts';
import { cannotHelp, mustFollow, withoutVetoed } from './vetoes/veto-table.ts';

/**
 * Runs one planning pass: applies LLM rankings that have arrived, plans all open incidents, and requests new rankings
 * where the choice is unclear.
 */
export function makePlans(
  agent: AgentStateForPlanner,
  log: StepLog,
  nowMs: number,
  inputs: readonly CoreInput[],
): void {
  rememberReplicaCounts(agent.guard.replicas, agent.monitor.inventory, agent.knowledge, agent.executions.plans());
  applyLlmRankings(agent, log, nowMs, inputs);
  storePatchPreviews(agent.planner, inputs);
  planOpenIncidents(agent, log, nowMs);
  requestLlmRankings(agent, log, nowMs);
  repeatRehearsals(agent, log, nowMs);
}

/** Chooses the best current plan for every open incident. An unchanged plan keeps its decision. */
function planOpenIncidents(agent: AgentStateForPlanner, log: StepLog, nowMs: number): void {
  for (const incident of openIncidents(agent.knowledge)) {
    const planning = incidentPlanningOf(agent.planner, incident.id);
    watchForRepair(agent, incident, planning, nowMs);
    if (isStopgapInsufficient(agent, incident, planning, nowMs)) planning.current = null;
    if (isIncidentPlanUnderWay(agent, planning, nowMs)) continue;
    if (silencedUntilMs(agent.knowledge, incident.id) > nowMs) {
      dropCurrent(agent, log, planning, nowMs, statement('incident-silenced'));
      continue;
    }
    dropStalledPreference(agent, log, planning, nowMs);
    if (agent.options.rehearses && hasStaleRehearsal(agent, log, planning, nowMs))
      dropCurrent(agent, log, planning, nowMs, statement('rehearsal-outdated'));
    const awaitsPreview = awaitPatchPreview(agent, log, planning, nowMs);
    const { pace, pending, preferred, patch } = planning;
    const records = recordsOfIncident(agent, incident.id, currentDecision(agent.knowledge, planning));
    pace.update([...records, pending, preferred, patch?.preview], surroundingsOf(agent, nowMs), nowMs);
    if (!awaitsPreview && !pace.isResting) proposeFor(log, { agent, incident, planning, nowMs });
  }
  for (const planning of agent.planner.byIncident.values()) {
    const incident = agent.knowledge.incidents.get(planning.incidentId);
    if (incident?.resolvedAtMs == null) continue;
    const repair = planning.watch && repairToLearn(agent, incident, planning.watch, nowMs);
    if (repair) log.note(repair);
    planning.watch = null;
    if (isIncidentPlanUnderWay(agent, planning, nowMs)) continue;
    dropCurrent(agent, log, planning, nowMs, statement('incident-over', { incident: incident.id }));
  }
}

/** Falls back to the rule-based plan if the LLM-preferred one is denied or has not started in time. */
function dropStalledPreference(
  agent: AgentStateForPlanner,
  log: StepLog,
  planning: IncidentPlanning,
  nowMs: number,
): void {
  const current = currentDecision(agent.knowledge, planning);
  if (current?.plan.origin !== 'model' || current.outcome !== null) return;
  if (isInLlmPreferenceWindow(agent.knowledge, current, nowMs) && !isPermanentlyDenied(agent, current.plan, nowMs))
    return;
  dropCurrent(agent, log, planning, nowMs, statement('preferred-plan-stalled'));
}

/** One review of one incident. */
interface Pass {
  readonly agent: AgentStateForPlanner;
  readonly incident: Incident;
  readonly planning: IncidentPlanning;
  readonly dropped: Dropped;
  readonly nowMs: number;
}

/** Every candidate must be able to help, possible and permitted. The best of those becomes the decision. */
function proposeFor(log: StepLog, given: Omit<Pass, 'dropped'>): void {
  const pass = { ...given, dropped: new Dropped() };
  const { agent, incident, planning, dropped, nowMs } = pass;
  const diagnosis = agent.knowledge.diagnoses.get(incident.id);
  if (diagnosis === undefined || !hasInventory(agent.monitor)) return;
  const last = currentDecision(agent.knowledge, planning);
  if (isApprovalAwaitingEngine(agent.monitor, last, nowMs)) return;
  const helpful = withoutVetoed(cannotHelp, pass, candidatesFor(pass, diagnosis));
  const drafts = permitted(pass, draftsAllowedAfterLastPlan(agent, helpful, last, nowMs), last);
  let ranked: readonly Plan[] = [];
  if (drafts.length === 0) {
    planning.drafts = [];
    if (last !== null && isAwaitingPlanEffect(last, nowMs)) return;
    if (last !== null && isRequestAwaitingWarmUp(last, agent.monitor.beganAtMs, nowMs)) return;
    dropCurrent(agent, log, planning, nowMs, statement('no-playbook-fits'));
  } else if (isApprovedAndWaiting(agent, last, nowMs)) {
    return;
  } else if (hasTrustChanged(last, drafts)) {
    dropCurrent(agent, log, planning, nowMs, statement('trust-changed'));
    // In this pass, or weaker evidence would delay the plan.
    proposeFor(log, given);
    return;
  } else if (isPending(last) && hasTimingChanged(last, drafts)) {
    dropCurrent(agent, log, planning, nowMs, statement('rehearsal-outdated'));
    return;
  } else ranked = decideAmong(log, pass, drafts, last);
  recordOptions(agent, log, planning, { ranked, dropped }, nowMs);
}

/** From playbooks, blamed changes, operators' earlier repairs and the suspects' facts. */
function candidatesFor({ agent, incident, dropped, nowMs }: Pass, diagnosis: Diagnosis): PlanDraft[] {
  // The diagnosis is stale while the incident has no active signal.
  if (incident.pendingRecovery) return [];
  const named = [...draftsFor(agent, incident, diagnosis, nowMs), ...undoDrafts(agent, incident, nowMs)];
  return [...named, ...moveDrafts(agent, incident, named, dropped, nowMs)];
}

/** Drops the moves that the guard or an engine refuses. A playbook's plan stays, to show what would unblock it. */
function permitted({ agent, dropped, nowMs }: Pass, drafts: readonly PlanDraft[], last: Decision | null): PlanDraft[] {
  return drafts.filter((draft) => {
    if (draft.move === undefined) return true;
    const [plan] = plansOf(agent, [draft], last);
    // An open request outlasts a passing denial, such as for a late poll.
    const isAsked = plan === last?.plan && ['requested', 'approved'].includes(last?.approval?.state ?? '');
    const denial = plan === undefined || isAsked ? null : lastingDenialOf(agent, plan, nowMs);
    if (denial !== null) dropped.add(draft, denial);
    return denial === null;
  });
}

/** @returns the plans in their rank */
function decideAmong(log: StepLog, pass: Pass, drafts: readonly PlanDraft[], last: Decision | null): readonly Plan[] {
  const { agent, incident, planning, dropped, nowMs } = pass;
  const arranged = arrangePreventions(agent, drafts, last, nowMs);
  const likeliestFirst = rankByFleetSuccessRate(arranged, agent.planner.priors, actionHistory(agent.knowledge, nowMs));
  const due = withoutVetoed(mustFollow, pass, plansOf(agent, likeliestFirst, last));
  const refused = unapprovedPlans(agent, planning, nowMs);
  const ready = orderPlansByReadiness(agent, due, refused, nowMs);
  const plans = orderAroundUndo(agent, incident, ready, nowMs);
  dropped.keep(ready, plans, templated(phrase('it does not fit the change that is blamed, or waits for its undo')));
  for (const plan of plans)
    if (refused.get(plan.planHash) === 'rejected') dropped.add(plan, templated(phrase('an approver has rejected it')));
  if (plans.length === 0 && ready.length > 0 && isPending(last))
    dropCurrent(agent, log, planning, nowMs, statement('no-playbook-fits'));
  else adopt(agent, log, planning, { all: plans, refused }, nowMs);
  return plans;
}

/** The plan hash leaves out the trust. A new level matters only where it can make a plan run unattended, or stop that. */
function hasTrustChanged(current: Decision | null, drafts: readonly PlanDraft[]): boolean {
  if (!isPending(current) || drafts.every(({ trust }) => trust === current.plan.trust)) return false;
  const { plan, approval, verdict } = current;
  const asksAnyway = verdict?.checks.some(({ name, ok, effect }) => !ok && effect === 'ask' && name !== 'evidence');
  if (approval?.state === 'approved' || asksAnyway) return false;
  const same = drafts.find((draft) => finalizePlan(draft, plan.decisionId, plan.revision).planHash === plan.planHash);
  return same !== undefined && same.trust !== plan.trust;
}

/** Turns drafts into plans for the next decision. The current decision's plan is reused if unchanged. */
function plansOf(
  { knowledge }: AgentStateForPlanner,
  drafts: readonly PlanDraft[],
  current: Decision | null,
): readonly Plan[] {
  // All candidates share the next decision id; only the chosen one keeps it.
  const decisionId: DecisionId = `D-${knowledge.lastDecisionNumber + 1}`;
  return drafts.map((draft) => {
    const plan = finalizePlan(draft, decisionId, (current?.plan.revision ?? 0) + 1);
    return isPending(current) && current.plan.planHash === plan.planHash ? current.plan : plan;
  });
}

/** SLO time lost since a plan was made; null if this process did not observe all of that time. */
export function sloLostSince(
  { planner, analysis }: Pick<AgentStateForPlanner, 'planner' | 'analysis'>,
  { decisionId, atMs }: Plan,
  nowMs: number,
): { readonly lostMs: number; readonly overMs: number } | null {
  const before = planner.sloLostAtPlanMs.get(decisionId);
  return before === undefined ? null : { lostMs: analysis.slo.lostMs - before, overMs: nowMs - atMs };
}
