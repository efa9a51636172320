import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import { type Instance, onlyRuntimeManaged, type ReplicaGroup } from '../../../model/inventory.ts';
import { isPageOnlyPlan, type Plan } from '../../../model/plan.ts';
import { statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { isInSyncMember, replicaGroupsNeededBy } from '../../monitor/dependencies.ts';
import { type InventoryIndex, indexInventory } from '../../monitor/inventory-index.ts';
import { nodesOfLostFailureDomain } from '../../monitor/lost-domain.ts';
import { isUnschedulable } from '../../monitor/node-groups.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { failedCheck, passCheckIfPageOnly, passedCheck } from '../check.ts';
import { capacityEffectOf } from '../disruption.ts';
import { effectsOf, hasEffect, isSubject } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import { nodesAddedByAction } from './nodes.ts';
import { onlyWarmsIdleCluster } from './serverless.ts';

/** The kill switch denies everything, including undo. */
export function checkEmergencyStop({ facts }: GuardContext): GuardCheck {
  if (facts.stop === null) return passedCheck('stop', statement('stop-not-engaged'));
  return failedCheck('stop', 'deny', 'GUARD_STOP', statement('stop-engaged', { why: facts.stop }));
}

/** A pause blocks new plans; plans already started may still be undone. */
export function checkAgentPaused({ facts }: GuardContext): GuardCheck {
  if (facts.paused === null) return passedCheck('paused', statement('agent-not-paused'));
  return failedCheck('paused', 'deny', 'GUARD_PAUSED', statement('agent-paused', { why: facts.paused }));
}

/**
 * Only the agent process that holds an unexpired leader lease may act. The lease is checked again when the action is
 * sent.
 */
export function checkLease({ facts, nowMs }: GuardContext): GuardCheck {
  const { lease } = facts;
  if (lease === null) return failedCheck('lease', 'deny', 'GUARD_LEASE', statement('lease-missing'));
  const leftMs = lease.expiresAtMs - nowMs;
  const { epoch } = lease;
  if (!(leftMs > 0)) {
    return failedCheck('lease', 'deny', 'GUARD_LEASE', statement('lease-expired', { epoch, agoMs: -leftMs }));
  }
  return passedCheck('lease', statement('lease-held', { epoch, leftMs }));
}

/**
 * Denies a plan that affects the same entity as a running plan, or a replica of it. Once that plan is only being
 * verified, only the entities that both are aimed at count.
 */
export function checkNoOverlappingPlan({ plan, facts }: GuardContext): GuardCheck {
  const other = facts.inFlight.find((one) => {
    // Every page has the cluster as its target, so those of different incidents would go out one by one.
    if (one.incidentId !== plan.incidentId && [plan, one].every(isPageOnlyPlan)) return false;
    const isActing = !facts.verifying?.has(one.decisionId);
    const keysOf = ({ steps }: Plan) => {
      const effects = effectsOf(
        steps.map(({ action }) => action),
        facts.inventory,
      );
      return new Set((isActing ? effects : effects.filter(isSubject)).map(({ entity }) => entityKey(entity)));
    };
    return !keysOf(plan).isDisjointFrom(keysOf(one)) || (isActing && shareMembers(plan, one));
  });
  if (other === undefined) return passedCheck('inFlight', statement('no-plan-in-flight'));
  const why = statement('plan-in-flight', { decision: other.decisionId });
  return failedCheck('inFlight', 'deny', 'GUARD_IN_FLIGHT', why, inFlightRetryMs);
}

/** Retry interval while another plan is in flight. */
const inFlightRetryMs = 2_000;

function shareMembers({ footprint: { members: own } }: Plan, { footprint: { members } }: Plan): boolean {
  return own.some((id) => members.includes(id));
}

/** Requires that the cluster state was re-read for this decision, not taken from an earlier poll. */
export function checkFreshFacts({ facts }: GuardContext): GuardCheck {
  if (facts.freshlyRead) return passedCheck('freshFacts', statement('facts-fresh'));
  return failedCheck('freshFacts', 'deny', 'GUARD_FACTS_NOT_FRESH', statement('facts-of-earlier-tick'));
}

/** Limits the age of the data that the plan is based on. NaN counts as too old. */
export function checkDataAge(context: GuardContext): GuardCheck {
  const { facts, policy } = context;
  const { max, effect } = policy.limits.dataAge;
  const maxMs = max + (facts.pollTimeMs ?? 0);
  const numbers = statement('data-age', { ageMs: facts.dataAgeMs, maxMs });
  if (facts.dataAgeMs <= maxMs) return passedCheck('limits.dataAge', numbers);
  return passCheckIfPageOnly(context, failedCheck('limits.dataAge', effect, 'GUARD_DATA_STALE', numbers));
}

/** An instance count below this share of the last hour's peak is treated as a monitoring failure, not a real loss. */
const minInventoryShare = 0.5;

/** Denies changes if the inventory is empty or has suddenly shrunk, which suggests a monitoring failure. */
export function checkInventoryCollapse(context: GuardContext): GuardCheck {
  const { facts } = context;
  const seen = onlyRuntimeManaged(facts.inventory.instances).length;
  const least = Math.ceil(facts.baselineInstances * minInventoryShare);
  const numbers = statement('instances-seen', { seen, most: facts.baselineInstances });
  const isEmpty = facts.inventory.instances.length === 0 && !facts.enginesStandAlone && !onlyWarmsIdleCluster(context);
  if (!isEmpty && seen >= least) return passedCheck('inventory', numbers);
  return passCheckIfPageOnly(context, failedCheck('inventory', 'deny', 'GUARD_INVENTORY_COLLAPSED', numbers));
}

/**
 * A failure storm (many instances unhealthy at once) must span at least this many workloads. One workload that is fully
 * down is an ordinary outage.
 */
const stormWorkloadsMin = 2;

/**
 * Only the instances that an orchestrator manages count. A member reported by a data engine may duplicate one of them
 * and so lower the unhealthy ratio.
 */
const countedIdsOf = memoizeWeak((instances: readonly Instance[]) => {
  const listed = onlyRuntimeManaged(instances);
  return new Set((listed.length > 0 ? listed : instances).map(({ id }) => id));
});

/** Restricts actions while too many instances are unhealthy at once; paging still passes. */
export function checkFailureStorm(context: GuardContext): GuardCheck {
  const { facts, policy } = context;
  const { unhealthyOver, atLeast, effect } = policy.limits.storm;
  const index = indexInventory(facts.inventory);
  const waiting = waitingForTarget(context);
  const counted = countedIdsOf(facts.inventory.instances);
  const unhealthy = [...facts.unhealthyInstances].filter((id) => counted.has(id) && !waiting.has(id));
  const workloads = new Set(unhealthy.map((id) => index.instances.get(id)!.workloadId)).size;
  const ratio = unhealthy.length / Math.max(1, counted.size);
  const limits = { overRatio: unhealthyOver, atLeast, workloadsMin: stormWorkloadsMin };
  const numbers = statement('storm-measured', { unhealthy: unhealthy.length, ratio, workloads, ...limits });
  const isStorm = ratio > unhealthyOver && unhealthy.length >= atLeast && workloads >= stormWorkloadsMin;
  if (!isStorm) return passedCheck('limits.storm', numbers);
  if (policy.limits.storm.allowReschedule && drainsLostNodes(context))
    return passedCheck('limits.storm', statement('storm-of-one-domain', { why: numbers }));
  if (policy.limits.storm.allowScaleOut && replacesLostCapacity(context))
    return passedCheck('limits.storm', statement('storm-scale-out', { why: numbers }));
  return passCheckIfPageOnly(context, failedCheck('limits.storm', effect, 'GUARD_STORM', numbers));
}

/** Whether the plan only adds replicas to workloads that have replicas on a failed node. */
function replacesLostCapacity({ actions, targets, facts: { inventory } }: GuardContext): boolean {
  const { nodes, instancesOfWorkload } = indexInventory(inventory);
  const hasLost = (id: string) =>
    instancesOfWorkload.get(id)?.some(({ nodeId }) => nodes.get(nodeId ?? '')?.state === 'not-ready');
  // Allow adding nodes if some instances are unschedulable, because more nodes fix that.
  if (actions.every((action) => nodesAddedByAction(action, inventory) > 0))
    return inventory.instances.some(isUnschedulable);
  return targets.every(
    ({ action, sets }) =>
      sets.replicas !== undefined && capacityEffectOf(action, inventory) === 'gives' && hasLost(action.target.id),
  );
}

function drainsLostNodes({ targets, facts }: GuardContext): boolean {
  const lost = nodesOfLostFailureDomain(facts.inventory);
  return targets.every((target) => hasEffect(target, 'evicts') && lost.has(target.entity.id));
}

/**
 * Instances that are unhealthy only because they depend on the replica that the plan restarts. They are not counted as
 * separate failures.
 */
function waitingForTarget({ targets: [target, ...others], facts }: GuardContext): ReadonlySet<string> {
  if (target?.entity.kind !== 'instance' || !hasEffect(target, 'interrupts') || others.length > 0) return new Set();
  const { id } = target.entity;
  const topology = topologyOf(facts.inventory);
  if (topology.instances.get(id)?.ready !== false) return new Set();
  const lacksTarget = ({ members }: ReplicaGroup) =>
    members.some((member) => member.instanceId === id && !isInSyncMember(member, topology.instances));
  const waiting = [...facts.unhealthyInstances]
    .flatMap((one) => topology.instances.get(one) ?? [])
    .filter(
      (one) =>
        one.state === 'running' &&
        one.ready === true &&
        replicaGroupsNeededBy(topology, one.workloadId).some(lacksTarget),
    );
  return new Set(waiting.map((one) => one.id));
}

/**
 * Restricts remediation of single instances if too much of their workload is unhealthy. Modelled on Cruise Control's
 * fixable broker failures: "it is often due to something more fundamental going wrong" (`BrokerFailureDetector`).
 */
export function checkWorkloadFixable({ facts, policy, actions }: GuardContext): GuardCheck {
  const limit = policy.limits.fixable;
  if (limit === undefined) return passedCheck('limits.fixable', statement('no-limit'));
  const index = indexInventory(facts.inventory);
  const touched = new Set(actions.map(({ target }) => workloadOf(target, index)).filter((id) => id !== null));
  const { atLeast, unhealthyOver: overRatio } = limit;
  for (const id of touched) {
    const members = index.instancesOfWorkload.get(id) ?? [];
    const unhealthy = members.filter((member) => facts.unhealthyInstances.has(member.id)).length;
    if (unhealthy < atLeast || unhealthy / members.length <= overRatio) continue;
    const numbers = { workload: id, unhealthy, members: members.length, overRatio, atLeast };
    return failedCheck('limits.fixable', limit.effect, 'GUARD_NOT_FIXABLE', statement('workload-unhealthy', numbers));
  }
  return passedCheck('limits.fixable', statement('workload-fixable', { overRatio }));
}

function workloadOf({ kind, id }: EntityRef, index: InventoryIndex): string | null {
  if (kind === 'workload') return id;
  return kind === 'instance' ? (index.instances.get(id)?.workloadId ?? null) : null;
}
