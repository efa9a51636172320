import { owningTeamOf } from '../../agent/monitor/domains.ts';
import { isInInventory } from '../../agent/monitor/inventory-index.ts';
import { groupsOfOperator, roleOfOperator } from '../../agent/policy/authorization.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import type { LiveGroups } from '../../model/command.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Operator } from '../../model/plans/approval.ts';

/**
 * The user who asks a question, and whether they may see raw text such as log lines. Every user may read the agent's
 * own records.
 */
export interface ReadAccess {
  readonly id: string;
  /** Whether the user may read raw text, such as logs, from this entity. Pass null for runbooks. */
  mayRead(of: EntityRef | null): boolean;
  /**
   * Whether the user may also search old logs, and read settings and Prometheus, within what `mayRead` allows. If absent,
   * they may with `llm.investigate: always`.
   */
  readonly mayInspect?: boolean;
}

/** Read access without logs or other raw text. Used for output that anyone might see. */
export function publicReadAccess(id: string): ReadAccess {
  return { id, mayRead: () => false, mayInspect: false };
}

/**
 * Determines whose logs a user may read. Admins may read all logs, and viewers none. Operators may read the logs of
 * their own teams' entities and of entities that belong to no team.
 */
export function readAccessOf(
  user: Operator,
  live: LiveGroups,
  policy: Pick<Policy, 'people'>,
  inventory: Inventory | null,
): ReadAccess {
  const role = roleOfOperator(user, policy, live);
  const groups = groupsOfOperator(user.id, policy, live);
  const isOwnedByUser = (entity: EntityRef) => {
    // The owner of an entity that is no longer in the inventory is unknown, so deny access.
    if (inventory === null || !isInInventory(entity, inventory)) return false;
    const domain = owningTeamOf(entity, inventory);
    return domain === null || [domain.team, ...domain.approvers].some((group) => groups.includes(group));
  };
  return {
    id: user.id,
    mayRead: (of) => role === 'admin' || (role !== 'viewer' && (of === null || isOwnedByUser(of))),
  };
}

/** The namespaces to which a query of metrics is confined; null if it may read every series. */
export function readableNamespaces({
  reader,
  inventory,
  namespace,
}: {
  readonly reader: ReadAccess;
  readonly inventory: Inventory | null;
  readonly namespace: string | null;
}): string[] | null {
  const mayRead = ({ id }: { readonly id: string }) => reader.mayRead({ kind: 'workload', id });
  // A server also has series of what the agent does not see. Where there are teams, those may be any team's.
  const mayReadUnknown = reader.mayRead({ kind: 'resource', id: '' });
  const hasNoTeams = inventory !== null && !inventory.domains?.length;
  if ((mayReadUnknown || hasNoTeams) && (inventory?.workloads ?? []).every(mayRead))
    return namespace === null ? null : [namespace];
  return [...Map.groupBy(inventory?.workloads ?? [], ({ id }) => id.split('/').at(-2))].flatMap(([name, workloads]) =>
    name !== undefined && name === (namespace ?? name) && workloads.every(mayRead) ? name : [],
  );
}
