import type { ActionSpec } from '../../../model/actions.ts';
import { type Inventory, isInstanceReady } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import { twinResolutionMs } from '../../guard/rehearsed.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { evidenceKindOf } from '../sources/evidence.ts';

/** Costs in replicas. They only order plans that hold the SLO equally well. */
const costs = { action: 0.5, node: 2, shedding: 1_000 };
/** The 90th percentile of 30 samples is noisier than their median. */
const tailToleranceMs = 3 * twinResolutionMs;

/** The replicas that an action adds to the desired count. */
export function replicasAddedBy(action: ActionSpec, inventory: Inventory): number {
  if (action.name !== 'workload.scale') return 0;
  const desired = indexInventory(inventory).workloads.get(action.target.id)?.desired;
  return Math.max(0, action.params.to - (desired ?? Number.POSITIVE_INFINITY));
}

function costOf({ steps }: Plan, inventory: Inventory): number {
  const ofAction = (action: ActionSpec) => {
    if (action.name === 'traffic.shed') return costs.shedding * action.params.ratio;
    return action.target.kind === 'node' ? costs.node : costs.action + replicasAddedBy(action, inventory);
  };
  return steps.reduce((sum, { action }) => sum + ofAction(action), 0);
}

/**
 * Whether the twin sees a plan avert most of a loss. Otherwise all plans look alike to it, because it sees no fault or
 * no effect, and the cheapest would win without evidence.
 */
function avertsLoss({ rehearsal }: Plan): boolean {
  if (rehearsal.status !== 'rehearsed' || rehearsal.service !== undefined) return false;
  return rehearsal.withPlan[2] < rehearsal.doNothing[2] / 2;
}

function holdsAsWell({ rehearsal: own }: Plan, { rehearsal: other }: Plan): boolean {
  if (own.status !== 'rehearsed' || other.status !== 'rehearsed') return false;
  return (
    own.withPlan[1] <= other.withPlan[1] + twinResolutionMs && own.withPlan[2] <= other.withPlan[2] + tailToleranceMs
  );
}

/**
 * The cheapest plan that holds the SLO as well as `best`. Only a plan that adds replicas or sheds load gives way: the
 * twin does not see all that a repair is good for.
 */
export function cheapestEquivalent(
  best: Plan,
  others: readonly Plan[],
  inventory: Inventory,
  canRun: (plan: Plan) => boolean,
): Plan {
  const borrows = best.steps.every(
    ({ action }) => action.name === 'traffic.shed' || replicasAddedBy(action, inventory) > 0,
  );
  if (!borrows) return best;
  const cheaper = others
    .filter((plan) => costOf(plan, inventory) < costOf(best, inventory) && avertsLoss(plan) && holdsAsWell(plan, best))
    .sort((a, b) => costOf(a, inventory) - costOf(b, inventory));
  return cheaper.find(canRun) ?? best;
}

/**
 * Sizes a generic scale-out that the twin cannot judge. If replicas are down, it replaces those and adds at least one
 * for the backlog.
 * @param candidates with the smaller sizes of `best`, smallest first
 */
export function replacementSize(best: Plan, candidates: readonly Plan[], inventory: Inventory): Plan {
  if (evidenceKindOf(best) !== 'slo' || best.rehearsal.status === 'rehearsed') return best;
  const { action } = best.steps[0]!;
  const instances = indexInventory(inventory).instancesOfWorkload.get(action.target.id) ?? [];
  const down = instances.filter((one) => !isInstanceReady(one)).length;
  const isEnough = ({ playbook, steps }: Plan) => {
    const added = replicasAddedBy(steps[0]!.action, inventory);
    const isSame = playbook === best.playbook && steps[0]!.action.target.id === action.target.id;
    return isSame && down > 0 && added > down && added < replicasAddedBy(action, inventory);
  };
  return candidates.find(isEnough) ?? best;
}
