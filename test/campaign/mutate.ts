import { between, pick } from './random.ts';

/*
 * Structure-aware mutation: the output is nearly valid, so that it passes the first checks and reaches the code behind
 * them.
 */

type Next = () => number;

/** Strings that commonly break parsers. */
const edgeCaseStrings: readonly string[] = [
  ...['', '0', '-1', '1e999', 'NaN', '-0', '9'.repeat(400), '18446744073709551616', '1.7976931348623157e308'],
  ...[
    'null',
    'true',
    '{',
    '}',
    '[',
    ']',
    '"',
    "'",
    '\\',
    '\0',
    '\n',
    '\r\n',
    '\t',
    ' '.repeat(3_000),
    '\u202e',
    '\ud800',
    '😀',
  ],
  ...['__proto__', 'constructor', 'toString', 'hasOwnProperty', 'length', '%s', '../..', '*', '&a', '*a', '!!js'],
  ...['a'.repeat(5_000), 'a.'.repeat(2_000), 'Error'.repeat(1_000), '('.repeat(1_000), '-1 '.repeat(1_000)],
];
const edgeCaseValues: readonly unknown[] = [
  ...[null, true, 0, -1, 1e308, 2 ** 53, 0.1, [], {}, [[]], [null], { toString: 1 }],
  ...['18446744073709551615', '2026-02-30T25:61:00Z', '9999999999999999999999'],
  ...edgeCaseStrings,
];

/** Splits into words, numbers and punctuation, so that a mutated text stays close to the original. */
const tokens = /[\p{L}\p{N}_]+|\s+|[^\p{L}\p{N}_\s]/gu;

/** A token that is repeated three times over would exceed the longest string that V8 can hold. */
const repeatedLengthMax = 20_000;

/** Changes one to three tokens of a text, or splices it with another. */
export function mutateText(next: Next, samples: readonly string[]): string {
  const parts = pick(next, samples).match(tokens) ?? [];
  for (let changes = between(next, 1, 3); changes > 0; changes--) {
    const at = between(next, 0, Math.max(0, parts.length - 1));
    const how = next();
    if (how < 0.35) parts[at] = pick(next, edgeCaseStrings);
    else if (how < 0.5) parts.splice(at, between(next, 1, 4));
    else if (how < 0.65) parts.splice(at, 0, ...parts.slice(at, at + between(next, 1, 8)));
    else if (how < 0.8) parts[at] = parts[between(next, 0, Math.max(0, parts.length - 1))] ?? '';
    else if (how < 0.9) parts.splice(at, parts.length, ...(pick(next, samples).match(tokens) ?? []).slice(at));
    else parts[at] = (parts[at] ?? '').slice(0, repeatedLengthMax).repeat(between(next, 2, 500));
  }
  return parts.join('');
}

/** Changes one to three nodes of a JSON tree, or sometimes its serialized text. */
export function mutateJson(next: Next, samples: readonly string[]): string {
  if (next() < 0.1) return mutateText(next, samples);
  const root = { tree: JSON.parse(pick(next, samples)) as unknown };
  for (let changes = between(next, 1, 3); changes > 0; changes--) changeOne(next, root);
  return JSON.stringify(root.tree) ?? '';
}

function changeOne(next: Next, root: object): void {
  let parent = root as Record<string, unknown>;
  let key = 'tree';
  // Descend at random, stopping at any depth.
  for (;;) {
    const child = parent[key];
    if (typeof child !== 'object' || child === null || next() < 0.15) break;
    const keys = Object.keys(child);
    if (keys.length === 0) break;
    parent = child as Record<string, unknown>;
    key = pick(next, keys);
  }
  const how = next();
  if (how < 0.55) parent[key] = structuredClone(pick(next, edgeCaseValues));
  else if (how < 0.7) delete parent[key];
  else if (how < 0.8) addKey(parent, pick(next, edgeCaseStrings), parent[key]);
  else if (how < 0.9) parent[key] = [parent[key], parent[key]];
  else parent[key] = nested(parent[key], between(next, 1, 300));
}

/** Adds a key as `JSON.parse` does, with `__proto__` as an ordinary key. */
function addKey(parent: object, key: string, value: unknown): void {
  if (Array.isArray(parent)) parent.push(value);
  else Object.defineProperty(parent, key, { value, enumerable: true, configurable: true, writable: true });
}

function nested(value: unknown, depth: number): unknown {
  let outer = value;
  for (let level = 0; level < depth; level++) outer = level % 2 === 0 ? [outer] : { value: outer };
  return outer;
}

/** Changes bytes of a binary message: its lengths, its tags, its end. */
export function mutateBytes(next: Next, samples: readonly Uint8Array[]): Uint8Array {
  const bytes = Uint8Array.from(pick(next, samples));
  for (let changes = between(next, 1, 4); changes > 0 && bytes.length > 0; changes--) {
    const at = between(next, 0, bytes.length - 1);
    if (next() < 0.7) bytes[at] = pick(next, [0, 1, 0x7f, 0x80, 0xff, bytes[at]! ^ (1 << between(next, 0, 7))]);
    else bytes.copyWithin(at, between(next, 0, bytes.length - 1));
  }
  return next() < 0.2 ? bytes.slice(0, between(next, 0, bytes.length)) : bytes;
}
