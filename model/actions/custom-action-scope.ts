import { idNamed } from '../cluster/entity-alias.ts';
import type { EntityRef } from '../entity.ts';
import type { Inventory } from '../inventory.ts';
import type { CustomActionDefinition } from './custom-action.ts';

/** Undefined if the declared name is unknown or ambiguous. */
export const declaredWorkloadId = ({ workload }: CustomActionDefinition, inventory: Inventory): string | undefined =>
  idNamed([inventory], 'workload', workload);

/** Whether an entity is the declared workload, or one of its instances. */
export function isInDeclaredScope(definition: CustomActionDefinition, { kind, id }: EntityRef, inventory: Inventory) {
  const declared = declaredWorkloadId(definition, inventory);
  if (kind !== 'instance') return kind === 'workload' && id === declared;
  return inventory.instances.some((instance) => instance.id === id && instance.workloadId === declared);
}
