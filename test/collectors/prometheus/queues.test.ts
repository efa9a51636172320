import { expect, test } from 'vitest';
import { formatSelector, promqlSelectorsIn } from '../../../collectors/prometheus/promql-selectors.ts';
import { QueueFlow } from '../../../collectors/prometheus/queues/queue-flow.ts';
import { consumedRate } from '../../../collectors/prometheus/queues/queue-sampler.ts';

type Rates = (second: number) => readonly [arriving: number, capacity: number];

/** Runs a first-in, first-out queue, and compares it every 15 s with what is derived from rates over 30 s. */
function compare(ratesAt: Rates, known: readonly string[]) {
  const flow = new QueueFlow();
  const waiting: number[] = [];
  const counts = { enqueued: [0], dequeued: [0] };
  const rows = [];
  for (let second = 1; second <= 600; second += 1) {
    const [arriving, capacity] = ratesAt(second);
    waiting.push(...Array<number>(arriving).fill(second));
    counts.enqueued.push(counts.enqueued.at(-1)! + arriving);
    counts.dequeued.push(counts.dequeued.at(-1)! + waiting.splice(0, capacity).length);
    if (second < 30 || second % 15 !== 0) continue;
    const rate = (key: keyof typeof counts) =>
      known.includes(key) ? { perS: (counts[key].at(-1)! - counts[key].at(-31)!) / 30, overMs: 30_000 } : undefined;
    const derived = flow.next({
      atMs: 1_000 * second,
      depth: waiting.length,
      enqueued: rate('enqueued'),
      dequeued: rate('dequeued'),
    });
    rows.push({ second, derived, ageErrorS: derived['queue.oldest_age']! / 1_000 - (second - (waiting[0] ?? second)) });
  }
  return rows;
}

const stall: Rates = (second) => [2, second > 120 && second <= 300 ? 0 : 4];
const surge: Rates = (second) => [second > 120 && second <= 300 ? 6 : 2, 4];

test.each([['enqueued'], ['dequeued'], ['enqueued', 'dequeued']])(
  'the age is within one poll of the truth, from %s',
  (...known) => {
    for (const { ageErrorS } of [stall, surge].flatMap((rates) => compare(rates, known)))
      expect(Math.abs(ageErrorS)).toBeLessThanOrEqual(16);
  },
);

test.each(['enqueued', 'dequeued'])('both counters follow from %s and the depth', (known) => {
  const counters = (...given: string[]) =>
    compare(stall, given).map(({ derived }) => [
      derived['queue.enqueued']!.toFixed(3),
      derived['queue.dequeued']!.toFixed(3),
    ]);
  expect(counters(known)).toEqual(counters('enqueued', 'dequeued'));
});

test('the depth alone gives no counters, and an upper bound of the age that is exact in a stall', () => {
  const rows = compare(stall, []);
  expect(rows.filter(({ second, ageErrorS }) => ageErrorS < -1 || (second <= 300 && ageErrorS > 1))).toEqual([]);
  expect(rows.at(-1)?.derived).toEqual({ 'queue.depth': 0, 'queue.oldest_age': 0 });
});

test("consumers' tasks count for a queue only if they cannot be another queue's", () => {
  const jobs = { id: 'jobs', depth: 'size{key="celery"}', consumers: ['shop-worker'] };
  const mail = { ...jobs, id: 'mail', depth: 'size{key="mail"}' };
  const done = {
    name: 'work.completed',
    workloadId: 'worker',
    instanceId: 'a',
    value: 2,
    weight: 1,
    overMs: 1,
    queue: undefined,
    isRemote: false,
  } as const;
  expect(consumedRate(jobs, [jobs], [done, { ...done, name: 'work.errors' }])?.perS).toBe(4);
  expect(consumedRate(jobs, [jobs, mail], [done])).toBeUndefined();
  expect(
    consumedRate(
      jobs,
      [jobs, mail],
      ['celery', 'mail'].map((queue) => ({ ...done, queue })),
    )?.perS,
  ).toBe(2);
});

test('selectors are found among functions, keywords, strings and label lists', () => {
  const selectors = promqlSelectorsIn(
    `sum by (job) (rate(a_total{p=~"x}y", q!='z'}[1m30s] offset 5m)) / on(job) group_left job:b or vector(1e3)`,
  );
  expect(selectors.map(formatSelector)).toEqual([`a_total{p=~"x}y",q!='z'}`, 'job:b']);
  expect(selectors.map(({ rangeMs }) => rangeMs)).toEqual([90_000, null]);
});

test.each([
  ['a few standing messages are not old', () => 2, undefined, false],
  ['they are if none is taken', () => 2, { perS: 0, overMs: 30_000 }, true],
  ['a growing queue is, whatever its rates', (scrape: number) => scrape, undefined, true],
  ['and so is a long one that stands', () => 50, undefined, true],
])('%s', (_, depthAt, dequeued, isOld) => {
  const flow = new QueueFlow();
  const agesMs = Array.from(
    { length: 9 },
    (_, scrape) => flow.next({ atMs: 15_000 * scrape, depth: depthAt(scrape), dequeued })['queue.oldest_age']!,
  );
  expect(agesMs.at(-1)! > 60_000).toBe(isOld);
});
