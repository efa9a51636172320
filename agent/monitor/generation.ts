import { nodeGroupGeneration } from '../../model/capacity/node-group.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Inventory, Workload } from '../../model/inventory.ts';
import { indexInventory } from './inventory-index.ts';

/**
 * Returns a string that changes when the entity is replaced or reconfigured, for detecting outdated actions. Returns
 * `gone` if the entity does not exist.
 */
export function entityRevisionOf(target: EntityRef, inventory: Inventory): string {
  const index = indexInventory(inventory);
  switch (target.kind) {
    case 'instance':
      return text(index.instances.get(target.id), (instance) => `${instance.generation}`);
    case 'workload':
      return text(index.workloads.get(target.id), describeWorkload);
    case 'replica-group':
      return text(index.groups.get(target.id), (group) => group.leaderId ?? 'no leader');
    case 'node':
      return text(index.nodes.get(target.id), (node) => `${node.zoneId}${node.cordoned ? ' cordoned' : ''}`);
    case 'queue':
      return text(index.queues.get(target.id), (queue) => (queue.consumerPaused ? 'paused' : 'open'));
    case 'job':
      return text(index.jobs.get(target.id), (job) => `${job.attempts}`);
    case 'node-group':
      return text(
        inventory.nodeGroups?.find(({ id }) => id === target.id),
        nodeGroupGeneration,
      );
    case 'cluster':
    case 'site':
    case 'zone':
    case 'resource':
      return 'there';
    default:
      target.kind satisfies never;
      return 'gone';
  }
}

function text<Item>(item: Item | undefined, describe: (item: Item) => string): string {
  return item === undefined ? 'gone' : describe(item);
}

function describeWorkload(workload: Workload): string {
  if (workload.generation !== undefined) return workload.generation;
  return workload.version === null ? `${workload.desired}` : `${workload.desired}@${workload.version}`;
}
