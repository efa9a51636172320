import { expect, test } from 'vitest';
import { listChanges } from '../../model/collections/list-changes.ts';

const numbers = Array.from({ length: 200 }, (_, i) => i);

test('only what joined or left a list is reported', () => {
  expect(listChanges([1, 2, 3, 4, 5], [2, 9, 4, 8])).toEqual({ added: [9, 8], removed: [1, 3, 5] });
});

test.each([
  ['is reversed', numbers.toReversed()],
  ['loses a long run', [...numbers.slice(150), -1]],
  ['is emptied', []],
])('no change is missed when a list %s', (_, next) => {
  const { added, removed } = listChanges(numbers, next);
  expect(new Set(numbers).difference(new Set(removed)).union(new Set(added))).toEqual(new Set(next));
});
