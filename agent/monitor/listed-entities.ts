import { listChanges } from '../../model/collections/list-changes.ts';
import { SequenceSet } from '../../model/collections/sequence-set.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Instance, Inventory } from '../../model/inventory.ts';
import { isInInventory } from './inventory-index.ts';

/** `isInInventory` for every sample: an instance that was found is remembered until it leaves the inventory. */
export class ListedEntities {
  readonly #found = new SequenceSet();
  #instances: readonly Instance[] = [];

  has(entity: EntityRef, inventory: Inventory): boolean {
    if (entity.kind !== 'instance') return isInInventory(entity, inventory);
    if (inventory.instances !== this.#instances) {
      for (const { id } of listChanges(this.#instances, inventory.instances).removed)
        if (!isInInventory({ kind: 'instance', id }, inventory)) this.#found.delete(id);
      this.#instances = inventory.instances;
    }
    if (this.#found.has(entity.id)) return true;
    const isListed = isInInventory(entity, inventory);
    if (isListed) this.#found.add(entity.id);
    return isListed;
  }
}
