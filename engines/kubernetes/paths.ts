import { isPlainMap } from '../../model/collections/plain-map.ts';

/**
 * One step in a field path: either a map key, or a selector such as `{ name: 'app' }` that finds a list item regardless
 * of its position.
 */
export type KubeFieldPathStep = string | Readonly<Record<string, string | number>>;

export const matchesListItem = (item: unknown, step: Exclude<KubeFieldPathStep, string>): boolean =>
  isPlainMap(item) && Object.entries(step).every(([key, id]) => item[key] === id);

/** Reads own properties only, since a ConfigMap key may be called `constructor`. */
function stepInto(here: unknown, step: KubeFieldPathStep): unknown {
  if (typeof step === 'string') return isPlainMap(here) && Object.hasOwn(here, step) ? here[step] : undefined;
  return Array.isArray(here) ? here.find((item) => matchesListItem(item, step)) : undefined;
}

export const valueAtPath = (object: unknown, at: readonly KubeFieldPathStep[]): unknown => at.reduce(stepInto, object);

/** The keys and indexes that lead to a field; null if a list item along the path is absent. */
export function resolvePathKeys(object: unknown, at: readonly KubeFieldPathStep[]): (string | number)[] | null {
  const keys: (string | number)[] = [];
  let here = object;
  for (const step of at) {
    const next = stepInto(here, step);
    if (typeof step !== 'string' && next === undefined) return null;
    keys.push(typeof step === 'string' ? step : (here as unknown[]).indexOf(next));
    here = next;
  }
  return keys;
}

/** Formats a field path for display, such as `spec.containers[name=app].image` or `data["app.conf"]`. */
export function formatKubeFieldPath(at: readonly KubeFieldPathStep[]): string {
  const steps = at.map((step) => {
    if (typeof step !== 'string') return `[${Object.entries(step)[0]!.join('=')}]`;
    return /^[\w-]+$/.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`;
  });
  return steps.join('').replace(/^\./, '');
}
