import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { redactRecord } from '../../agent/knowledge/redact.ts';
import type { Collector } from '../../agent/ports.ts';
import { createIntegrationIdPrefixer } from '../../daemon/prefix-ids.ts';
import { sanitizeConditions } from '../../daemon/sanitize-conditions.ts';
import { type IntegrationWrapperOptions, wrapCollector } from '../../daemon/wrap-integration.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { conditionLines } from '../../model/conditions/condition-lines.ts';
import { createControlRecord } from '../../model/record.ts';
import { templated } from '../../model/statement.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';
import { shopWorkload, testCondition } from '../agent/faulty-cluster.ts';

const web = shopWorkload('web');
const shown = (more: Partial<Condition>) =>
  conditionLines(sanitizeConditions([testCondition('broken', web, more)]).conditions[0]!).join('\n');
const fix = (...command: string[]) => ({ text: templated('Patch it'), command });
const change = (path: string, before: string, after: string, count = 1) => ({
  id: 'c',
  object: { kind: 'Deployment', namespace: 'shop', name: 'web' },
  atMs: 0,
  by: null,
  fields: Array(count).fill({ path, before, after }),
  revertible: true,
});

function joined(conditions: readonly unknown[], more: Partial<IntegrationWrapperOptions> = {}) {
  const taken: Condition[] = [];
  const problems: string[] = [];
  const part = { conditions: conditions as Condition[] };
  const inner: Collector = {
    name: 'toy',
    start: (emit) => emit([{ kind: 'inventory', source: 'toy', observedAtMs: 0, part }]),
    stop() {},
    readFacts() {},
  };
  const ports = { clock: { nowMs: () => 0 }, timer: { setAt: () => () => {} } };
  wrapCollector(inner, { name: 'east', ids: null, ...ports, ...more }).start(
    (batch) => taken.push(...batch.flatMap((one) => (one.kind === 'inventory' ? one.part.conditions! : []))),
    (problem) => problems.push(problem),
  );
  return { taken, problems };
}

test('drops and reports an invalid condition, and keeps the others', () => {
  const good = testCondition('broken', web);
  const bad = [
    null,
    { ...good, type: 'Not An Id' },
    { ...good, severity: 0 },
    { ...good, summary: { code: 'each', values: {} } },
    { ...good, change: { ...change('a', '1', '2'), atMs: 1e300 } },
  ];
  expect(joined([...bad, good])).toEqual({ taken: [good], problems: [expect.stringContaining('invalid condition')] });
});

test('the name and the scope of an integration apply to its conditions', () => {
  const door = { kind: 'resource', id: 'Ingress/shop/door' } as const;
  const wiki = { kind: 'workload', id: 'blog/wiki' } as const;
  const limits = { metrics: null, seriesMax: null, aheadMsMax: null, bytesPerMinuteMax: null };
  const { taken } = joined([testCondition('broken', door, { explains: [web, wiki] }), testCondition('broken', wiki)], {
    ids: createIntegrationIdPrefixer('east', ['workload']),
    scope: { ...limits, entities: ['*/shop/*'] },
  });
  expect(taken).toMatchObject([{ entity: { id: 'east/Ingress/shop/door' }, explains: [{ id: 'east/shop/web' }] }]);
});

test('secrets and control characters are removed, and the names of secrets stay', () => {
  const text = shown({
    evidence: [templated('log: {0}', '\u001b[31mlogin failed\u001b[0m\npostgres://app:hunter2@db\u0007')],
    field: { path: 'env[DB].valueFrom.secretKeyRef.name', value: 'bank-link' },
    change: change('env[DB_PASSWORD].value', '"hunter2"', '"hunter3"'),
    fix: fix('kubectl', 'set', 'env', 'deploy/web', 'DB_PASSWORD=hunter2'),
  });
  expect(text).toContain('log: login failed postgres://[secret]@db\\u{7}');
  expect(text).toContain('secretKeyRef.name = bank-link');
  expect(text).not.toMatch(/hunter|kubectl/);
});

test('the journal redacts the values of a templated statement', () => {
  const record = createControlRecord('owned', 0, templated('log: {0}', 'password=hunter2'));
  expect(JSON.stringify(redactRecord(record))).toContain('password=[secret]');
});

test('the fix is whole and within the first 6,000 characters, however long the rest is', () => {
  const long = 'some words '.repeat(10_000);
  const patch = '[{"op":"replace","path":"/spec/template/spec/containers/0/readinessProbe/httpGet/port","value":80}]';
  const text = shown({
    summary: templated('{0}', long),
    field: { path: long, value: long },
    evidence: Array(100).fill(templated('{0}', long)),
    change: change(long, long, long, 100),
    fix: fix('kubectl', 'patch', '-p', patch),
  });
  expect(text.slice(0, 5_500)).toContain(`kubectl patch -p '${patch}'`);
});

test('a shell reads a quoted command back unchanged', () => {
  const args = ['a b', "it's", '$HOME', '`id`', '', '*', '~', '=x', 'a;b', '{"a":[1]}', '--flag=a/b'];
  const read = execFileSync('sh', ['-c', shellQuote(['printf', '%s\\n', ...args])], { encoding: 'utf8' });
  expect(read.split('\n').slice(0, -1)).toEqual(args);
});
