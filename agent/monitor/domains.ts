import type { Domain } from '../../model/domain.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { changesOf } from '../../model/revertible-change.ts';
import type { Slo } from '../../model/slo.ts';
import { indexInventory } from './inventory-index.ts';

/** Whose an entity is; null for what is the platform's. */
export function domainOf({ kind, id }: EntityRef, inventory: Inventory | null): Domain | null {
  if (inventory?.domains === undefined) return null;
  const { instances, workloads, jobs } = indexInventory(inventory);
  const workloadId = kind === 'instance' ? instances.get(id)?.workloadId : kind === 'workload' ? id : undefined;
  const listed = kind === 'job' ? jobs.get(id) : workloads.get(workloadId ?? '');
  const { domainId } = (kind === 'resource' ? changesOf(inventory, { kind, id })[0] : listed) ?? {};
  return inventory.domains.find((domain) => domain.id === domainId) ?? null;
}

/** What teams promise of their own workloads. */
export function slosOfDomains(inventory: Inventory | null): Slo[] {
  return inventory?.domains?.flatMap(({ slos }) => slos) ?? [];
}
