import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { createDirectScrapeReader } from '../../../collectors/prometheus/scrape-reader.ts';
import { workObservationsOf } from '../../../collectors/prometheus/slis/metric-slis.ts';
import type { WorkObservation } from '../../../model/observation.ts';
import type { MetricSli } from '../../../model/telemetry/metric-sli.ts';

const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
const { signal } = new AbortController();

/** Scrapes one page after the other. */
async function observed(pages: readonly string[], metricSlis: MetricSli[] = []): Promise<WorkObservation[]> {
  let round = 0;
  await using server = createServer((_, response) => response.end(pages[round]?.replaceAll('; ', '\n')));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const scrape = { api: [`http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`] };
  const reader = createDirectScrapeReader({
    scrape,
    access,
    metricSlis,
    clock: { nowMs: () => 1e12 + 15_000 * round },
  });
  const periods: WorkObservation[] = [];
  for (; round < pages.length; round++) {
    const inventory = await reader.readInventory(signal);
    if (!inventory.ok || inventory.found === null) throw new Error('no inventory');
    periods.push(...workObservationsOf(await reader.services.work(inventory.found, signal, [])));
  }
  return periods;
}

/** Each period as `WORKLOAD GOOD/BAD`. */
const counted = async (...given: Parameters<typeof observed>): Promise<string[]> =>
  (await observed(...given)).map(({ workloadId, good, bad }) => `${workloadId} ${good}/${bad}`);

const growing = (page: string) => [page, page.replace(/ (\d+)/g, (_, value) => ` ${2 * value}`)];
const jobs = (good: number) => `jobs_total{status="success"} ${good}`;
const http = (counts: Record<number, number>) =>
  Object.entries(counts)
    .map(([code, count]) => `http_requests_total{code="${code}"} ${count}`)
    .join('; ');

test.each([
  ['a result label', `${jobs(7)}; jobs_total{status="failed"} 2; jobs_total{status="started"} 9`, 'api 7/2'],
  ['a label that has had no bad value', jobs(7), 'api 7/0'],
  [
    'a boolean label of a histogram',
    'render_seconds_count{success="true"} 7; render_seconds_count{success="false"} 2',
    'api 7/2',
  ],
  ['a counter and its histogram, once', `${jobs(7)}; job_duration_seconds_count{status="success"} 7`, 'api 7/0'],
  ['a pair', 'etl_successes 7; etl_failures 2; etl_successes_daily 7; etl_failures_daily 2', 'api 7/2'],
  ['errors beside all requests', 'shop_requests_total 9; shop_request_errors_total 2', 'api 7/2'],
  [
    'refusals at a limit',
    'gw_requests_total 9; gw_request_errors_total 0; gw_requests_limit_reached_total 2',
    'api 7/2',
  ],
  ['429, but no mistake of a client', http({ 200: 7, 429: 2, 404: 5, 401: 1 }), 'api 7/2'],
  ['mostly refused credentials', http({ 200: 1, 403: 8 }), 'api 1/8'],
  ['no health check', `${http({ 500: 2 })}; http_requests_total{code="200",path="/healthz"} 9`, 'api 0/2'],
  ['gRPC', 'grpc_server_handled_total{grpc_code="OK"} 7; grpc_server_handled_total{grpc_code="Unknown"} 2', 'api 7/2'],
  ['an ingress, for its backend', 'nginx_ingress_controller_requests{service="cart",status="502"} 2', 'cart 0/2'],
])('counts %s', async (_, page, expected) => {
  expect(await counted(growing(page))).toEqual([expected]);
});

test.each([
  'jobs_succeeded_total 7',
  'http_requests_total 7',
  'jobs_processed_total 0; jobs_failed_total 2',
  'gw_requests_total 0; gw_request_errors_total 2',
  'messages_acked_total{status="ok"} 7',
  'promhttp_metric_handler_requests_total{code="200"} 7',
  'jobs_count{state="failed"} 7',
  'jobs_total{status="stored"} 7; jobs_total{status="failed"} 1',
])('%s is no SLI', async (page) => {
  expect(await counted(growing(page))).toEqual([]);
});

test('a series that appears, or is reset, counts from 0', async () => {
  const pages = [jobs(900), `${jobs(905)}; jobs_total{status="failed"} 25`, '', jobs(12)];
  expect(await counted(pages)).toEqual(['api 5/25', 'api 12/0']);
});

const failed = (good: number, bad: number) => `${jobs(good)}; jobs_total{status="failed"} ${bad}`;

test.each([
  ['similar totals', [failed(520, 150), failed(530, 155), failed(560, 150), failed(570, 155)], []],
  ['distant totals', [jobs(200), failed(530, 155), jobs(220), failed(550, 155)], []],
  ['a new replica', [jobs(10), failed(530, 155), failed(540, 155), jobs(60), jobs(70)], ['api 10/0']],
])('replicas behind one address do not count their past as work: %s', async (_, pages, expected) => {
  expect(await counted([failed(500, 155), failed(510, 155), ...pages])).toEqual(['api 10/0', ...expected]);
});

test('such an address counts again once one replica is left', async () => {
  const alone = Array.from({ length: 15 }, (_, scrape) => 900 + 10 * scrape);
  expect(await counted([1_000, ...alone].map(jobs))).toEqual(['api 10/0', 'api 10/0']);
});

test('a worker counts on although its backlog is more than its short-lived predecessor did', async () => {
  const pages = [jobs(900), jobs(930), failed(0, 20), failed(0, 50), failed(120, 0), failed(150, 0)];
  expect(await counted(pages)).toEqual(['api 30/0', 'api 0/20', 'api 0/30', 'api 30/0']);
});

test('two restarts in a row both count, and one that begins with a backlog loses only its first scrape', async () => {
  const pages = [jobs(900), jobs(930), failed(0, 20), failed(0, 50), jobs(15), jobs(45)];
  expect(await counted(pages)).toEqual(['api 30/0', 'api 0/20', 'api 0/30', 'api 15/0', 'api 30/0']);
  expect(await counted([900, 930, 200, 400].map(jobs))).toEqual(['api 30/0', 'api 200/0']);
});

test.each([
  [{}, ['api 7/0']],
  [{ label: 'status', good: 'success' }, ['api 7/2']],
  [{ label: 'status', bad: 'success' }, ['api 2/7']],
  [{ failures: 'bounces' }, ['api 7/3']],
])("the owner's %j replaces what is found", async (correction, expected) => {
  const pages = growing(`${jobs(7)}; jobs_total{status="parked"} 2; bounces 3`);
  expect(await counted(pages, [{ workload: 'api', metric: 'jobs_total', ...correction }])).toEqual(expected);
});

test('a workload gets six SLIs, and those that its owner lists come first', async () => {
  const pages = growing(Array.from({ length: 9 }, (_, n) => `step${n}_total{result="ok"} ${n + 1}`).join('; '));
  expect(await counted(pages)).toHaveLength(6);
  expect(await counted(pages, [{ workload: 'api', metric: 'step8_total' }])).toContain('api 9/0');
});

test.each(['route', 'path', 'handler', 'uri'])('requests are also counted by the label %s', async (label) => {
  const series = (path: string, code: number, count: number) =>
    `http_requests_total{${label}="${path}",method="post",code="${code}"} ${count}`;
  const page = [
    series('/cart', 200, 7),
    series('/files/17', 413, 2),
    series('/healthz', 200, 9),
    series('/old', 404, 0),
  ];
  expect((await observed(growing(page.join('; ')))).map(({ routes }) => routes)).toEqual([
    [
      { route: 'POST /cart', status: '200', count: 7 },
      { route: 'POST /files/:id', status: '413', count: 2 },
    ],
  ]);
});

test('a status that the owner counts as good is no failure of its route', async () => {
  const page = 'http_requests_total{route="/a",code="200"} 7; http_requests_total{route="/a",code="404"} 2';
  const [period] = await observed(growing(page), [
    { workload: 'api', metric: 'http_requests_total', label: 'code', bad: '5xx' },
  ]);
  expect(period?.routes).toEqual([{ route: '/a', status: '200', count: 7 }]);
});
