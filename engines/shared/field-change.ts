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
  const [before, after] = changedLines(redactObjectSecrets(field.before, name), redactObjectSecrets(field.after, name));
  return { path: field.path, before: toJson(before), after: toJson(after) };
}

/** For multi-line values, only the lines from the first to the last that differ. */
function changedLines(before: unknown, after: unknown): unknown[] {
  if (typeof before !== 'string' || typeof after !== 'string' || before === after) return [before, after];
  const [was, is] = [before.split('\n'), after.split('\n')];
  const shortest = Math.min(was.length, is.length);
  let [head, tail] = [0, 0];
  while (head < shortest && was[head] === is[head]) head += 1;
  while (head + tail < shortest && was.at(-1 - tail) === is.at(-1 - tail)) tail += 1;
  return [was, is].map((lines) =>
    [...(head > 0 ? ['…'] : []), ...lines.slice(head, lines.length - tail), ...(tail > 0 ? ['…'] : [])].join('\n'),
  );
}

function toJson(value: unknown): string | null {
  if (value === undefined) return null;
  const json = JSON.stringify(value);
  if (json.length <= shownMax) return json;
  return JSON.stringify(`${(typeof value === 'string' ? value : json).slice(0, shownMax)}…`);
}
