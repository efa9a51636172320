import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { drawSample, listMutants, parseEquivalents } from '../../tools/mutation/mutants.ts';
import { statusOf } from '../../tools/mutation/run-mutants.ts';

const source = 'export function f(a, b) {\n  return [a || b, a || b, a < b];\n}\n';
const keysOf = (mutants: readonly { readonly key: string }[]) => mutants.map(({ key }) => key);

test('each mutant has its own key, which outlasts edits elsewhere and reads back from the table', async () => {
  const keys = keysOf(await listMutants('a.ts', source));
  expect(new Set(keys).size).toBe(keys.length);
  expect(keys).toContain('`a.ts` | `f` (2) | `` a \\|\\| b `` | `` a && b ``');
  expect(keysOf(await listMutants('a.ts', `const g = a || b;\n${source}`))).toEqual(expect.arrayContaining(keys));
  expect(
    keysOf(parseEquivalents(keys.map((key) => `| ${key} | a reason that holds |\n| ${key} | |`).join('\n'))),
  ).toEqual(keys);
});

test('a sample depends on its seed, and not on the order of the files', async () => {
  const all = await listMutants('a.ts', source);
  expect(new Set(drawSample(all, 5, '1')).size).toBe(5);
  expect(drawSample(all.toReversed(), 5, '1')).toEqual(drawSample(all, 5, '1'));
  expect(drawSample(all, 5, '2')).not.toEqual(drawSample(all, 5, '1'));
});

test.each([
  ['Killed', 'expected 1 to be 2', 'killed'],
  ['Timeout', 'Hit limit reached (101/100)', 'killed'],
  ['RuntimeError', 'An error occurred outside of a test run: /a.test.ts: x is not iterable', 'killed'],
  ['Killed', 'Test timed out in 60000ms.', 'undecided'],
  ['Timeout', '', 'undecided'],
  ['RuntimeError', 'Test runner crashed', 'undecided'],
  ['NoCoverage', '', 'uncovered'],
  ['Survived', '', 'survived'],
])('%s with "%s" counts as %s', (status, statusReason, expected) => {
  expect(statusOf({ status, statusReason })).toBe(expected);
});

test('every mutant that is listed as equivalent still exists', async () => {
  const read = (file: string) => readFileSync(join(import.meta.dirname, '../..', file), 'utf8');
  for (const [file, rows] of Map.groupBy(parseEquivalents(read('test/mutation/equivalents.md')), (row) => row.file)) {
    const existing = keysOf(await listMutants(file, read(file)));
    expect(keysOf(rows).filter((key) => !existing.includes(key))).toEqual([]);
  }
});
