import { expect, test } from 'vitest';
import { isSameData, withUnchangedFields } from '../../model/collections/same-data.ts';

test.each<[unknown, unknown]>([
  [{ a: 1 }, { a: 1, b: 2 }],
  [{ a: undefined }, { b: 2 }],
  [{ a: [{ b: null }] }, { a: [{ b: {} }] }],
  [[1], [1, 2]],
  [[], {}],
  [new Set([1]), new Set([2])],
])('%o differs from %o', (a, b) => {
  expect([isSameData(a, b), isSameData(b, a)]).toEqual([false, false]);
});

test('an unchanged field keeps its identity, and changed or removed ones follow the new data', () => {
  const before: Record<string, object[]> = { same: [{ a: 1, b: [2] }], changed: [{ a: 1 }], removed: [] };
  const next = { same: [{ b: [2], a: 1 }], changed: [{ a: 2 }] };
  const shared = withUnchangedFields(before, next);
  expect(shared).toEqual(next);
  expect(shared.same).toBe(before.same);
});
