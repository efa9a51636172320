import { exponentialBackoffMs } from '../../../model/backoff.ts';
import type { Incident } from '../../../model/incident.ts';
import { isPageOnlyPlan, type Plan, type Rehearsal } from '../../../model/plan.ts';
import { isAttempt } from '../../../model/plans/written-steps.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { type AgentStateForGuard, failedChecksOfPlan } from '../../guard/guard.ts';
import { twinResolutionMs } from '../../guard/rehearsed.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import type { StepLog } from '../../step-log.ts';
import { conditionFacts } from '../conditions/condition-facts.ts';
import { slosAtRisk, transientMs } from '../generic/slos-at-risk.ts';
import { currentDecision, type IncidentPlanning, type Planner } from '../planner-state.ts';
import { evidenceKindOf } from '../sources/evidence.ts';
import { measuredWithinMs, rehearsalDivergenceOf } from './divergence.ts';
import { askTwin } from './twin-requests.ts';

/* The agent state needed to check a waiting plan's rehearsal against the SLO loss measured since. */

type Scope = AgentStateForGuard & { readonly planner: Planner };

/** Minimum age before a rehearsal is repeated; it doubles with each repeat. */
const firstRepeatMs = 30_000;
/** The same for a rehearsal that only lacked the first samples of a new version. */
const earlyRepeatMs = 10_000;

/**
 * Whether an incident's waiting plan should be dropped and planned again because its rehearsal is outdated. A plan that
 * awaits approval is dropped only if a new rehearsal would make the approval unnecessary.
 */
export function hasStaleRehearsal(agent: Scope, log: StepLog, planning: IncidentPlanning, nowMs: number): boolean {
  const incident = agent.knowledge.incidents.get(planning.incidentId)!;
  planning.twinMiss ??= missIn(agent, incident, nowMs);
  const decision = currentDecision(agent.knowledge, planning);
  if (decision === null || !isWaiting(decision)) return false;
  const { plan } = decision;
  if (planning.recheck?.decisionId !== decision.id) planning.recheck = null;
  const { recheck } = planning;
  const answer = recheck?.request?.rehearsals?.[0];
  if (recheck && answer) {
    const rehearsal = discardUnreliableRehearsal(agent, planning, plan, answer, nowMs);
    recheck.request = null;
    if (wasTooEarly(plan) && decision.approval === null && rehearsal.status === 'rehearsed') return true;
    const isFree = (one: Plan) => failedChecksOfPlan(agent, one, nowMs).length === 0;
    return isFree({ ...plan, rehearsal }) && !isFree(plan);
  }
  const same = incident.decisionIds.filter((id) => agent.knowledge.decisions.get(id)?.plan.planHash === plan.planHash);
  const repeats = Math.max(0, same.length - 1) + (recheck?.count ?? 0);
  const waitMs = exponentialBackoffMs(wasTooEarly(plan) ? earlyRepeatMs : firstRepeatMs, repeats);
  if (nowMs - plan.atMs < waitMs || !isOutdated(agent, incident, plan, nowMs)) return false;
  if (decision.approval === null && plan.rehearsal.status === 'rehearsed') return true;
  const request = askTwin(agent, log, decision.id, [plan], nowMs);
  if (request) planning.recheck = { decisionId: decision.id, request, count: (recheck?.count ?? 0) + 1 };
  return false;
}

/** A bad rollout can be diagnosed before the twin has measured the new version. */
function wasTooEarly({ rehearsal }: Plan): boolean {
  return rehearsal.status === 'cannot-rehearse' && rehearsal.why.code === 'new-version-unmeasured';
}

/** Whether a plan has not run and no approver has answered yet, so that it may still be replaced. */
function isWaiting({ plan, approval, outcome }: Decision): boolean {
  if (outcome !== null || isPageOnlyPlan(plan)) return false;
  return approval === null || (approval.state === 'requested' && approval.answers.length === 0);
}

/**
 * Whether a plan's rehearsal is outdated. Either the measured loss has left the predicted range, or an SLO is at risk
 * although the twin predicted no loss or could not rehearse.
 */
function isOutdated(agent: Scope, incident: Incident, plan: Plan, nowMs: number): boolean {
  const { rehearsal } = plan;
  if (wasTooEarly(plan) || divergence(agent, plan, nowMs) !== null) return true;
  return (
    (rehearsal.status === 'cannot-rehearse' || seesNoLoss(rehearsal)) && risksOf(agent, incident, nowMs).length > 0
  );
}

function divergence({ planner, analysis }: Scope, plan: Plan, nowMs: number) {
  const before = planner.sloLostAtPlanMs.get(plan.decisionId);
  return before === undefined
    ? null
    : rehearsalDivergenceOf(plan.rehearsal, analysis.slo.lostMs - before, nowMs - plan.atMs);
}

/** The incident's first rehearsal that underestimated the loss while no action was taken. */
function missIn(agent: Scope, { decisionIds }: Incident, nowMs: number): Statement | null {
  const { decisions } = agent.knowledge;
  const hasActedSince = (atMs: number) =>
    decisions.values().some((one) => isAttempt(one.plan) && one.actions.values().some((action) => action.atMs >= atMs));
  for (const { plan, actions } of decisionIds.flatMap((id) => decisions.get(id) ?? [])) {
    const found = actions.size === 0 ? divergence(agent, plan, nowMs) : null;
    if (found !== null && found.lostMs - found.boundMs > measuredWithinMs && !hasActedSince(plan.atMs))
      return statement('twin-was-wrong', { afterMs: nowMs - plan.atMs, mostMs: found.boundMs, lostMs: found.lostMs });
  }
  return null;
}

/**
 * Discards a rehearsal that shows no benefit if the twin is evidently wrong: it underestimated this incident before, or
 * predicts no loss while an SLO is at risk. Rehearsals of data availability are always kept.
 */
export function discardUnreliableRehearsal(
  agent: Scope,
  { incidentId, twinMiss }: IncidentPlanning,
  plan: Plan,
  rehearsal: Rehearsal,
  nowMs: number,
): Rehearsal {
  if (rehearsal.status !== 'rehearsed' || rehearsal.service !== undefined) return rehearsal;
  if (twinMiss !== null && rehearsal.spared[1] < twinResolutionMs) return { status: 'cannot-rehearse', why: twinMiss };
  if (!seesNoLoss(rehearsal)) return rehearsal;
  // A mitigation without a diagnosis is planned only while an SLO is at risk, so it always contradicts a prediction of
  // no loss.
  const isContradicted =
    evidenceKindOf(plan) === 'slo' ||
    risksOf(agent, agent.knowledge.incidents.get(incidentId)!, nowMs).some(
      ({ trend, sinceMs }) => trend.level > 1 || nowMs - sinceMs >= transientMs,
    );
  return isContradicted ? { status: 'cannot-rehearse', why: statement('twin-unreliable') } : rehearsal;
}

function seesNoLoss(rehearsal: Rehearsal): boolean {
  return rehearsal.status === 'rehearsed' && rehearsal.service === undefined && rehearsal.doNothing[1] === 0;
}

function risksOf({ monitor, analysis }: Scope, incident: Incident, nowMs: number) {
  return slosAtRisk(conditionFacts({ monitor, analysis, holds: [], nowMs }), incident);
}
