import { patchParams, reversed } from '../../model/actions/patch.ts';
import type { Plan, PlanStep } from '../../model/plan.ts';
import type { Rollout } from '../../model/rollout.ts';
import { type Statement, stated } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { openQuestion } from '../capacity/decisions.ts';
import { strictestNeed } from '../guard/approval-need.ts';
import { expireApproval, requestApproval, supersedeApproval } from '../guard/approvals.ts';
import { decideBriefly } from '../guard/decide.ts';
import { judge } from '../guard/guard.ts';
import { asksOfRollout } from '../guard/limits/patching.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { packagesOf } from '../monitor/hosts.ts';
import { deliberationOf } from '../plan/deliberation.ts';
import { hostPlan, planOf } from './host-plan.ts';
import { nodeOf } from './host-steps.ts';
import { summaryOf } from './select.ts';
import { type PatchStep, rolloutOf, updateRollout } from './state.ts';

/** What the guard would say now of each pending host that can be reached. The rollout need not be recorded. */
export function verdictsOf(step: PatchStep, rollout: Rollout): Verdict[] {
  const { agent, inventory, nowMs } = step;
  const supposed = { ...agent, knowledge: { ...agent.knowledge, rollouts: new Map([[rollout.id, rollout]]) } };
  return rollout.hosts.flatMap((host) => {
    const packages = host.state === 'pending' ? packagesOf(inventory, host.nodeId) : null;
    const plan = packages && hostPlan({ step, host, packages, goesBack: false }, rollout.id);
    return plan === null ? [] : judge(supposed, plan, 'apply', nowMs, undefined, decideBriefly)!;
  });
}

/** Whether an approval of the rollout, and nothing else, is missing. */
export function needsApproval({ effect, checks }: Verdict): boolean {
  return effect === 'ask' && checks.every((check) => check.effect !== 'ask' || asksOfRollout(check));
}

/** An approval request lists this many hosts. Its hash covers them all. */
const listedMax = 10;

/** Asks once for all pending hosts, if any of them needs it. @returns whether it asked */
export function askForRollout(step: PatchStep): boolean {
  const { agent, log, nowMs, inventory, settings } = step;
  const rollout = rolloutOf(step);
  const asking = verdictsOf(step, rollout).filter(needsApproval);
  if (asking.length === 0) return false;
  // What was granted before is asked again together with what is new.
  const before = questionOf(step)?.verdict;
  const reasons = [...asking, ...(before ? [before] : [])].flatMap(({ checks }) => checks.filter(asksOfRollout));
  const checks = [...new Map(reasons.toReversed().map((check) => [check.name, check])).values()].reverse();
  endQuestion(step, stated('rollout-plan-changed'));
  const pending = rollout.hosts.filter(({ state }) => state === 'pending');
  const steps = pending.slice(0, listedMax).map((host): PlanStep => {
    const action = { name: 'node.patch', target: nodeOf(host), params: patchParams(host.updates) } as const;
    const back = host.canRollBack
      ? { undo: { ...action, params: reversed(action.params) }, undoReason: null }
      : { undo: null, undoReason: stated('no-rollback-asks', { host: host.nodeId }) };
    return { id: host.nodeId, action, timeoutMs: settings.installWithin, predict: null, ...back };
  });
  const summary = stated('rollout-to-approve', { rollout: rollout.id, what: summaryOf(pending) });
  const draft = planOf(step, 'patch-rollout', { kind: 'cluster', id: inventory.clusterId }, summary, steps);
  const title = stated('rollout-title', { rollout: rollout.id });
  const incidentId = openQuestion(agent.knowledge, agent.planner, log, { ...draft, summary: title });
  const plan: Plan = { ...draft, incidentId, planHash: rollout.planHash };
  const needs = asking.map(({ approval }) => approval!);
  const approval = { ...strictestNeed(needs[0]!, needs), expiresMs: settings.approvalExpires };
  const verdict = { ...asking[0]!, decisionId: plan.decisionId, incidentId, checks, approval };
  log.note(plan, verdict, requestApproval(plan, verdict, nowMs));
  const why = stated('rollout-awaits-approval', { decision: plan.decisionId, why: verdict.why });
  updateRollout(step, { state: 'waiting-approval', approvalId: plan.decisionId, why });
  return true;
}

export function questionOf(step: PatchStep): Decision | undefined {
  return step.agent.knowledge.decisions.get(rolloutOf(step).approvalId ?? 'D-0');
}

/** Lets a request expire, and closes its incident once it is settled. */
export function followQuestion(step: PatchStep): void {
  const question = questionOf(step);
  if (!question?.approval) return;
  const next = expireApproval(question.approval, step.nowMs);
  if (next !== question.approval) step.log.note(next);
  if (next.state !== 'requested') closeIncident(step, question);
}

/** An open request ends unanswered; the decision of a granted one gets the outcome of the rollout. */
export function endQuestion(step: PatchStep, why: Statement, result: 'succeeded' | 'failed' | null = null): void {
  const { log, nowMs: atMs } = step;
  const question = questionOf(step);
  if (!question?.approval || question.outcome !== null) return;
  const { id: decisionId, plan, approval } = question;
  if (approval.state === 'approved' && result !== null) {
    const ended = { result, undone: 'not-needed', saidWas: [] } as const;
    log.note({ type: 'outcome', decisionId, incidentId: plan.incidentId, atMs, ...ended, why });
  } else {
    const next = supersedeApproval(approval, atMs, why);
    if (next !== approval) log.note(next);
  }
  closeIncident(step, question);
}

function closeIncident({ agent, log, nowMs }: PatchStep, { plan }: Decision): void {
  const incident = agent.knowledge.incidents.get(plan.incidentId);
  if (incident?.resolvedAtMs !== null) return;
  // Otherwise the planner would supersede the approval together with its incident.
  deliberationOf(agent.planner, incident.id).current = null;
  log.note({ ...incident, atMs: nowMs, resolvedAtMs: nowMs, state: 'resolved' });
}
