import { expect, test } from 'vitest';
import { surveyedSlisOf } from '../../../collectors/prometheus/slis/survey.ts';
import { metricSlisIn, slisSchema } from '../../../config/sli.ts';
import { sumWork } from '../../../model/telemetry/sli.ts';
import { sliWarningTexts } from '../../../views/work/text.ts';
import { scrapeSlis } from './scrape-slis.ts';

const linesOf = (text: string) => text.replaceAll('; ', '\n');
const growing = (text: string) => [text, text.replace(/ (\d+)(?=;|$)/g, (_, value) => ` ${2 * value}`)];

async function slisIn(responses: Record<string, string[]>, declared: object[] = []) {
  const texts = Object.fromEntries(Object.entries(responses).map(([job, own]) => [job, own.map(linesOf)]));
  const reports = await scrapeSlis(texts, metricSlisIn(slisSchema.parse(declared)));
  return reports.map(({ workloadId: id, instanceId, measure, periods }) => ({
    id,
    instanceId,
    ...measure,
    ...sumWork(periods),
  }));
}

test('each workload has its own pair of counters', async () => {
  const slis = await slisIn({
    mail: growing('tasks_completed_total 6; tasks_failed_total 4'),
    pdf: growing('tasks_processed_total 10; task_errors_total 3'),
  });
  expect(slis).toMatchObject([
    { id: 'mail', good: 6, bad: 4 },
    { id: 'pdf', good: 7, bad: 3 },
  ]);
});

test('a declared counter of failures without series is zero, and counts from its first failure', async () => {
  const page = (good: number) => `# TYPE jobs_failed_total counter; jobs_success_total{queue="a"} ${good}`;
  expect(await slisIn({ mail: [page(5), page(9)] })).toMatchObject([{ good: 4, bad: 0 }]);
  const failing = `${page(9)}; jobs_failed_total{queue="a"} 3`;
  expect(await slisIn({ mail: [page(5), page(9), failing] })).toMatchObject([{ good: 0, bad: 3 }]);
});

test('a label that only says success takes its failures from a counter that appears later', async () => {
  const page = (good: number) => `job_processing_seconds_count{state="success"} ${good}`;
  const failing = `${page(12)}; job_exception_seconds_count 5`;
  expect(await slisIn({ mail: [page(5), page(9), failing] })).toMatchObject([{ good: 3, bad: 5 }]);
});

test('failures count while no job succeeds, once the workload has shown a success', async () => {
  const page = (all: number, bad: number) => `jobs_processed_total ${all}; jobs_failed_total ${bad}`;
  expect(await slisIn({ mail: [page(0, 2), page(0, 4)] })).toEqual([]);
  expect(await slisIn({ mail: [page(50, 0), page(0, 2), page(0, 4)] })).toMatchObject([{ good: 0, bad: 2 }]);
});

test.each([
  ['counts only successes once its failures outgrow it', '50/0 52/9 54/18 56/27 60/36', { good: 4, bad: 9 }],
  ['still does so after a restart', '50/0 52/9 54/18 56/27 1/1 5/10', { good: 4, bad: 9 }],
  ['counts only successes if single failures add up', '50/0 50/1 50/2 50/3 54/4', { good: 4, bad: 1 }],
  ['includes failures that are counted a moment earlier', '50/0 55/9 64/18 73/27 82/36', { good: 0, bad: 9 }],
])('a counter named processed %s', async (_, totals, last) => {
  const pages = totals.split(' ').map((pair) => pair.replace(/(.+)\//, 'jobs_processed_total $1; jobs_failed_total '));
  expect(await slisIn({ mail: pages })).toMatchObject([last]);
});

test('a gauge of one workload does not disqualify the counter of another', async () => {
  const page = (type: string) =>
    growing(`# TYPE jobs_completed_total ${type}; jobs_completed_total 6; jobs_failed_total 4`);
  expect(await slisIn({ exporter: page('gauge'), mail: page('counter') })).toMatchObject([{ id: 'mail' }]);
});

test.each([
  ['a result that is not understood grows', 'mail_jobs_total{status="parked"} 4'],
  ['a similar counter of errors grows', 'mail_job_render_errors_total 4'],
])('an SLI confirms no repair while %s', async (_, more) => {
  const good = 'mail_jobs_total{status="ok"} 6';
  const pages = growing(`${good}; ${more}`);
  expect(await slisIn({ mail: pages })).toMatchObject([{ good: 6, bad: 0, cannotConfirm: true }]);
  const [steady] = await slisIn({ mail: growing(good).map((page) => `${page}; ${more}`) });
  expect(steady).toMatchObject({ good: 6 });
  expect(steady).not.toHaveProperty('cannotConfirm');
});

test('a survey leaves out a counter that has never counted', async () => {
  const page = linesOf(
    'http_requests_total{code="200"} 0; jobs_completed_total 0; jobs_failed_total 0; runs_total{result="ok"} 3',
  );
  const surveyed = surveyedSlisOf(await scrapeSlis({ api: [page] }), 1e12);
  expect(surveyed.map(({ measure }) => measure.name)).toEqual(['runs_total']);
});

const declared = async (patterns: object, [good, bad] = ['ok', 'failed']) => {
  const pages = growing(`mail_total{result="${good}"} 10; mail_total{result="${bad}"} 90`);
  const [sli] = await slisIn({ mail: pages }, [
    { workload: 'mail', metric: 'mail_total', label: 'result', ...patterns },
  ]);
  return { ...sli, warnings: sliWarningTexts(sli ? [sli] : []) };
};

test.each([['failed, lost'], ['Failed'], [['failed', 'lost']]])('reads `bad: %j` as it is meant', async (bad) => {
  expect(await declared({ bad })).toMatchObject({ good: 10, bad: 90, warnings: [] });
});

test.each([['5xx'], [[500, 503]]])('reads the statuses in `bad: %j`', async (bad) => {
  expect(await declared({ bad }, ['200', '500'])).toMatchObject({ good: 10, bad: 90, warnings: [] });
});

test('warns of a pattern that calls failures good, and confirms no repair with it', async () => {
  expect(await declared({ bad: 'faild' })).toMatchObject({
    good: 100,
    cannotConfirm: true,
    warnings: [
      'Warning about mail: result=failed is counted as good work, but usually means a failure. Add it to `bad` under `slis`.',
    ],
  });
});

test('warns of a pattern that matches nothing, unless it waits for a usual failure', async () => {
  const healthy: [string, string] = ['ok', 'done'];
  expect((await declared({ bad: 'faild' }, healthy)).warnings).toEqual([expect.stringContaining('`bad`')]);
  expect((await declared({ good: 'sucess' }, healthy)).warnings).toEqual([expect.stringContaining('`good`')]);
  expect((await declared({ bad: 'failed|lost' }, healthy)).warnings).toEqual([]);
});

test("Hubble's requests count for their destination, once", async () => {
  const row = (reporter: string, status: number, count: number) =>
    `hubble_http_requests_total{reporter="${reporter}",status="${status}",destination_namespace="shop",destination_workload="cart"} ${count}`;
  const page = [row('server', 200, 6), row('server', 503, 4), row('client', 200, 6)].join('; ');
  expect(await slisIn({ cilium: growing(page) })).toMatchObject([{ id: 'shop/cart', good: 6, bad: 4 }]);
});

test("Coroot's inbound requests count for their container's workload, and its outbound ones for none", async () => {
  const page = [
    'container_http_inbound_requests_total{container_id="/k8s/shop/cart-7d9c5b6f4d-x2x7k/app",status="200"} 6',
    'container_http_inbound_requests_total{container_id="/k8s/shop/cart-7d9c5b6f4d-x2x7k/app",status="grpc:UNAVAILABLE"} 4',
    'container_http_inbound_requests_total{container_id="/docker/shop-web-1",status="200"} 3',
    'container_http_requests_total{container_id="/docker/shop-web-1",status="200"} 50',
  ].join('; ');
  expect(await slisIn({ coroot: growing(page) })).toMatchObject([
    { id: 'shop/cart', good: 6, bad: 4, cannotConfirm: true },
    { id: 'shop-web', instanceId: 'shop-web-1', good: 3, bad: 0 },
  ]);
});

test("a program's own service name does not move its work", async () => {
  const page = growing(
    'http_server_request_duration_seconds_count{http_response_status_code="200",service_name="cart"} 6',
  );
  expect((await slisIn({ api: page, beyla: page })).map(({ id }) => id)).toEqual(['api', 'cart']);
});

test('requests without a route confirm a repair if none of them has the method of a health check', async () => {
  const page = (method: string) => growing(`http_requests_total{code="200",method="${method}"} 6`);
  const slis = await slisIn({ orders: page('post'), shop: page('get') });
  expect(slis.map(({ cannotConfirm }) => cannotConfirm)).toEqual([undefined, true]);
});
