import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { changedRows, parseTable, tableText } from '../../bench/decisions/table.ts';

const text = readFileSync('bench/decisions/decisions.txt', 'utf8');

test('the committed table is read whole, also with Windows line ends', () => {
  expect(tableText(parseTable(text.replaceAll('\n', '\r\n')))).toBe(text);
});

test('no recording has lost a stage that it passed', () => {
  expect(text.match(/LOST.*/g)).toBeNull();
});

test('a changed, a repeated and a moved row all differ', () => {
  expect(changedRows(['a', 'b'], ['a', 'b'])).toEqual([]);
  expect(changedRows(['a', 'b'], ['a', 'c'])).toEqual(['- b', '+ c']);
  expect(changedRows(['a'], ['a', 'a'])).toEqual(['- a', '+ a', '+ a']);
  expect(changedRows(['a', 'b'], ['b', 'a'])).toHaveLength(4);
});
