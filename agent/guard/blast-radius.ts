import type { ActionSpec } from '../../model/actions.ts';
import { readyLostAt } from '../../model/cluster/rollout-pace.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { BlastRadius } from '../../model/plan.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { type ActionImpact, disruptionOf, rolloutPaceOf } from './disruption.ts';
import type { ClusterFacts } from './facts.ts';

export interface BlastRadiusFacts extends Pick<ClusterFacts, 'inventory' | 'unhealthyInstances'> {
  /**
   * Instances that other running plans already disrupt. A scale-in is assumed to remove different ones, which is the
   * worst case.
   */
  readonly takenInFlight?: ReadonlySet<string>;
  /** Instances that a scale-in is known to remove before any other. */
  readonly removedFirst?: ReadonlySet<string>;
}

/**
 * Computes which instances, workloads and zones the actions disrupt.
 * - An instance that is already down is in `instances` but not in `healthyInstances`.
 * - A scale-in is assumed to remove healthy replicas.
 * - A rollout counts at the pace of its strategy in the capacity ratio, although the guard may slow it.
 */
export function blastRadiusOf(actions: readonly ActionSpec[], facts: BlastRadiusFacts): BlastRadius {
  const { inventory, unhealthyInstances } = facts;
  const index = indexInventory(inventory);
  const taken = actions.map((action) => disruptionOf(action, inventory));
  const atOnce = disruptedAtOnce(taken, facts);
  const interrupted = new Set([...atOnce, ...taken.flatMap((one) => one.instanceIds)]);
  const instances = new Set([...interrupted, ...taken.flatMap((one) => one.startedIds)]);
  const healthy = [...interrupted].filter((id) => index.instances.has(id) && !unhealthyInstances.has(id));
  const nodeIds = [...instances].map((id) => index.instances.get(id)?.nodeId ?? '');
  const zones = [...nodeIds, ...taken.flatMap((one) => one.nodeIds)].map(
    (id) => index.nodes.get(id)?.zoneId ?? 'unknown',
  );
  return {
    instances: [...instances].sort(),
    healthyInstances: healthy.sort(),
    workloads: sorted([
      ...[...instances].map((id) => index.instances.get(id)?.workloadId ?? 'unknown'),
      ...taken.flatMap((one) => one.workloadIds),
    ]),
    replicaGroups: sorted([...groupsOf(instances, inventory), ...taken.flatMap((one) => one.groupIds)]),
    zones: sorted(zones),
    capacityRatio: largestShare(actions, healthy, atOnce, inventory),
  };
}

/**
 * Instances that the actions replace in a rolling fashion. Instances that another action takes down all at once are
 * excluded.
 */
export function instancesDisruptedOneByOne(actions: readonly ActionSpec[], facts: BlastRadiusFacts): Set<string> {
  const taken = actions.map((action) => disruptionOf(action, facts.inventory));
  const rolled = new Set(taken.filter((one) => one.oneByOne).flatMap((one) => one.instanceIds));
  return rolled.difference(disruptedAtOnce(taken, facts));
}

function disruptedAtOnce(taken: readonly ActionImpact[], facts: BlastRadiusFacts): Set<string> {
  const named = new Set(taken.filter((one) => !one.oneByOne).flatMap((one) => one.instanceIds));
  const gone = named.union(facts.takenInFlight ?? new Set<string>());
  return named.union(new Set(taken.flatMap((one) => chosenByEngine(one, gone, facts))));
}

function sorted(ids: readonly string[]): string[] {
  return [...new Set(ids)].sort();
}

/**
 * The replicas that a scale-in may remove, assuming the worst case: healthy ones and members of replica groups first.
 */
function chosenByEngine(taken: ActionImpact, gone: ReadonlySet<string>, facts: BlastRadiusFacts): string[] {
  if (taken.anyOf === null) return [];
  const { workloadId, count } = taken.anyOf;
  const members = indexInventory(facts.inventory).instancesOfWorkload.get(workloadId) ?? [];
  const grouped = new Set(facts.inventory.replicaGroups.flatMap((group) => group.members.map((one) => one.instanceId)));
  const costs = (id: string) => !facts.unhealthyInstances.has(id) && !gone.has(id);
  const cost = (id: string) => (facts.removedFirst?.has(id) ? 4 : 0) + (costs(id) ? 2 : 0) + (grouped.has(id) ? 1 : 0);
  const ids = members.map((member) => member.id).sort((a, b) => cost(b) - cost(a) || (a < b ? -1 : 1));
  return ids.slice(0, count);
}

function groupsOf(instances: ReadonlySet<string>, inventory: Inventory): string[] {
  return inventory.replicaGroups
    .filter((group) => group.members.some((member) => instances.has(member.instanceId)))
    .map((group) => group.id);
}

/**
 * The largest share of any workload's desired capacity that is lost at the same time, counting only healthy instances.
 */
function largestShare(
  actions: readonly ActionSpec[],
  healthy: readonly string[],
  atOnce: ReadonlySet<string>,
  inventory: Inventory,
): number {
  const index = indexInventory(inventory);
  const byWorkload = Map.groupBy(healthy, (id) => index.instances.get(id)!.workloadId);
  let largest = 0;
  for (const [workloadId, ids] of byWorkload) {
    const members = index.instancesOfWorkload.get(workloadId)?.length ?? ids.length;
    // Falls back to the actual replica count if the desired count is unknown.
    const capacity = Math.max(1, index.workloads.get(workloadId)?.desired ?? members);
    const together = ids.filter((id) => atOnce.has(id)).length;
    const rolled = together < ids.length ? readyLostAt(rolloutPaceOf(workloadId, actions, inventory), 0) : 0;
    const lost = Math.min(ids.length, together + rolled);
    largest = Math.max(largest, Math.min(1, lost / capacity));
  }
  return largest;
}
