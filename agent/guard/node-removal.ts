import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import type { ClusterNode, Inventory } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, templated } from '../../model/statement.ts';
import { isNodeCreatedByAgent } from '../knowledge/node-history.ts';
import type { ActionHistoryEntry } from '../knowledge/track-record.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { hostedInstancesOf, mayHoldData, nodeGroupMemberPhase } from '../monitor/node-groups.ts';
import type { NodeGroupSettings } from '../policy/node-settings.ts';

interface Removal {
  readonly group: NodeGroup;
  readonly member: NodeGroupMember;
  readonly settings: NodeGroupSettings;
  readonly inventory: Inventory;
  readonly history: readonly ActionHistoryEntry[];
  readonly nowMs: number;
}

/** Why a node must not be given up even when nothing runs on it; null if it may be. */
export function whyNodeMustStay({ id, protectedBy, localVolumes = [] }: ClusterNode): Statement | null {
  if (protectedBy !== undefined) return templated(phrase('node {0} is protected by {1}'), id, protectedBy);
  if (localVolumes === null)
    return templated(phrase('the local volumes of node {0} cannot be read; run `homeostat doctor`'), id);
  const [volume] = localVolumes;
  return volume === undefined
    ? null
    : templated(phrase('node {0} holds the local volume {1}; move its data and delete it first'), id, volume);
}

/** Why a machine must not be terminated or powered off now; null if it may be. */
export function whyMachineNotRemovable(removal: Removal): Statement | null {
  const { group, member, settings, inventory, nowMs } = removal;
  const { id, engineMembers: [engineMember] = [] } = member;
  if (member.isProtected) return templated(phrase('{0} is protected from scale-in'), id);
  if (engineMember !== undefined)
    return templated(phrase('{0} runs the engine member {1}; decommission that first'), id, engineMember);
  const [instance] = hostedInstancesOf(member, inventory);
  if (instance?.pinned) return templated(phrase('{0} holds {1}, which a drain cannot move'), id, instance.id);
  if (instance !== undefined) return templated(phrase('{0} is not drained: it still holds {1}'), id, instance.id);
  const phase = nodeGroupMemberPhase(member, inventory, settings, nowMs);
  if (phase === 'terminating') return null;
  const node = indexInventory(inventory).nodes.get(member.nodeId ?? '');
  const mustStay = node && whyNodeMustStay(node);
  if (mustStay) return mustStay;
  // A machine that seems unused may have joined before the agent restarted. Check it for data unless it clearly never
  // ran.
  if ((phase === 'failed' && failedBeforeUse(removal)) || (phase === 'unjoined' && hasNeverJoined(removal)))
    return member.nodeId === undefined && (member.state === 'starting' || isUnplaced(member))
      ? null
      : dataAtRisk(id, inventory);
  if (node === undefined ? !settings.isStateless : node.state === 'unknown')
    return templated(phrase('no integration reports what {0} holds'), id);
  if (node?.cordoned === false) return templated(phrase('{0} is not drained: node {1} is not cordoned'), id, node.id);
  if (group.zoneRebalancing === 'active' && member.interruptionAtMs === undefined)
    return templated(phrase('the cloud is rebalancing the zones of {0}'), group.id);
  return dataAtRisk(id, inventory);
}

/** Whether a machine failed before it was ever used. One that failed later may still hold data on its disks. */
function failedBeforeUse({ member, group, history, nowMs }: Removal): boolean {
  if (member.hasJoined || member.nodeId !== undefined) return false;
  const isNew = member.createdAtMs !== null && nowMs - member.createdAtMs < 6 * 3_600_000;
  return isNew || (isUnplaced(member) && isNodeCreatedByAgent(member, group, history));
}

/** A machine that was never assigned a host has never run. */
const isUnplaced = ({ failure }: NodeGroupMember): boolean =>
  failure !== undefined && failure.cause !== 'creation-failed';

/**
 * Whether a machine that the agent created has never joined the cluster. Having no matching node is not proof, because
 * the names may differ. So the machine must also still be starting, or others in its group must match nodes.
 */
function hasNeverJoined({ member, group, history }: Removal): boolean {
  const isMatching = member.state === 'starting' || group.members.some(({ nodeId }) => nodeId !== undefined);
  return isMatching && isNodeCreatedByAgent(member, group, history);
}

/**
 * Why removing the machine could lose data; null if it is safe. Its disk may hold the last good copy while a stateful
 * instance is pending or a replica group is out of sync.
 */
function dataAtRisk(id: string, inventory: Inventory): Statement | null {
  const pending = inventory.instances.find((one) => one.state === 'pending' && mayHoldData(one, inventory));
  if (pending !== undefined)
    return templated(phrase('{0} is pending, and its only copy of data may be on {1}'), pending.id, id);
  const degraded = inventory.replicaGroups.find(
    ({ members, isRecovering, hiddenBy }) =>
      isRecovering || hiddenBy !== undefined || members.some(({ online, inSync }) => !online || !inSync),
  );
  return degraded === undefined
    ? null
    : templated(
        phrase('replica group {0} is not fully in sync, and {1} may hold a copy that it needs'),
        degraded.id,
        id,
      );
}
