import { isDeepStrictEqual } from 'node:util';

/** A key of a map, or the list item whose merge key has this value: `{ name: 'app' }`. */
export type PathStep = string | Readonly<Record<string, string | number>>;

/** One field that differs, with its real values. A value is undefined where the field is absent. */
export interface Difference {
  readonly at: readonly PathStep[];
  readonly before?: unknown;
  readonly after?: unknown;
  /** Position of a list item that only one side has. */
  readonly index?: number;
}

type Tree = Record<string, unknown>;

export const isMap = (value: unknown): value is Tree =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** In order of preference. A volume may be mounted twice, so `mountPath` comes before `name`. */
const mergeKeys = ['mountPath', 'name', 'containerPort', 'port', 'host', 'path', 'key', 'type'];

/** The smallest fields that differ. A list without a merge key, or whose items changed places, is one field. */
export function diff(before: unknown, after: unknown, at: readonly PathStep[] = []): Difference[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (isMap(before) && isMap(after))
    return Object.keys({ ...before, ...after }).flatMap((key) => diff(own(before, key), own(after, key), [...at, key]));
  const items = Array.isArray(before) && Array.isArray(after) ? diffItems(before, after, at) : null;
  return items ?? [{ at, before, after }];
}

const own = (map: Tree, key: string): unknown => (Object.hasOwn(map, key) ? map[key] : undefined);

function diffItems(before: readonly Tree[], after: readonly Tree[], at: readonly PathStep[]): Difference[] | null {
  const key = mergeKeys.find((one) => identifies(one, before) && identifies(one, after));
  if (key === undefined) return null;
  const [was, is] = [before, after].map((list) => list.map((item) => item[key] as string | number)) as [Ids, Ids];
  const stayed = was.filter((id) => is.includes(id));
  if (!is.filter((id) => was.includes(id)).every((id, index) => id === stayed[index])) return null;
  return [...new Set([...was, ...is])].flatMap((id) => {
    const [from, to, here] = [was.indexOf(id), is.indexOf(id), [...at, { [key]: id }]];
    if (from !== -1 && to !== -1) return diff(before[from], after[to], here);
    return { at: here, before: before[from], after: after[to], index: Math.max(from, to) };
  });
}

type Ids = (string | number)[];

function identifies(key: string, list: readonly unknown[]): boolean {
  const ids = list.map((item) => (isMap(item) ? item[key] : undefined));
  return ids.every((id) => typeof id === 'string' || typeof id === 'number') && new Set(ids).size === ids.length;
}

export function valueIn(object: unknown, at: readonly PathStep[]): unknown {
  return at.reduce((here: unknown, step) => {
    if (typeof step === 'string') return isMap(here) ? own(here, step) : undefined;
    return Array.isArray(here) ? here.find((item) => isItem(item, step)) : undefined;
  }, object);
}

export const isItem = (item: unknown, step: Exclude<PathStep, string>): boolean =>
  isMap(item) && Object.entries(step).every(([key, id]) => item[key] === id);

/** `spec.containers[name=app].image`, `data["app.conf"]`. */
export function pathText(at: readonly PathStep[]): string {
  const steps = at.map((step) => {
    if (typeof step !== 'string') return `[${Object.entries(step)[0]!.join('=')}]`;
    return /^[\w-]+$/.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`;
  });
  return steps.join('').replace(/^\./, '');
}
