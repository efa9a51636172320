import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Integration } from '../../agent/integration.ts';
import { checkMeasuredWork } from '../../cli/commands/doctor/check-work.ts';
import { initCommand } from '../../cli/commands/init/init.ts';
import { consentOf } from '../../cli/commands/init/offer-probes.ts';
import { prometheusIntegration } from '../../collectors/prometheus/integration.ts';
import { parseConfig } from '../../config/config.ts';
import { containerHistory } from '../../engines/docker/history.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { toDockerInventory } from '../../engines/docker/inventory.ts';
import { composeContainer } from '../engines/docker/container.ts';
import { createCliTestBench } from './fixture.ts';
import { createTestIo } from './io-fixture.ts';

const metrics =
  '# TYPE http_requests_total counter\nhttp_requests_total{status="200"} 7\nhttp_requests_total{status="500"} 1\n';

/** A project of one service, whose published port leads to a real server with these pages. */
async function shopWith(
  pages: Record<string, string>,
  { command = 'app', port = 80, logged = 3, status = 'running', path = '/orders', check = 'true' } = {},
) {
  const requested: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requested.push(url);
    response.writeHead(url in pages ? 200 : 404).end(pages[url]);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const PortBindings = { [`${port}/tcp`]: [{ HostPort: String((server.address() as AddressInfo).port) }] };
  const settings = { Cmd: [command], Healthcheck: { Test: ['CMD-SHELL', check] } };
  const containers = [composeContainer('web', { status, config: settings, hostConfig: { PortBindings } })];
  const info = { name: 'host', cpuCores: 1, memoryBytes: 1e9, labels: {}, upSinceMs: null };
  const inventory = toDockerInventory({ info, containers }, containerHistory());
  const line = {
    kind: 'log',
    source: 'docker',
    entity: { kind: 'instance', id: 'shop-web-1' },
    observedAtMs: Infinity,
  };
  const logs = Array(logged).fill({ ...line, text: `10.0.0.9 - "GET ${path} HTTP/1.1" 200 1 "-" "Firefox"` });
  const scan = async () => ({ conditions: [], notes: [], inventory, logs });
  const kinds: Integration[] = [
    { ...dockerIntegration, findLocal: async () => ({ stacks: [] }), scan },
    prometheusIntegration,
  ];
  const bench = createCliTestBench(kinds);
  onTestFinished(() => {
    server.close().closeAllConnections();
    return bench.remove();
  });
  function config(edit = (text: string) => text) {
    const parsed = parseConfig(edit(readFileSync(join(bench.folder, 'out/homeostat.yaml'), 'utf8')), 'homeostat.yaml', {
      kinds,
    });
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    return parsed.config;
  }
  const io = { ...createTestIo(bench.folder, [], false), integrations: kinds };
  return {
    io,
    config,
    requested,
    init: (flags = '') => bench.run(`init out --compose shop --no-input ${flags}`.trim()),
  };
}

const accessLog = { workload: 'web', name: 'access-log' };
const probe = { workload: 'web', probe: { port: 80, path: '/orders' } };

test('without consent, init sends nothing, prints the access log’s value, and writes comments that work', async () => {
  const { init, requested, config } = await shopWith({});
  expect((await init('--all')).stdout).toMatch(/access-log +3 of 3 requests good.*--probe.*--scrape/s);
  expect(requested).toEqual([]);
  expect(config()).toMatchObject({ slis: [accessLog], integrations: [{}] });
  expect(config((text) => text.replace(/^ {2}# /gm, '  '))).toMatchObject({
    slis: [accessLog, probe],
    integrations: [{}, {}],
  });
});

test('init scrapes and probes, and doctor tries the probe', async () => {
  const pages: Record<string, string> = { '/orders': '', '/metrics': metrics };
  const { init, config, io } = await shopWith(pages, { logged: 0 });
  expect(JSON.parse((await init('--scrape --probe-path web=/orders -o json')).stdout).slis).toMatchObject([
    { source: 'probe', good: 1, isTrusted: true },
    { id: 'shop-web:http_requests_total', good: 7, bad: 1 },
  ]);
  expect(config().slis).toMatchObject([{ workload: 'web', metric: 'http_requests_total' }, probe]);
  const corrected = config((text) => text.replace('_total }', '_total, label: status, good: ".*" }'));
  expect(await checkMeasuredWork(io, corrected)).toMatchObject([
    { says: expect.stringContaining('8 of 8') },
    { result: 'WARN', says: expect.stringContaining('status=500') },
    { result: 'ok' },
  ]);
  delete pages['/orders'];
  const switchedOff = config((text) => text.replace('_total }', '_total, enabled: false }'));
  expect(await checkMeasuredWork(io, switchedOff)).toMatchObject([
    { result: 'WARN', says: expect.stringContaining('404') },
  ]);
});

test('with --probe alone, a path from the log is requested only after a person has seen it', async () => {
  const [script, terminal] = [await shopWith({ '/orders': '' }), await shopWith({ '/orders': '' })];
  expect((await script.init('--probe')).stdout).toContain('--probe-path web=/orders');
  expect([script.requested, script.config().slis]).toMatchObject([['/'], [accessLog]]);
  const ask = async (question: string) => (question.includes('web:80/orders') ? 'y' : '');
  await initCommand({ ...terminal.io, ask }, ['out'], { compose: 'shop' });
  expect([terminal.requested, terminal.config().slis]).toMatchObject([['/orders'], [accessLog, probe]]);
});

test.each([
  ['true', []],
  ['curl -f http://localhost/health', []],
  ['curl -X POST http://localhost/items', []],
  ['curl -f http://localhost:81/items', []],
  ['curl -f http://localhost/items', ['/items']],
  ['curl -fsS -m 2 "http://localhost/items" >/dev/null 2>&1 || exit 1', ['/items']],
  ['wget -q -T 2 -O - http://localhost/items | grep -q ok # http://localhost/orders', ['/items']],
  ['test -f /index.html || wget -q -O- http://localhost/items', []],
  ['true # curl http://localhost/items', []],
  ['echo curl http://localhost/items', []],
  ['curl -e http://localhost/items http://localhost/health', []],
])('for a night, with the health check `%s`, init requests and probes only %j', async (check, paths) => {
  const { init, config, requested } = await shopWith({ '/': '', '/orders': '', '/items': '' }, { check });
  expect((await init('--policy autonomous')).stdout).toContain('--probe-path web=/orders');
  expect([requested, config().slis?.flatMap(({ probe }) => probe?.path ?? [])]).toEqual([paths, paths]);
  expect(config()).toMatchObject({ roles: { web: 'worker' }, guessedRoles: ['web'] });
});

test.each([
  ['{ workload: web, probe: { port: 80, path: /orders } }', 'true', false],
  ['{ workload: web, probe: { port: 80, path: /orders }, enabled: true }', 'true', true],
  ['{ workload: web, probe: { port: 80, path: /orders } }', 'wget -qO- http://127.0.0.1/orders', true],
  ['{ workload: web, probe: { port: 80, path: /orders } }', 'true || wget -qO- http://127.0.0.1/orders', false],
])('in a file of release 0.7.0, doctor sends %s beside the health check `%s`: %s', async (entry, check, isSent) => {
  const { init, config, io, requested } = await shopWith({ '/orders': '' }, { check, logged: 0 });
  await init('--no-probe');
  const heading = '# Check these roles: only a worker or a gateway is restarted, undone or scaled unattended.';
  const findings = await checkMeasuredWork(
    io,
    config((text) => `${text}\n${heading}\nslis:\n  - ${entry}\n`),
  );
  expect([requested.length > 0, findings.some(({ fix }) => fix?.includes('homeostat review'))]).toEqual([
    isSent,
    !isSent,
  ]);
});

test.each([{ port: 5432 }, { command: 'redis-server' }, { command: 'mongod' }])(
  'a store with %j gets no request',
  async (store) => {
    const { init, requested } = await shopWith({ '/': '' }, { ...store, logged: 0 });
    expect((await init('--probe --scrape')).stdout).toContain('shop: No work is counted');
    expect(requested).toEqual([]);
  },
);

test.each([
  [metrics, 1],
  ['# TYPE nginx_up gauge\nnginx_up 1\n', 2],
])('a proxy is scraped only for its own metrics: %#', async (page, integrations) => {
  const { init, config } = await shopWith({ '/metrics': page }, { command: 'nginx' });
  await init('--scrape');
  expect(config().integrations).toHaveLength(integrations);
});

test('a metrics server that answers every path is not probed', async () => {
  const { init, config } = await shopWith({ '/': metrics });
  await init('--probe');
  expect(config().slis).toMatchObject([accessLog]);
});

test.each(['web', 'web=/healthz', 'wob=/orders'])('--probe-path %s is a usage error', async (value) => {
  expect(await (await shopWith({})).init(`--probe-path ${value}`)).toMatchObject({ exitCode: 2 });
});

test.each([
  [{ policy: 'autonomous' }, '', null],
  [{ policy: 'autonomous' }, 'y', 'answer'],
  [{ probe: true }, '', 'flag'],
])('with %j and the answer "%s", the consent to probe is %s', async (options, answer, consent) => {
  const io = { ...createTestIo('.', [], false), ask: async () => answer };
  expect(await consentOf(io, options, 'probe', '')).toBe(consent);
});

test.each([
  ['created', false],
  ['restarting', false],
  ['running', true],
])('the host port of a container that is %s gets requests: %s', async (status, holds) => {
  const { init, requested, config } = await shopWith({ '/': '', '/metrics': metrics }, { status, logged: 0 });
  const { stdout } = await init('--probe --scrape');
  expect(stdout.includes('web:80: The container does not hold its host port')).toBe(!holds);
  expect([requested.length, config().slis, config().integrations.length - 1].map(Boolean)).toEqual([
    holds,
    holds,
    holds,
  ]);
});

test('init writes no counter that has never counted', async () => {
  const idle = 'jobs_completed_total 0\njobs_failed_total 0\n';
  const { init, config } = await shopWith({ '/metrics': metrics + idle }, { logged: 0 });
  await init('--scrape');
  expect(config().slis).toMatchObject([{ metric: 'http_requests_total' }]);
});

test('without an engine, doctor lists the scraped SLIs, and warns of a pattern that hides failures', async () => {
  const { init, config, io } = await shopWith({ '/metrics': metrics }, { logged: 0 });
  await init('--scrape');
  const misspelt = config((text) => text.replace('_total }', '_total, label: status, bad: [505] }'));
  const integrations = misspelt.integrations.filter(({ kind }) => kind === 'prometheus');
  expect(await checkMeasuredWork(io, { ...misspelt, integrations })).toMatchObject([
    { result: 'ok', says: expect.stringContaining('web:http_requests_total: 8 of 8') },
    { result: 'WARN', says: expect.stringContaining('status=500') },
  ]);
});

test('an address that a health check only names is suggested', async () => {
  const { init } = await shopWith({}, { check: 'true || curl http://localhost/items', logged: 0 });
  expect((await init('--policy autonomous')).stdout).toContain('--probe-path web=/items');
});

test.each(['web=/x', 'web=/gone', 'web=x', 'web=/x --no-probe --all', 'web=/x -o json'])(
  'init does not print the token in --probe-path %s',
  async (value) => {
    const { init } = await shopWith({ '/x?token=Prb9Pwzz': '' });
    const printed = await init(`--probe-path ${value.replace(/^\S+/, '$&?token=Prb9Pwzz')}`);
    expect(JSON.stringify(printed)).not.toContain('Prb9Pwzz');
  },
);

test.each([
  ['key=Llm9Pwzz', 2],
  ['a=1&api-key=Llm9Pwzz', 2],
  ['api-version=2024-10-21', 0],
])('init with %s in the URL of the model exits with %i', async (query, exitCode) => {
  const result = await (await shopWith({})).init(`--llm http://llm.invalid/v1?${query} --model m`);
  expect(result).toMatchObject({ exitCode });
  expect(JSON.stringify(result)).not.toContain('Llm9Pwzz');
});

test('under the emergency stop, doctor does not ask for an SLI that is configured', async () => {
  const { init, config, io } = await shopWith({ '/orders': '' }, { logged: 0 });
  await init('--probe-path web=/orders');
  writeFileSync(join(io.workDir, 'STOP'), '');
  expect(await checkMeasuredWork(io, { ...config(), stateDir: io.workDir })).toMatchObject([{ fix: null }]);
});

test('--no-scrape also turns off the requests to containers with the role worker', async () => {
  const { init, config } = await shopWith({});
  await init('--no-scrape');
  expect(config().integrations).toMatchObject([{ settings: { scrapeWorkers: false } }]);
});
