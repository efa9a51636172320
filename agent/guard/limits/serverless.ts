import type { ActionSpec } from '../../../model/actions.ts';
import { settingsOf } from '../../../model/actions.ts';
import { mayAllBeScaledToZero } from '../../../model/capacity/serverless.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { hourMs } from '../../../model/time.ts';
import { actionsBefore } from '../../knowledge/attempts.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { type CapacityPolicy, warmUpSettingsFor } from '../../policy/capacity-schema.ts';
import type { GuardContext } from '../guard-input.ts';

const serverlessOf = ({ target }: ActionSpec, inventory: Inventory) =>
  indexInventory(inventory).workloads.get(target.id)?.serverless;

/**
 * Rejects `workload.scale` on a serverless workload, whose replica count the platform owns. Also rejects
 * `workload.keep-warm` on any other workload.
 */
export function serverlessActionViolation(action: ActionSpec, inventory: Inventory): Statement | null {
  const { replicas, warmReplicas } = settingsOf(action);
  const [serverless, target] = [serverlessOf(action, inventory), action.target.id];
  if (warmReplicas !== undefined) return serverless ? null : statement('not-serverless', { target });
  return serverless && replicas !== undefined
    ? statement('scaled-by-platform', { platform: serverless.platform, target })
    : null;
}

/**
 * Why the policy forbids raising a service's warm replica count; null if it is allowed. Lowering the count is always
 * allowed.
 */
export function warmUpViolation(
  action: ActionSpec,
  capacity: CapacityPolicy,
  { facts, plan, nowMs }: Pick<GuardContext, 'facts' | 'plan' | 'nowMs'>,
): Statement | null {
  const [{ warmReplicas: to = 0 }, serverless] = [settingsOf(action), serverlessOf(action, facts.inventory)];
  if (to <= (serverless?.warm ?? 0)) return null;
  const wanted = serverless && warmUpSettingsFor(serverless.serviceId, capacity);
  if (!wanted) return statement('warm-up-not-planned');
  if (!wanted.acts) return statement('only-recommends');
  if (to > wanted.ceiling) return statement('above-ceiling', { to, ceiling: wanted.ceiling });
  const recent = actionsBefore(plan, facts.history, { name: action.name, afterMs: nowMs - hourMs });
  const { length: changes } = recent.filter(({ target }) => target.id === action.target.id);
  return changes < capacity.changesPerHour ? null : statement('warmed-too-often', { changes });
}

/** A warm-up is needed just when nothing runs. */
export const onlyWarmsIdleCluster = ({ facts, plan }: Pick<GuardContext, 'facts' | 'plan'>): boolean =>
  mayAllBeScaledToZero(facts.inventory.workloads) &&
  plan.steps.every(({ action }) => settingsOf(action).warmReplicas !== undefined);
