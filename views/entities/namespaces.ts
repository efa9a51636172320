import { namespaceOfWorkload } from '../../agent/policy/selector-subjects.ts';
import type { Inventory } from '../../model/inventory.ts';
import { escapeForDisplay } from '../../model/text.ts';

export function namespacesOf(inventory: Inventory | null): string[] {
  const names = [...(inventory?.workloads ?? []), ...(inventory?.jobs ?? [])].map((one) => namespaceOfWorkload(one));
  return [...new Set(names)].flatMap((name) => (name ? escapeForDisplay(name) : []));
}
