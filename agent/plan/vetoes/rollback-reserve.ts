import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import { type Diagnosis, diagnosisConfidenceMin } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { suspectChangesOf } from '../../analyze/diagnose/suspect-changes.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { failedChecksOfPlan } from '../../guard/guard.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { mapWorkloadLimits } from '../../policy/workload-limits.ts';
import type { Veto } from '../candidate.ts';
import { conditionFacts } from '../conditions/condition-facts.ts';
import { isRolloutCleared } from '../generic/suspects.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { finalizePlan, type PlanDraft } from '../playbooks/bind-playbook.ts';
import { replicasAddedBy } from '../ranking/plan-cost.ts';
import { rollbackCannotHelp } from './misses-cause.ts';

/** Drops the scale-outs that would use the last change in a budget while a rollback may need it. */
export const spendsRollbackReserve: Veto = ({ draft }, { agent, topology: { inventory }, nowMs }) => {
  if (!draft.steps.every(({ action }) => replicasAddedBy(action, inventory) > 0)) return null;
  const suspects = inventory.workloads
    .filter(({ previousVersion }) => previousVersion)
    .map(({ id }) => workloadRef(id))
    .filter((workload) => mayNeedRollback(agent, workload, nowMs));
  if (suspects.length === 0) return null;
  const isSuspect = draft.steps.some(({ action }) => suspects.some((suspect) => isSameEntity(suspect, action.target)));
  // A plan that is over budget anyway is kept, so that the guard's denial says why nothing happens.
  return fitsBudget(agent, draft, Number(isSuspect), 1, nowMs) || !fitsBudget(agent, draft, 0, 0, nowMs)
    ? null
    : templated(phrase('the rest of the change budget is kept for a rollback'));
};

function mayNeedRollback(agent: AgentStateForPlanner, workload: EntityRef, nowMs: number): boolean {
  const { knowledge, monitor, analysis, guard } = agent;
  if (!guard.policy.rules.some(({ effect, grants }) => effect !== 'deny' && grants.has('workload.rollback')))
    return false;
  const incidents = openIncidents(knowledge);
  const isBlamed = incidents
    .flatMap(({ id }) => knowledge.diagnoses.get(id)?.causes ?? [])
    .some(
      ({ kind, entity, confidence }) =>
        (kind === 'bad-deploy' || kind === 'config-error') &&
        isSameEntity(entity, workload) &&
        confidence >= diagnosisConfidenceMin,
    );
  const isCleared = (diagnosis: Diagnosis | undefined) =>
    diagnosis &&
    monitor.inventory &&
    rollbackCannotHelp({ monitor, topology: topologyOf(monitor.inventory) }, diagnosis, workload);
  // Without a diagnosis, only a generic mitigation would roll back.
  const isSuspected = () =>
    guard.policy.genericMitigations &&
    !incidents.some(({ id }) => isCleared(knowledge.diagnoses.get(id))) &&
    suspectChangesOf(agent, workload.id, { sinceMs: nowMs, of: 'slo' }).length > 0 &&
    !isRolloutCleared(conditionFacts({ monitor, analysis, holds: [], nowMs }), workload.id);
  if (!isBlamed && !isSuspected()) return false;
  if (indexInventory(monitor.inventory!).workloads.get(workload.id)!.sameDefect !== undefined) return false;
  // Nothing is kept for a rollback that has run, or that the approvers did not want.
  return !incidents
    .flatMap(({ decisionIds }) => decisionIds.flatMap((id) => knowledge.decisions.get(id) ?? []))
    .filter(({ plan }) =>
      plan.steps.some(({ action }) => action.name === 'workload.rollback' && isSameEntity(action.target, workload)),
    )
    .some(
      ({ actions, approval }) => actions.size > 0 || approval?.state === 'rejected' || approval?.state === 'expired',
    );
}

/** Asks the guard whether the plan fits the change budgets with so many changes held back. */
function fitsBudget(
  agent: AgentStateForPlanner,
  draft: PlanDraft,
  ofTarget: number,
  ofCluster: number,
  nowMs: number,
): boolean {
  const { policy } = agent.guard;
  const { perTarget, perCluster } = policy.limits.changeBudget;
  const less = (rate: typeof perTarget, count: number) => ({ ...rate, count: rate.count - count });
  const changeBudget = { perTarget: less(perTarget, ofTarget), perCluster: less(perCluster, ofCluster) };
  const workloads = mapWorkloadLimits(policy.limits.workloads, (own) => ({
    ...own,
    changeBudget: own.changeBudget && less(own.changeBudget, ofTarget),
  }));
  const guard = { ...agent.guard, policy: { ...policy, limits: { ...policy.limits, changeBudget, workloads } } };
  return failedChecksOfPlan({ ...agent, guard }, finalizePlan(draft, 'D-0', 0), nowMs).every(
    ({ code }) => code !== 'GUARD_CHANGE_BUDGET',
  );
}
