import { expect, test } from 'vitest';
import { readAccessOfScopes } from '../../api/tokens.ts';
import { Investigations } from '../../investigate/investigations.ts';
import type { LlmInvestigator } from '../../investigate/llm-investigator.ts';
import { noAids, readingAids } from '../../investigate/tools/reading-aids.ts';
import { resolveToolScope, runInvestigatorTool } from '../../investigate/tools/run-tool.ts';
import { searchLog } from '../../investigate/tools/search-logs.ts';
import { searchWords } from '../../investigate/tools/search-words.ts';
import type { Inventory } from '../../model/inventory.ts';
import { resolveEntityName } from '../../views/query/names.ts';
import { publicReadAccess, type ReadAccess, readableNamespaces } from '../../views/query/read-access.ts';
import { recordedCaseAgent } from './fixture.ts';

const agent = recordedCaseAgent('sim-memory-leak');

test.each([
  ['inspect', false, 'person', true],
  ['inspect', true, 'model', false],
  ['inspect', 'always', 'model', true],
  ['admin', true, 'person', false],
  ['admin', 'always', 'person', true],
  ['answer', 'always', 'person', false],
  ['logs', 'always', 'model', false],
] as const)('with the scope %s and investigate: %s, a %s may inspect: %s', async (scope, investigate, by, may) => {
  const investigations = new Investigations(agent, { consultant: { access: { investigate } } as LlmInvestigator });
  const { facts } = await investigations.callTool(
    { tool: 'dependencies', entity: 'worker-3' },
    readAccessOfScopes('token:a', [scope]),
    by,
  );
  expect(facts.some(({ text }) => text.includes('consumes-from queue/orders'))).toBe(may);
});

test.each([
  [/^/, null, null],
  [/^/, 'bank', ['bank']],
  [/shop/, null, ['shop']],
  [/shop/, 'bank', []],
  [/web/, null, []],
  [/./, null, ['shop', 'bank']],
])('who may read %s and names %s queries the namespaces %j', (own, namespace, expected) => {
  const inventory = {
    domains: [{}],
    workloads: ['shop/web', 'shop/db', 'bank/db'].map((id) => ({ id })),
  } as unknown as Inventory;
  expect(
    readableNamespaces({ inventory, namespace, reader: { id: 'a', mayRead: (of) => own.test(of?.id ?? '') } }),
  ).toEqual(expected);
});

const search = (texts: readonly string[], word: string) =>
  searchLog(
    { container: 'app', lines: texts.map((text, second) => `${new Date(second * 1_000).toISOString()} ${text}`) },
    [word],
  );

test('a search shows when a line began and ended, and names what it skipped', async () => {
  const log = [...Array(10).fill('INFO stored'), ...Array(4_000).fill('ERROR refused')];
  expect(await search(log, 'stored')).toEqual({
    found: ['1970-01-01T00:00:00Z [app] (10 times, until 1970-01-01T00:00:09Z) INFO stored'],
    gaps: [],
  });
  expect(await search(log, 'refused')).toMatchObject({
    found: [expect.stringMatching(/00:00:10Z.*01:06:49Z/)],
    gaps: { length: 1 },
  });
});

test('a search finds no secret, also within a key of several lines', async () => {
  const key = ['-----BEGIN PRIVATE KEY-----', 'hunter2hunter2', '-----END PRIVATE KEY-----'];
  expect(await search([...Array(249).fill('password=hunter2'), ...key], 'hunter')).toEqual({ found: [], gaps: [] });
});

test('a pod without a controller is one entity', () => {
  const context = agent.queryContext();
  const inventory = {
    ...context.inventory,
    workloads: [{ id: 'calc/pod' }],
    instances: [{ id: 'calc/pod', workloadId: 'calc/pod' }],
  } as unknown as Inventory;
  expect(resolveEntityName({ ...context, inventory }, 'pod')).toEqual([{ kind: 'instance', id: 'calc/pod' }]);
});

test.each(['GET /item/ID STATUS', '{"path":"/item/ID","status":STATUS}'])(
  'a rare status stands apart in %s',
  async (form) => {
    const log = Array.from({ length: 90 }, (_, id) =>
      form.replace('ID', `${id}`).replace('STATUS', id % 30 === 9 ? '503' : '200'),
    );
    const { found } = await search(log, 'item');
    expect(found).toHaveLength(4);
    expect(found.join('\n')).toMatch(/first of 3 similar.*503/);
  },
);

test.each([
  'Refused|timeout',
  '(?i)(refused|timeout)',
  '"refused" OR "timeout"',
  'refused.*timeout',
  'refused, timeout',
])('the search %s has two words', (given) => expect(searchWords(given)).toEqual(['refused', 'timeout']));

test.each([
  [30, 99, 'checksum'],
  [99, 99, 'checksum'],
  [99, 0, ''],
])('a long line keeps its error after %i and before %i words', (before, after, word) => {
  const call = { tool: 'log_search', entity: 'worker-3', search: word } as const;
  const scope = resolveToolScope(agent.queryContext(), { id: 'a', mayRead: () => true, mayInspect: true }, call, true);
  const text = `ERROR ${'context '.repeat(before)}checksum mismatch password=hunter2${' context'.repeat(after)}`;
  const { facts } = runInvestigatorTool('model', call, scope, {
    engineResults: [],
    runbooks: [],
    inspected: { found: [{ id: 'log', text }], gaps: [] },
  });
  expect(facts[0]?.text).toMatch(/^ERROR .*checksum mismatch password=\[secret\]/);
  expect(facts[0]?.text.length).toBeLessThanOrEqual(502);
});

test('a leading model sees the name of a watched address, and waits for a slow engine', async () => {
  const part = { aliases: [{ name: '10.0.0.2', entity: { kind: 'workload', id: 'shop/db' } }] } as const;
  const parts = new Map([['engine', { source: 'engine', observedAtMs: 0, part }]]);
  const aids = readingAids(() => ({ parts, latencyMs: new Map([['engine', 20_000]]) }));
  const look = async () => ({ lines: ['10.0.0.2:5432 refused 10.0.0.21'], findings: [] });
  const { facts } = await new Investigations(agent, { aids, look }).callTool(
    { tool: 'reach', entity: 'worker-3' },
    readAccessOfScopes('token:a', ['inspect']),
  );
  expect(facts[0]?.text).toBe('[shop/db]:5432 refused [ip]');
  expect(aids.timeoutMs(3_000)).toBeGreaterThan(20_000);
});

const inspector = readAccessOfScopes('token:a', ['inspect']);

test('two replicas keep different `instance` labels after redaction', async () => {
  const found = ['1: up{instance="10.0.0.8:9000"}', '0: up{instance="10.0.0.7:9000"}'];
  const inspectors = new Map([['prometheus', { prefix: '', metrics: async () => ({ found, gaps: [] }) }]]);
  const { facts } = await new Investigations(agent, { inspectors }).callTool(
    { tool: 'promql', query: 'up' },
    inspector,
  );
  expect(facts.map(({ text }) => text)).toEqual(['1: up{instance="[ip 2]:9000"}', '0: up{instance="[ip 1]:9000"}']);
});

test('a change stays listed after it was undone, for those who may read it', () => {
  const context = agent.queryContext();
  const change = {
    entity: { kind: 'workload', id: 'worker' },
    object: { kind: 'Service', namespace: null, name: 'worker' },
    atMs: context.nowMs - 120_000,
    by: 'compose',
    verb: 'updated',
    fields: [{ path: 'image', before: 'worker:1', after: 'worker:2' }],
    ended: { how: 'taken-back', atMs: context.nowMs - 60_000 },
  };
  const inventory = { ...context.inventory, recordedChanges: [change] } as unknown as Inventory;
  const textFor = (reader: ReadAccess, isDetailed = true) => {
    const scope = { ...context, inventory, reader, isDetailed, entity: null, incident: null, namespace: null };
    const { facts } = runInvestigatorTool(
      'model',
      { tool: 'changes' },
      { ...scope, search: [], fromMs: 0, aids: noAids },
      { engineResults: [], runbooks: [] },
    );
    return facts.map(({ text }) => text).join();
  };
  expect(textFor(inspector)).toMatch(/undone at [\d:]+; image: worker:1 -> worker:2/);
  expect(textFor(publicReadAccess('viewer')) + textFor(inspector, false)).not.toContain('worker:2');
});
