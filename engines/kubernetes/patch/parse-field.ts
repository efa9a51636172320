import type { KubeFieldPathStep } from '../paths.ts';

/** A number is the index of a list item. */
export type WrittenStep = KubeFieldPathStep | number;

const stepPattern = /\.([^.[\]\s]+)|\.?\[(?:(\d{1,4})|("[^"\\]+"|'[^'\\]+')|(\w+)=(.*?)|([\w./-]+))\](?=$|[.[])/gy;
const stepsMax = 20;

/** Reads what `formatKubeFieldPath` writes, and list indexes. Null if the text is no path. */
export function parseKubeField(field: string): WrittenStep[] | null {
  const text = field.startsWith('.') ? field : `.${field}`;
  const found = [...text.matchAll(stepPattern)];
  if (found.length > stepsMax || found.map(([all]) => all).join('') !== text || text.includes('__proto__')) return null;
  return found.map(([, name, index, quoted, key, id, bare]): WrittenStep => {
    if (key !== undefined) return { [key]: /port$/i.test(key) && /^\d+$/.test(id!) ? Number(id) : id! };
    return index === undefined ? (name ?? bare ?? quoted!.slice(1, -1)) : Number(index);
  });
}
