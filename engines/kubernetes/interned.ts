import { hash } from 'node:crypto';

const copies = new Map<string, WeakRef<object>>();
const forgetting = new FinalizationRegistry<string>((digest) => {
  if (copies.get(digest)?.deref() === undefined) copies.delete(digest);
});

/** One shared copy for each key, for as long as anything holds it: the pods of a workload have most of their data in common. */
export function interned<Value extends object>(key: string, make: () => Value): Value {
  const digest = hash('sha1', key, 'base64');
  const known = copies.get(digest)?.deref();
  if (known !== undefined) return known as Value;
  const value = make();
  copies.set(digest, new WeakRef(value));
  forgetting.register(value, digest);
  return value;
}

/** The shared copy of a value that is equal to this one. It must never be changed. */
export const shared = <Value extends object>(value: Value): Value => interned(JSON.stringify(value), () => value);
