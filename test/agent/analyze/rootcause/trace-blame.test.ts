import { expect, test } from 'vitest';
import { collectServiceEvidence, rankSuspectServices } from '../../../../agent/analyze/diagnose/traces/trace-blame.ts';
import { TraceAggregatesByMinute } from '../../../../agent/monitor/calls/traced-minutes.ts';

interface Trace {
  readonly lostMs?: number;
  readonly stock?: string;
  readonly stockSays?: readonly string[];
  readonly shopSays?: readonly string[];
}

const sinceMs = 600_000;
const minute = (trace: Trace, count = 12): Trace[] => Array(count).fill(trace);

function logInSpan(traced: TraceAggregatesByMinute, spanId: string, text: string, atMs: number): void {
  const severity = text.startsWith('ERROR') ? 'error' : 'info';
  const origin = { kind: 'log', source: 'otlp', observedAtMs: atMs, entity: { kind: 'cluster', id: 'test' } } as const;
  traced.addLine({ ...origin, severity, text, within: { traceId: spanId, spanId } }, atMs);
}

/** gate calls shop, shop calls stock; the last two log in their spans. */
function addTraces(traced: TraceAggregatesByMinute, traces: readonly Trace[], atMs: number): void {
  for (const [i, trace] of traces.entries()) {
    const { lostMs = 3, stock = 'stock', stockSays = ['asked', 'found'], shopSays = ['ordered', 'done'] } = trace;
    traced.countHop('gate', 'shop', 3, atMs);
    traced.countHop('shop', stock, lostMs, atMs);
    for (const [service, lines] of [
      ['shop', shopSays],
      [stock, stockSays],
    ] as const) {
      for (const text of lines) logInSpan(traced, service + i, `${text} ${i}`, atMs);
      traced.countTransitions(service, { id: service + i, name: 'GET' }, atMs);
    }
  }
}

function blamed(baseline: readonly Trace[], now: readonly Trace[], cpuOfShop = 0.03): string[] {
  const traced = new TraceAggregatesByMinute();
  addTraces(traced, baseline, sinceMs - 180_000);
  addTraces(traced, now, sinceMs + 60_000);
  const cpu = [
    { atMs: 0, ratio: 0.02 },
    { atMs: sinceMs, ratio: cpuOfShop },
  ];
  const accused = collectServiceEvidence({ traced, sinceMs, cpuOf: (id) => (id === 'shop' ? cpu : []) });
  return rankSuspectServices(accused).map(({ service }) => service);
}
const first = (now: readonly Trace[], cpuOfShop?: number) => blamed(minute({}), now, cpuOfShop)[0];

test('two identical minutes blame no service', () => {
  expect(blamed(minute({}), minute({}))).toEqual([]);
});

test('latency on an edge is attributed to the callee', () => {
  expect(first(minute({ lostMs: 2_000 }))).toBe('stock');
});

test('a service that logs a new line after the same event is blamed', () => {
  expect(first(minute({ stockSays: ['asked', 'ERROR nothing there'] }))).toBe('stock');
});

test('a service that stops halfway is blamed although it logs nothing new', () => {
  expect(first(minute({ shopSays: ['ordered'] }))).toBe('shop');
});

test("a caller that only reacts to its callee's error is not ranked first", () => {
  const broken = minute({ stockSays: ['asked', 'ERROR nothing there'], shopSays: ['ordered', 'ERROR no stock'] });
  expect(first(broken)).toBe('stock');
});

test('a service with saturated CPU is blamed', () => {
  expect(first(minute({}), 0.99)).toBe('shop');
});

test('empty periods blame no service', () => {
  expect(blamed([], [])).toEqual([]);
  expect(blamed([], minute({}))).toEqual([]);
});

test('a call with no baseline is compared with all other calls', () => {
  expect(first(minute({ stock: 'depot', lostMs: 2_000 }))).toBe('depot');
  expect(first(minute({ stock: 'depot' }))).toBeUndefined();
});

test('a change in the request mix blames no service', () => {
  const mix = (cached: number) => [...minute({ stockSays: ['asked', 'cached'] }, cached), ...minute({}, 100 - cached)];
  expect(blamed(mix(25), mix(70))).toEqual([]);
});

test('a pause that delays two of three calls blames no service, but one that delays all calls does', () => {
  expect(first([{}, { lostMs: 400 }, { lostMs: 400 }])).toBeUndefined();
  expect(first(minute({ lostMs: 400 }, 3))).toBe('stock');
});

test('a log sequence seen only once before is not reported as missing', () => {
  expect(blamed(minute({}, 1), minute({ shopSays: ['ordered'] }))).toEqual([]);
});

test('evidence that suffices among three services does not suffice among three hundred', () => {
  const none = { delay: 0, newWays: 0, shiftedWays: 0, cpu: 0 };
  const among = (length: number) =>
    Array.from({ length }, (_, i) => ({ service: `${i}`, evidence: { ...none, cpu: i === 0 ? 6 : 0 }, delays: [] }));
  expect([3, 300].map((length) => rankSuspectServices(among(length), { ...none, cpu: 1 }).length)).toEqual([1, 0]);
});

test('retained trace data is bounded and expires, as do log lines whose spans never arrive', () => {
  const traced = new TraceAggregatesByMinute();
  for (let i = 0; i < 20_000; i++) logInSpan(traced, `orphan${i}`, 'alone', 0);
  addTraces(traced, minute({}), 0);
  expect(traced.minuteAt(0, 0)!.ways.size).toBe(0);
  traced.age(3_600_000);
  expect(traced.minuteAt(0, 0)).toBeUndefined();
  addTraces(
    traced,
    Array.from({ length: 2_000 }, (_, i) => ({ stock: `stock${i}` })),
    3_600_000,
  );
  const { hops, ways } = traced.minuteAt(3_600_000, 0)!;
  expect([hops.size, [...hops.values()][0]!.lostMs.length, ways.size]).toEqual([500, 64, 1_000]);
});
