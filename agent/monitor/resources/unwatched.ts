import { describeGaps, type Unwatched } from '../../../model/prediction/unwatched.ts';
import { indexInventory } from '../inventory-index.ts';
import type { Monitor } from '../monitor.ts';

/** What can run out in the present workloads without a warning. */
export function unwatchedResources({ inventory, quantities }: Monitor): Unwatched[] {
  const isListed = (id: string) => inventory !== null && indexInventory(inventory).workloads.has(id);
  return describeGaps(new Map(quantities.gaps.entries().filter(([id]) => isListed(id))));
}
