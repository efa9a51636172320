import { isPlainMap } from '../../../model/collections/plain-map.ts';

/** A field that matches a path pattern. */
export interface LocatedField {
  /** For display: `containers[name=app].image`. */
  readonly path: string;
  /** For a JSON patch: `/containers/0/image`. */
  readonly pointer: string;
  readonly value: unknown;
  readonly parent: Readonly<Record<string, unknown>>;
}

/**
 * The fields that match a dotted pattern. A list along the path expands to each of its items, and `a|b` matches either
 * key.
 */
export function locateFields(root: unknown, pattern: string): LocatedField[] {
  let found: LocatedField[] = [{ path: '', pointer: '', value: root, parent: {} }];
  for (const step of pattern.split('.')) {
    const keys = step.split('|');
    const next: LocatedField[] = [];
    for (const one of found)
      for (const { path, pointer, value: parent } of expandListField(one)) {
        if (!isPlainMap(parent)) continue;
        for (const key of keys) {
          const value = parent[key];
          if (value === undefined || value === null) continue;
          next.push({ path: path ? `${path}.${key}` : key, pointer: `${pointer}/${key}`, value, parent });
        }
      }
    found = next;
    if (found.length === 0) break;
  }
  return found;
}

export function expandListField(one: LocatedField): LocatedField[] {
  if (!Array.isArray(one.value)) return [one];
  return one.value.map((value, index) => ({
    path: `${one.path}[${typeof value?.name === 'string' ? `name=${value.name}` : index}]`,
    pointer: `${one.pointer}/${index}`,
    value,
    parent: one.parent,
  }));
}

export const firstValueAtFieldPath = <Value>(root: unknown, pattern: string): Value | undefined =>
  locateFields(root, pattern)[0]?.value as Value | undefined;

const shownMax = 320;

/** A value on one line: `httpGet.path=/, httpGet.port=8080`. */
export function formatValueOnOneLine(value: unknown): string {
  return truncateMiddle(leaves(value, '').join(', ').replace(/\s+/g, ' '), shownMax);
}

function leaves(value: unknown, path: string): string[] {
  const here = (text: string) => [path ? `${path}=${text}` : text];
  if (Array.isArray(value))
    return here(
      `[${value.map((item) => (isPlainMap(item) || Array.isArray(item) ? `{${leaves(item, '').join(', ')}}` : item)).join(', ')}]`,
    );
  if (!isPlainMap(value)) return here(value === '' ? '""' : String(value));
  const entries = Object.entries(value).filter(([, inner]) => inner !== undefined);
  if (entries.length === 0) return here('{}');
  return entries.flatMap(([key, inner]) => leaves(inner, path ? `${path}.${key}` : key));
}

/**
 * Shortens a text by cutting out its middle. The end is kept because a chain of wrapped errors has its root cause last.
 */
export const truncateMiddle = (text: string, lengthMax: number): string =>
  text.length <= lengthMax ? text : `${text.slice(0, lengthMax / 2)} … ${text.slice(3 - lengthMax / 2)}`;
