import { type ActionSpec, actionEntryOf, builtInActionNames } from '../../model/actions.ts';
import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import type { Instance, InventoryPart } from '../../model/inventory.ts';
import type { SimWorkload } from '../cluster/instance.ts';
import type { SimMachine, SimNodeGroup } from '../cluster/node-group-spec.ts';
import { machineQuotaLeft } from '../cluster/node-groups.ts';
import type { SimClusterState } from '../cluster/state.ts';

export const nodeGroupActionNames = builtInActionNames.filter(
  (name) => actionEntryOf(name).targetKind === 'node-group',
);

/** Adds the node groups, and the instances that wait for a node. A cluster without groups is left as it is. */
export function withSimNodeGroups(part: InventoryPart, state: SimClusterState): InventoryPart {
  if (state.nodeGroups.size === 0) return part;
  return {
    ...part,
    nodes: (part.nodes ?? []).filter(({ id }) => !state.nodes.get(id)!.isTerminated),
    instances: [...(part.instances ?? []), ...[...state.workloads.values()].flatMap(pendingOf)],
    nodeGroups: [...state.nodeGroups.values()].map((group) => describeGroup(state, group)),
  };
}

function pendingOf({ id, desired, instances, nextOrdinal, cpuLimitCores, memoryLimitBytes, version }: SimWorkload) {
  return Array.from(
    { length: desired - instances.length },
    (_, i): Instance => ({
      id: `${id}-${nextOrdinal + i}`,
      name: `${id}-${nextOrdinal + i}`,
      workloadId: id,
      nodeId: null,
      state: 'pending',
      pending: { reason: 'unschedulable', detail: 'no node has enough capacity' },
      ready: false,
      generation: '0',
      startedAtMs: null,
      restarts: 0,
      exits: [],
      networkAttached: true,
      cpuLimitCores,
      memoryLimitBytes,
      version,
      labels: {},
    }),
  );
}

function describeGroup(state: SimClusterState, group: SimNodeGroup): NodeGroup {
  const { spec, desired, min, reserved } = group;
  const { cpuCores, memoryBytes } = state.nodes.get(spec.nodes[0]!)!.spec;
  const controls = {
    agent: { by: 'agent' },
    floor: { by: 'floor', ownerFloor: spec.min },
    headroom: { by: 'headroom', reserved },
  } as const;
  return {
    id: spec.id,
    control: controls[spec.control],
    ...(spec.control === 'headroom' && { reservedReady: Math.min(reserved, emptyNodesOf(state, group)) }),
    desired,
    min,
    max: null,
    nodeSize: { cpuCores, memoryBytes },
    zones: spec.zones,
    quotaLeft: machineQuotaLeft(group),
    pricePerHour: spec.pricePerHour,
    startMs: null,
    ...(spec.rebalances && { zoneRebalancing: group.isRebalancing ? 'active' : 'idle' }),
    canPark: spec.control === 'agent',
    members: [...group.machines.values()].map(describeMachine),
  };
}

function emptyNodesOf({ nodes }: SimClusterState, { machines }: SimNodeGroup): number {
  return [...machines.keys()].map((id) => nodes.get(id)).filter((node) => node?.powered && node.instances.size === 0)
    .length;
}

function describeMachine({ emptySinceMs: _, ...machine }: SimMachine): NodeGroupMember {
  const failure = { cause: 'no-capacity', detail: 'No valid host was found' } as const;
  return { ...machine, names: [machine.id], ...(machine.state === 'failed' && { failure }) };
}

/** Whether the node group is in the state that the action requested. */
export function isNodeGroupActionApplied(
  { nodeGroups }: SimClusterState,
  { name, target, params }: ActionSpec,
): boolean {
  const group = nodeGroups.get(target.id);
  if (group === undefined) return false;
  if (name === 'node-group.grow') return group.desired >= params.to;
  if (name === 'node-group.set-floor') return group.min === params.to;
  if (name === 'node-group.reserve') return group.reserved === params.nodes;
  const state = 'member' in params ? group.machines.get(params.member)?.state : undefined;
  if (name === 'node-group.remove-node') return state === undefined;
  return state !== undefined && (state === 'parked') === (name === 'node-group.park-node');
}
