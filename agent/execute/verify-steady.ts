import { type ActionSpec, settingsOf } from '../../model/actions.ts';
import { type Instance, type Inventory, isInstanceReady } from '../../model/inventory.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import type { Execution } from './execution.ts';
import type { SteadyRepair } from './verify-repair.ts';

const isScaling = (action: ActionSpec) => settingsOf(action).replicas !== undefined;

/** Since when a plan's effect has held without a break, and which of its instances has exited since the last reading. */
export function readSteadiness(
  execution: Execution,
  inventory: Inventory,
  holds: boolean,
  nowMs: number,
): { readonly steady: SteadyRepair | null; readonly exited: Instance | undefined } {
  const { plan, steadyRepair: earlier } = execution;
  const started = startedInstances(execution, inventory);
  // A restart policy can bring an instance back between two readings, which only its count shows.
  const exited = started.find(({ id, state, restarts }) => {
    const count = earlier?.restarts.get(id);
    return count !== undefined && (restarts > count || state === 'stopped' || state === 'crash-looping');
  });
  const ready = started.filter(isInstanceReady);
  // Added replicas do not answer for an older one that flaps.
  const keepsAdded =
    plan.steps.every(({ action }) => isScaling(action)) && ready.length > 0 && ready.length === earlier?.restarts.size;
  if (exited || !(holds || keepsAdded)) return { steady: null, exited };
  const restarts = new Map(ready.map((instance) => [instance.id, instance.restarts]));
  return { steady: { sinceMs: earlier?.sinceMs ?? nowMs, restarts }, exited };
}

/** The instances that the plan has restarted, replaced or added. */
function startedInstances({ plan, healthBefore }: Execution, inventory: Inventory): Instance[] {
  const { instances, instancesOfWorkload } = indexInventory(inventory);
  const before = indexInventory(healthBefore?.inventory ?? inventory).instances;
  const addedTo = (workloadId = '') => instancesOfWorkload.get(workloadId)?.filter(({ id }) => !before.has(id)) ?? [];
  return plan.steps.flatMap(({ action }) => {
    const { target } = action;
    if (target.kind === 'instance') return instances.get(target.id) ?? addedTo(before.get(target.id)?.workloadId);
    if (isScaling(action)) return addedTo(target.id);
    return target.kind === 'workload' ? (instancesOfWorkload.get(target.id) ?? []) : [];
  });
}
