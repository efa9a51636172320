import { expect, test } from 'vitest';
import {
  type CallFlow,
  rankCallFlowSuspects,
  type ServiceMetricWithCallCounts,
} from '../../../../agent/analyze/diagnose/traces/call-flow.ts';
import { RandomStream } from '../../../../sim/twin/kernel/random.ts';

/** Forty baseline rows with slight noise around `level`. */
const baseline = (level: number, calls: number): ServiceMetricWithCallCounts => ({
  value: Array.from({ length: 40 }, (_, i) => level * (1 + 0.01 * Math.sin(i))),
  calls: Array.from({ length: 40 }, () => calls),
});
const now = (level: number, calls: number): ServiceMetricWithCallCounts => ({
  value: Array(5).fill(level),
  calls: Array(5).fill(calls),
});

/** front calls search and pay; search calls table. */
function shop(levels: { front: number; search: number; pay: number; table: number }): CallFlow {
  return {
    calls: new Map([
      ['front', ['search', 'pay']],
      ['search', ['table']],
    ]),
    baseline: new Map([
      ['front', baseline(0.1, 500)],
      ['search', baseline(0.02, 800)],
      ['pay', baseline(0.2, 100)],
      ['table', baseline(0.01, 800)],
    ]),
    now: new Map([
      ['front', now(levels.front, 500)],
      ['search', now(levels.search, 800)],
      ['pay', now(levels.pay, 100)],
      ['table', now(levels.table, 800)],
    ]),
    alerting: 'front',
    worse: 'higher',
  };
}
const names = (flow: CallFlow) => rankCallFlowSuspects(flow).map((suspect) => suspect.node);

test('the deepest callee that explains the degradation is blamed, not its callers', () => {
  expect(names(shop({ front: 0.42, search: 0.22, pay: 0.2, table: 0.21 }))).toEqual(['table']);
});

test('a degraded node with healthy callees is blamed itself', () => {
  expect(names(shop({ front: 0.18, search: 0.02, pay: 0.6, table: 0.01 }))[0]).toBe('pay');
});

test('a node that the alerting node does not call, even indirectly, is never blamed', () => {
  const flow = shop({ front: 0.1, search: 0.02, pay: 0.2, table: 0.9 });
  expect(names({ ...flow, alerting: 'pay' })).toEqual([]);
});

test('no node is blamed when all are at their baseline', () => {
  expect(rankCallFlowSuspects(shop({ front: 0.1, search: 0.02, pay: 0.2, table: 0.01 }))).toEqual([]);
});

test('falling availability counts as degradation only if lower is worse', () => {
  const failing: CallFlow = {
    calls: new Map([['front', ['pay']]]),
    baseline: new Map([
      ['front', baseline(100, 500)],
      ['pay', baseline(100, 100)],
    ]),
    now: new Map([
      ['front', now(94, 500)],
      ['pay', now(70, 100)],
    ]),
    alerting: 'front',
    worse: 'lower',
  };
  expect(names(failing)).toEqual(['pay']);
  expect(names({ ...failing, worse: 'higher' })).toEqual([]);
});

test('sixty services with heavy-tailed noise are rarely blamed, at normal or ninefold traffic', () => {
  const random = new RandomStream('noise');
  const nodes = Array.from({ length: 60 }, (_, i) => `service ${i}`);
  const records = (length: number, calls: number) => {
    const value = () => Array.from({ length }, () => 1 + Math.log(random.next()) ** 2 / Math.sqrt(calls));
    return new Map(nodes.map((node) => [node, { value: value(), calls: Array(length).fill(calls) }]));
  };
  const calls = new Map([['front', nodes]]);
  const falseAlarms = Array.from({ length: 60 }, (_, i) =>
    names({
      calls,
      baseline: records(200, 100),
      now: records(3, i % 2 ? 100 : 900),
      alerting: 'front',
      worse: 'higher',
    }),
  ).filter((blamed) => blamed.length > 0);
  expect(falseAlarms.length).toBeLessThanOrEqual(3);
});

test('missing values, cycles, unknown nodes and short histories give no suspects', () => {
  const gaps: ServiceMetricWithCallCounts = { value: Array(40).fill(Number.NaN), calls: [] };
  const flow: CallFlow = {
    calls: new Map([
      ['a', ['b', 'a', 'ghost']],
      ['b', ['a']],
    ]),
    baseline: new Map([
      ['a', gaps],
      ['b', { value: [1, 1], calls: [1, 1] }],
    ]),
    now: new Map([
      ['a', now(9, 9)],
      ['b', now(9, 9)],
    ]),
    alerting: 'a',
    worse: 'higher',
  };
  expect(rankCallFlowSuspects(flow)).toEqual([]);
  expect(rankCallFlowSuspects({ ...flow, now: new Map(), alerting: 'nobody' })).toEqual([]);
});
