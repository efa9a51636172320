import { patchParams, reversePatch } from '../../model/actions/patch.ts';
import { noRollbackReason, type Rollout } from '../../model/patching/rollout.ts';
import type { Plan, PlanStep } from '../../model/plan.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { openApprovalIncident } from '../capacity/decisions.ts';
import { strictestApprovalRequirement } from '../guard/approval-need.ts';
import { expireApproval, requestApproval, supersedeApproval } from '../guard/approvals.ts';
import { decideVerdictWithoutHints } from '../guard/decide.ts';
import { evaluatePlan } from '../guard/guard.ts';
import { needsRolloutApproval } from '../guard/limits/patching.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { findHostPackages } from '../monitor/hosts.ts';
import { incidentPlanningOf } from '../plan/planner-state.ts';
import { buildPatchPlan, hostPatchPlan } from './host-plan.ts';
import { hostNodeRef, hostRebootStep } from './host-steps.ts';
import { rolloutSummary } from './select.ts';
import { currentRollout, type PatchingContext, updateRollout } from './state.ts';

/**
 * The guard's current verdict on patching each reachable host that is still waiting. Also works for a draft rollout
 * that is not in the journal.
 */
export function pendingHostVerdicts(step: PatchingContext, rollout: Rollout): Verdict[] {
  const { agent, inventory, nowMs } = step;
  const agentWithRollout = { ...agent, knowledge: { ...agent.knowledge, rollouts: new Map([[rollout.id, rollout]]) } };
  return rollout.hosts.flatMap((host) => {
    const packages = host.state === 'pending' ? findHostPackages(inventory, host.nodeId) : null;
    const plan = packages && hostPatchPlan({ step, host, packages, isRollback: false }, rollout.id);
    return plan === null
      ? []
      : evaluatePlan(agentWithRollout, plan, 'apply', nowMs, undefined, decideVerdictWithoutHints)!;
  });
}

/** Whether a host could be patched as soon as the whole rollout is approved. */
export function onlyNeedsRolloutApproval({ effect, checks }: Verdict): boolean {
  return effect === 'ask' && checks.every((check) => check.effect !== 'ask' || needsRolloutApproval(check));
}

/** Maximum number of hosts shown in an approval request. The approval still covers all hosts. */
const listedMax = 10;

/**
 * Requests one approval for all pending hosts, if any of them needs it.
 * @returns whether approval was requested
 */
export function requestRolloutApproval(step: PatchingContext): boolean {
  const { agent, log, nowMs, inventory, settings } = step;
  const rollout = currentRollout(step);
  const asking = pendingHostVerdicts(step, rollout).filter(onlyNeedsRolloutApproval);
  if (asking.length === 0) return false;
  // The new request covers the previously approved checks as well as the new ones.
  const before = rolloutApprovalDecision(step)?.verdict;
  const reasons = [...asking, ...(before ? [before] : [])].flatMap(({ checks }) => checks.filter(needsRolloutApproval));
  const checks = [...new Map(reasons.toReversed().map((check) => [check.name, check])).values()].reverse();
  closeRolloutApproval(step, statement('rollout-plan-changed'));
  const pending = rollout.hosts.filter(({ state }) => state === 'pending');
  const steps = pending.slice(0, listedMax).map((host): PlanStep => {
    if (host.updates.length === 0) return { ...hostRebootStep({ step, host, isRollback: false }), id: host.nodeId };
    const action = { name: 'node.patch', target: hostNodeRef(host), params: patchParams(host.updates) } as const;
    const back = host.canRollBack
      ? { undo: { ...action, params: reversePatch(action.params) }, undoReason: null }
      : { undo: null, undoReason: noRollbackReason(host) };
    return { id: host.nodeId, action, timeoutMs: settings.installWithin, predict: null, ...back };
  });
  const summary = statement('rollout-to-approve', { rollout: rollout.id, what: rolloutSummary(pending) });
  const draft = buildPatchPlan(step, 'patch-rollout', { kind: 'cluster', id: inventory.clusterId }, summary, steps);
  const title = statement('rollout-title', { rollout: rollout.id });
  const incidentId = openApprovalIncident(agent.knowledge, agent.planner, log, { ...draft, summary: title });
  const plan: Plan = { ...draft, incidentId, planHash: rollout.planHash };
  const needs = asking.map(({ approval }) => approval!);
  const approval = { ...strictestApprovalRequirement(needs[0]!, needs), expiresMs: settings.approvalExpires };
  const verdict = { ...asking[0]!, decisionId: plan.decisionId, incidentId, checks, approval };
  log.note(plan, verdict, requestApproval(plan, verdict, nowMs));
  const why = statement('rollout-awaits-approval', { decision: plan.decisionId, why: verdict.why });
  updateRollout(step, { state: 'waiting-approval', approvalId: plan.decisionId, why });
  return true;
}

export function rolloutApprovalDecision(step: PatchingContext): Decision | undefined {
  return step.agent.knowledge.decisions.get(currentRollout(step).approvalId ?? 'D-0');
}

/** Expires the rollout's approval request when due, and closes its incident once it is settled. */
export function refreshRolloutApproval(step: PatchingContext): void {
  const decision = rolloutApprovalDecision(step);
  if (!decision?.approval) return;
  const next = expireApproval(decision.approval, step.nowMs);
  if (next !== decision.approval) step.log.note(next);
  if (next.state !== 'requested') closeIncident(step, decision);
}

/**
 * Closes the rollout's approval request and its incident. An approved request gets the rollout's outcome; an open one
 * is marked as superseded.
 */
export function closeRolloutApproval(
  step: PatchingContext,
  why: Statement,
  result: 'succeeded' | 'failed' | null = null,
): void {
  const { log, nowMs: atMs } = step;
  const decision = rolloutApprovalDecision(step);
  if (!decision?.approval || decision.outcome !== null) return;
  const { id: decisionId, plan, approval } = decision;
  if (approval.state === 'approved' && result !== null) {
    const ended = { result, undone: 'not-needed', saidWas: [] } as const;
    log.note({ type: 'outcome', decisionId, incidentId: plan.incidentId, atMs, ...ended, why });
  } else {
    const next = supersedeApproval(approval, atMs, why);
    if (next !== approval) log.note(next);
  }
  closeIncident(step, decision);
}

function closeIncident({ agent, log, nowMs }: PatchingContext, { plan }: Decision): void {
  const incident = agent.knowledge.incidents.get(plan.incidentId);
  if (incident?.resolvedAtMs !== null) return;
  // Unlink the decision from the incident first. Otherwise, resolving the incident would make the planner cancel the
  // granted approval.
  incidentPlanningOf(agent.planner, incident.id).current = null;
  log.note({ ...incident, atMs: nowMs, resolvedAtMs: nowMs, state: 'resolved' });
}
