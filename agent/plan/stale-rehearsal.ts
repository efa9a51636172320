import type { Incident } from '../../model/incident.ts';
import { isGeneric, isPage, type Plan, type Rehearsal } from '../../model/plan.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { type GuardScope, obstaclesTo } from '../guard/guard.ts';
import { toldFromMs } from '../guard/rehearsed.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { pictureOf } from '../monitor/picture.ts';
import type { StepLog } from '../step-log.ts';
import { conditionFacts } from './condition-facts.ts';
import { currentDecision, type Deliberation, type Planner } from './deliberation.ts';
import { divergenceOf } from './divergence.ts';
import { slosAtRisk } from './generic/drafts.ts';

/* The twin is a hypothesis: what it predicted for doing nothing is compared with what is measured while a plan waits. */

type Scope = GuardScope & { readonly planner: Planner };

/** The least age of a rehearsal that is repeated; it doubles with each repeat. */
const firstRepeatMs = 30_000;
/** A measured loss can be off by a scrape interval. */
const measuredWithinMs = 30_000;
/** A backlog that has grown for this long is no stutter. */
const transientMs = 60_000;

/**
 * Whether the waiting plan of an incident should be made anew, with a new rehearsal. A plan that approvers have seen is
 * rehearsed in the background, and withdrawn only if it then needs no approval.
 */
export function hasStaleRehearsal(agent: Scope, log: StepLog, deliberation: Deliberation, nowMs: number): boolean {
  const incident = agent.knowledge.incidents.get(deliberation.incidentId)!;
  deliberation.twinMiss ??= missIn(agent, incident, nowMs);
  const decision = currentDecision(agent.knowledge, deliberation);
  if (decision === null || !isWaiting(decision)) return false;
  const { plan } = decision;
  if (deliberation.recheck?.decisionId !== decision.id) deliberation.recheck = null;
  const { recheck } = deliberation;
  if (recheck?.rehearsal != null) {
    const rehearsal = credible(agent, deliberation, plan, recheck.rehearsal, nowMs);
    recheck.rehearsal = null;
    const isFree = (one: Plan) => obstaclesTo(agent, one, nowMs).length === 0;
    return isFree({ ...plan, rehearsal }) && !isFree(plan);
  }
  const same = incident.decisionIds.filter((id) => agent.knowledge.decisions.get(id)?.plan.planHash === plan.planHash);
  const repeats = Math.max(0, same.length - 1) + (recheck?.count ?? 0);
  if (nowMs - plan.atMs < firstRepeatMs * 2 ** repeats || !isOutdated(agent, incident, plan, nowMs)) return false;
  if (decision.approval === null && plan.rehearsal.status === 'rehearsed') return true;
  const picture = pictureOf(agent.monitor, agent.analysis.scene?.slos ?? [], nowMs);
  if (picture === null) return false;
  const requestId = `${decision.id}/${nowMs}`;
  deliberation.recheck = { decisionId: decision.id, requestId, count: (recheck?.count ?? 0) + 1, rehearsal: null };
  log.requests.push({ type: 'rehearse', requestId, plans: [plan], picture });
  return false;
}

/** A plan to which anybody has answered stays as it is. */
function isWaiting({ plan, approval, outcome }: Decision): boolean {
  if (outcome !== null || isPage(plan)) return false;
  return approval === null || (approval.state === 'requested' && approval.answers.length === 0);
}

/** Its prediction has failed; or it had none to offer, or saw no loss, and an SLO is at risk now. */
function isOutdated(agent: Scope, incident: Incident, plan: Plan, nowMs: number): boolean {
  const { rehearsal } = plan;
  if (divergence(agent, plan, nowMs) !== null) return true;
  return (
    (rehearsal.status === 'cannot-rehearse' || seesNoLoss(rehearsal)) && risksOf(agent, incident, nowMs).length > 0
  );
}

function divergence({ planner, analysis }: Scope, plan: Plan, nowMs: number) {
  const before = planner.sloLostAtPlanMs.get(plan.decisionId);
  return before === undefined ? null : divergenceOf(plan.rehearsal, analysis.slo.lostMs - before, nowMs - plan.atMs);
}

/** The first rehearsal of an incident that underestimated the loss, while nothing was done to the cluster. */
function missIn(agent: Scope, { decisionIds }: Incident, nowMs: number): Statement | null {
  const { decisions } = agent.knowledge;
  const hasActedSince = (atMs: number) =>
    decisions.values().some((one) => !isPage(one.plan) && one.actions.values().some((action) => action.atMs >= atMs));
  for (const { plan, actions } of decisionIds.flatMap((id) => decisions.get(id) ?? [])) {
    const found = actions.size === 0 ? divergence(agent, plan, nowMs) : null;
    if (found !== null && found.lostMs - found.boundMs > measuredWithinMs && !hasActedSince(plan.atMs))
      return stated('twin-was-wrong', { afterMs: nowMs - plan.atMs, mostMs: found.boundMs, lostMs: found.lostMs });
  }
  return null;
}

/**
 * A rehearsal as far as it may be believed. One that speaks against its plan is reported as unreliable, and so vetoes nothing,
 * where the twin has underestimated this incident before, or sees no loss although an SLO is measured to be in trouble.
 * Objections to taking data away do not rest on predicted losses, and always stand.
 */
export function credible(
  agent: Scope,
  { incidentId, twinMiss }: Deliberation,
  plan: Plan,
  rehearsal: Rehearsal,
  nowMs: number,
): Rehearsal {
  if (rehearsal.status !== 'rehearsed' || rehearsal.service !== undefined) return rehearsal;
  if (twinMiss !== null && rehearsal.spared[1] < toldFromMs) return { status: 'cannot-rehearse', why: twinMiss };
  if (!seesNoLoss(rehearsal)) return rehearsal;
  // A generic mitigation is planned only while its SLO is at risk.
  const isContradicted =
    isGeneric(plan) ||
    risksOf(agent, agent.knowledge.incidents.get(incidentId)!, nowMs).some(
      ({ trend, sinceMs }) => trend.level > 1 || nowMs - sinceMs >= transientMs,
    );
  return isContradicted ? { status: 'cannot-rehearse', why: stated('twin-unreliable') } : rehearsal;
}

function seesNoLoss(rehearsal: Rehearsal): boolean {
  return rehearsal.status === 'rehearsed' && rehearsal.service === undefined && rehearsal.doNothing[1] === 0;
}

function risksOf({ monitor, analysis }: Scope, incident: Incident, nowMs: number) {
  return slosAtRisk(conditionFacts({ monitor, analysis, holds: [], nowMs }), incident);
}
