import { type ActionSpec, actionDoes } from '../../model/actions.ts';
import type { EntityRef } from '../../model/entity.ts';
import { isLossOfNodes } from '../../model/incident.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { ActionHistoryEntry } from '../knowledge/track-record.ts';
import { effectsOf, hasEffect } from './effects.ts';
import { isNodeDead, type NodePool, type PoolMachine } from './node-pools.ts';

const outOfService = ['restricts', 'evicts', 'stops', 'interrupts', 'removes'] as const;

/** A node, or a node group together with one of its members. */
export interface MachineRef {
  readonly target: EntityRef;
  readonly member?: string;
}

/**
 * The machines that actions take out of service. Moving work off a dead node, or rebooting it, takes nothing away.
 * Terminating it or powering it off does, because it may only be cut off.
 */
export function machinesDisruptedBy(actions: readonly ActionSpec[], inventory: Inventory): MachineRef[] {
  return effectsOf(actions, inventory).flatMap((effect): MachineRef[] => {
    const { entity: target, sets } = effect;
    if (sets.machine) return sets.machine.state === 'running' ? [] : [{ target, member: sets.machine.id }];
    if (target.kind !== 'node' || !hasEffect(effect, ...outOfService)) return [];
    const isDead = isNodeDead(inventory.nodes.find(({ id }) => id === target.id));
    return isDead && !hasEffect(effect, 'stops') ? [] : [{ target }];
  });
}

/** Whether the agent chose to take a working node out of service with this action. */
export function wasNodeDisruption({ name, purpose, involuntary, cause }: ActionHistoryEntry): boolean {
  if (purpose !== 'apply' || involuntary) return false;
  return isLossOfNodes(cause)
    ? actionDoes(name, 'node', 'stops', 'removes')
    : actionDoes(name, 'node', ...outOfService);
}

/** The machine of a pool that is referred to. A terminated member is still known by its id. */
export function machineIn({ entity, machines }: NodePool, { target, member }: MachineRef): PoolMachine | undefined {
  if (member === undefined) return machines.find(({ node }) => node?.id === target.id);
  if (target.id !== entity.id) return undefined;
  return machines.find(({ id }) => id === member) ?? { id: member, node: undefined };
}
