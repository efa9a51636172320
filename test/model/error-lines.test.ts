import { expect, test } from 'vitest';
import { errorLinesOf } from '../../model/logs/error-lines.ts';

test.each([
  ['upload 7: write rejected: field type conflict', 1],
  ['batch 7 of 9 ended with {"error":"quota"}', 1],
  ['batch 7 of 9 ended with {"error":null}', 0],
  ['batch 7 of 9 ended with {"error":""}', 0],
  ['batch 7 done, failed: 0, rejected: none', 0],
  ['INFO payment rejected: card expired', 0],
])('%s holds %i errors', (text, count) => {
  expect(errorLinesOf([{ atMs: 0, text }])).toHaveLength(count);
});
