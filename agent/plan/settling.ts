import { entityKey, isSameEntity } from '../../model/entity.ts';
import { wasNotEnough } from '../../model/outcome.ts';
import { isPageOnlyPlan } from '../../model/plan.ts';
import { isReadingPlan } from '../../model/plans/written-steps.ts';
import { isContainmentPlan } from '../../model/security/containment-kinds.ts';
import { signalTraits } from '../../model/signal.ts';
import { causeOnsetMs } from '../guard/guard.ts';
import { wasVerificationInterrupted } from '../knowledge/exits.ts';
import type { Decision } from '../knowledge/knowledge-types.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import type { Veto } from './candidate.ts';
import { targetsOfAction } from './plan-effects.ts';
import type { AgentStateForPlanner } from './planner-scope.ts';
import { currentDecision, type IncidentPlanning } from './planner-state.ts';
import type { PlanDraft } from './playbooks/bind-playbook.ts';
import type { Situation } from './situation.ts';
import { evidenceKindOf } from './sources/evidence.ts';

/** Time for a finished decision's effect to show in the signals before the incident is replanned. */
const settleAfterOutcomeMs = 30_000;
/** Delay before replanning after a plan that changed nothing, or was approved and did not help. */
const replanAfterMs = 10_000;

export function isIncidentPlanUnderWay(
  agent: AgentStateForPlanner,
  planning: IncidentPlanning,
  nowMs: number,
): boolean {
  const decision = currentDecision(agent.knowledge, planning);
  if (decision === null) return false;
  // An instance that has exited again has a back-off of its own.
  if (decision.outcome?.result === 'failed' && decision.plan.exits !== undefined) return false;
  if (decision.outcome !== null)
    return (
      decision.outcome.result !== 'succeeded' && !isPageOnlyPlan(decision.plan) && isAwaitingPlanEffect(decision, nowMs)
    );
  return agent.executions.has(decision.id);
}

export function isAwaitingPlanEffect({ plan, outcome, actions, approval }: Decision, nowMs: number): boolean {
  if (isReadingPlan(plan) || wasVerificationInterrupted(outcome) || wasNotEnough(outcome)) return false;
  const changedNothing = actions.values().every(({ state }) => state === 'refused');
  // An approver is waiting for the next offer, and will judge it.
  const hasFailedAttempt = approval !== null && outcome?.result !== 'succeeded';
  const waitMs = changedNothing || hasFailedAttempt ? replanAfterMs : settleAfterOutcomeMs;
  // The absolute difference avoids waiting for an outcome dated in the future after the clock is set back.
  return outcome !== null && Math.abs(nowMs - outcome.atMs) < waitMs;
}

/** After a plan has run, the planner waits for its effect to show. */
export const awaitsLastEffect: Veto = ({ draft }, situation, rivals) => {
  const { last, nowMs } = situation;
  if (last === null || !isAwaitingPlanEffect(last, nowMs)) return null;
  const drafts = rivals.map((rival) => rival.draft);
  return !draftsThatMayFollow(last, drafts, situation).includes(draft) || null;
};

/**
 * The drafts that need not wait:
 * - the same action on another target that was already unhealthy;
 * - restarts of stopped instances, and intrusion containment;
 * - any change, if the last plan's risk class was `safe`.
 */
function draftsThatMayFollow(last: Decision, drafts: readonly PlanDraft[], { agent, nowMs }: Situation): PlanDraft[] {
  // After a harmless plan, such as a page or a cordon, there is no effect to wait for.
  if (last.plan.risk === 'safe') return drafts.filter((draft) => !isPageOnlyPlan(draft));
  // After a leader transfer, the node drain that was waiting for it may start at once.
  const drains = ({ steps }: PlanDraft) => steps.some(({ action }) => action.name === 'node.drain');
  if (last.plan.steps.every(({ action }) => action.name === 'replica.transfer-leader') && drafts.some(drains))
    return drafts.filter(drains);
  const did = new Set(last.plan.steps.map(({ action }) => action.name));
  const to = new Set(last.plan.steps.map(({ action }) => entityKey(action.target)));
  // More replicas do not cure a bad version, and may be what its rollback was waiting for.
  const rollbacks = drafts.filter((draft) =>
    targetsOfAction(draft, 'workload.rollback').some((id) => to.has(entityKey({ kind: 'workload', id }))),
  );
  if (evidenceKindOf(last.plan) === 'slo' && did.has('workload.scale') && rollbacks.length > 0) return rollbacks;
  // A plan may wait for its hold-down or an approval, and cannot have caused what began meanwhile.
  const [actedAtMs = last.plan.atMs] = last.intendedAtMs.values();
  // A signal that has cleared counts too, since another detector may have taken over.
  const signals = [...(agent.analysis.incidents.cases.get(last.plan.incidentId)?.signals.values() ?? [])];
  const wasDown = ({ cause }: PlanDraft) =>
    signals.some(
      ({ kind, entity, sinceMs }) =>
        signalTraits[kind].instance === 'down' && isSameEntity(entity, cause.entity) && sinceMs <= actedAtMs,
    );
  const isNextInLine = (draft: PlanDraft) =>
    (causeOnsetMs(agent, draft, nowMs) <= actedAtMs || wasDown(draft)) &&
    draft.steps.every(({ action }) => did.has(action.name) && !to.has(entityKey(action.target)));
  const { instances } = indexInventory(agent.monitor.inventory!);
  const startsStoppedInstances = ({ steps }: PlanDraft) =>
    steps.every(
      ({ action }) => action.name === 'instance.restart' && instances.get(action.target.id)?.state === 'stopped',
    );
  // Other mitigations without a diagnosis must wait too, or they would overtake the waiting plans for diagnosed causes.
  // Nor may a scale-out overtake the replacement of a failing node's replicas.
  const canReplace = drafts.some(
    ({ cause, steps }) => cause.entity.kind === 'node' && steps[0]?.action.name === 'instance.restart',
  );
  const mayFollow = (draft: PlanDraft) =>
    draft.playbook === last.plan.playbook ||
    !(evidenceKindOf(draft) === 'slo' || (canReplace && did.has('workload.scale')));
  return drafts.filter(
    (draft) => (isNextInLine(draft) && mayFollow(draft)) || startsStoppedInstances(draft) || isContainmentPlan(draft),
  );
}
