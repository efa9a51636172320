import type { FieldChange } from '../../../model/condition.ts';
import { isPlainMap } from '../../../model/plain-map.ts';
import { withoutConfigSecrets } from '../../../model/secret-patterns.ts';
import { isSecretSetting } from '../../../model/secrets/names.ts';
import { formatKubeFieldPath, type KubeFieldPathStep } from '../paths.ts';
import type { KubeFieldDifference } from './diff.ts';

const hidden = '[secret]';

/** API fields that name a Secret or a key, but contain no secret value. */
const referenceFields: ReadonlySet<string> = new Set(['key', 'secretName', 'topologyKey']);

/** The value with every secret in it replaced. `name` is the key or variable that holds it. */
export function redactObjectSecrets(value: unknown, name: string): unknown {
  if (Array.isArray(value))
    return value.map((item, index) => redactObjectSecrets(item, flagOf(value[index - 1]) ?? name));
  if (isPlainMap(value)) {
    const nameOf = (key: string) => (key === 'value' && typeof value.name === 'string' ? value.name : key);
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, redactObjectSecrets(inner, nameOf(key))]),
    );
  }
  if (typeof value !== 'string' || value === '' || name === 'image') return value;
  if (isSecretSetting(name) && !referenceFields.has(name)) return hidden;
  return withoutConfigSecrets(value);
}

/**
 * Returns the argument if it is a flag such as `--password`. The flag's name decides whether the next argument is
 * redacted.
 */
const flagOf = (argument: unknown): string | undefined =>
  typeof argument === 'string' && /^-[\w.-]{2,}$/.test(argument) ? argument : undefined;

function nameAt(at: readonly KubeFieldPathStep[]): string {
  const [parent, last] = [at.at(-2), at.at(-1)];
  if (last === 'value' && typeof parent === 'object') return String(Object.values(parent)[0]);
  return typeof last === 'string' ? last : '';
}

export const differenceContainsSecret = ({ at, before, after }: KubeFieldDifference): boolean =>
  [before, after].some((value) => JSON.stringify(redactObjectSecrets(value, nameAt(at))) !== JSON.stringify(value));

const shownMax = 300;

/** Formats a changed field for display and for the journal. Secrets are redacted before long values are truncated. */
export function toRedactedFieldChange({ at, ...values }: KubeFieldDifference): FieldChange {
  const [before, after] = changedLines(
    redactObjectSecrets(values.before, nameAt(at)),
    redactObjectSecrets(values.after, nameAt(at)),
  );
  return { path: formatKubeFieldPath(at), before: toJson(before), after: toJson(after) };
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
