import { isDeepStrictEqual } from 'node:util';
import { isItem, isMap, type PathStep } from './history/diff.ts';

/** A repository may hold containers in another order, so an item of a list is named by its merge key. */
export type Step = PathStep;

/** One value that an object should have; without `to` it should have none there. */
export interface Field {
  readonly at: readonly Step[];
  readonly to?: unknown;
}

type Tree = Record<string | number, unknown>;

/** Keys and indexes that lead to a field; null where an item on the way is not there. */
export function keysOf(object: unknown, at: readonly Step[]): (string | number)[] | null {
  const keys: (string | number)[] = [];
  let here = object;
  for (const step of at) {
    const key = typeof step === 'string' ? step : indexOfItem(here, step);
    if (key === -1) return null;
    keys.push(key);
    here = (here as Tree | undefined)?.[key];
  }
  return keys;
}

const indexOfItem = (list: unknown, step: Exclude<Step, string>): number =>
  Array.isArray(list) ? list.findIndex((item) => isItem(item, step)) : -1;

export const valueAt = (object: unknown, at: readonly Step[]): unknown =>
  keysOf(object, at)?.reduce((here, key) => (here as Tree | undefined)?.[key], object);

/** Those that are not yet as they should be. */
export const unmet = (object: unknown, fields: readonly Field[]): Field[] =>
  fields.filter(({ at, to }) => !isDeepStrictEqual(valueAt(object, at), to));

/** The fields as operations of RFC 6902 on this object. */
export function toPatch(object: unknown, fields: readonly Field[]): object[] {
  const made = new Set<string>();
  const pointer = (at: readonly Step[]) =>
    keysOf(object, at)!
      .map((key) => `/${String(key).replaceAll('~', '~0').replaceAll('/', '~1')}`)
      .join('');
  return fields.flatMap(({ at, to }) => {
    if (to === undefined) return { op: 'remove', path: pointer(at) };
    const above = at.map((_, depth) => at.slice(0, depth)).filter((one) => valueAt(object, one) == null);
    const missing = above.map(pointer).filter((path) => !made.has(path) && made.add(path));
    return [...missing.map((path) => ({ op: 'add', path, value: {} })), { op: 'add', path: pointer(at), value: to }];
  });
}

/** The fewest fields that make `from` into `to`. */
export function differences(from: unknown, to: unknown, at: readonly Step[]): Field[] {
  if (isDeepStrictEqual(from, to)) return [];
  const names = namesIn(from);
  if (names !== null && isDeepStrictEqual(names, namesIn(to)))
    return names.flatMap((name, i) => differences((from as Tree)[i], (to as Tree)[i], [...at, { name }]));
  if (!isMap(from) || !isMap(to)) return [{ at, to }];
  return Object.keys({ ...from, ...to }).flatMap((key) => differences(from[key], to[key], [...at, key]));
}

/** Null for what is no list of things with a name of their own each. */
function namesIn(list: unknown): string[] | null {
  if (!Array.isArray(list)) return null;
  const names = list.map((item) => item?.name);
  return names.every((name) => typeof name === 'string') && new Set(names).size === names.length ? names : null;
}
