import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { seededRandom } from '../../../bench/random.ts';
import { checkScrapeTargets } from '../../../collectors/prometheus/check.ts';
import { parsePrometheusExposition } from '../../../collectors/prometheus/exposition.ts';
import { sampleSeriesKey } from '../../../collectors/prometheus/poll-samples.ts';
import { metricMappingRules, sourceMetricNamesOfRule } from '../../../collectors/prometheus/rules.ts';
import { seriesToSamples } from '../../../collectors/prometheus/samples.ts';
import { ScrapeParser } from '../../../collectors/prometheus/scrape/scrape-parser.ts';
import { ScrapedMetrics } from '../../../collectors/prometheus/scrape/scraped-metrics.ts';
import { SeriesChangeDetector } from '../../../collectors/prometheus/scrape/series-change-detector.ts';
import { createDirectScrapeReader } from '../../../collectors/prometheus/scrape-reader.ts';
import type { SeriesEntityLookups } from '../../../collectors/prometheus/series-entities.ts';

const targetLabels = { job: 'job', instance: 'host:1' };
const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
const noNames: SeriesEntityLookups = { hosts: new Map(), shared: new Set(), pods: new Map() };
const readerOf = (leftBytes = 2 ** 30) =>
  new ScrapeParser({ wanted: (name) => name !== 'unwanted', targetLabels, budget: { leftBytes } });

function read(reader: ScrapeParser, text: string, nowMs: number, chunkBytes = 65_536) {
  const bytes = Buffer.from(text);
  reader.begin();
  for (let at = 0; at < bytes.length; at += chunkBytes) reader.write(bytes.subarray(at, at + chunkBytes));
  reader.commit(nowMs, 1);
  return [...reader.byName.values()].flat();
}

const inOrder = (items: readonly unknown[]) => items.map((item) => JSON.stringify(item)).sort();

test('the byte parser matches the text parser for any line order, series churn and chunk size', () => {
  const random = seededRandom(1);
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)]!;
  const labels = [
    '',
    '{a="1"}',
    ' {a="2"}',
    '{a="1",b="한 } \\" \\\\"}',
    '{a="1"',
    ...[3, 4, 33].map((n) => `{a="${n}"}`),
  ];
  const keys = ['up', 'up_total', 'u', 'unwanted', '# up', '9up'].flatMap((name) => labels.map((one) => name + one));
  const values = () => [
    '0',
    '-0',
    '17',
    '1.5e+09',
    '2.5e-07',
    '1e3',
    '.5',
    'NaN',
    '+Inf',
    'x',
    '9007199254740993',
    '1.7e+300',
  ];
  const reader = readerOf();
  for (let round = 1; round <= 300; round += 1) {
    const lines = keys
      .filter(() => random() < 0.8)
      .map((key) => {
        const value = pick([...values(), String(1e4 * random()), (-1e9 * random()).toExponential(8)]);
        return `${key}${pick([' ', ' ', '\t', '  '])}${value}${pick(['', ' 1700000000123', ' # {a="1"} 3', '\r'])}`;
      });
    if (round % 3 === 0) lines.sort(() => random() - 0.5);
    const text = lines.join('\n');
    const expected = parsePrometheusExposition(text, {
      isOpenMetrics: false,
      wanted: (name) => name !== 'unwanted',
      most: 1e3,
    });
    expect(
      inOrder(read(reader, text, round, pick([1, 7, 64, 1e5])).map((one) => [one.labels, one.value(), one.atMs()])),
    ).toEqual(inOrder(expected.map((one) => [{ ...one.labels, ...targetLabels }, one.value, one.atMs ?? round])));
  }
});

test('for every rule, the newest samples are those of the general mapping', () => {
  const random = seededRandom(2);
  const reader = readerOf();
  const pages = new ScrapedMetrics([reader]);
  const metrics = new Set<string>();
  const linesOf = (name: string, round: number) =>
    [0, 1, 2, 3, 4, 5].flatMap((n) => {
      // Two entities with two series each, plus duplicates. Series come and go, and their timestamps sometimes differ.
      if (random() < (n < 4 ? 0.1 : 0.9)) return [];
      const thing = `name="c${n % 2}",topic="t${n % 2}",consumergroup="g${n % 2}",mountpoint="/v${n % 2}"`;
      const id = `id="/docker/${String(n < 4 ? n % 2 : n).repeat(64)}"`;
      const atMs = 15_000 * round - (random() < 0.05 ? 15_000 : 0);
      if (name.includes('_spec_') && n % 4 > 1) return [];
      return `${name}{${id},${thing},cpu="${n >> 1}"} ${round % 20 === 0 ? 1 : 9 * round + random()} ${atMs}\n`;
    });
  for (let round = 2; round < 80; round += 1) {
    const text = metricMappingRules.flatMap(sourceMetricNamesOfRule).flatMap((name) => linesOf(name, round));
    const series = read(reader, text.join(''), 0);
    const host = { entity: { kind: 'node', id: 'named' }, attributes: {} } as const;
    const names = {
      ...noNames,
      shared: new Set(round % 10 < 3 ? ['c0'] : []),
      hosts: new Map(round % 14 < 4 ? [['host:1', host]] : []),
      cpuLimits: new Map([['c1', 3]]),
    };
    for (const rule of metricMappingRules) {
      const all = seriesToSamples(
        series.filter(({ name }) => sourceMetricNamesOfRule(rule).includes(name)),
        names,
      );
      const newest = new Map(all.map((one) => [sampleSeriesKey(one), one]));
      expect(new Map(pages.newest(rule, names).map((one) => [sampleSeriesKey(one), one]))).toEqual(newest);
      if (newest.size > 0) metrics.add(rule.metric);
    }
  }
  expect(metrics).toEqual(new Set(metricMappingRules.map(({ metric }) => metric)));
});

test('reports a sample once, and prefers the first of two rules for the same metric', () => {
  const reader = readerOf();
  const pages = new ScrapedMetrics([reader]);
  const unreported = (text: string) => {
    read(reader, text, 0);
    return pages.unreported(metricMappingRules, noNames).map(({ value }) => value);
  };
  const container = 'container_memory_working_set_bytes{name="host:1"} 5 1000\n';
  expect(unreported(`${container}process_resident_memory_bytes 7 1000`)).toEqual([5]);
  expect(unreported(`${container}process_resident_memory_bytes 8 2000`)).toEqual([]);
  expect(unreported('process_resident_memory_bytes 9 3000')).toEqual([9]);
});

test('detects a change when a series appears, disappears or changes a relevant value', () => {
  const [reader, watch] = [readerOf(), new SeriesChangeDetector((name) => name === 'counted')];
  const texts = ['a 1\ncounted 1', 'a 1\ncounted 2', 'a 2\ncounted 2', 'a 2\ncounted 3', 'b 2\ncounted 3', 'b 2'];
  expect(texts.map((text, i) => watch.hasChanged([read(reader, text, i)]))).toEqual([
    true,
    false,
    true,
    false,
    true,
    true,
  ]);
});

test('an aborted scrape keeps the series of the previous one', () => {
  const reader = readerOf();
  const [up] = read(reader, 'up 1\n', 10);
  reader.begin();
  reader.write(Buffer.from('up 2\nnew 3\nhal'));
  reader.abandon();
  expect([...reader.byName.keys(), up!.points]).toEqual(['up', [{ atMs: 10, value: 1 }]]);
  expect(read(reader, 'up 4\n', 20).map(({ points }) => points.map(({ value }) => value))).toEqual([[1, 4]]);
});

test.each([100, 65_536, 1e6])('skips only an overlong line, in chunks of %i bytes', (chunkBytes) => {
  const text = `a 1\nb{l="${'x'.repeat(200_000)}"} 2\nc ${'1'.repeat(20_000)}\nd 4`;
  expect(read(readerOf(), text, 1, chunkBytes).map(({ name }) => name)).toEqual(['a', 'd']);
});

test('reports series beyond the memory budget, and other targets keep their series', async () => {
  const line = (n: number) => `kafka_consumergroup_lag{consumergroup="g${n}",x="${'x'.repeat(8_000)}"} 1\n`;
  let floodLines = 1_000;
  const server = createServer(({ url }, response) => {
    const numbers = url === '/flood' ? Array.from({ length: floodLines }, (_, n) => n) : [-1];
    response.end(numbers.map(line).join(''));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const at = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const poll = async (collector: ReturnType<typeof createDirectScrapeReader>) => {
    const seen = await collector.readInventory(new AbortController().signal);
    return {
      queues: seen.ok ? seen.found!.part.queues!.map(({ id }) => id) : [],
      leftOut: collector.partialFailures!(),
    };
  };
  const source = { scrape: { flood: [`${at}/flood`], calm: [`${at}/calm`] }, access, clock: { nowMs: () => 1 } };
  const small = createDirectScrapeReader({ ...source, memoryBytes: 2 ** 20 });
  const { queues, leftOut } = await poll(small);
  expect(queues).toContain('g-1');
  expect(leftOut).toMatchObject([{ why: expect.stringContaining(`${1_001 - queues.length} series are left out`) }]);
  expect(await poll(createDirectScrapeReader(source))).toMatchObject({ queues: { length: 1_001 }, leftOut: [] });
  floodLines = 10;
  expect(await poll(small)).toMatchObject({ queues: { length: 11 }, leftOut: [] });
});

test.each([
  ['jobs_processed_total', 'ok'],
  ['moon_phase', 'WARN'],
])('the check of an endpoint with only %s is %s', async (name, result) => {
  const server = createServer((_, response) => response.end(`${name} 1\n`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const scrape = { worker: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`] };
  expect(await checkScrapeTargets({ scrape, access }, new AbortController().signal)).toMatchObject([{ result }]);
});
