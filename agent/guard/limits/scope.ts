import { isPagingAction } from '../../../model/actions.ts';
import { resourceScopesOf } from '../../../model/changes/revertible-change.ts';
import type { EntityKind, EntityRef } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import type { GuardContext } from '../guard-input.ts';

const namespaced: ReadonlySet<EntityKind> = new Set(['instance', 'workload', 'job']);

/**
 * `orders` for `orders/worker`; null for an entity without a namespace, such as a node, which may affect all
 * namespaces.
 */
function namespaceOf({ kind, id }: EntityRef, inventory: Inventory): string | null {
  if (kind === 'resource') return resourceScopesOf(inventory, { kind, id })[0]?.domainId || null;
  return namespaced.has(kind) && id.includes('/') ? id.slice(0, id.lastIndexOf('/')) : null;
}

function namespacesOf({ steps }: Plan, inventory: Inventory): (string | null)[] {
  return steps.flatMap(({ action }) => (isPagingAction(action.name) ? [] : [namespaceOf(action.target, inventory)]));
}

/**
 * The running plans that count toward this plan's concurrency limits. By default all of them; with `limits.scope:
 * namespace`, only those in the same namespaces.
 */
export function inFlightPlansInScope({ plan, facts, policy }: GuardContext): readonly Plan[] {
  if (policy.limits.scope === 'cluster') return facts.inFlight;
  const own = namespacesOf(plan, facts.inventory);
  return facts.inFlight.filter((other) =>
    namespacesOf(other, facts.inventory).some((theirs) =>
      own.some((one) => one === null || theirs === null || one === theirs),
    ),
  );
}
