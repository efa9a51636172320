import { isDeepStrictEqual } from 'node:util';
import { isPlainMap } from '../../../model/collections/plain-map.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { DiagnosisGraph } from '../conditions/graph.ts';
import { formatKubeFieldPath, type KubeFieldPathStep } from '../paths.ts';

export interface PatchToJudge {
  readonly ref: ObjectRef;
  readonly before: object;
  /** May be malformed. */
  readonly after: object;
  readonly graph: DiagnosisGraph;
  readonly earlierValues: (container: string, field: string) => readonly unknown[];
  readonly ownNamespace: string | null;
}

/** One scalar, or one whole command line, that differs. */
export interface ChangedValue {
  readonly at: readonly KubeFieldPathStep[];
  readonly was: unknown;
  readonly is: unknown;
  /** The list items that it lies in, outermost first: as they will be or, if it is removed, as they were. */
  readonly items: readonly Record<string, unknown>[];
}

/** Why the change is refused, or null. */
export type PatchBound = (change: ChangedValue, patch: PatchToJudge) => string | null;

type Leaf = Pick<ChangedValue, 'at' | 'items'> & { readonly value: unknown };

function leavesOf(value: unknown, at: Leaf['at'], items: Leaf['items']): Leaf[] {
  const isLeaf = typeof value !== 'object' || value === null || Object.keys(value).length === 0;
  if (isLeaf || at.at(-1) === 'command' || at.at(-1) === 'args') return [{ at, items, value }];
  if (!Array.isArray(value))
    return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...at, key], items));
  const key = at.at(-1) === 'volumeMounts' ? 'mountPath' : /(ontainers|env|volumes)$/.test(`${at.at(-1)}`) && 'name';
  return value.flatMap((item, index) => {
    if (!isPlainMap(item)) return leavesOf(item, [...at, { index }], items);
    // A second variable of the same name overrides the first, so it must not hide behind it.
    const repeat = key ? value.slice(0, index).filter((other) => other?.[key] === item[key]).length : 0;
    const step = key ? { [key]: String(item[key]), ...(repeat > 0 && { repeat }) } : { index };
    return leavesOf(item, [...at, step], [...items, item]);
  });
}

/** Goes down to single values also where a whole map or list is new, so that each is judged. */
export function changedValuesOf({ before, after }: PatchToJudge): ChangedValue[] {
  const [was, is] = [before, after].map(
    (one) => new Map(leavesOf(one, [], []).map((leaf) => [JSON.stringify(leaf.at).slice(0, -1), leaf])),
  ) as [Map<string, Leaf>, Map<string, Leaf>];
  const all = new Map([...was, ...is]);
  return [...all].flatMap(([key, { at, items, value }]) => {
    const change = { at, items, was: was.get(key)?.value, is: is.get(key)?.value };
    if (isDeepStrictEqual(change.was, change.is)) return [];
    const isFilledOrEmptied = typeof value === 'object' && all.keys().some((other) => other.startsWith(`${key},`));
    return isFilledOrEmptied ? [] : change;
  });
}

export const fieldOfChange = ({ at }: ChangedValue): string => formatKubeFieldPath(at).replaceAll('[index=', '[');
