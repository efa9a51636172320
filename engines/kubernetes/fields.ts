import { isDeepStrictEqual } from 'node:util';
import { keysOf, type PathStep, valueIn } from './paths.ts';

/** One value that an object should have; without `to` it should have none there. */
export interface Field {
  readonly at: readonly PathStep[];
  readonly to?: unknown;
}

/** Those that are not yet as they should be. */
export const unmet = (object: unknown, fields: readonly Field[]): Field[] =>
  fields.filter(({ at, to }) => !isDeepStrictEqual(valueIn(object, at), to));

/** The fields as operations of RFC 6902 on this object. */
export function toPatch(object: unknown, fields: readonly Field[]): object[] {
  const made = new Set<string>();
  const pointer = (at: readonly PathStep[]) =>
    keysOf(object, at)!
      .map((key) => `/${String(key).replaceAll('~', '~0').replaceAll('/', '~1')}`)
      .join('');
  return fields.flatMap(({ at, to }) => {
    if (to === undefined) return { op: 'remove', path: pointer(at) };
    const above = at.map((_, depth) => at.slice(0, depth)).filter((one) => valueIn(object, one) == null);
    const missing = above.map(pointer).filter((path) => !made.has(path) && made.add(path));
    return [...missing.map((path) => ({ op: 'add', path, value: {} })), { op: 'add', path: pointer(at), value: to }];
  });
}
