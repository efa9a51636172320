import type { Plan } from '../../model/plan.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { hasInventory } from '../monitor/monitor.ts';
import type { StepLog } from '../step-log.ts';
import { expireApproval, withdrawApproval } from './approvals.ts';
import { decideVerdictWithoutHints } from './decide.ts';
import { describeFootprintChange } from './footprint.ts';
import { type AgentStateForGuard, evaluatePlan, failedChecksOfPlan } from './guard.ts';
import { isEngineRefusal } from './limits/preflight.ts';

/**
 * Has the engines check a plan that needs an approval. A plan that runs unattended meets the same checks when it acts.
 * @param sinceMs earlier answers do not count
 * @returns whether to wait for their answers
 */
export function awaitPreflight(
  agent: AgentStateForGuard,
  log: StepLog,
  plan: Plan,
  nowMs: number,
  sinceMs = 0,
): boolean {
  const { preflights } = agent.guard;
  if (preflights.engines.length === 0) return false;
  const verdict = evaluatePlan(agent, plan, 'apply', nowMs, undefined, decideVerdictWithoutHints);
  if (verdict === null || (verdict.effect !== 'ask' && !verdict.checks.some(isEngineRefusal))) return false;
  return preflights.ask(agent.monitor, log, plan, verdict, sinceMs);
}

/** Why an engine would refuse the plan, as far as it was asked. */
export function engineRefusalOf(agent: AgentStateForGuard, plan: Plan, nowMs: number): Statement | undefined {
  const { guard, monitor } = agent;
  const hasRefusal = plan.steps.some(({ action }) => guard.preflights.resultOf(monitor, action)?.status === 'refused');
  return hasRefusal ? failedChecksOfPlan(agent, plan, nowMs).find(isEngineRefusal)?.why : undefined;
}

function lateRefusalOf(agent: AgentStateForGuard, { plan, approval }: Decision, nowMs: number): Statement | undefined {
  const why = approval?.state === 'requested' ? engineRefusalOf(agent, plan, nowMs) : undefined;
  return why && statement('approval-unused', { why });
}

/** A request or an approval from before a wave failed is made again, with that failure on its card. */
function waveFailureOf({ verdict, actions }: Decision): Statement | undefined {
  const check = verdict?.checks.find(({ code, effect }) => code === 'GUARD_WAVE_FAILED' && effect === 'deny');
  return check && actions.size === 0 ? statement('approval-unused', { why: check.why }) : undefined;
}

/**
 * Expires an unanswered approval request, or withdraws it if the cluster state that the plan depends on has changed.
 */
export function refreshApproval(agent: AgentStateForGuard, log: StepLog, decision: Decision, nowMs: number): void {
  const { approval } = decision;
  const { inventory } = agent.monitor;
  if (approval === null || inventory === null) return;
  const change = hasInventory(agent.monitor) ? describeFootprintChange(decision.plan.footprint, inventory) : null;
  const why =
    change ??
    decision.verdict?.checks.find(({ code }) => code === 'GUARD_NEW_CONSEQUENCE')?.why ??
    waveFailureOf(decision) ??
    lateRefusalOf(agent, decision, nowMs);
  const next = why === undefined ? expireApproval(approval, nowMs) : withdrawApproval(approval, nowMs, why);
  if (next !== approval) log.note(next);
}
