import { expect, test } from 'vitest';
import { ProfileSampler } from '../../../collectors/prometheus/profiles/sampler.ts';
import type { SeriesRead } from '../../../collectors/prometheus/profiles/series-reads.ts';
import {
  type PrometheusLabels,
  type PrometheusSeries,
  parseQueryResult,
} from '../../../collectors/prometheus/series.ts';
import { buildPrometheusSnapshot } from '../../../collectors/prometheus/snapshot.ts';

/** Three scrape targets of one job. */
const scrapes = ['a:80', 'b:80', 'c:80'].map((instance) => ({ labels: { job: 'api', instance }, atMs: 0, value: 1 }));
const seen = buildPrometheusSnapshot(new Map([['up', scrapes]]));

/**
 * A classic histogram of one instance: the request rate in each cumulative bucket, and the rate of the duration sum.
 */
function classic(instance: string, upTo: Readonly<Record<string, number>>, sum: number): PrometheusSeries[] {
  const row = (labels: PrometheusLabels, value: number): PrometheusSeries => {
    return { labels: { job: 'api', instance, ...labels }, points: [{ atMs: 60_000, value }] };
  };
  return [
    ...Object.entries(upTo).map(([le, value]) => row({ part: '_bucket', le }, value)),
    row({ part: '_sum' }, sum),
    row({ part: '_count' }, upTo['+Inf']!),
  ];
}

/** Computes latency samples over a 100 s window, so that one request per second is 100 requests. */
async function latencySamples(answers: Readonly<Record<string, readonly PrometheusSeries[]>>) {
  const rows = Object.entries(answers).flatMap(([name, series]) =>
    series.map(({ labels, points, histogram }) => {
      return {
        name: name + (labels.part ?? ''),
        labels,
        histogram,
        value: histogram?.count ?? points[0]!.value,
        overMs: 100_000,
      };
    }),
  );
  const read = async ({ metric }: SeriesRead) => rows.filter(({ name }) => name === metric);
  const series = { atMs: 0, scrapes, names: rows.map(({ name }) => name), read };
  const { samples } = await new ProfileSampler({}).sample(series, seen);
  return samples
    .filter(({ name }) => name.startsWith('work.'))
    .map(({ entity, name, attributes, value }) => [
      `${entity.kind}/${entity.id}`,
      attributes?.quantile ?? name,
      Number(value.toFixed(3)),
    ]);
}

const seconds = 'http_request_duration_seconds';

test('workload quantiles come from the buckets of all instances, and each instance gets its own mean', async () => {
  const series = [
    ...classic('a:80', { '0.1': 5, '0.2': 10, '+Inf': 10 }, 1),
    ...classic('b:80', { '0.1': 5, '0.2': 9, '+Inf': 10 }, 3),
  ];
  expect(await latencySamples({ [seconds]: series })).toEqual([
    ['instance/a:80', 'work.duration', 100],
    ['instance/b:80', 'work.duration', 300],
    ['workload/api', '0.5', 100],
    ['workload/api', '0.95', 200],
    // The slowest requests fall in the +Inf bucket, so the highest finite bound is reported.
    ['workload/api', '0.99', 200],
  ]);
});

test('reads a native histogram, and a classic one in milliseconds', async () => {
  const answer = {
    result: [
      {
        metric: { job: 'api', instance: 'c:80' },
        histogram: [60, { count: '10', sum: '2', buckets: [[0, '0.1', '0.2', '5'], [0, '0.2', '0.4', '5']] }], // biome-ignore format: as it comes
      },
    ],
  };
  expect(await latencySamples({ http_request_duration_seconds: parseQueryResult(answer)! })).toEqual([
    ['instance/c:80', 'work.duration', 200],
    ['workload/api', '0.5', 200],
    ['workload/api', '0.95', 380],
    ['workload/api', '0.99', 396],
  ]);
  const old = classic('a:80', { '100': 10, '+Inf': 10 }, 500);
  expect((await latencySamples({ http_server_duration_milliseconds: old }))[0]).toEqual([
    'instance/a:80',
    'work.duration',
    50,
  ]);
});

test('reports no latency for too few requests or for an unknown instance', async () => {
  expect(await latencySamples({ [seconds]: classic('a:80', { '+Inf': 0.1 }, 9) })).toEqual([]);
  expect(await latencySamples({ [seconds]: classic('z:80', { '1': 10, '+Inf': 10 }, 9) })).toEqual([]);
});
