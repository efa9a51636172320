import type { Incident } from '../../model/incident.ts';
import type { Plan } from '../../model/plan.ts';
import { isChosenByModel, isGuess } from '../../model/plans/chooser.ts';
import { statement } from '../../model/statement.ts';
import type { CoreInput } from '../core.ts';
import { isDraftedFromFacts } from '../guard/model-reply.ts';
import { rememberReplicaCounts } from '../guard/replica-history.ts';
import { readsEvidence } from '../guard/rules.ts';
import { awaitsWave } from '../guard/waves.ts';
import { openIncidents, silencedUntilMs } from '../knowledge/incident-queries.ts';
import type { Decision } from '../knowledge/knowledge-types.ts';
import { incidentUndoingFor } from '../knowledge/undo-queries.ts';
import { grantsTrials } from '../policy/grants-trials.ts';
import type { Policy } from '../policy/policy.ts';
import type { StepLog } from '../step-log.ts';
import { type Candidate, candidateOf } from './candidate.ts';
import { adopt, dropCurrent, unapprovedPlans } from './decide.ts';
import { askModelToPlan } from './model/trigger.ts';
import { recordOptions } from './options.ts';
import {
  isApprovalAwaitingEngine,
  isApprovedAndWaiting,
  isOfferedAgain,
  isRequestAwaitingWarmUp,
} from './pending-approval.ts';
import { causeKeyOf, covers } from './plan-effects.ts';
import type { AgentStateForPlanner } from './planner-scope.ts';
import { currentDecision, type IncidentPlanning, incidentPlanningOf, isPending } from './planner-state.ts';
import { finalizePlan, type PlanDraft } from './playbooks/bind-playbook.ts';
import { planWithPrior } from './ranking/priors.ts';
import { rankCandidates } from './ranking/rank.ts';
import { runsUnattended } from './ranking/readiness.ts';
import { isRehearsalOfPart } from './rehearsal/divergence.ts';
import { repeatRehearsals } from './rehearsal/repeat-rehearsals.ts';
import { hasStaleRehearsal } from './rehearsal/stale-rehearsal.ts';
import { awaitedByStormsOf, recordsOfIncident, stormRestMsOf, surroundingsOf } from './review-pace.ts';
import { ReviewTurns } from './review-turns.ts';
import { isAwaitingPlanEffect, isIncidentPlanUnderWay } from './settling.ts';
import { type Situation, situationOf } from './situation.ts';
import { awaitPatchPreview, storePatchPreviews } from './sources/finding-patches.ts';
import { repairToLearn, watchForRepair } from './sources/learn-repair.ts';
import { proposeCandidates } from './sources/source-table.ts';
import { isStopgapInsufficient } from './stopgap.ts';
import { applyVetoes } from './vetoes/veto-table.ts';

/** Runs one planning pass: asks the language model where it has a turn, and plans all open incidents. */
export function makePlans(
  agent: AgentStateForPlanner,
  log: StepLog,
  nowMs: number,
  inputs: readonly CoreInput[],
): void {
  rememberReplicaCounts(
    agent.guard.replicas,
    agent.monitor.inventory,
    agent.knowledge,
    agent.executions.plans(),
    nowMs,
  );
  storePatchPreviews(agent.planner, inputs);
  askModelToPlan(agent, log, nowMs);
  planOpenIncidents(agent, log, nowMs);
  if (!agent.analysis.shed.includes('forecasts')) repeatRehearsals(agent, log, nowMs);
}

/** Chooses the best current plan for every open incident. An unchanged plan keeps its decision. */
function planOpenIncidents(agent: AgentStateForPlanner, log: StepLog, nowMs: number): void {
  const reviews = new ReviewTurns(agent, nowMs);
  const awaited = awaitedByStormsOf(agent);
  for (const incident of reviews.inOrder(openIncidents(agent.knowledge))) {
    const planning = incidentPlanningOf(agent.planner, incident.id);
    watchForRepair(agent, incident, planning, nowMs);
    if (isStopgapInsufficient(agent, incident, planning, nowMs)) planning.current = null;
    if (isIncidentPlanUnderWay(agent, planning, nowMs)) continue;
    if (silencedUntilMs(agent.knowledge, incident.id) > nowMs) {
      dropCurrent(agent, log, planning, nowMs, statement('incident-silenced'));
      continue;
    }
    const waiting = currentDecision(agent.knowledge, planning);
    if (awaitsWave(agent, waiting)) continue;
    const { pace } = planning;
    const restMs = stormRestMsOf(agent, incident, waiting, nowMs);
    const keepsWaiting = () => pace.keepsWaiting([...ownStateOf(agent, planning), ...awaited], restMs, nowMs);
    if (!reviews.isTurnOf(planning) || (restMs > 0 && keepsWaiting())) {
      pace.isResting = true;
      continue;
    }
    const isAskedFor = isOfferedAgain(currentDecision(agent.knowledge, planning));
    if (agent.options.rehearses && !isAskedFor && hasStaleRehearsal(agent, log, planning, nowMs))
      dropCurrent(agent, log, planning, nowMs, statement('rehearsal-outdated'));
    const awaitsPreview = awaitPatchPreview(agent, log, planning, nowMs);
    const own = ownStateOf(agent, planning);
    pace.update(own, surroundingsOf(agent, nowMs), nowMs);
    if (awaitsPreview || pace.isResting) continue;
    pace.noteReview([...own, ...awaited]);
    reviews.spend(incident, review(agent, log, incident, nowMs));
  }
  for (const planning of agent.planner.byIncident.values()) {
    const incident = agent.knowledge.incidents.get(planning.incidentId);
    if (incident?.resolvedAtMs == null) continue;
    learnRepair(agent, log, incident, planning, nowMs);
    if (isIncidentPlanUnderWay(agent, planning, nowMs)) continue;
    dropCurrent(agent, log, planning, nowMs, statement('incident-over', { incident: incident.id }));
  }
}

/** A change of any of these has an incident reviewed at once. */
function ownStateOf(agent: AgentStateForPlanner, planning: IncidentPlanning): unknown[] {
  const { incidentId, pending, patch, turns } = planning;
  const records = recordsOfIncident(agent, incidentId, currentDecision(agent.knowledge, planning));
  return [...records, turns.current, turns.ledBy, agent.knowledge.drafts.get(incidentId), pending, patch?.preview];
}

/** Journals what ended a resolved incident. The model's choice is judged first, which may outlast the incident. */
function learnRepair(
  agent: AgentStateForPlanner,
  log: StepLog,
  incident: Incident,
  planning: IncidentPlanning,
  nowMs: number,
): void {
  const { watch } = planning;
  const current = currentDecision(agent.knowledge, planning);
  if (watch === null || (current !== null && isChosenByModel(current.plan) && agent.executions.has(current.id))) return;
  const repair = repairToLearn(agent, incident, watch, nowMs);
  if (repair) log.note(repair);
  planning.watch = null;
}

/** @returns the candidates that the sources have proposed */
function review(agent: AgentStateForPlanner, log: StepLog, incident: Incident, nowMs: number): Candidate[] {
  const situation = situationOf(agent, incident, nowMs);
  if (situation === null || isApprovalAwaitingEngine(agent.monitor, situation.last, nowMs)) return [];
  // One undo may stand for a hundred faults of a storm. They get no plan of their own until it has ended.
  const isCovered = incident.stormId !== undefined && incidentUndoingFor(agent.knowledge, incident.id, nowMs) !== null;
  if (isCovered && !isPending(situation.last)) return [];
  const candidates = proposeCandidates(situation);
  choose(situation, log, candidates);
  return candidates;
}

/** The vetoes drop candidates, and the best of the rest becomes the decision. */
function choose(situation: Situation, log: StepLog, candidates: readonly Candidate[]): void {
  const { agent, incident, last, nowMs } = situation;
  const planning = incidentPlanningOf(agent.planner, incident.id);
  const { kept, dropped } = applyVetoes(candidates, situation);
  const drafts = kept.map(({ draft }) => draft);
  // What an operator has asked for gives way only to another repair that needs no operator.
  if (isOfferedAgain(last) && !kept.some((one) => runsUnattended(one) && !covers(last!.plan, one.draft))) return;
  if (kept.length === 0) {
    if (last !== null && isAwaitingPlanEffect(last, nowMs)) return;
    if (last !== null && isRequestAwaitingWarmUp(last, agent.monitor.beganAtMs, nowMs)) return;
    dropCurrent(agent, log, planning, nowMs, statement('no-playbook-fits'));
    recordOptions(situation, log, planning, { ranked: [], dropped });
  } else if (isApprovedAndWaiting(agent, last, nowMs)) {
    return;
  } else if (hasTrustChanged(last, drafts) || hasBecomeFact(last, drafts, agent.guard.policy)) {
    dropCurrent(agent, log, planning, nowMs, statement('trust-changed'));
    // In this pass, or weaker evidence would delay the plan.
    review(agent, log, incident, nowMs);
  } else if (isPending(last) && isProvenWithoutModel(last, situation, drafts)) {
    dropCurrent(agent, log, planning, nowMs, statement('trust-changed'));
  } else if (isPending(last) && hasTimingChanged(last, drafts)) {
    dropCurrent(agent, log, planning, nowMs, statement('rehearsal-outdated'));
  } else {
    const refused = unapprovedPlans(agent, planning, nowMs);
    const ranked = rankCandidates(kept, situation, refused);
    const all = ranked.map((candidate) => planWithPrior(candidate, situation, kept));
    adopt(agent, log, planning, { all, refused }, nowMs);
    recordOptions(situation, log, planning, { ranked, dropped, refused });
  }
}

/**
 * Whether the current plan has become due, or has ceased to be. It is then made again, with a new rehearsal and
 * baseline. A request that approvers have seen stays, unless only the wait holds it up.
 */
function hasTimingChanged({ plan, approval, verdict }: Decision, drafts: readonly PlanDraft[]): boolean {
  const isHeldUp = verdict?.checks.some(({ code }) => code === 'GUARD_NOT_DUE') === true;
  if (approval !== null && !isHeldUp) return false;
  const same = drafts.find((draft) => draft.playbook === plan.playbook && causeKeyOf(draft) === causeKeyOf(plan));
  return same !== undefined && same.waits?.mayAsk !== plan.waits?.mayAsk;
}

/** The plan hash leaves out the trust. A new level matters only where it can make a plan run unattended, or stop that. */
function hasTrustChanged(current: Decision | null, drafts: readonly PlanDraft[]): boolean {
  if (!isPending(current) || drafts.every(({ trust }) => trust === current.plan.trust)) return false;
  const { plan, approval, verdict } = current;
  const asksAnyway = verdict?.checks.some(({ name, ok, effect }) => !ok && effect === 'ask' && name !== 'evidence');
  if (approval?.state === 'approved' || asksAnyway) return false;
  const same = redraftOf(plan, drafts);
  return same !== undefined && same.trust !== plan.trust;
}

/** Nor does the hash say that a plan was a guess, or rested on log text. It would go on asking after its fault is proven. */
function hasBecomeFact(current: Decision | null, drafts: readonly PlanDraft[], policy: Policy): boolean {
  if (!readsEvidence(policy)) return false;
  if (!isPending(current) || current.approval?.state === 'approved' || !current.verdict?.evidence) return false;
  const { plan } = current;
  const isFact = (one: Plan) => (grantsTrials(policy) ? !isGuess(one) : isDraftedFromFacts(one).holds);
  const same = !isChosenByModel(plan) && !isFact(plan) ? redraftOf(plan, drafts) : undefined;
  return same !== undefined && isFact(same);
}

/** Whether the rules could now run unattended what the model chose, and what would otherwise go on asking. */
function isProvenWithoutModel({ plan }: Decision, situation: Situation, drafts: readonly PlanDraft[]): boolean {
  if (!isChosenByModel(plan)) return false;
  const same = redraftOf(
    plan,
    drafts.filter((draft) => !isChosenByModel(draft)),
  );
  return same !== undefined && runsUnattended(candidateOf({ draft: same }, { ...situation, last: null }));
}

const redraftOf = ({ decisionId, revision, planHash }: Plan, drafts: readonly PlanDraft[]): Plan | undefined =>
  drafts.map((draft) => finalizePlan(draft, decisionId, revision)).find((plan) => plan.planHash === planHash);

/** SLO time lost since a plan was made; null if this process did not observe all of that time, or rehearsed only a part. */
export function sloLostSince(
  { planner, analysis }: Pick<AgentStateForPlanner, 'planner' | 'analysis'>,
  { decisionId, atMs, rehearsal }: Plan,
  nowMs: number,
): { readonly lostMs: number; readonly overMs: number } | null {
  const before = planner.sloLostAtPlanMs.get(decisionId);
  return before === undefined || isRehearsalOfPart(rehearsal)
    ? null
    : { lostMs: analysis.slo.lostMs - before, overMs: nowMs - atMs };
}
