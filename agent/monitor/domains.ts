import { resourceScopesOf } from '../../model/changes/revertible-change.ts';
import type { TeamDomain } from '../../model/cluster/domain.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { indexInventory } from './inventory-index.ts';

/** Returns the team that owns an entity, with that team's settings; null if the entity belongs to the platform. */
export function owningTeamOf({ kind, id }: EntityRef, inventory: Inventory | null): TeamDomain | null {
  if (inventory?.domains === undefined) return null;
  const { instances, workloads, jobs } = indexInventory(inventory);
  const workloadId = kind === 'instance' ? instances.get(id)?.workloadId : kind === 'workload' ? id : undefined;
  const listed = kind === 'job' ? jobs.get(id) : workloads.get(workloadId ?? '');
  const { domainId } = (kind === 'resource' ? resourceScopesOf(inventory, { kind, id })[0] : listed) ?? {};
  return inventory.domains.find((domain) => domain.id === domainId) ?? null;
}

/** The SLOs that teams declare for their own workloads. */
export function teamDeclaredSlos(inventory: Inventory | null): Slo[] {
  return inventory?.domains?.flatMap(({ slos }) => slos) ?? [];
}
