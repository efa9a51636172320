import type { PullRequest } from '../../model/changes/field-source.ts';
import { resourceScopesOf } from '../../model/changes/revertible-change.ts';
import type { Job } from '../../model/cluster/job.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { DecisionId, EntityRef } from '../../model/entity.ts';
import type { ClusterNode, Instance, Inventory, Queue, ReplicaGroup, Workload, Zone } from '../../model/inventory.ts';

/** The inventory by id. */
export interface InventoryIndex {
  readonly instances: ReadonlyMap<string, Instance>;
  readonly workloads: ReadonlyMap<string, Workload>;
  readonly nodes: ReadonlyMap<string, ClusterNode>;
  readonly zones: ReadonlyMap<string, Zone>;
  readonly groups: ReadonlyMap<string, ReplicaGroup>;
  readonly queues: ReadonlyMap<string, Queue>;
  readonly jobs: ReadonlyMap<string, Job>;
  readonly instancesOfWorkload: ReadonlyMap<string, readonly Instance[]>;
  readonly instancesOfNode: ReadonlyMap<string, readonly Instance[]>;
}

const indexInstances = memoizeWeak((instances: readonly Instance[]) => ({
  instances: byId(instances),
  instancesOfWorkload: Map.groupBy(instances, (instance) => instance.workloadId),
  instancesOfNode: Map.groupBy(instances, (instance) => instance.nodeId ?? ''),
}));

/** Builds the index once per inventory; one guard evaluation uses it about 20 times. */
export const indexInventory = memoizeWeak((inventory: Inventory): InventoryIndex => {
  const { instances, instancesOfWorkload, instancesOfNode } = indexInstances(inventory.instances);
  return {
    instances,
    instancesOfWorkload,
    instancesOfNode,
    workloads: byId(inventory.workloads),
    nodes: byId(inventory.nodes),
    zones: byId(inventory.zones),
    groups: byId(inventory.replicaGroups),
    queues: byId(inventory.queues),
    jobs: byId(inventory.jobs),
  };
});

const indexList = memoizeWeak((items: readonly { readonly id: string }[]) => {
  const found = new Map<string, unknown>();
  for (const item of items) found.set(item.id, item);
  return found;
});

/** The items of a list by id; cached for each list. */
export function byId<Item extends { readonly id: string }>(items: readonly Item[]): ReadonlyMap<string, Item> {
  return indexList(items) as Map<string, Item>;
}

/** Whether an entity is in the inventory, by kind and exact id. */
export function isInInventory(entity: EntityRef, inventory: Inventory): boolean {
  const index = indexInventory(inventory);
  switch (entity.kind) {
    case 'cluster':
      return entity.id === inventory.clusterId;
    case 'site':
      return inventory.sites.some((site) => site.id === entity.id);
    case 'zone':
      return index.zones.has(entity.id);
    case 'node':
      return index.nodes.has(entity.id);
    case 'workload':
      return index.workloads.has(entity.id);
    case 'instance':
      return index.instances.has(entity.id);
    case 'replica-group':
      return index.groups.has(entity.id);
    case 'queue':
      return index.queues.has(entity.id);
    case 'job':
      return index.jobs.has(entity.id);
    case 'node-group':
      return inventory.nodeGroups?.some(({ id }) => id === entity.id) ?? false;
    case 'resource':
      return resourceScopesOf(inventory, entity).length > 0;
    default:
      entity.kind satisfies never;
      return false;
  }
}

/** The pull request opened for a decision, until its change has been applied. */
export function pullRequestOf(decisionId: DecisionId, inventory: Inventory | null): PullRequest | null {
  return inventory?.pullRequests?.find(({ actionId }) => actionId.startsWith(`${decisionId}.`)) ?? null;
}

/** The workload of an instance, or else the entity itself. */
export function workloadOrSelf(entity: EntityRef, inventory: Inventory | null): EntityRef {
  const id = entity.kind === 'instance' && inventory && indexInventory(inventory).instances.get(entity.id)?.workloadId;
  return id ? { kind: 'workload', id } : entity;
}
