/** A key of a map, or the list item whose merge key has this value: `{ name: 'app' }`. Lists may be in any order. */
export type PathStep = string | Readonly<Record<string, string | number>>;

export const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const isItem = (item: unknown, step: Exclude<PathStep, string>): boolean =>
  isMap(item) && Object.entries(step).every(([key, id]) => item[key] === id);

/** A key of a ConfigMap may be called `constructor`, so nothing is inherited. */
function stepInto(here: unknown, step: PathStep): unknown {
  if (typeof step === 'string') return isMap(here) && Object.hasOwn(here, step) ? here[step] : undefined;
  return Array.isArray(here) ? here.find((item) => isItem(item, step)) : undefined;
}

export const valueIn = (object: unknown, at: readonly PathStep[]): unknown => at.reduce(stepInto, object);

/** Keys and indexes that lead to a field; null where a list item on the way is absent. */
export function keysOf(object: unknown, at: readonly PathStep[]): (string | number)[] | null {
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

/** `spec.containers[name=app].image`, `data["app.conf"]`. */
export function pathText(at: readonly PathStep[]): string {
  const steps = at.map((step) => {
    if (typeof step !== 'string') return `[${Object.entries(step)[0]!.join('=')}]`;
    return /^[\w-]+$/.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`;
  });
  return steps.join('').replace(/^\./, '');
}
