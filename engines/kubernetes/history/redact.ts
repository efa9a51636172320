import type { FieldChange } from '../../../model/condition.ts';
import { type Difference, isMap, type PathStep, pathText } from './diff.ts';

const hidden = '[secret]';

const secretWord =
  'passw(?:or)?d|passphrase|(?<![a-z])(?:pass|pwd?|auth|salt|dsn|key|sig)(?![a-z])|requirepass|masterauth|secret|token|credential|authorization|cookie|(?:api|access|private|account|signing|license|encryption|master)[_-]?key';
const secretName = new RegExp(secretWord, 'i');
/** Fields of the API that name a Secret or a key, and hold neither. */
const referenceFields: ReadonlySet<string> = new Set(['key', 'secretName', 'topologyKey']);

/** Each keeps its first group. Repetitions are bounded or anchored, because a value may be a whole file. */
const secretShapes: readonly RegExp[] = [
  /()-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g,
  /(:\/\/[^\s/:@]{0,200}:)[^\s]{1,200}(?=@)/g,
  /((?:^|[\s="'])[\w.-]{1,64}:)[^\s@]{1,200}(?=@(?:tcp|unix)\()/g,
  /(hooks\.slack\.com\/services\/|\/api\/webhooks\/)[\w/-]+/g,
  /(\b(?:bearer|basic)\s+)[\w.~+/-]{8,}=*/gi,
  new RegExp(`((?:${secretWord})[\\w.-]{0,40}["']?[ \\t]*[:=][ \\t]*)[|>][+-]?(?:\\n[ \\t]+.*)+`, 'gi'),
  new RegExp(`((?:${secretWord})[\\w.-]{0,40}["']?[ \\t]*[:=>][ \\t]*)(?:"[^"\\n]*"|'[^'\\n]*'|[^\\n]+)`, 'gi'),
  new RegExp(`((?:^[ \\t]{0,40}|--)[\\w.-]{0,40}(?:${secretWord})[\\w.-]{0,40}[ \\t]+)(?![:=])\\S+`, 'gim'),
  /()\b(?:eyJ|gh[pousr]_|github_pat_|glpat-|xox[abeoprs]-|sk-|[sr]k_live_|hvs\.|AKIA|ASIA|AIza)[\w.-]{14,}/g,
  // Long random words. The digest of an image is not a secret.
  /()(?<![\w+/-]|sha256:)(?:[0-9a-f]{32,}(?![\w-])|(?=[\w+/-]*[a-z])(?=[\w+/-]*[A-Z])(?=[\w+/-]*\d)[\w+/-]{24,}={0,2})/g,
];

/** The value with every secret in it replaced. `name` is the key or variable that holds it. */
export function redact(value: unknown, name: string): unknown {
  if (Array.isArray(value)) return value.map((item, index) => redact(item, flagOf(value[index - 1]) ?? name));
  if (isMap(value)) {
    const nameOf = (key: string) => (key === 'value' && typeof value.name === 'string' ? value.name : key);
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, redact(inner, nameOf(key))]));
  }
  if (typeof value !== 'string' || value === '' || name === 'image') return value;
  if (secretName.test(name) && !referenceFields.has(name)) return hidden;
  return secretShapes.reduce((text, shape) => text.replace(shape, `$1${hidden}`), value);
}

/** `--password` names the argument after it. */
const flagOf = (argument: unknown): string | undefined =>
  typeof argument === 'string' && /^--[\w.-]+$/.test(argument) ? argument : undefined;

function nameAt(at: readonly PathStep[]): string {
  const [parent, last] = [at.at(-2), at.at(-1)];
  if (last === 'value' && typeof parent === 'object') return String(Object.values(parent)[0]);
  return typeof last === 'string' ? last : '';
}

export const holdsSecret = ({ at, before, after }: Difference): boolean =>
  [before, after].some((value) => JSON.stringify(redact(value, nameAt(at))) !== JSON.stringify(value));

const shownMax = 300;

/** A difference as it may be shown and journalled: redacted first, then shortened. */
export function toFieldChange({ at, ...values }: Difference): FieldChange {
  const [before, after] = changedLines(redact(values.before, nameAt(at)), redact(values.after, nameAt(at)));
  return { path: pathText(at), before: toJson(before), after: toJson(after) };
}

/** Of a file, only the lines from the first to the last that differ. */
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
