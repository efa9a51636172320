/** Memoizes a pure function of an immutable object, keyed by object identity. */
export function memoizeWeak<Key extends object, Value>(make: (key: Key) => Value): (key: Key) => Value {
  const known = new WeakMap<Key, Value>();
  return (key) => {
    const value = known.get(key);
    if (value !== undefined || known.has(key)) return value as Value;
    const made = make(key);
    known.set(key, made);
    return made;
  };
}

/** Like `memoizeWeak`, with one result for each id, such as an entity's, under every key. */
export function memoizeWeakById<Key extends object, Value extends object>(
  make: (key: Key, id: string) => Value,
): (key: Key, id: string) => Value {
  const knownFor = memoizeWeak((_: Key) => new Map<string, Value>());
  return (key, id) => {
    const known = knownFor(key);
    const value = known.get(id);
    if (value !== undefined) return value;
    const made = make(key, id);
    known.set(id, made);
    return made;
  };
}

/** Computes a value when it is first asked for. */
export function lazily<Value>(make: () => Value): () => Value {
  let known: { readonly value: Value } | undefined;
  return () => {
    known ??= { value: make() };
    return known.value;
  };
}
