import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor, type MonitorOptions } from '../../../../agent/monitor/monitor.ts';
import { ingestAccessLogs } from '../../../../agent/monitor/slis/ingest-access-logs.ts';
import { containerLog } from '../../../../engines/docker/log-lines.ts';
import type { LogLine, TrustLevel } from '../../../../model/observation.ts';
import { testCluster } from '../../guard/fixture.ts';

const answer = (status: number, path = '/cart', agent = 'Firefox') =>
  `10.0.0.9 - - [now] "GET ${path} HTTP/1.1" ${status} 157 "http://shop/health" "${agent}"`;

function watch(options: Partial<MonitorOptions> = {}) {
  const monitor = createMonitor({ clusterId: 'shop', ...options });
  const source = 'docker';
  ingestObservations(monitor, 0, [{ kind: 'inventory', source, observedAtMs: 0, part: testCluster() }]);
  const all = { fromMs: 0, toMs: Infinity };
  return {
    monitor,
    log(nowMs: number, texts: string[], more: Partial<LogLine> = {}, trust: TrustLevel = 'engine') {
      const entity = { kind: 'instance', id: 'worker-1' } as const;
      const line = { kind: 'log', source, observedAtMs: nowMs, entity, severity: 'unknown', ...more } as const;
      ingestObservations(
        monitor,
        nowMs,
        texts.map((text) => ({ ...line, text })),
        trust,
      );
      ingestAccessLogs(monitor, nowMs);
    },
    periods: () => monitor.work.periods('worker:access-log', all),
    count: () => monitor.work.count('worker:access-log', all),
  };
}

function countOf(texts: string[], options: Partial<MonitorOptions> = {}) {
  const { log, count } = watch(options);
  log(1_000, texts);
  log(7_000, []);
  return count();
}

it('counts within seconds, as weak evidence of one instance, and reports silence only while the engine answers', () => {
  const { monitor, log, periods } = watch();
  log(
    1_000,
    [200, 302, 404, 429, 499, 502].map((status) => answer(status)),
  );
  for (const nowMs of [7_000, 12_000, 60_000]) log(nowMs, []);
  expect(monitor.work.list()).toMatchObject([{ source: 'access-log', isTrusted: false }]);
  expect(periods()).toMatchObject([
    { toMs: 5_000, good: 2, bad: 3, instanceId: 'worker-1' },
    { toMs: 10_000, good: 0, bad: 0 },
  ]);
});

it('counts a followed line that comes late', () => {
  const { log, count } = watch();
  for (const nowMs of [1_000, 7_000, 12_000]) log(nowMs, [answer(500)], { observedAtMs: 1_000 });
  expect(count().bad).toBe(3);
});

it('counts a sampled line once, and reports no silence between tails', () => {
  const { log, periods } = watch();
  for (const nowMs of [2_000, 12_000]) log(nowMs, [answer(500), answer(200)], { observedAtMs: 1_000, isSampled: true });
  expect(periods()).toMatchObject([{ good: 1, bad: 1 }]);
});

it('takes no check for work, and lets no client pass its failure off as one', () => {
  const checks = [
    answer(200, '/metrics'),
    answer(500, '/readyz'),
    answer(200, '/', 'kube-probe/1.31'),
    answer(503, '/', 'kube-probe/1.31'),
  ];
  expect(countOf([...checks, answer(500, '/cart?/health'), answer(500, '/cart', 'kube-probe/1')])).toEqual({
    good: 0,
    bad: 2,
  });
});

it('pairs the lines of Rails', () => {
  const started = ['[a] Started GET "/up" for ::1', '[b] Started POST "/cart" for ::1'];
  const completed = ['[a] Completed 200 OK in 1ms', '[b] Completed 500 Internal Server Error in 9ms'];
  expect(countOf([...started, ...completed])).toEqual({ good: 0, bad: 1 });
});

it('counts a request once if it is logged in two formats', () => {
  expect(countOf([answer(200), 'path=/cart status=200'])).toEqual({ good: 1, bad: 0 });
});

it('keeps pushed lines apart', () => {
  const { monitor, log } = watch();
  log(1_000, [answer(200)], { source: 'otlp' }, 'pushed');
  log(7_000, []);
  expect(monitor.work.list().map(({ id }) => id)).toEqual(['worker:access-log:pushed']);
});

it('leaves out as many lines as the agent sent probes, in a format without user agents', () => {
  const sliSettings = { disabled: [], probed: [{ workload: 'worker', path: '/cart', everyMs: 2_500 }] };
  const lines = [answer(200), ...Array(5).fill('10.0.0.9 - "GET /cart HTTP/1.1" 500')];
  expect(countOf(lines, { sliSettings })).toEqual({ good: 1, bad: 3 });
});

it('counts nothing once the owner has switched it off', () => {
  const sliSettings = { disabled: [{ workload: 'worker', name: 'access-log' }], probed: [] };
  expect(countOf([answer(500)], { sliSettings })).toEqual({ good: 0, bad: 0 });
});

const samples: Record<string, Record<'good' | 'check' | 'bad', string[]>> = JSON.parse(
  readFileSync(new URL('../../../fixtures/sli-samples/logs.json', import.meta.url), 'utf8'),
);

/** Counts lines as Docker hands them over, with its limits on their length and rate. */
function countFromDocker(texts: readonly string[]) {
  const reader = containerLog('worker-1', '');
  for (const text of texts) reader.append(`1970-01-01T00:00:01.000000000Z ${text}`, 1_000);
  const { monitor, log, count } = watch();
  ingestObservations(monitor, 1_000, reader.take());
  log(7_000, []);
  return count();
}

const times = (count: number, lines: readonly string[]): string[] => Array(count).fill(lines).flat();

it.each(Object.entries(samples))('counts the requests in the log of %s', (_, { good, check, bad }) => {
  expect(countFromDocker([...times(6, good), ...times(10, check), ...times(4, bad)])).toEqual({ good: 6, bad: 4 });
});

it.each([2_100, 1_000_000])('reads a status after a URL of %i characters', (length) => {
  const url = `/cart?q=${'a'.repeat(length)}`;
  expect(countFromDocker([answer(200), answer(500, url)])).toEqual({ good: 1, bad: 1 });
  const json = (status: number) => JSON.stringify({ req: { method: 'GET', url }, res: { statusCode: status } });
  expect(countFromDocker([json(200), json(500)])).toEqual({ good: 1, bad: 1 });
});

it('counts the requests of a burst whose lines are left out', () => {
  expect(countFromDocker([...times(900, [answer(200)]), ...times(600, [answer(500)])])).toEqual({
    good: 900,
    bad: 600,
  });
});

it('takes no failure rate from fields that have only ever shown failures', () => {
  const { log, count } = watch();
  const failure = 'method=GET path=/cart status=500';
  log(1_000, [failure, failure]);
  log(7_000, []);
  expect(count()).toEqual({ good: 0, bad: 0 });
  log(8_000, ['method=GET path=/cart status=200', failure]);
  // A new replica that only fails adds to an SLI that has shown a success.
  log(12_000, [failure], { entity: { kind: 'instance', id: 'worker-2' } });
  log(17_000, []);
  expect(count()).toEqual({ good: 1, bad: 2 });
});

it("counts the outbound requests of a gateway, which has added its peer's address", () => {
  const line = (forwardedFor: string) =>
    `[2027-01-03T07:00:00.120Z] "GET /cart HTTP/1.1" 503 UH no_healthy_upstream - "-" 0 19 0 - "${forwardedFor}" "Firefox" "id" "shop" "-" outbound|80||web - 10.1.0.7:8080 10.1.0.9:52000 - -`;
  expect(countOf([line('10.1.0.9'), line('-'), line('192.0.2.1')])).toEqual({ good: 0, bad: 1 });
});
