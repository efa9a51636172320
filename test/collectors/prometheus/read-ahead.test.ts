import { expect, test } from 'vitest';
import { ReadAhead } from '../../../collectors/prometheus/read-ahead.ts';
import { parseQueryResult } from '../../../collectors/prometheus/series.ts';

const steps = { fromMs: 100_000, toMs: 200_000, stepMs: 5_000 };
const everyStep = Array.from({ length: 20 }, (_, step) => 100 + 5 * step);
const answerOf = (series: object) =>
  ({ ok: true, found: parseQueryResult({ result: [{ metric: {}, ...series }] }) ?? [] }) as const;

test.each([
  [Infinity, 2],
  [2, 11],
  [1, 22],
])('answers every step from a server that allows %d at once, in %d requests', async (stepsMax, requests) => {
  const reader = new ReadAhead(steps);
  let sent = 0;
  for (const atS of everyStep) {
    const answer = await reader.answer('up', 1_000 * atS, async (_, { time, start = time, end = time }) => {
      sent += 1;
      const values = everyStep.filter((s) => s >= Number(start) && s <= Number(end)).map((s) => [s, s]);
      return values.length > stepsMax ? { ok: false, why: 'too many', fix: '', isTooLong: true } : answerOf({ values });
    });
    expect(answer).toMatchObject({ found: [{ points: [{ value: atS }] }] });
  }
  expect(sent).toBe(requests);
});

test('gives a window its own samples, and none from later', async () => {
  const answer = await new ReadAhead(steps).answer('up[10s]', 100_000, async (query, { time }) => {
    expect([query, time]).toEqual(['up[45s]', '135']);
    return answerOf({ values: [92, 99, 101].map((s) => [s, s]) });
  });
  expect(answer).toMatchObject({ found: [{ points: [{ value: 92 }, { value: 99 }] }] });
});

test('gives each step its native histogram', async () => {
  const histograms = everyStep.map((s) => [s, { count: s, sum: 1 }]);
  const answer = await new ReadAhead(steps).answer('latency', 105_000, async () => answerOf({ histograms }));
  expect(answer).toMatchObject({ found: [{ histogram: { count: 105 } }] });
});
