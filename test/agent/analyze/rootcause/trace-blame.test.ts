import { expect, test } from 'vitest';
import { accusedIn, blameServices } from '../../../../agent/analyze/rootcause/trace-blame.ts';
import { TracedMinutes } from '../../../../agent/monitor/calls/traced-minutes.ts';

interface Trace {
  readonly lostMs?: number;
  readonly stock?: string;
  readonly stockSays?: readonly string[];
  readonly shopSays?: readonly string[];
}

const sinceMs = 600_000;
const minute = (trace: Trace, count = 12): Trace[] => Array(count).fill(trace);

function say(traced: TracedMinutes, spanId: string, text: string, atMs: number): void {
  const severity = text.startsWith('ERROR') ? 'error' : 'info';
  const told = { kind: 'log', source: 'otlp', observedAtMs: atMs, entity: { kind: 'cluster', id: 'test' } } as const;
  traced.hear({ ...told, severity, text, within: { traceId: spanId, spanId } }, atMs);
}

/** gate calls shop, shop calls stock; the last two log in their spans. */
function tell(traced: TracedMinutes, traces: readonly Trace[], atMs: number): void {
  for (const [i, trace] of traces.entries()) {
    const { lostMs = 3, stock = 'stock', stockSays = ['asked', 'found'], shopSays = ['ordered', 'done'] } = trace;
    traced.countHop('gate', 'shop', 3, atMs);
    traced.countHop('shop', stock, lostMs, atMs);
    for (const [service, says] of [
      ['shop', shopSays],
      [stock, stockSays],
    ] as const) {
      for (const text of says) say(traced, service + i, `${text} ${i}`, atMs);
      traced.countWays(service, { id: service + i, name: 'GET' }, atMs);
    }
  }
}

function blamed(usual: readonly Trace[], now: readonly Trace[], cpuOfShop = 0.03): string[] {
  const traced = new TracedMinutes();
  tell(traced, usual, sinceMs - 180_000);
  tell(traced, now, sinceMs + 60_000);
  const cpu = [
    { atMs: 0, ratio: 0.02 },
    { atMs: sinceMs, ratio: cpuOfShop },
  ];
  const accused = accusedIn({ traced, sinceMs, cpuOf: (id) => (id === 'shop' ? cpu : []) });
  return blameServices(accused).map(({ service }) => service);
}
const first = (now: readonly Trace[], cpuOfShop?: number) => blamed(minute({}), now, cpuOfShop)[0];

test('two equal minutes blame nobody', () => {
  expect(blamed(minute({}), minute({}))).toEqual([]);
});

test('time lost on an edge is held against the service that was called', () => {
  expect(first(minute({ lostMs: 2_000 }))).toBe('stock');
});

test('a service that says something new after the same event is blamed', () => {
  expect(first(minute({ stockSays: ['asked', 'ERROR nothing there'] }))).toBe('stock');
});

test('a service that stops halfway is blamed though it says nothing new', () => {
  expect(first(minute({ shopSays: ['ordered'] }))).toBe('shop');
});

test('a caller that only reacts to what its callee does is explained away', () => {
  const broken = minute({ stockSays: ['asked', 'ERROR nothing there'], shopSays: ['ordered', 'ERROR no stock'] });
  expect(first(broken)).toBe('stock');
});

test('a service whose processor is taken is blamed', () => {
  expect(first(minute({}), 0.99)).toBe('shop');
});

test('empty periods blame nobody', () => {
  expect(blamed([], [])).toEqual([]);
  expect(blamed([], minute({}))).toEqual([]);
});

test('a call that was never seen before is held against all others', () => {
  expect(first(minute({ stock: 'depot', lostMs: 2_000 }))).toBe('depot');
  expect(first(minute({ stock: 'depot' }))).toBeUndefined();
});

test('people who ask for other things than before are no defect', () => {
  const mix = (cached: number) => [...minute({ stockSays: ['asked', 'cached'] }, cached), ...minute({}, 100 - cached)];
  expect(blamed(mix(25), mix(70))).toEqual([]);
});

test('a pause that holds up two of three calls blames nobody, one that holds up all does', () => {
  expect(first([{}, { lostMs: 400 }, { lostMs: 400 }])).toBeUndefined();
  expect(first(minute({ lostMs: 400 }, 3))).toBe('stock');
});

test('what was seen only once before is not known well enough to be missed', () => {
  expect(blamed(minute({}, 1), minute({ shopSays: ['ordered'] }))).toEqual([]);
});

test('evidence that is enough among three services is not among three hundred', () => {
  const none = { delay: 0, newWays: 0, shiftedWays: 0, cpu: 0 };
  const among = (length: number) =>
    Array.from({ length }, (_, i) => ({ service: `${i}`, evidence: { ...none, cpu: i === 0 ? 6 : 0 }, delays: [] }));
  expect([3, 300].map((length) => blameServices(among(length), { ...none, cpu: 1 }).length)).toEqual([1, 0]);
});

test('what is kept is bounded and ages out, as do lines whose spans never come', () => {
  const traced = new TracedMinutes();
  for (let i = 0; i < 20_000; i++) say(traced, `orphan${i}`, 'alone', 0);
  tell(traced, minute({}), 0);
  expect(traced.minuteAt(0, 0)!.ways.size).toBe(0);
  traced.age(3_600_000);
  expect(traced.minuteAt(0, 0)).toBeUndefined();
  tell(
    traced,
    Array.from({ length: 2_000 }, (_, i) => ({ stock: `stock${i}` })),
    3_600_000,
  );
  const { hops, ways } = traced.minuteAt(3_600_000, 0)!;
  expect([hops.size, [...hops.values()][0]!.lostMs.length, ways.size]).toEqual([500, 64, 1_000]);
});
