import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BacktestDiagnosis } from '../../agent/analyze/backtest/diagnose.ts';
import { backtestDiagnoseCommand } from '../../cli/commands/backtest/diagnose.ts';
import { createTestIo } from './io-fixture.ts';

let folder: string;
let out: string[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'backtest-diagnose-'));
  out = [];
  writeFileSync(join(folder, 'calls.csv'), 'caller,callee\nfront,cart\nfront,pay\ncart,store\n');
});
afterEach(() => rmSync(folder, { recursive: true }));

function run(text: string, options: Record<string, string> = {}, json = true): Promise<number> {
  writeFileSync(join(folder, 's.csv'), text);
  return backtestDiagnoseCommand(createTestIo(folder, out, json), ['s.csv'], options);
}

const firstResult = () => (JSON.parse(out.join('')) as { results: BacktestDiagnosis[] }).results[0]!;

/** `store` and its callers are slow from row 90 on; `pay` is not. */
const rows = Array.from({ length: 100 }, (_, row) => {
  const slow = row >= 90 ? 200 : 0;
  const ripple = row % 3;
  return {
    at: 1_700_000_000 + 60 * row,
    front: 50 + ripple + slow,
    cart: 30 + ripple + slow,
    store: 10 + ripple + slow,
    pay: 20 + ripple,
  };
});
const wide = [
  'timestamp,front.latency,cart.latency,store.latency,pay.latency',
  ...rows.map(({ at, front, cart, store, pay }) => [at, front, cart, store, pay].join(',')),
].join('\n');
const long = [
  'timestamp,service,metric,value',
  ...rows.flatMap((row) =>
    (['front', 'cart', 'store', 'pay'] as const).map((name) => `${row.at},${name},latency,${row[name]}`),
  ),
].join('\n');

test.each([
  ['wide', wide],
  ['long', long],
])('a %s file with a call graph blames the downstream service, not its callers', async (_what, text) => {
  expect(await run(text, { graph: 'calls.csv', alert: 'front', report: 'out.html' })).toBe(8);
  expect(firstResult().suspects.map(({ service }) => service)).toEqual(['store']);
  expect(firstResult().suspects[0]!.evidence[0]).toMatchObject({
    metric: 'latency',
    usualMedian: 11,
    incidentMedian: 211,
  });
  expect(readFileSync(join(folder, 'out.html'), 'utf8')).toContain('store.latency');
});

test('without a call graph all slow services are suspects, and the result suggests --graph', async () => {
  expect(await run(wide)).toBe(8);
  expect(
    firstResult()
      .suspects.map(({ service }) => service)
      .toSorted(),
  ).toEqual(['cart', 'front', 'store']);
  expect(firstResult().wouldSettle[0]).toContain('--graph');
});

test('prints a table of suspects in text mode', async () => {
  expect(await run(wide, { graph: 'calls.csv' }, false)).toBe(8);
  expect(out.join('')).toMatch(/SUSPECT .*\n *store .*latency/);
});

test('a service that the alerting service does not call is not a suspect', async () => {
  expect(await run(wide, { graph: 'calls.csv', alert: 'pay' })).toBe(0);
  expect(firstResult().abstained).not.toBeNull();
});

test('an abstention lists the closest candidates with zero weight', async () => {
  const values = rows.map(({ at }, row) => [at, 1 + 0.2 * (row % 3) + (row >= 90 ? 0.05 : 0), 1 + 0.2 * (row % 3)]);
  const text = ['timestamp,a.latency,b.latency', ...values.map((row) => row.join(','))].join('\n');
  expect(await run(text)).toBe(0);
  expect(firstResult().suspects).toEqual([]);
  expect(firstResult().weakSuspects.map(({ service, weightNats }) => [service, weightNats])).toEqual([
    ['a', 0],
    ['b', 0],
  ]);
  expect(await run(text, {}, false)).toBe(0);
  expect(out.join('')).toMatch(/abstains: .*\nsuspects, none of them confirmed:\nSUSPECT .*\n *a /);
});

test('one strongly anomalous metric outweighs three quantiles of a weaker one', async () => {
  const values = rows.map(({ at }, row) => {
    const late = 1 + 0.2 * (row % 3) + (row >= 90 ? 3 : 0);
    return [at, late, late, late, row >= 90 ? 50 : (row % 2) * 0.01];
  });
  const text = ['timestamp,a.p90,a.p95,a.p99,b.error_ratio', ...values.map((row) => row.join(','))].join('\n');
  expect(await run(text)).toBe(8);
  const [first, second] = firstResult().suspects;
  expect([first!.service, second!.service]).toEqual(['b', 'a']);
  const nats = second!.evidence.map(({ harmShareRatio, timesUsual }) => harmShareRatio * Math.log(timesUsual));
  expect(nats.reduce((sum, each) => sum + each)).toBeGreaterThan(first!.weightNats);
});

test.each([['91'], ['1700005400'], ['2023-11-14T23:43:20Z']])('an incident that starts at %s is found', async (at) => {
  expect(await run(wide, { graph: 'calls.csv', at })).toBe(8);
  expect(firstResult().incidentRows).toEqual([90, 99]);
});

const column = (value: (row: number) => string) =>
  ['timestamp,a.latency,b.latency', ...rows.map(({ at }, row) => `${at},${value(row)},${value(row)}`)].join('\n');

test.each([
  ['constant', column(() => '5')],
  ['huge', column(() => '1e308')],
  ['mostly missing', column((row) => (row === 50 ? '1' : 'NaN'))],
  ['of one row', 'timestamp,a.latency\n1,1\n'],
  ['out of range in time', 'timestamp,a.latency\n1e300,1\n'],
])('abstains on a file that is %s and says what would settle it', async (_what, text) => {
  expect(await run(text)).toBe(0);
  expect(firstResult().suspects).toEqual([]);
  expect(firstResult().abstained).not.toBeNull();
  expect(firstResult().wouldSettle).not.toEqual([]);
});

test.each([
  ['empty', ''],
  ['a header alone', 'timestamp,a.latency\n'],
  ['without services', 'time,value\n1,2\n'],
  ['without numbers', 'timestamp,a.latency\n1,x\n'],
  ['without times', 'timestamp,service,metric,value\nsoon,a,latency,1\n'],
])('refuses a file that is %s', async (_what, text) => {
  await expect(run(text)).rejects.toMatchObject({ exitCode: 2 });
});

test.each([
  ['an alert of nobody', { alert: 'nobody', graph: 'calls.csv' }],
  ['an alert without a graph, which would change nothing', { alert: 'front' }],
  ['a start after the end', { at: '2033-01-01T00:00:00Z' }],
  ['a start that is no time', { at: 'soon' }],
  ['a graph without calls', { graph: 's.csv' }],
])('refuses %s', async (_what, options: Record<string, string>) => {
  await expect(run(options.graph === 's.csv' ? 'alone\n' : wide, options)).rejects.toMatchObject({ exitCode: 2 });
});
