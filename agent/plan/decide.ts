import { isHighSeverity } from '../../model/incident.ts';
import { isPageOnlyPlan, type Plan, type Rehearsal } from '../../model/plan.ts';
import { isChosenByModel } from '../../model/plans/chooser.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { supersedeApproval } from '../guard/approvals.ts';
import { awaitPreflight, engineRefusalOf } from '../guard/asking.ts';
import { failedChecksOfPlan } from '../guard/guard.ts';
import { isEngineRefusal } from '../guard/limits/preflight.ts';
import { decisionsOfIncidents } from '../knowledge/decision-index.ts';
import { urgentExhaustionsOf } from '../knowledge/exhaustions.ts';
import { stormOf } from '../knowledge/storms.ts';
import type { StepLog } from '../step-log.ts';
import { correctsScaleOut, hasLoadJustJumped, smallerSizesOf } from './candidates/smaller-sizes.ts';
import { isRequestAwaitingWarmUp, shouldKeepApprovalRequest } from './pending-approval.ts';
import type { AgentStateForPlanner } from './planner-scope.ts';
import { currentDecision, type IncidentPlanning, isPending } from './planner-state.ts';
import { chooseByRehearsal } from './ranking/choose.ts';
import { cheapestEquivalent, replacementSize } from './ranking/plan-cost.ts';
import { isAsReady } from './ranking/readiness.ts';
import { isRehearsedMove } from './rehearsal/model-moves.ts';
import { discardUnreliableRehearsal } from './rehearsal/stale-rehearsal.ts';
import { askTwin, isAbandoned, twinAnswerTo } from './rehearsal/twin-requests.ts';
import { isTestable } from './sources/evidence.ts';

/** Maximum number of candidate plans that the twin rehearses for one decision. One paging plan may be added. */
const candidatesMax = 5;

/** By plan hash. */
type Refused = ReadonlyMap<string, 'rejected' | 'expired'>;

/**
 * The candidates for one decision: the first plans that approvers have not refused.
 * @param canPage whether to include a plan of an owner's playbook that only pages
 */
function candidatesOf(
  agent: AgentStateForPlanner,
  plans: readonly Plan[],
  refused: Refused,
  canPage: boolean,
): readonly Plan[] {
  // Refusing one size of a scale-out refuses the others.
  const left = plans.filter(
    (plan) => ![plan, ...smallerSizesOf(agent, plan)].some(({ planHash }) => refused.has(planHash)),
  );
  const [changes, pages] = [left.filter((plan) => !isPageOnlyPlan(plan)), canPage ? left.filter(isPageOnlyPlan) : []];
  // The twin rehearses the model's choice, but does not replace it with another plan.
  const count = changes.slice(0, 1).some(isChosenByModel) ? 1 : candidatesMax;
  return [...changes.slice(0, count), ...pages.slice(0, 1)];
}

/**
 * Rehearses the candidate plans and makes the best one the incident's decision. If the twin times out, the
 * highest-ranked plan is used.
 */
export function adopt(
  agent: AgentStateForPlanner,
  log: StepLog,
  planning: IncidentPlanning,
  { all, refused }: { readonly all: readonly Plan[]; readonly refused: Refused },
  nowMs: number,
): void {
  const current = currentDecision(agent.knowledge, planning);
  const canPage = agent.planner.openToPages?.has(planning.incidentId) === true;
  // The current plan stays until the engine's reason is in the journal. Without an alternative, it stays on the screen.
  const isFeasible = (plan: Plan) =>
    (plan === current?.plan && !current.verdict?.checks.some(isEngineRefusal)) || !engineRefusalOf(agent, plan, nowMs);
  const feasible = candidatesOf(agent, all.filter(isFeasible), refused, canPage);
  const candidatePlans = feasible.length > 0 ? feasible : candidatesOf(agent, all, refused, canPage);
  // The twin models only faults that have a name, so it cannot rank a move.
  const isRanked = agent.options.rehearses && candidatePlans.slice(0, 1).every(isTestable);
  const whole = isRanked ? candidatePlans.filter(isTestable) : candidatePlans.slice(0, 1);
  const smaller = isRanked ? whole.flatMap((plan) => smallerSizesOf(agent, plan)).filter(isFeasible) : [];
  const plans = [
    ...whole,
    ...smaller.filter((plan) => !correctsScaleOut(agent, plan, nowMs) && !hasLoadJustJumped(agent, plan, nowMs)),
  ];
  const isAsking = current?.approval?.state === 'requested';
  if (plans.length === 0) {
    if (!canPage && isPending(current) && isPageOnlyPlan(current.plan))
      dropCurrent(agent, log, planning, nowMs, statement('people-know'));
    else if (
      (isAsking || (isPending(current) && !isTestable(current.plan) && !current.approval)) &&
      !isRequestAwaitingWarmUp(current, agent.monitor.beganAtMs, nowMs)
    )
      dropCurrent(agent, log, planning, nowMs, statement('no-playbook-fits'));
    return;
  }
  const considered = plans.map((plan) => plan.planHash).join(' ');
  const isCurrent = (plan: Plan) => isPending(current) && plan.planHash === current.plan.planHash;
  const isUnchanged = planning.considered === considered;
  const keepsCurrent = shouldKeepApprovalRequest(current, plans[0], nowMs) || (isUnchanged && plans.some(isCurrent));
  if (keepsCurrent) return;
  // An open request must not give way to a plan that turns out to be impossible.
  if (isAsking && whole.filter((plan) => !isCurrent(plan) && awaitPreflight(agent, log, plan, nowMs)).length > 0)
    return;
  const rehearses = isRanked || (agent.options.rehearses && plans.some((plan) => isRehearsedMove(agent, plan, nowMs)));
  const rehearsals = rehearses ? requestRehearsals(agent, log, planning, plans, considered, nowMs) : [];
  if (rehearsals === null) return;
  planning.pending = null;
  planning.considered = considered;
  const candidates = plans.map((plan, index) => ({
    ...plan,
    rehearsal: discardUnreliableRehearsal(agent, planning, plan, rehearsals[index] ?? plan.rehearsal, nowMs),
  }));
  const ranked = candidates.slice(0, whole.length);
  const possible = ranked.filter((plan) => !isPermanentlyDenied(agent, plan, nowMs));
  const best = chooseByRehearsal(possible.length > 0 ? possible : ranked);
  const canRun = (plan: Plan) => plan.cause.confidence >= best.cause.confidence && isAsReady(agent, plan, best, nowMs);
  const inventory = agent.monitor.inventory!;
  const sized = replacementSize(best, candidates, inventory);
  const chosen = sized !== best && canRun(sized) ? sized : cheapestEquivalent(best, candidates, inventory, canRun);
  if (!isCurrent(chosen)) decideOn(agent, log, planning, chosen, nowMs);
}

/** Delay before an expired approval request is repeated; shorter for SEV1, SEV2 and an imminent failure. */
const rerequestDelayMs = { highSeverity: 30_000, other: 30 * 60_000 };

/**
 * The plans of an incident that must not be proposed now, by plan hash. A rejected plan is excluded for good. A plan
 * whose approval request expired is excluded until the other plans were tried and a delay has passed.
 */
export function unapprovedPlans(agent: AgentStateForPlanner, planning: IncidentPlanning, nowMs: number): Refused {
  const { incidents } = agent.knowledge;
  const { incidentId } = planning;
  const refused = new Map<string, 'rejected' | 'expired'>();
  let lastExpiredAtMs = Number.NEGATIVE_INFINITY;
  for (const { plan, approval } of decisionsOfIncidents(agent.knowledge, [incidentId])) {
    if (approval === null || plan.kind === 'proposal') continue;
    if (approval.state === 'rejected') refused.set(plan.planHash, 'rejected');
    if (approval.state !== 'expired' || approval.atMs <= planning.rerequestedAtMs) continue;
    lastExpiredAtMs = approval.atMs;
    if (!refused.has(plan.planHash)) refused.set(plan.planHash, 'expired');
  }
  const incident = incidents.get(incidentId);
  const [failure] = incident ? urgentExhaustionsOf(agent.knowledge, incident) : [];
  const isImminent = failure?.exhaustion.stage === 'page' && failure.soonestAtMs - nowMs < rerequestDelayMs.other;
  const isSevere = isHighSeverity(incident) || isHighSeverity(stormOf(agent.knowledge, incidentId));
  const delayMs = isSevere || isImminent ? rerequestDelayMs.highSeverity : rerequestDelayMs.other;
  const isAsking = currentDecision(agent.knowledge, planning)?.approval?.state === 'requested';
  if (isAsking || !Number.isFinite(lastExpiredAtMs) || Math.abs(nowMs - lastExpiredAtMs) < delayMs) return refused;
  planning.rerequestedAtMs = nowMs;
  return new Map([...refused].filter(([, state]) => state === 'rejected'));
}

/** Whether the guard denies a plan for a reason that waiting will not lift, so that another plan should be tried. */
function isPermanentlyDenied(agent: AgentStateForPlanner, plan: Plan, nowMs: number): boolean {
  return failedChecksOfPlan(agent, plan, nowMs).some(
    ({ effect, retryAfterMs }) => effect === 'deny' && retryAfterMs === null,
  );
}

/** The twin's rehearsals of these candidates, requested on the first call; null while they are pending. */
function requestRehearsals(
  agent: AgentStateForPlanner,
  log: StepLog,
  planning: IncidentPlanning,
  plans: readonly Plan[],
  considered: string,
  nowMs: number,
): readonly Rehearsal[] | null {
  const { pending, incidentId } = planning;
  const isAsked = pending?.considered === considered;
  // Count the timeout from the first request. Otherwise, candidates that keep changing would postpone the decision
  // forever.
  const askedAtMs = pending && (isAsked || !isAbandoned(pending.request, nowMs)) ? pending.askedAtMs : nowMs;
  const answer = twinAnswerTo({ plans, askedAtMs, rehearsals: isAsked ? pending.request.rehearsals : null }, nowMs);
  if (answer !== null || isAsked) return answer;
  const request = askTwin(agent, log, incidentId, plans, nowMs);
  planning.pending = request && { request, considered, askedAtMs };
  return null;
}

function decideOn(
  agent: AgentStateForPlanner,
  log: StepLog,
  planning: IncidentPlanning,
  plan: Plan,
  nowMs: number,
): void {
  dropCurrent(agent, log, planning, nowMs, statement('plan-replaced', { decision: plan.decisionId }));
  log.note({ ...plan, atMs: nowMs });
  agent.planner.sloLostAtPlanMs.set(plan.decisionId, agent.analysis.slo.lostMs);
  planning.current = plan.decisionId;
}

/** Drops the current decision and supersedes its approval request. Nothing has run, so nothing needs undoing. */
export function dropCurrent(
  agent: AgentStateForPlanner,
  log: StepLog,
  planning: IncidentPlanning,
  nowMs: number,
  why: Statement,
): void {
  const current = currentDecision(agent.knowledge, planning);
  planning.current = null;
  if (current?.approval == null || current.outcome !== null) return;
  const ended = supersedeApproval(current.approval, nowMs, why);
  if (ended !== current.approval) log.note(ended);
}
