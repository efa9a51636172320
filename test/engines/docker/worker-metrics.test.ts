import { expect, test } from 'vitest';
import { toMetricsEndpoint } from '../../../engines/docker/inventory.ts';
import { parseWorkerMetrics } from '../../../engines/docker/worker-exposition.ts';
import { createWorkerScraper } from '../../../engines/docker/worker-metrics.ts';
import { fakeContainer } from './container.ts';

/** When a container is asked in half an hour of polls, in s. */
async function askedAtS(serves: (atS: number) => boolean, runAt = (_atS: number) => 'first') {
  const asked: number[] = [];
  const scrape = createWorkerScraper(async ({ instanceId }, nowMs) => {
    asked.push(nowMs / 1_000);
    return serves(nowMs / 1_000) ? parseWorkerMetrics(instanceId, 'work_completed_total 1\n', nowMs) : [];
  });
  for (let atS = 0; atS < 1_800; atS += 2) {
    const endpoint = { instanceId: 'web-1', run: runAt(atS), address: 'web.invalid', metricsPort: 8080 };
    await scrape([endpoint], atS * 1_000, new AbortController().signal);
  }
  return asked;
}

test('a container without metrics is asked ever less often, and at once after a restart', async () => {
  expect((await askedAtS(() => false)).length).toBeLessThan(30);
  const restarted = await askedAtS(
    () => false,
    (atS) => (atS < 1_500 ? 'first' : 'second'),
  );
  expect(restarted).toEqual(expect.arrayContaining([1_500, 1_502]));
});

test('a container that starts slowly is found, and is asked in every poll once it has served', async () => {
  const asked = await askedAtS((atS) => atS >= 40 && atS < 60);
  expect(asked.filter((atS) => atS >= 50)).toHaveLength(875);
});

test.each([
  [{}, null],
  [{ 'homeostat.role': 'worker' }, 8080],
  [{ 'homeostat.metrics-port': '9000' }, 9000],
])('a container with the labels %j is asked for metrics at the port %s', (labels, metricsPort) => {
  expect(toMetricsEndpoint(fakeContainer({ labels }), '10.0.0.5')).toMatchObject({ metricsPort });
});

test('with scrapeWorkers off, only a container that names its port is asked', () => {
  const portOf = (labels: Record<string, string>) =>
    toMetricsEndpoint(fakeContainer({ labels }), '10.0.0.5', false).metricsPort;
  expect([portOf({ 'homeostat.role': 'worker' }), portOf({ 'homeostat.metrics-port': '9000' })]).toEqual([null, 9000]);
});
