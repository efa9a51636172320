import { entityKey } from '../../model/entity.ts';
import type { Plan } from '../../model/plan.ts';
import { warmUpMs } from '../analyze/recovery/recovery.ts';
import type { AgentStateForGuard } from '../guard/guard.ts';
import { lastingDenialsOf } from '../guard/waiting.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { actionRoutingOf } from '../monitor/action-address.ts';
import { isSourceSilent, type Monitor } from '../monitor/monitor.ts';

/** An approval request younger than this is assumed to be unread, so it may still be replaced by a larger plan. */
const unreadMs = 15_000;

/**
 * Whether to keep an open approval request although the best plan has grown, for example because another replica
 * failed. Approvers have already seen the request, so the extra steps are requested afterwards.
 */
export function shouldKeepApprovalRequest(current: Decision | null, best: Plan | undefined, nowMs: number): boolean {
  const approval = current?.approval ?? null;
  if (current === null || approval === null || best === undefined || current.outcome !== null) return false;
  const mayBeRead = approval.state === 'requested' && Math.abs(nowMs - approval.requestedAtMs) >= unreadMs;
  if (!mayBeRead && approval.state !== 'approved') return false;
  // A patch whose values or object have changed would be refused after its approval.
  if (best.verification.repairs !== undefined) return false;
  if (current.plan.undoes?.some(({ id }) => !best.undoes?.some((change) => change.id === id))) return false;
  const does = new Set(best.steps.map(({ action }) => `${action.name} ${entityKey(action.target)}`));
  const isPart = current.plan.steps.every(({ action }) => does.has(`${action.name} ${entityKey(action.target)}`));
  return isPart && best.playbook === current.plan.playbook;
}

/** Whether an unanswered request is from before this process, whose detectors may not have found its fault again yet. */
export function isRequestAwaitingWarmUp({ approval }: Decision, beganAtMs: number | null, nowMs: number): boolean {
  if (approval?.state !== 'requested' || beganAtMs === null) return false;
  return approval.requestedAtMs < beganAtMs && Math.abs(nowMs - beganAtMs) < warmUpMs;
}

/** Whether an operator has asked for a plan again, and it is still open. The rules would drop it as rejected. */
export function isOfferedAgain(decision: Decision | null): boolean {
  if (decision?.plan.offeredAgain === undefined || decision.outcome !== null) return false;
  return decision.approval?.state === 'requested' || decision.approval?.state === 'approved';
}

/** Whether an approved plan only waits for its turn. No rival replaces it then; the wait ends with the approval. */
export function isApprovedAndWaiting(agent: AgentStateForGuard, decision: Decision | null, nowMs: number): boolean {
  if (decision?.approval?.state !== 'approved' || decision.outcome !== null) return false;
  return lastingDenialsOf(agent, decision.plan, nowMs).length === 0;
}

/** Whether a request or an approval is about an engine that is silent. A fault that is out of sight has not ended. */
export function isApprovalAwaitingEngine(monitor: Monitor, decision: Decision | null, nowMs: number): boolean {
  if (decision?.outcome !== null || !['requested', 'approved'].includes(decision.approval?.state ?? '')) return false;
  return decision.plan.steps.some(({ action }) => {
    const { integration } = actionRoutingOf(monitor, action);
    return integration != null && monitor.rawParts.has(integration) && isSourceSilent(monitor, integration, nowMs);
  });
}
