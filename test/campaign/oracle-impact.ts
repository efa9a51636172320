import type { ActionSpec } from '../../model/actions.ts';
import type { ClusterNode, Instance, Inventory } from '../../model/inventory.ts';

/** Actions that an engine rolls out one instance at a time. */
export const isRolled = (name: string): boolean =>
  [
    'workload.rollback',
    'workload.set-resources',
    'workload.restart',
    'workload.resume-rollout',
    'change.revert',
    'resource.patch',
    'setting.change',
  ].includes(name);

/** The node that an action names, directly or by its machine. */
export function nodeOf({ target, params }: ActionSpec, { nodes, nodeGroups }: Inventory): ClusterNode | undefined {
  const group = nodeGroups?.find(({ id }) => id === target.id);
  const member = group?.members.find(({ id }) => id === (params as { member?: string } | null)?.member);
  return nodes.find(({ id }) => id === (target.kind === 'node' ? target.id : member?.nodeId));
}

const changeOf = ({ name, params }: ActionSpec, { revertibleChanges = [], recordedChanges = [] }: Inventory) =>
  name === 'resource.patch'
    ? params.patch
    : [...revertibleChanges, ...recordedChanges.map((change) => ({ ...change, ...change.undo }))].find(
        ({ id }) => name === 'change.revert' && id === params.changeId,
      );

export function rolledWorkloads(action: ActionSpec, inventory: Inventory): readonly string[] {
  return isRolled(action.name) ? (changeOf(action, inventory)?.rolledIds ?? [action.target.id]) : [];
}

/** The instances that an action is certain to interrupt. */
export function interrupts(action: ActionSpec, inventory: Inventory): Instance[] {
  const [{ name, target }, { instances }] = [action, inventory];
  if (/^instance\.(restart|stop|reconnect-network|drain|decommission|throttle|isolate)$/.test(name)) {
    return instances.filter((one) => one.id === target.id);
  }
  if (/^node(\.(drain|reboot|park|patch)|-group\.(remove|park)-node)$/.test(name)) {
    return instances.filter((one) => one.nodeId === nodeOf(action, inventory)?.id);
  }
  return instances.filter((one) => rolledWorkloads(action, inventory).includes(one.workloadId));
}

/** Instances of workloads with a rolling change. They are replaced in turn, so one is down at any time. */
export function rolled(actions: readonly ActionSpec[], inventory: Inventory): Set<string> {
  const ids = actions.flatMap((action) => rolledWorkloads(action, inventory));
  return new Set(inventory.instances.filter((one) => ids.includes(one.workloadId)).map((one) => one.id));
}

export function interruptedAtOnce(actions: readonly ActionSpec[], inventory: Inventory): Set<string> {
  const others = actions.filter(({ name }) => !isRolled(name));
  return new Set(others.flatMap((action) => interrupts(action, inventory)).map((one) => one.id));
}

export function removedByScaling(actions: readonly ActionSpec[], workloadId: string, inventory: Inventory): number {
  const members = inventory.instances.filter((one) => one.workloadId === workloadId).length;
  let removed = 0;
  for (const action of actions) {
    if (action.target.id !== workloadId) continue;
    if (action.name === 'workload.scale') removed = Math.max(removed, members - action.params.to);
    if (action.name === 'workload.set-autoscaler') removed = Math.max(removed, members - action.params.ceiling);
  }
  return removed;
}

/**
 * Keys of the entities that actions touch: their targets, the readers of a reverted object, and the affected instances
 * and nodes with everything that they belong to.
 */
export function touches(actions: readonly ActionSpec[], inventory: Inventory): Set<string> {
  const keys = actions.flatMap((action) => {
    const { kind, id } = action.target;
    // A scale-in may remove any replica.
    const mayGo = (one: Instance) => one.workloadId === id && removedByScaling([action], id, inventory) > 0;
    const own = inventory.instances.filter((one) => (kind === 'instance' && one.id === id) || mayGo(one));
    const instances = [...own, ...interrupts(action, inventory)];
    const nodeIds = [nodeOf(action, inventory)?.id, ...instances.map(({ nodeId }) => nodeId)];
    return [
      `${kind}|${id}`,
      `cluster|${inventory.clusterId}`,
      ...(changeOf(action, inventory)?.workloadIds ?? []).map((reader) => `workload|${reader}`),
      ...instances.flatMap((one) => [`instance|${one.id}`, `workload|${one.workloadId}`]),
      ...inventory.nodes.filter((node) => nodeIds.includes(node.id)).flatMap((node) => keysAround(node, inventory)),
    ];
  });
  return new Set(keys);
}

function keysAround({ id, zoneId }: ClusterNode, { zones, nodeGroups }: Inventory): string[] {
  const group = nodeGroups?.find(({ members }) => members.some(({ nodeId }) => nodeId === id));
  return [
    `node|${id}`,
    `node-group|${group?.id}`,
    `zone|${zoneId}`,
    `site|${zones.find((one) => one.id === zoneId)?.siteId}`,
  ];
}
