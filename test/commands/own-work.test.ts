import { expect, test } from 'vitest';
import { dependencyOutageSince } from '../../agent/analyze/health/dependencies.ts';
import { coresOfProbesIn } from '../../agent/monitor/command-results.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import type { Signal } from '../../model/signal.ts';
import { statement } from '../../model/statement.ts';
import { instance, logged, type Seen, Shop, workload } from '../agent/plan/brief/shop.ts';

const probeRun = ({ nowMs }: Shop, work: 'jobs' | 'requests', tookMs = 1_000): Seen => ({
  ...{ kind: 'command', list: 'probes', name: 'job', purpose: 'a job', entity: workload('api'), instanceId: 'api-1' },
  ...{ startedAtMs: nowMs - tookMs, result: 'passed', lines: [], cpuMs: 600, probe: { work, nextWithinMs: 35_000 } },
});

test.each([
  ['jobs', 0],
  ['requests', 1],
] as const)('after a probe of %s, %d of one finished job is counted as the users’', (work, good) => {
  const shop = new Shop().run(20, (now) => [probeRun(now, work), now.jobs('worker-1', 1)]);
  expect(shop.monitor.work.steps('worker:jobs_total', shop.nowMs).at(-1)?.good).toBe(good);
});

test.each([
  ['finished job homeostat-probe', false],
  ['finished job invoice', true],
])('the log line "%s" is a sign of work: %s', (text, isWork) => {
  expect(new Shop().see(logged('worker-1', text)).monitor.activity.loggedAtMs.has('instance/worker-1')).toBe(isWork);
});

test.each([
  [12_000, 'api-1', 0.05],
  [1_000, 'api-1', 0],
  [12_000, 'db-1', 0],
])('a probe that runs for %d ms in api-1 accounts in %s for %d cores', (tookMs, id, cores) => {
  const shop = new Shop();
  expect(coresOfProbesIn(shop.see(probeRun(shop, 'jobs', tookMs)).monitor, id, shop.nowMs)).toBe(cores);
});

test.each([
  ['past-finished', false],
  ['peers-finish', true],
] as const)('a dependency that finishes nothing, judged by %s, has failed: %s', (code, hasFailed) => {
  const { monitor, nowMs } = new Shop();
  const explanation = statement('finishes-nothing', { forMs: 60_000, due: statement(code, { items: 20 }) });
  const signal = {
    kind: 'hung',
    severity: 'critical',
    entity: instance('db-1'),
    sinceMs: nowMs,
    explanation,
  } as Signal;
  const knowledge = { signals: new Map([['hung', signal]]), clearedSignals: new Map() };
  const scope = { monitor, nowMs, topology: topologyOf(monitor.inventory!) };
  expect(dependencyOutageSince(scope, knowledge as never, ['worker'], nowMs - 1) !== null).toBe(hasFailed);
});
