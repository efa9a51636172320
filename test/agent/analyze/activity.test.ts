import { describe, expect, test } from 'vitest';
import { baselineOf, stopOf } from '../../../agent/analyze/activity/stops.ts';
import { type Meter, measure, periodAt, Tally } from '../../../agent/monitor/activity/meter.ts';
import { WorkloadActivity } from '../../../agent/monitor/activity/workload-activity.ts';
import { lineKindOf, lineTemplateOf } from '../../../model/logs/output-lines.ts';

const startMs = Date.UTC(2026, 0, 7);
const start = periodAt(startMs);

/** One count for each 10 s; null where the log was not read. */
function meterOf(counts: readonly (number | null)[]): Meter {
  const meter = { amount: new Tally(), watchedMs: new Tally() };
  for (const [index, count] of counts.entries()) {
    if (count === null) continue;
    meter.watchedMs.spread(startMs + 10_000 * index, startMs + 10_000 * (index + 1), 1);
    meter.amount.add(startMs + 10_000 * index + 5_000, count);
  }
  return meter;
}
const times = (length: number, count: number | null) => Array.from({ length }, () => count);
const stopIn = (...parts: (number | null)[][]) => stopOf(meterOf(parts.flat()), start + parts.flat().length, []);

describe('a stop', () => {
  test('is dated by the last line', () => {
    expect(stopIn(times(12, 10), times(3, 0))).toEqual({ sinceMs: startMs + 115_000, usualPerS: 1 });
  });

  test('may leave a trickle', () => {
    expect(stopIn(times(12, 20), times(6, 1))).toEqual({ sinceMs: startMs + 120_000, usualPerS: 2 });
  });

  test.each([
    ['the output has only halved', [times(12, 20), times(12, 10)]],
    ['too few lines were due', [times(30, 1), times(10, 0)]],
    ['the output was only a short burst', [times(20, 0), times(4, 50), times(10, 0)]],
    ['the lines came in a few bursts', [[40, 0, 0, 5, 0, 0, 0, 40, 9], times(12, 0)]],
    ['such pauses are usual', [times(6, 10), times(6, 0), times(6, 10), times(8, 0)]],
    ['the log was not read', [times(12, 10), times(12, null)]],
  ])('is not found if %s', (_, parts) => {
    expect(stopIn(...parts)).toBeNull();
  });
});

test('an outage is no part of a baseline', () => {
  const meter = meterOf([...times(6, 10), ...times(18, 0), ...times(6, 10)]);
  const outage = { fromMs: startMs + 60_000, toMs: startMs + 240_000 };
  expect(baselineOf(meter, start + 30, [outage])).toEqual({ perS: 1, longestPause: 0, emptyShare: 0 });
});

test('a meter goes on after the clock was set back', () => {
  const meter = meterOf(times(3, 10));
  const earlierMs = startMs - 7_200_000;
  meter.watchedMs.spread(earlierMs, earlierMs + 10_000, 1);
  meter.amount.add(earlierMs, 5);
  expect(measure(meter, periodAt(earlierMs), periodAt(earlierMs) + 1).perS).toBe(0.5);
});

test.each([
  ['10.0.0.1 - - [07/Jan/2026:12:00:00 +0000] "POST /api/v1/orders/17 HTTP/1.1" 201 5', 'write'],
  ['10.0.0.1 - - [07/Jan/2026:12:00:00 +0000] "GET /orders HTTP/1.1" 200 5', 'read'],
  ['10.0.0.1 - - [07/Jan/2026:12:00:00 +0000] "POST /orders HTTP/1.1" 503 5', 'error'],
  ['10.0.0.1 - - [07/Jan/2026:12:00:00 +0000] "GET /healthz HTTP/1.1" 200 5', 'routine'],
  ['10.0.0.1 - - [07/Jan/2026:12:00:00 +0000] "GET / HTTP/1.1" 200 5 "-" "kube-probe/1.31"', 'routine'],
  ['{"level":"info","msg":"label printed","parcel":17}', 'progress'],
  ['INFO shipping order 17', 'progress'],
  ['INFO enqueued job 17', 'handover'],
  ['DEBUG Sent heartbeat to prevent worker timeout', 'routine'],
  ['INFO fetched 0 messages', 'routine'],
  ['INFO GET-355 - Connection from client lost before response was sent', 'abandoned'],
  ['ERROR job 17 was lost', 'error'],
])('%s is of the kind %s', (line, kind) => {
  expect(lineTemplateOf(line).kind ?? lineKindOf(line)).toBe(kind);
});

test('lines that differ only in their values have one template', () => {
  const lines = [
    'Mon 12:00:01 mailed ann@example.com as 3f9a-bc',
    'Tue 09:10:11 mailed bob@mail.example.org as ab-77e1',
  ];
  expect(new Set(lines.map((line) => lineTemplateOf(line).key)).size).toBe(1);
});

test('a flood of new templates neither grows the table nor pushes out a steady line', () => {
  const activity = new WorkloadActivity();
  const wordOf = (n: number) =>
    [...n.toString(26)].map((digit) => String.fromCharCode(97 + Number.parseInt(digit, 26))).join('');
  for (let n = 0; n < 3; n += 1) activity.addLine('worker-1', `job ${n} done`, startMs);
  for (let n = 0; n < 3_000; n += 1) activity.addLine('worker-1', `hello x${wordOf(Math.floor(n / 3))}`, startMs + n);
  expect(activity.templates.size).toBe(16);
  expect(activity.templates.has('job done')).toBe(true);
});
