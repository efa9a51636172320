import { expect, test } from 'vitest';
import { hasCaughtUp, lagOf } from '../../../agent/analyze/activity/lags.ts';
import { type Meter, periodAt, Tally } from '../../../agent/monitor/activity/meter.ts';

const startMs = Date.UTC(2026, 0, 7);
const start = periodAt(startMs);

/** The lines of the leader and of the output in 10 s; null where a log was not read. */
type Period = readonly [led: number, output: number | null];
const times = (length: number, led: number, output: number | null) =>
  Array.from({ length }, (): Period => [led, output]);

function metersOf(periods: readonly Period[]): [output: Meter, leader: Meter] {
  const meterOf = (column: 0 | 1) => {
    const meter = { amount: new Tally(), watchedMs: new Tally() };
    for (const [index, { [column]: count }] of periods.entries()) {
      if (count === null) continue;
      meter.watchedMs.add(startMs + 10_000 * index, 10_000);
      meter.amount.add(startMs + 10_000 * index, count);
    }
    return meter;
  };
  return [meterOf(1), meterOf(0)];
}
const lagIn = (...parts: Period[][]) => lagOf(...metersOf(parts.flat()), start + parts.flat().length);

const steady = times(18, 10, 10);
const lull = times(9, 0, 0);
const pause = [...times(4, 10, 0), ...times(1, 10, 50), ...times(9, 10, 10)];

test('a lag is dated by its onset, and says how much is missing', () => {
  expect(lagIn(steady, times(8, 10, 4))).toMatchObject({
    sinceMs: startMs + 180_000,
    usualPerS: 1,
    missing: 48,
    share: 0.4,
  });
});

test.each([
  ['a third of the output is lost', [steady, times(7, 10, 6.7)]],
  ['the leader was not seen at first', [times(18, 0, 10), steady, times(7, 10, 6)]],
  ['the output stops just after a lull', [times(7, 10, 10), lull, times(3, 10, 0)]],
  ['the output stops in a deep dip', [steady, times(15, 2.2, 0)]],
  ['the output stops after an earlier stall', [steady, pause, times(3, 10, 0)]],
  [
    'an earlier stall and its backlog took half of the time',
    [steady, times(12, 10, 0), times(6, 10, 30), times(3, 10, 0)],
  ],
  ['the output stops for far longer than it usually pauses', [steady, pause, steady, pause, steady, times(10, 10, 0)]],
])('a lag is found if %s', (_, parts) => {
  expect(lagIn(...parts)).not.toBeNull();
});

test.each([
  ['both lines fall together', [steady, times(12, 3, 3)]],
  ['the output keeps its rate in a surge', [steady, times(12, 30, 10)]],
  ['the leader has lost just the requests that made the output', [times(18, 12, 10), times(40, 2, 0)]],
  ['the lines never ran one for one', [times(18, 20, 10), times(12, 20, 0)]],
  ['the output always came in batches', [...Array(5).fill([...times(5, 10, 0), [10, 60]]), times(5, 10, 0)]],
  ['such pauses are usual', [steady, pause, steady, pause, steady, times(4, 10, 0)]],
  ['each job takes a minute, and a lull has just ended', [steady, times(6, 0, 10), lull, times(6, 10, 0)]],
  ['the output has returned after a short pause', [steady, times(2, 10, 0), times(6, 10, 10)]],
  ['the log was not read', [steady, times(12, 10, null)]],
  ['too little was seen before', [times(3, 10, 10), times(12, 10, 0)]],
])('no lag is found if %s', (_, parts) => {
  expect(lagIn(...parts)).toBeNull();
});

test('two unrelated random lines of the same rate hardly ever seem to lag', () => {
  let state = 1;
  const random = () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  const lines = () => Array.from({ length: 100 }, random).filter((one) => one < 0.1).length;
  const periods = Array.from({ length: 2_160 }, (): Period => [lines(), lines()]);
  const lags = periods.filter((_, end) => lagIn(periods.slice(Math.max(0, end - 120), end)));
  expect(lags).toEqual([]);
});

test.each([
  ['matches a load that has fallen', times(10, 4, 4), true],
  ['is back at its rate while the load has doubled', times(10, 20, 10), false],
  ['rests with its leader', lull, false],
])('output that %s has caught up or not', (_, after, expected) => {
  const periods = [...steady, ...times(9, 10, 4), ...after];
  expect(hasCaughtUp(...metersOf(periods), { sinceMs: startMs + 180_000, ratio: 1 }, start + periods.length)).toBe(
    expected,
  );
});
