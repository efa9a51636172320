import { scaling, type Taken } from '../../model/actions/taken.ts';
import { type ActionSpec, actionCatalogue, type Capacity } from '../../model/actions.ts';
import type { Inventory } from '../../model/inventory.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { topologyOf } from '../monitor/topology.ts';

export { consumersOf, type Taken } from '../../model/actions/taken.ts';

const nothing: Taken = {
  instanceIds: [],
  oneByOne: false,
  startedIds: [],
  anyOf: null,
  nodeIds: [],
  workloadIds: [],
  groupIds: [],
};

/** The footing of every capacity limit: a function from cluster facts to what an action takes, for the whole catalogue. */
export function takenBy({ name, target, params }: ActionSpec, inventory: Inventory): Taken {
  // The guard also measures plans that it will refuse for naming an unknown action.
  if (!Object.hasOwn(actionCatalogue, name)) return nothing;
  return { ...nothing, ...actionCatalogue[name].takes(target.id, topologyOf(inventory), params) };
}

/** Whether an action gives capacity back or takes some. A scaling takes where fewer would be left than there are or should be. */
export function capacityOf(action: ActionSpec, inventory: Inventory): Capacity {
  const { capacity } = actionCatalogue[action.name];
  const to = countOf(action);
  if (capacity !== null || to === null) return capacity ?? 'neither';
  const { target } = action;
  if (scaling(target.id, topologyOf(inventory), to).anyOf !== null) return 'takes';
  const members = indexInventory(inventory).instancesOfWorkload.get(target.id)?.length ?? 0;
  return to > members ? 'gives' : 'neither';
}

/** How many members an action sets, or allows at most; null where it has no count. */
export function countOf({ name, params }: ActionSpec): number | null {
  if (name === 'workload.set-autoscaler') return params.ceiling;
  return name === 'workload.scale' ? params.to : null;
}
