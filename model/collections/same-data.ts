type Fields = Readonly<Record<string, unknown>>;

/** Deep equality of arrays, plain objects and primitives. Other objects, such as maps, equal only themselves. */
export function isSameData(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    for (let i = 0; i < a.length; i += 1) if (!isSameData(a[i], b[i])) return false;
    return true;
  }
  if (a.constructor !== Object || b.constructor !== Object) return false;
  let keys = 0;
  for (const key in a) {
    const value = (a as Fields)[key];
    const other = (b as Fields)[key];
    if (value === other ? value === undefined && !(key in b) : !isSameData(value, other)) return false;
    keys += 1;
  }
  for (const _ in b) keys -= 1;
  return keys === 0;
}

/**
 * Returns `next` with each unchanged field, and each unchanged item of a list, taken from `before`, or `before` itself if none has changed, so that caches
 * keyed by identity stay valid.
 */
export function withUnchangedFields<Data extends object>(before: Data, next: Data): Data {
  const shared = { ...next };
  for (const key in next) {
    const [old, now] = [before[key], next[key]];
    if (old === now) continue;
    if (Array.isArray(old) && Array.isArray(now)) shared[key] = withUnchangedItems(old, now) as typeof now;
    else if (isSameData(old, now)) shared[key] = old;
  }
  const isSame = hasSameItems(Object.keys(before), Object.keys(shared));
  return isSame && hasSameItems(Object.values(before), Object.values(shared)) ? before : shared;
}

/** Returns `next` with each item taken from `before` if it is unchanged and in the same place, or `before` itself if all are. */
function withUnchangedItems<Item>(before: readonly Item[], next: readonly Item[]): readonly Item[] {
  const shared = next.map((item, i) => (isSameData(before[i], item) ? before[i]! : item));
  return hasSameItems(before, shared) ? before : shared;
}

/** Whether two lists hold the very same values, in the same order. */
export function hasSameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, i) => item === b[i]);
}
