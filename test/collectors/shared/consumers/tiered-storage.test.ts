import { expect, test } from 'vitest';
import { reportsOf, typesIn } from './log-model.ts';

test.each([
  [20_000, true, true],
  [20_000, false, true],
  [900_000, true, false],
])('a tiered log of %i records, whose local start is known (%s), is about to expire: %s', (records, isKnown, warns) => {
  const moment = (second: number) => {
    const end = 1e6 + 10 * second;
    const topic = {
      sizesBytes: Array(4).fill(100 * 1_000),
      localStarts: isKnown ? Array(4).fill(end - 1_000) : undefined,
      retention: { ms: Infinity, bytes: 100 * records, deletes: true, compacts: false, isTiered: true },
    };
    return { end: () => end, start: end - records, topic, ...(second > 0 && { members: [], committed: () => 1e6 }) };
  };
  expect(typesIn(reportsOf(moment, 240, moment)).includes('records-expiring')).toBe(warns);
});
