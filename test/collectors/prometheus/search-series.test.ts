import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { searchSeries } from '../../../collectors/prometheus/search-series.ts';
import type { PrometheusSeries } from '../../../collectors/prometheus/series.ts';
import { seriesDeviations } from '../../../collectors/prometheus/series-deviations.ts';
import { sum } from '../../../model/statistics.ts';

const [stepMs, onset] = [30_000, 55];

function series(name: string, valueAt: (step: number) => number, labels = {}): PrometheusSeries {
  const points = Array.from({ length: 60 }, (_, step) => ({ atMs: step * stepMs, value: valueAt(step) }));
  return {
    labels: { __name__: name, job: 'a', ...labels },
    points: points.filter(({ value }) => !Number.isNaN(value)),
  };
}

const steady = series('requests_total', (step) => 300 * step + (step % 3) * 20);
const deviations = (...all: PrometheusSeries[]) =>
  seriesDeviations([steady, ...all], (onset - 2) * stepMs, 59 * stepMs);

test.each([
  [
    'a counter that stops',
    series('sent', (step) => 60 * Math.min(step, onset)),
    { isRate: true, baseline: 2, value: 0 },
  ],
  [
    'a counter that appears',
    series('failed_total', (step) => (step < onset ? Number.NaN : 30 * (step - onset)), { code: '5' }),
    { series: 'failed_total{code="5"}', baseline: 0, value: 1 },
  ],
  ['a gauge that jumps', series('pool', (step) => (step < onset ? 4 + (step % 3) : 50)), { isRate: false, value: 50 }],
])('%s is abnormal', (_, one, expected) => {
  expect(deviations(one)).toMatchObject([expected]);
});

test.each([
  ['a constant', series('limit', () => 0)],
  ['a small change', series('heap', (step) => (step < onset ? 100 : 110))],
  ['a counter that is reset', series('sent_total', (step) => 60 * (step < 58 ? step : step - 57))],
  ['a rare event that pauses', series('runs_total', (step) => Math.floor(step / 10))],
  ['a spike like earlier ones', series('batch', (step) => (step % 29 === 1 ? 90 : 1))],
  ['a gauge without a baseline', series('young', (step) => (step < 50 ? Number.NaN : step ** 9))],
])('%s is not abnormal', (_, one) => {
  expect(deviations(one)).toEqual([]);
});

test('the most abnormal series comes first, and a second one of its metric after the other metrics', () => {
  const jump = (name: string, to: number, id: string) => series(name, (step) => (step < onset ? 10 : to), { id });
  const found = deviations(jump('a', 20, '1'), jump('b', 30, '1'), jump('b', 90, '2'));
  expect(found.map((one) => one.series)).toEqual(['b{id="2"}', 'a{id="1"}', 'b{id="1"}']);
});

const counting = (perStep: (step: number) => number) => (step: number) =>
  sum(Array.from({ length: step }, (_, earlier) => perStep(earlier)));

test('replicas are added up, so one that was replaced is no deviation', () => {
  const old = series('done_total', (step) => (step < onset ? 300 * step : Number.NaN), { instance: 'a:1' });
  const young = series('done_total', (step) => (step < onset ? Number.NaN : 300 * (step - onset)), { instance: 'b:1' });
  expect(deviations(old, young)).toEqual([]);
});

test('the replica that has stopped is named', () => {
  const busy = series(
    'done_total',
    counting(() => 300),
    { instance: 'a:1' },
  );
  const hung = series(
    'done_total',
    counting((step) => (step < onset ? 300 : 0)),
    { instance: 'b:1' },
  );
  const extremes = [
    { instanceId: 'b:1', value: 0 },
    { instanceId: 'a:1', value: 10 },
  ];
  expect(deviations(busy, hung)).toMatchObject([{ baseline: 20, value: 10, extremes }]);
});

test('a connection that is replaced by another is no deviation', () => {
  const old = series('bytes_total', (step) => (step < onset ? 300 * step : Number.NaN), { channel: '<0.777.0>' });
  const young = series('bytes_total', (step) => (step < onset ? Number.NaN : 300 * (step - onset)), {
    channel: '<0.978.0>',
  });
  expect(deviations(old, young)).toEqual([]);
});

test('the sum of a histogram is shown as its mean', () => {
  const seconds = series(
    'wait_seconds_sum',
    counting((step) => (step < onset ? 30 : 900)),
  );
  const count = series(
    'wait_seconds_count',
    counting(() => 300),
  );
  expect(deviations(seconds, count)).toMatchObject([{ series: 'mean of wait_seconds', baseline: 0.1, value: 3 }]);
});

test('a target that is no longer scraped has no deviations, since nothing is known of it', () => {
  expect(
    seriesDeviations(
      [series('sent_total', (step) => (step < onset ? 60 * step : Number.NaN))],
      50 * stepMs,
      59 * stepMs,
    ),
  ).toEqual([]);
});

test.each([
  ['api:8000', undefined, 'instance="api:8000"'],
  ['web/api:8000', undefined, 'instance="api:8000",job="web"'],
  ['shop/api-0', undefined, 'namespace="shop",pod="api-0",exported_namespace=~"|shop"'],
  ['a"}', undefined, 'name="a\\"}"'],
  ['api:8000', 'web', 'job="web"'],
  [
    'shop/api-0',
    'shop/api',
    'namespace="shop",pod=~"api-([0-9]+|([b-df-hj-np-tv-xz2-9]{5,10}-)?[b-df-hj-np-tv-xz2-9]{5})",exported_namespace=~"|shop"',
  ],
])('the search of %s in the workload %s is one query within `only`', async (instanceId, workloadId, matchers) => {
  const queries: unknown[] = [];
  await using server = createServer(({ url = '' }, response) => {
    queries.push(new URLSearchParams(url.split('?')[1]).get('query')?.replace(/,__name__.*/, ''));
    response.setHeader('connection', 'close');
    response.end(JSON.stringify({ status: 'success', data: { resultType: 'matrix', result: [] } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
  const source = { server: { url, ...access }, only: { cluster: 'eu' } };
  await searchSeries(
    source,
    { instanceId, workloadId, before: { fromMs: 0, toMs: 0 }, toMs: 0 },
    new AbortController().signal,
  );
  expect(queries).toEqual([`{${matchers},cluster="eu"`]);
});
