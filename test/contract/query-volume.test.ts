import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { serveTrace, startS } from '../../bench/prediction/serve-trace.ts';
import { encodeSeries, type Labels } from '../../bench/prediction/trace.ts';
import { lacksExporterOf, refreshMetricCatalog } from '../../collectors/prometheus/catalog.ts';
import { pollIntervalMsFor } from '../../collectors/prometheus/poll-interval.ts';
import { createPrometheusServerReader } from '../../collectors/prometheus/server-reader.ts';
import { checkQueryVolume } from '../../collectors/prometheus/volume.ts';
import type { MetricSample } from '../../model/observation.ts';
import { canRun } from '../servers/availability.ts';

const [stepS, steps, errorStep] = [30, 14, 11];
const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
const histogram = 'http_request_duration_seconds';
const { signal } = new AbortController();

const series = (name: string, labels: Labels, valueAt: (step: number) => number) =>
  encodeSeries(
    name,
    labels,
    1,
    Array.from({ length: steps }, (_, step) => valueAt(step)),
  );

/** A pod whose requests all fall into the first of its buckets. */
function pod(job: string, workload: string, index: number, bounds: readonly string[]) {
  const own = { namespace: 'shop', pod: `${workload}-${index}` };
  const target = { ...own, job, instance: `${own.pod}:80` };
  const requests = (step: number) => 300 * step;
  return [
    series('up', target, () => 1),
    series('kube_pod_info', { ...own, created_by_kind: 'StatefulSet', created_by_name: workload }, () => 1),
    series(`${histogram}_count`, { ...target, code: '200' }, requests),
    ...[...bounds, '+Inf'].map((le) => series(`${histogram}_bucket`, { ...target, le }, requests)),
  ].flat();
}

const manyBounds = Array.from({ length: 20 }, (_, index) => String(index + 1));
const all = [
  ...Array.from({ length: 10 }, (_, index) => pod('api', 'api', index, manyBounds)),
  pod('shared', 'fast', 0, ['1', '2']),
  pod('shared', 'slow', 0, ['1', '2']).filter(({ labels }) => labels.le !== '1'),
  pod('rolling', 'rolling', 0, ['1', '8']),
  pod('rolling', 'rolling', 1, ['1']),
  pod('rolling', 'rolling', 2, ['2']),
  pod('twins', 'left', 0, ['1']),
  pod('twins', 'right', 0, ['1']),
  series(
    `${histogram}_count`,
    { namespace: 'shop', pod: 'api-0', job: 'api', instance: 'api-0:80', code: '500' },
    (step) => (step < errorStep ? Number.NaN : 300),
  ),
].flat();

test.each([
  [[30_000, 60_000], 30_000],
  [[60_000], 30_000],
  [[5_000, 30_000], 15_000],
  [[30_000, undefined], 15_000],
])('scrape intervals of %j are polled every %d ms', (intervalsMs, pollMs) => {
  expect(pollIntervalMsFor(intervalsMs)).toBe(pollMs);
});

describe.runIf(canRun('prometheus'))('polling a server that scrapes every 30 s', () => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-volume-'));
  const polls = new Map<number, { samples: readonly MetricSample[]; series: number; intervalMs: number | undefined }>();
  let server: Awaited<ReturnType<typeof serveTrace>>;
  let step = 0;
  const clock = { nowMs: () => 1_000 * (startS + step * stepS + 1) };
  const live = () => ({ server: { url: server.url, ...access }, only: {} });
  const traced = () => ({ ...live(), past: { clock, track() {} } });
  const valueAt = (at: number, id: string, name: string, quantile?: string) =>
    polls
      .get(at)
      ?.samples.find(
        (sample) =>
          sample.entity.id === `shop/${id}` && sample.name === name && sample.attributes?.quantile === quantile,
      )?.value;

  beforeAll(async () => {
    server = await serveTrace({ step: stepS, series: all, cases: [] }, folder);
    let returned = 0;
    const reader = createPrometheusServerReader({ ...traced(), onAnswer: (count) => (returned += count) });
    for (step = 7; step <= errorStep; step += 1) {
      const inventory = await reader.readInventory(signal);
      if (!inventory.ok || inventory.found === null) throw new Error('no inventory');
      returned = 0;
      const { samples } = await reader.services.current(inventory.found, signal);
      polls.set(step, { samples, series: returned, intervalMs: reader.pollIntervalMs?.() });
    }
  });
  afterAll(async () => {
    await server?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  test('buckets are summed on the server, and totals are not read while the series stay the same', () => {
    const [pods, buckets] = [17, 21 + 5 + 7 + 4];
    const mixedJobs = 2;
    // Each pod has its rate, and its `up` when the scrape intervals are measured.
    expect(polls.get(10)?.series).toBeLessThanOrEqual(1 + 2 * pods + buckets + mixedJobs);
    expect(polls.get(10)?.intervalMs).toBe(30_000);
  });

  test.each([
    ['api', 990],
    ['fast', 990],
    ['slow', 1_980],
    ['left', 990],
    ['right', 990],
    ['rolling', 1_940],
  ])('%s keeps its own p99', (id, ms) => {
    expect(valueAt(10, id, 'work.latency', '0.99')).toBeCloseTo(ms);
  });

  test('the first sample of an error counter counts at once', () => {
    expect(valueAt(errorStep - 1, 'api', 'call.failures')).toBe(0);
    expect(valueAt(errorStep, 'api', 'call.failures')).toBeGreaterThan(0);
  });

  test('only the metrics of absent exporters are skipped', async () => {
    const source = live();
    await refreshMetricCatalog(source, signal);
    expect(lacksExporterOf(source, 'kafka_consumergroup_lag')).toBe(true);
    expect(lacksExporterOf(source, 'kube_pod_container_status_waiting_reason')).toBe(false);
  });

  test('doctor shows the volume', async () => {
    expect(await checkQueryVolume(traced(), undefined, signal)).toMatchObject([
      {
        result: 'ok',
        says: expect.stringMatching(/[1-9]\d* queries and [1-9]\d* series a minute, polling every 30 s/),
      },
    ]);
  });
});
