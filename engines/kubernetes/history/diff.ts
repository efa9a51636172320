import { isDeepStrictEqual } from 'node:util';
import { isPlainMap } from '../../../model/collections/plain-map.ts';
import { formatKubeFieldPath, type KubeFieldPathStep, valueAtPath } from '../paths.ts';

/** One field that differs, with its unredacted values. A value is undefined if the field is absent. */
export interface KubeFieldDifference {
  readonly at: readonly KubeFieldPathStep[];
  readonly before?: unknown;
  readonly after?: unknown;
  /** For a list item that was added or removed, its position in the list. */
  readonly index?: number;
}

type Tree = Record<string, unknown>;

/**
 * Keys that can identify a list item, in order of preference. `mountPath` comes before `name` because one volume may be
 * mounted twice.
 */
const mergeKeys = ['mountPath', 'name', 'containerPort', 'port', 'host', 'path', 'key', 'type'];

/**
 * Lists the fields in which two objects differ, down to single values. A list counts as one field if its items were
 * reordered or have no identifying key such as `name`.
 */
export function diffKubeFields(
  before: unknown,
  after: unknown,
  at: readonly KubeFieldPathStep[] = [],
): KubeFieldDifference[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (isPlainMap(before) && isPlainMap(after))
    return Object.keys({ ...before, ...after }).flatMap((key) =>
      diffKubeFields(valueAtPath(before, [key]), valueAtPath(after, [key]), [...at, key]),
    );
  const items = Array.isArray(before) && Array.isArray(after) ? diffItems(before, after, at) : null;
  return items ?? [{ at, before, after }];
}

function diffItems(
  before: readonly Tree[],
  after: readonly Tree[],
  at: readonly KubeFieldPathStep[],
): KubeFieldDifference[] | null {
  const key = mergeKeys.find((one) => identifies(one, before) && identifies(one, after));
  if (key === undefined) return null;
  const [was, is] = [before, after].map((list) => list.map((item) => item[key] as string | number)) as [Ids, Ids];
  const stayed = was.filter((id) => is.includes(id));
  if (!is.filter((id) => was.includes(id)).every((id, index) => id === stayed[index])) return null;
  return [...new Set([...was, ...is])].flatMap((id) => {
    const [from, to, here] = [was.indexOf(id), is.indexOf(id), [...at, { [key]: id }]];
    if (from !== -1 && to !== -1) return diffKubeFields(before[from], after[to], here);
    return { at: here, before: before[from], after: after[to], index: Math.max(from, to) };
  });
}

type Ids = (string | number)[];

function identifies(key: string, list: readonly unknown[]): boolean {
  const ids = list.map((item) => (isPlainMap(item) ? item[key] : undefined));
  return ids.every((id) => typeof id === 'string' || typeof id === 'number') && new Set(ids).size === ids.length;
}

export const isReplicas = ({ at }: KubeFieldDifference): boolean => formatKubeFieldPath(at) === 'spec.replicas';
