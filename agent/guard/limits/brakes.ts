import type { EntityRef } from '../../../model/entity.ts';
import { ofRuntimes, type ReplicaGroup } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import { stated } from '../../../model/statement.ts';
import type { Check } from '../../../model/verdict.ts';
import { type InventoryIndex, indexInventory } from '../../monitor/inventory-index.ts';
import { lostFailureDomain } from '../../monitor/lost-domain.ts';
import { groupsNeededBy, holdsUp } from '../../monitor/needs.ts';
import { isUnschedulable } from '../../monitor/node-groups.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { passed, refused, unlessItCalls } from '../check.ts';
import type { Judged } from '../guard-input.ts';
import { capacityOf } from '../taken.ts';
import { nodesAdded } from './nodes.ts';

/** The kill switch: nothing passes, undo included. */
export function checkStop({ facts }: Judged): Check {
  if (facts.stop === null) return passed('stop', stated('stop-not-engaged'));
  return refused('stop', 'deny', 'GUARD_STOP', stated('stop-engaged', { why: facts.stop }));
}

/** A pause stops new plans; what was begun may still be undone. */
export function checkPaused({ facts }: Judged): Check {
  if (facts.paused === null) return passed('paused', stated('agent-not-paused'));
  return refused('paused', 'deny', 'GUARD_PAUSED', stated('agent-paused', { why: facts.paused }));
}

/** The lease must be held now. The call's own timeout is compared again where the request leaves. */
export function checkLease({ facts, nowMs }: Judged): Check {
  const { lease } = facts;
  if (lease === null) return refused('lease', 'deny', 'GUARD_LEASE', stated('lease-missing'));
  const leftMs = lease.expiresAtMs - nowMs;
  const { epoch } = lease;
  if (!(leftMs > 0)) {
    return refused('lease', 'deny', 'GUARD_LEASE', stated('lease-expired', { epoch, agoMs: -leftMs }));
  }
  return passed('lease', stated('lease-held', { epoch, leftMs }));
}

/** Plans that act at the same time share no footprint. One that is only being verified keeps nobody else waiting but its own targets. */
export function checkApart({ plan, facts }: Judged): Check {
  const other = facts.inFlight.find((one) =>
    facts.verifying?.has(one.decisionId) ? shareTargets(plan, one) : shareTargets(plan, one) || shareMembers(plan, one),
  );
  if (other === undefined) return passed('inFlight', stated('no-plan-in-flight'));
  const why = stated('plan-in-flight', { decision: other.decisionId });
  return refused('inFlight', 'deny', 'GUARD_IN_FLIGHT', why, inFlightAgainMs);
}

/** When to look again whether a plan in flight has come to its end, ms. */
const inFlightAgainMs = 2_000;

function shareTargets({ footprint: { targets: own } }: Plan, { footprint: { targets } }: Plan): boolean {
  return Object.keys(own).some((key) => key in targets);
}

function shareMembers({ footprint: { members: own } }: Plan, { footprint: { members } }: Plan): boolean {
  return own.some((id) => members.includes(id));
}

/** Facts must have been read for this decision, not taken from an earlier tick. */
export function checkFreshFacts({ facts }: Judged): Check {
  if (facts.freshlyRead) return passed('freshFacts', stated('facts-fresh'));
  return refused('freshFacts', 'deny', 'GUARD_FACTS_NOT_FRESH', stated('facts-of-earlier-tick'));
}

/** Age of the data that the plan rests on. An age that is not a number counts as too old. */
export function checkDataAge(judged: Judged): Check {
  const { facts, policy } = judged;
  const { max, effect } = policy.limits.dataAge;
  const numbers = stated('data-age', { ageMs: facts.dataAgeMs, maxMs: max });
  if (facts.dataAgeMs <= max) return passed('limits.dataAge', numbers);
  return unlessItCalls(judged, refused('limits.dataAge', effect, 'GUARD_DATA_STALE', numbers));
}

/** Below this share of what was there within the last hour, our view has collapsed, not the cluster. */
const believableShare = 0.5;

/** An empty or collapsed inventory is never acted on. */
export function checkInventory(judged: Judged): Check {
  const { facts } = judged;
  const seen = ofRuntimes(facts.inventory.instances).length;
  const least = Math.ceil(facts.baselineInstances * believableShare);
  const numbers = stated('instances-seen', { seen, most: facts.baselineInstances });
  const isEmpty = facts.inventory.instances.length === 0 && !facts.enginesStandAlone;
  if (!isEmpty && seen >= least) return passed('inventory', numbers);
  return unlessItCalls(judged, refused('inventory', 'deny', 'GUARD_INVENTORY_COLLAPSED', numbers));
}

/** A storm spans workloads: one workload that is wholly down is an outage to mend, not a doubt about our view. */
const stormWorkloadsMin = 2;

/** Too much unhealthy at once: stop and page. */
export function checkStorm(judged: Judged): Check {
  const { facts, policy } = judged;
  const { unhealthyOver, atLeast, effect } = policy.limits.storm;
  const index = indexInventory(facts.inventory);
  const waiting = waitingForTarget(judged);
  // A member that matches no instance may be one of them, and counted twice it would dilute the ratio.
  const listed = ofRuntimes(facts.inventory.instances);
  const counted = listed.length > 0 ? listed : facts.inventory.instances;
  const unhealthy = counted.map(({ id }) => id).filter((id) => facts.unhealthyInstances.has(id) && !waiting.has(id));
  const workloads = new Set(unhealthy.map((id) => index.instances.get(id)!.workloadId)).size;
  const ratio = unhealthy.length / Math.max(1, counted.length);
  const limits = { overRatio: unhealthyOver, atLeast, workloadsMin: stormWorkloadsMin };
  const numbers = stated('storm-measured', { unhealthy: unhealthy.length, ratio, workloads, ...limits });
  const isStorm = ratio > unhealthyOver && unhealthy.length >= atLeast && workloads >= stormWorkloadsMin;
  if (!isStorm) return passed('limits.storm', numbers);
  if (policy.limits.storm.allowReschedule && drainsLostNodes(judged))
    return passed('limits.storm', stated('storm-of-one-domain', { why: numbers }));
  if (policy.limits.storm.allowScaleOut && replacesLostCapacity(judged))
    return passed('limits.storm', stated('storm-scale-out', { why: numbers }));
  return unlessItCalls(judged, refused('limits.storm', effect, 'GUARD_STORM', numbers));
}

/** It only adds replicas, to workloads that have some on a node that is down. */
function replacesLostCapacity({ actions, facts: { inventory } }: Judged): boolean {
  const { nodes, instancesOfWorkload } = indexInventory(inventory);
  const hasLost = (id: string) =>
    instancesOfWorkload.get(id)?.some(({ nodeId }) => nodes.get(nodeId ?? '')?.state === 'not-ready');
  // Instances that wait for a node are themselves what looks like a storm.
  if (actions.every((action) => nodesAdded(action, inventory) > 0)) return inventory.instances.some(isUnschedulable);
  return actions.every(
    (action) =>
      action.name === 'workload.scale' && capacityOf(action, inventory) === 'gives' && hasLost(action.target.id),
  );
}

function drainsLostNodes({ actions, facts }: Judged): boolean {
  const lost = lostFailureDomain(facts.inventory);
  return actions.every(({ name, target }) => name === 'node.drain' && lost.has(target.id));
}

/**
 * Who passes its health check and needs the replica group whose member is to be restarted, where both the engine and the group
 * say that this one is out. They stand still for it: that is one fault, however many they are.
 */
function waitingForTarget({ actions: [action, ...others], facts }: Judged): ReadonlySet<string> {
  if (action?.name !== 'instance.restart' || others.length > 0) return new Set();
  const { id } = action.target;
  const topology = topologyOf(facts.inventory);
  if (topology.instances.get(id)?.ready !== false) return new Set();
  const missesIt = ({ members }: ReplicaGroup) =>
    members.some((member) => member.instanceId === id && !holdsUp(member, topology.instances));
  const waiting = facts.inventory.instances.filter(
    (one) =>
      facts.unhealthyInstances.has(one.id) &&
      one.state === 'running' &&
      one.ready === true &&
      groupsNeededBy(topology, one.workloadId).some(missesIt),
  );
  return new Set(waiting.map((one) => one.id));
}

/**
 * More of one workload is unhealthy than mending single instances can help. After Cruise Control's fixable broker
 * failures: "it is often due to something more fundamental going wrong" (`BrokerFailureDetector`).
 */
export function checkFixable({ facts, policy, actions }: Judged): Check {
  const limit = policy.limits.fixable;
  if (limit === undefined) return passed('limits.fixable', stated('no-limit'));
  const index = indexInventory(facts.inventory);
  const touched = new Set(actions.map(({ target }) => workloadOf(target, index)).filter((id) => id !== null));
  const { atLeast, unhealthyOver: overRatio } = limit;
  for (const id of touched) {
    const members = index.instancesOfWorkload.get(id) ?? [];
    const unhealthy = members.filter((member) => facts.unhealthyInstances.has(member.id)).length;
    if (unhealthy < atLeast || unhealthy / members.length <= overRatio) continue;
    const numbers = { workload: id, unhealthy, members: members.length, overRatio, atLeast };
    return refused('limits.fixable', limit.effect, 'GUARD_NOT_FIXABLE', stated('workload-unhealthy', numbers));
  }
  return passed('limits.fixable', stated('workload-fixable', { overRatio }));
}

function workloadOf({ kind, id }: EntityRef, index: InventoryIndex): string | null {
  if (kind === 'workload') return id;
  return kind === 'instance' ? (index.instances.get(id)?.workloadId ?? null) : null;
}
