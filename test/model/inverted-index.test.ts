import { expect, test } from 'vitest';
import { InvertedIndex } from '../../model/collections/inverted-index.ts';

test('items are found once by any of their keys, in the order in which they were first added', () => {
  const index = new InvertedIndex<string>();
  index.add('first', ['a']);
  index.add('second', ['b', 'c']);
  index.add('third', ['d']);
  index.add('first', ['c']);
  expect(index.find(['b', 'c'])).toEqual(['first', 'second']);
  expect(index.find(['a', 'unknown'])).toEqual(['first']);
});
