import { type Instance, type Inventory, isInstanceReady } from '../../model/inventory.ts';
import type { Plan, PlanStep } from '../../model/plan.ts';
import { changesRevertedBy } from '../guard/limits/reverts.ts';
import { indexInventory } from '../monitor/inventory-index.ts';

const hasFailed = (instance: Instance): boolean =>
  !isInstanceReady(instance) && instance.state !== 'starting' && instance.state !== 'terminating';

/**
 * The workload that one step of an undo has restarted, and that must be back before the next step takes another. What
 * failed already, or fails until the rest of its own change is undone, is not waited for.
 */
export function workloadAwaitedAfter(
  step: PlanStep,
  { steps, blastRadius }: Plan,
  inventory: Inventory,
): string | undefined {
  const { workloads, instancesOfWorkload } = indexInventory(inventory);
  const rolledBy = ({ action }: PlanStep) => changesRevertedBy(action, inventory).flatMap(({ rolledIds }) => rolledIds);
  const laterIds = steps.slice(steps.indexOf(step) + 1).flatMap(rolledBy);
  const wasDown = ({ id }: Instance) =>
    blastRadius.instances.includes(id) && !blastRadius.healthyInstances.includes(id);
  return rolledBy(step).find((id) => {
    const [workload, members = []] = [workloads.get(id), instancesOfWorkload.get(id)];
    if (workload === undefined) return false;
    if (members.some(hasFailed) && (members.some(wasDown) || laterIds.includes(id))) return false;
    return workload.rollout !== undefined || members.filter(isInstanceReady).length < workload.desired;
  });
}
