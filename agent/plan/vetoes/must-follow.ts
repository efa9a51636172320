import { phrase } from '../../../model/messages/language.ts';
import { isPageOnlyPlan, type Plan, type PlanStep } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import { type AgentStateForGuard, isRecoveryPlan } from '../../guard/guard.ts';
import { lastDecision } from '../../knowledge/blocks.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import { inSyncCountOf } from '../../monitor/dependencies.ts';
import { topologyOf } from '../../monitor/topology.ts';
import type { Candidate, Veto } from '../candidate.ts';
import { isReducibleScaleOut } from '../candidates/smaller-sizes.ts';
import { causeKeyOf, targetsOfAction } from '../plan-effects.ts';
import { runsUnattended } from '../ranking/readiness.ts';

/* A candidate must follow another that the guard permits. */

/**
 * Starts dependencies first: drops plans that would start a workload whose dependencies are down, unless all plans that
 * start something are blocked that way and none repairs a lost quorum. An incident runs one plan at a time, so a blocked
 * plan would keep its own dependencies from being started.
 */
export const awaitsDependencies: Veto = (candidate, { agent }, rivals) => {
  const isWaiting = (start: Candidate) =>
    isRecoveryPlan(agent, start.plan) && start.obstacles.some(({ code }) => code === 'GUARD_NEEDS');
  const canRepair = (rival: Candidate) =>
    (isRecoveryPlan(agent, rival.plan) || repairsLostQuorum(agent, rival)) && !isWaiting(rival);
  return rivals.length > 1 && isWaiting(candidate) && rivals.some(canRepair)
    ? templated(phrase('its dependencies are started first'))
    : null;
};

/** A hung member still runs, so its restart does not count as a start. */
function repairsLostQuorum(agent: AgentStateForGuard, { plan, evidence }: Candidate): boolean {
  const { kind, id } = plan.cause.entity;
  if (kind !== 'instance' || isPageOnlyPlan(plan) || evidence === 'slo') return false;
  const topology = topologyOf(agent.monitor.inventory!);
  const members = (topology.groupsOfInstance.get(id) ?? [])
    .filter((group) => inSyncCountOf(group, topology) < group.quorum)
    .flatMap((group) => group.members.map(({ instanceId }) => instanceId));
  if (members.length === 0) return false;
  // Leave the repair to an incident that has already planned it, so that nobody is asked twice.
  const repairing = openIncidents(agent.knowledge).filter((open) => {
    const last = lastDecision(agent.knowledge, open);
    return last?.outcome === null && members.includes(last.plan.cause.entity.id);
  });
  return repairing.length === 0 || repairing.some((open) => open.id === plan.incidentId);
}

/**
 * Defers draining a leader's node if leadership can be transferred soon. Stopping a leader forces an election, and
 * under load its followers may lack its last entries.
 */
export const awaitsLeaderTransfer: Veto = ({ draft }, { topology: { instances, nodes } }, rivals) => {
  const drained = targetsOfAction(draft, 'node.drain').filter((id) => nodes.get(id)?.state === 'ready');
  const leavesThem = ({ action }: PlanStep) =>
    action.name === 'replica.transfer-leader' && drained.includes(instances.get(action.params.from)?.nodeId ?? '');
  return rivals.some((rival) => rival.draft.steps.some(leavesThem) && runsUnattended(rival))
    ? templated(phrase('the leader is moved first'))
    : null;
};

/**
 * Defers adding replicas for a failing node while it can be cordoned, or its replicas replaced. A slow consumer keeps its
 * share of the partitions however many are added, and without the cordon the new ones may land beside it.
 */
export const awaitsReplacement: Veto = ({ plan }, { agent }, rivals) => {
  if (plan.cause.entity.kind !== 'node' || !isReducibleScaleOut(agent, plan)) return null;
  const replaces = (other: Plan) =>
    causeKeyOf(other) === causeKeyOf(plan) &&
    other.steps.every(({ action }) => action.name === 'node.cordon' || action.name === 'instance.restart') &&
    !isRecoveryPlan(agent, other);
  return agent.executions.plans().some(replaces) ||
    rivals.some((rival) => replaces(rival.plan) && runsUnattended(rival))
    ? templated(phrase('the replicas on the failing node are replaced first'))
    : null;
};
