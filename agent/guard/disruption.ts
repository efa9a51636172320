import { type ActionImpact, scalingImpact } from '../../model/actions/impact.ts';
import { type ActionSpec, actionEntryOf, type CapacityEffect, isKnownAction, settingsOf } from '../../model/actions.ts';
import { oneAtATime, type WorkloadPace } from '../../model/cluster/rollout-pace.ts';
import type { Inventory } from '../../model/inventory.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { topologyOf } from '../monitor/topology.ts';

export { type ActionImpact, consumerWorkloadsOf } from '../../model/actions/impact.ts';

const nothing: ActionImpact = {
  instanceIds: [],
  oneByOne: false,
  startedIds: [],
  anyOf: null,
  nodeIds: [],
  startedNodeIds: [],
  zoneIds: [],
  touchedIds: [],
  workloadIds: [],
  rolledIds: [],
  groupIds: [],
};

/** What an action disrupts, for any action in the catalogue. All capacity limits build on this. */
export function disruptionOf(action: ActionSpec, inventory: Inventory): ActionImpact {
  const { target, params } = action;
  // An unknown action disrupts nothing here; the parameter check denies it later.
  if (!isKnownAction(action)) return nothing;
  return { ...nothing, ...actionEntryOf(action).takes(target.id, topologyOf(inventory), params, target.kind) };
}

/**
 * Whether an action adds or removes capacity. Scaling removes capacity if the new count is below the actual or the
 * desired one.
 */
export function capacityEffectOf(action: ActionSpec, inventory: Inventory): CapacityEffect {
  const { capacity } = actionEntryOf(action);
  const to = maxReplicasSetBy(action);
  if (capacity !== null || to === null) return capacity ?? 'neither';
  const { target } = action;
  if (scalingImpact(target.id, topologyOf(inventory), to).anyOf !== null) return 'takes';
  const members = indexInventory(inventory).instancesOfWorkload.get(target.id)?.length ?? 0;
  return to > members ? 'gives' : 'neither';
}

/** The replica count or autoscaler maximum that an action sets; null if it sets neither. */
export function maxReplicasSetBy(action: ActionSpec): number | null {
  const { autoscaler, replicas } = settingsOf(action);
  return autoscaler?.ceiling ?? replicas ?? null;
}

/** The pace at which these actions replace the instances of a workload. Of several rollouts, the fastest counts. */
export function rolloutPaceOf(workloadId: string, actions: readonly ActionSpec[], inventory: Inventory): WorkloadPace {
  const usual = indexInventory(inventory).workloads.get(workloadId)?.pace ?? oneAtATime;
  const paces = actions.flatMap((action): WorkloadPace[] => {
    const { oneByOne, workloadIds, pace } = disruptionOf(action, inventory);
    if (!oneByOne || !workloadIds.includes(workloadId)) return [];
    return [{ ...usual, ...(action.target.id === workloadId && pace) }];
  });
  const speedOf = ({ atOnce, dropped = 0 }: WorkloadPace) => atOnce + dropped;
  return paces.sort((a, b) => speedOf(b) - speedOf(a))[0] ?? usual;
}
