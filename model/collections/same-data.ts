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
 * Returns `next` with each unchanged field taken from `before`, or `before` itself if none has changed, so that caches
 * keyed by identity stay valid.
 */
export function withUnchangedFields<Data extends object>(before: Data, next: Data): Data {
  const shared = { ...next };
  for (const key in next) if (isSameData(before[key], next[key])) shared[key] = before[key];
  const isSame = hasSameItems(Object.keys(before), Object.keys(shared));
  return isSame && hasSameItems(Object.values(before), Object.values(shared)) ? before : shared;
}

/** Whether two lists hold the very same values, in the same order. */
export function hasSameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, i) => item === b[i]);
}
