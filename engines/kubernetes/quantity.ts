import { quantityUnits } from '../shared/kube-quantity.ts';

export { parseQuantity } from '../shared/kube-quantity.ts';

/** Formats a quantity in the server's canonical form: `1500m`, `2`, `96Mi`, `500M`. Other bytes are rounded up to whole KiB. */
export function formatQuantity(resource: 'cpu' | 'memory', value: number): string {
  if (resource === 'cpu') return `${Math.round(1_000 * value)}m`.replace(/000m$/, '');
  // An undo must write the owner's `500M` back exactly.
  if (value % 1e6 === 0 && value % 2 ** 20 !== 0) return `${value / 1e6}M`.replace(/000M$/, 'G').replace(/000G$/, 'T');
  const bytes = 1_024 * Math.ceil(value / 1_024);
  const unit = ['Ti', 'Gi', 'Mi', 'Ki'].find((one) => bytes % quantityUnits[one]! === 0)!;
  return `${bytes / quantityUnits[unit]!}${unit}`;
}
