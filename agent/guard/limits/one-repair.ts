import { type ActionSpec, actionDoes } from '../../../model/actions.ts';
import type { Plan } from '../../../model/plan.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { ClusterFacts } from '../facts.ts';
import type { GuardContext } from '../guard-input.ts';
import { isLimitWrittenInPolicy } from '../waivers.ts';
import { inFlightPlansInScope } from './scope.ts';

/*
 * The defaults of the limits allow one change at a time, at which pace the repair of a storm would take hours. These functions say
 * what counts as one change. A limit that the policy sets itself counts every target.
 */

/**
 * The running plans that count toward a limit. The other plans of an approved repair in waves do not: its approver has seen
 * their targets and the sizes of the waves.
 */
export function plansBesideRepair(context: GuardContext, limit: string): readonly Plan[] {
  const { plan, approval, facts } = context;
  const running = inFlightPlansInScope(context);
  const repair = approval?.state === 'approved' ? facts.repairInWavesOf?.(plan) : undefined;
  if (repair === undefined || isLimitWrittenInPolicy(limit, context)) return running;
  return running.filter((other) => facts.repairInWavesOf?.(other) !== repair);
}

/** Whether a plan does nothing but move work off nodes that are down, which takes no replica that serves. */
export function drainsOnlyLostNodes({ steps }: Pick<Plan, 'steps'>, { inventory }: Pick<ClusterFacts, 'inventory'>) {
  const { nodes } = indexInventory(inventory);
  const isLost = ({ name, target }: ActionSpec) =>
    actionDoes(name, 'node', 'evicts') && nodes.get(target.id)?.state === 'not-ready';
  return steps.every(({ action }) => isLost(action));
}
