import { type Inventory, isInstanceReady } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { indexInventory } from '../monitor/inventory-index.ts';

/** What this process has seen of replica counts. After a restart it knows less, and the guard asks. */
export interface ReplicaHistory {
  readonly ranSeveral: Set<string>;
  seen: Inventory | null;
}

/** Notes the workloads that run several ready replicas by their owner's choice. The agent's own additions prove nothing. */
export function rememberReplicaCounts(
  history: ReplicaHistory,
  inventory: Inventory | null,
  { ledger }: Knowledge,
  running: readonly Plan[],
): void {
  const { ranSeveral, seen } = history;
  if (inventory === null || (seen?.workloads === inventory.workloads && seen.instances === inventory.instances)) return;
  history.seen = inventory;
  const { workloads, instancesOfWorkload } = indexInventory(inventory);
  for (const id of ranSeveral) if (!workloads.has(id)) ranSeveral.delete(id);
  for (const { id, desired } of inventory.workloads) {
    if (desired < 2 || ranSeveral.has(id)) continue;
    const isChanged =
      running.some(({ footprint }) => `workload/${id}` in footprint.targets) ||
      ledger.values().some(({ spec, endedAtMs }) => spec.target.id === id && endedAtMs === null);
    if (!isChanged && (instancesOfWorkload.get(id)?.filter(isInstanceReady).length ?? 0) > 1) ranSeveral.add(id);
  }
}
