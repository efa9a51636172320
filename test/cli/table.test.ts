import { expect, test } from 'vitest';
import { tableText } from '../../cli/table.ts';

test('columns are aligned by terminal cells, also across a cell with several lines', () => {
  const rows = [
    ['작업자', 'one\ntwo', 1],
    ['a', null, 22],
  ];
  expect(tableText(['A', 'B', 'C'], rows)).toBe('A       B    C\n작업자  one  1\n        two\na       -    22');
});

test('cells wrap at the given widths', () => {
  expect(tableText(['A', 'B'], [['one two three', 'x']], [9, 4])).toBe('A        B\none two  x\nthree');
});

test('a table may have more rows than a call can have arguments', () => {
  const rows = Array.from({ length: 150_000 }, (_, n) => [n]);
  expect(tableText(['A'], rows).split('\n').at(-1)).toBe('149999');
});
