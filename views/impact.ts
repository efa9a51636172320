import { describeContradiction } from '../agent/guard/limits/agreement.ts';
import { indexInventory } from '../agent/monitor/inventory-index.ts';
import { edgesTo } from '../model/cluster/topology-edge.ts';
import { type EntityRef, entityKey } from '../model/entity.ts';
import type { Instance, Inventory, ReplicaGroup, Workload } from '../model/inventory.ts';
import { renderForDisplay } from '../model/messages/render.ts';

export { findEntities, formatEntityCandidates } from '../agent/monitor/find-entities.ts';

/** A workload that would lose instances. */
export interface WorkloadImpact {
  readonly id: string;
  readonly losesInstances: number;
  readonly healthyBefore: number;
  readonly healthyAfter: number;
  readonly desired: number;
}

/** A replica group that would lose members. */
export interface ReplicaGroupImpact {
  readonly id: string;
  readonly onlineAfter: number;
  readonly quorum: number;
  readonly keepsQuorum: boolean;
  /** Whether the group's leader would stop, so that writers wait for an election. */
  readonly losesLeader: boolean;
}

/** The impact of stopping an entity, computed from the live inventory. */
export interface ImpactView {
  readonly entity: EntityRef;
  readonly instances: readonly string[];
  readonly workloads: readonly WorkloadImpact[];
  readonly replicaGroups: readonly ReplicaGroupImpact[];
  /** Entities that depend, directly or transitively, on a workload or group that would stop completely. */
  readonly dependents: readonly string[];
  /** Entities that depend on a workload or group that would keep running with fewer instances. */
  readonly weakened: readonly string[];
}

export function impactView(inventory: Inventory, entity: EntityRef, ...alsoStopped: EntityRef[]): ImpactView {
  const instances = [...new Set([entity, ...alsoStopped].flatMap((one) => instancesOfEntity(inventory, one)))];
  const stopped = new Set(instances.map((instance) => instance.id));
  const replicas = indexInventory(inventory).instancesOfWorkload;
  const workloads = inventory.workloads
    .map((workload) => workloadImpact(workload, replicas.get(workload.id) ?? [], stopped))
    .filter((impact) => impact.losesInstances > 0);
  const groups = inventory.replicaGroups
    .filter((group) => group.members.some((member) => stopped.has(member.instanceId)))
    .map((group) => groupImpact(group, stopped));
  const refsOf = (kind: EntityRef['kind'], items: readonly { readonly id: string }[]) =>
    items.map(({ id }) => ({ kind, id }));
  const dead = [
    ...refsOf(
      'workload',
      workloads.filter((impact) => impact.healthyAfter === 0),
    ),
    ...refsOf(
      'replica-group',
      groups.filter((impact) => !impact.keepsQuorum),
    ),
    entity,
  ];
  const weak = [...refsOf('workload', workloads), ...refsOf('replica-group', groups)];
  const own = new Set<string>([...dead, ...refsOf('instance', instances)].map(entityKey));
  const dependents = transitiveDependents(inventory, dead).filter((key) => !own.has(key));
  const listed = own.union(new Set(dependents));
  const weakened = transitiveDependents(inventory, weak).filter((key) => !listed.has(key));
  const ids = instances.map((instance) => instance.id);
  return renderForDisplay({ entity, instances: ids, workloads, replicaGroups: groups, dependents, weakened });
}

/** One line for each contradiction between sources: `instance/worker-1 state: east says running, west says stopped`. */
export function inventoryContradictionLines({ contradictions = [] }: Inventory): string[] {
  return contradictions.map((one) => renderForDisplay(describeContradiction(one)));
}

export function instancesOfEntity(inventory: Inventory, entity: EntityRef): Instance[] {
  const zoneOf = new Map(inventory.nodes.map((node) => [node.id, node.zoneId]));
  const siteOf = new Map(inventory.zones.map((zone) => [zone.id, zone.siteId]));
  const group = inventory.replicaGroups.find(({ id }) => entity.kind === 'replica-group' && id === entity.id);
  const members = new Set(group?.members.map((member) => member.instanceId));
  return inventory.instances.filter((instance) => {
    const zone = zoneOf.get(instance.nodeId ?? '') ?? '';
    switch (entity.kind) {
      case 'instance':
        return instance.id === entity.id;
      case 'workload':
        return instance.workloadId === entity.id;
      case 'node':
        return instance.nodeId === entity.id;
      case 'zone':
        return zone === entity.id;
      case 'site':
        return siteOf.get(zone) === entity.id;
      case 'cluster':
        return true;
      case 'replica-group':
        return members.has(instance.id);
      case 'queue':
      case 'job':
      case 'node-group':
      case 'resource':
        return false;
      default:
        return entity.kind satisfies never;
    }
  });
}

function workloadImpact(workload: Workload, own: readonly Instance[], stopped: ReadonlySet<string>): WorkloadImpact {
  const healthy = own.filter((instance) => instance.state === 'running' && instance.ready !== false);
  return {
    id: workload.id,
    losesInstances: own.filter((instance) => stopped.has(instance.id)).length,
    healthyBefore: healthy.length,
    healthyAfter: healthy.filter((instance) => !stopped.has(instance.id)).length,
    desired: workload.desired,
  };
}

function groupImpact(group: ReplicaGroup, stopped: ReadonlySet<string>): ReplicaGroupImpact {
  const left = group.members.filter((member) => member.online && member.inSync && !stopped.has(member.instanceId));
  return {
    id: group.id,
    onlineAfter: left.length,
    quorum: group.quorum,
    keepsQuorum: left.length >= group.quorum,
    losesLeader: group.leaderId !== null && stopped.has(group.leaderId),
  };
}

/**
 * Follows edges in reverse to find everything that runs on, depends on, produces to or consumes from one of `starts`.
 */
function transitiveDependents(inventory: Inventory, starts: readonly EntityRef[]): string[] {
  const found = new Set<string>();
  const queue = [...starts];
  for (const entity of queue) {
    for (const { from } of edgesTo(inventory.edges, entity)) {
      if (found.has(entityKey(from))) continue;
      found.add(entityKey(from));
      queue.push(from);
    }
  }
  return [...found].toSorted();
}
