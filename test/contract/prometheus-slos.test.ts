import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { SloEventHistory } from '../../agent/monitor/slo-events.ts';
import { withRateWindow } from '../../collectors/prometheus/rate-window.ts';
import { withSloEvents } from '../../collectors/prometheus/slo-events.ts';
import { compileSlo, sloSchema } from '../../config/slo.ts';
import { isValidObservation } from '../../daemon/validate-observations.ts';
import { isEventSlo } from '../../model/telemetry/slo.ts';
import { dayMs } from '../../model/time.ts';
import { canRun } from '../servers/availability.ts';
import { type ServerProcess, startPrometheus } from '../servers/prometheus.ts';
import { systemClock, systemTimer } from './docker-cluster.ts';
import { watchCollector } from './watch-collector.ts';

const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
const pastS = 4 * 3_600;

/** A counter over the last 4 h and the next 10 min, by seconds from now. */
function counter(series: string, everyS: number, rateAt: (second: number) => number): string[] {
  const nowS = Math.floor(Date.now() / 1_000);
  let value = 0;
  return Array.from({ length: (pastS + 600) / everyS }, (_, scrape) => {
    const second = scrape * everyS - pastS;
    value += everyS * rateAt(second);
    return `${series} ${value} ${nowS + second}`;
  });
}

describe.runIf(canRun('prometheus'))('SLO events from a real Prometheus', () => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-slos-'));
  let server: ServerProcess;

  beforeAll(async () => {
    const isOut = (second: number) => (second > -9_000 && second <= -8_400) || (second > -180 && second <= -60);
    const lines = [
      ...counter('requests_total{status="200"}', 15, (second) => (isOut(second) ? 0 : 2)),
      ...counter('requests_total{status="500"}', 15, (second) => (isOut(second) ? 2 : 0)),
      ...counter('rare_total', 60, () => 1),
    ];
    writeFileSync(join(folder, 'past'), `${lines.join('\n')}\n# EOF\n`);
    execFileSync('promtool', ['tsdb', 'create-blocks-from', 'openmetrics', 'past', 'data'], { cwd: folder });
    server = await startPrometheus(folder, {});
  }, 60_000);
  afterAll(() => server.kill().then(() => rmSync(folder, { recursive: true })));

  function poll(errors: string, total = 'sum(rate(requests_total[5m]))') {
    const written = { id: 'ok', entity: { kind: 'workload', id: 'api' }, objective: '99%', window: '30d' };
    const slos = [compileSlo(sloSchema.parse({ ...written, errors, total }))].filter(isEventSlo);
    const source = { server: { url: `http://${server.address}`, ...access }, only: {} };
    const collector = withSloEvents(
      { name: 'prometheus', start() {}, stop() {}, readFacts() {} },
      { source, slos, clock: systemClock, timer: systemTimer },
    );
    onTestFinished(() => collector.stop());
    return watchCollector(collector, null);
  }

  async function historyOf(errors: string, total?: string): Promise<SloEventHistory> {
    const { observations, problems, until } = poll(errors, total);
    const reports = () => observations.filter(isValidObservation).filter((report) => report.kind === 'slo');
    await until(() => problems.length > 0 || reports().some(({ isComplete }) => isComplete));
    expect(problems).toEqual([]);
    const history = new SloEventHistory();
    for (const report of reports()) history.add(report);
    return history;
  }

  test('the backfill counts past errors, and a repair shows before the written rate window has passed', async () => {
    const history = await historyOf('sum(rate(requests_total{status=~"5.."}[5m]))');
    const { errors, total } = history.over(30 * dayMs);
    expect(errors / 1_440).toBeCloseTo(1, 1);
    expect(total / (2 * pastS)).toBeCloseTo(1, 1);
    expect(history.newest(10)).toMatchObject({ errors: 0, total: expect.closeTo(60) });
  });

  test('a series that is scraped once a minute still counts', async () => {
    expect((await historyOf('rate(rare_total[5m])')).newest(10).ratio).toBeCloseTo(0.5);
  });

  test('empty errors are 0, and an empty total is no data', async () => {
    const absent = 'sum(rate(requests_total{status="503"}[1m]))';
    expect((await historyOf(absent)).newest(10)).toMatchObject({ errors: 0, total: expect.closeTo(60) });
    expect((await historyOf(absent, absent)).counts).toEqual([]);
  });

  test('a query that fails is reported, and does not count as no errors', async () => {
    const { observations, problems, until } = poll('sum(');
    await until(() => problems.length === 2);
    expect([observations, problems[0]]).toEqual([[], expect.stringMatching(/^SLO ok: .*parse error/)]);
  });
});

test.each(['irate(x[5m])', 'rate(x[5m] offset 1h)', 'rate(x[5m:1m])', 'x{path="rate(y[5m])"}', 'job:errors:rate5m'])(
  'the window of %s is left as written',
  (query) => expect(withRateWindow(query, 30_000)).toBe(query),
);
