import { isDeepStrictEqual } from 'node:util';
import type { FieldChange } from '../../model/conditions/condition.ts';
import { redactObjectSecrets } from '../../model/secrets/in-objects.ts';

const shownMax = 300;

/**
 * Formats a changed field for display and for the journal. Secrets are redacted before long values are truncated.
 * @param name the key or variable that holds the values
 */
export function redactedFieldChange(
  field: { path: string; before: unknown; after: unknown },
  name: string,
): FieldChange {
  const [before, after] = changedPart(redactObjectSecrets(field.before, name), redactObjectSecrets(field.after, name));
  return { path: field.path, before: toJson(before), after: toJson(after) };
}

/** Of a multi-line value or a list, only the part from the first to the last line or item that differs. */
function changedPart(before: unknown, after: unknown): unknown[] {
  if (isDeepStrictEqual(before, after)) return [before, after];
  // A diff escapes what is not ASCII in a list.
  if (Array.isArray(before) && Array.isArray(after)) return changedItems(before, after, '...');
  if (typeof before !== 'string' || typeof after !== 'string') return [before, after];
  return changedItems(before.split('\n'), after.split('\n'), '…').map((lines) => lines.join('\n'));
}

const isBareFlag = (item: unknown): boolean => /^--?\w[\w.-]*$/.test(`${item}`);

function changedItems(was: readonly unknown[], is: readonly unknown[], gap: string): unknown[][] {
  const shortest = Math.min(was.length, is.length);
  let [head, tail] = [0, 0];
  while (head < shortest && isDeepStrictEqual(was[head], is[head])) head += 1;
  while (head + tail < shortest && isDeepStrictEqual(was.at(-1 - tail), is.at(-1 - tail))) tail += 1;
  // A value means little without its flag.
  if (isBareFlag(was[head - 1]) && !`${is[head] ?? was[head]}`.startsWith('-')) head -= 1;
  return [was, is].map((items) => [
    ...(head > 0 ? [gap] : []),
    ...items.slice(head, items.length - tail),
    ...(tail > 0 ? [gap] : []),
  ]);
}

function toJson(value: unknown): string | null {
  if (value === undefined) return null;
  const json = JSON.stringify(value);
  if (json.length <= shownMax) return json;
  return JSON.stringify(`${(typeof value === 'string' ? value : json).slice(0, shownMax)}…`);
}
