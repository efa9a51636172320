import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ContainerInspectInfo } from 'dockerode';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import type { MoveOutlook } from '../../agent/guard/policy-analysis/service-outlook.ts';
import type { ClusterScanResult, Integration } from '../../agent/integration.ts';
import { checkMeasuredWork } from '../../cli/commands/doctor/check-work.ts';
import { llmFromEnvironment } from '../../cli/llm-providers.ts';
import { prometheusIntegration } from '../../collectors/prometheus/integration.ts';
import { parseConfig } from '../../config/config.ts';
import { containerToInstance } from '../../engines/docker/container.ts';
import { containerFault } from '../../engines/docker/container-faults.ts';
import { containerHistory } from '../../engines/docker/history.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { toDockerInventory } from '../../engines/docker/inventory.ts';
import { containerLog } from '../../engines/docker/log-lines.ts';
import { composeContainer } from '../engines/docker/container.ts';
import { createCliTestBench } from './fixture.ts';

const service = (name: string, command: string, ...Env: string[]) =>
  composeContainer(name, { config: { Cmd: [command], Env }, hostConfig: { RestartPolicy: { Name: 'always' } } });
const usesRedis = 'BROKER=redis://:hunter2secret@cache:6379';
const shop = [
  service('proxy', 'nginx', 'UPSTREAM=api:80'),
  service('api', 'gunicorn', usesRedis),
  service('sender', 'node', usesRedis),
  service('cache', 'redis-server'),
  service('redis-exporter', 'redis_exporter', usesRedis),
];

/** A bench whose two sources report these containers, and a Redis list with these depths. */
function benchWith(containers: readonly ContainerInspectInfo[], depths = [0], more: Partial<ClusterScanResult> = {}) {
  const info = { name: 'host', cpuCores: 1, memoryBytes: 1e9, labels: {}, upSinceMs: null };
  const inventory = toDockerInventory({ info, containers }, containerHistory());
  const exporter = { workload: 'redis-exporter', profile: 'redis' };
  const queues = [{ id: 'mail', queries: { depth: 'redis_key_size' }, exporter, depths }];
  const metrics = { exports: [exporter], requests: [], goals: [], workers: [], queues };
  const kinds: Integration[] = [
    {
      ...dockerIntegration,
      findLocal: async () => ({ stacks: [] }),
      scan: async () => ({ conditions: [], notes: [], inventory, ...more }),
    },
    {
      ...prometheusIntegration,
      history: async () => null,
      scan: async () => ({ conditions: [], notes: [], inventory: {}, metrics }),
    },
  ];
  const bench = createCliTestBench(kinds);
  onTestFinished(() => bench.remove());
  return { ...bench, kinds, read: (name: string) => readFileSync(join(bench.folder, 'out', name), 'utf8') };
}

const init = 'init out --discover --compose shop --prometheus http://server.invalid --policy ask --no-input';

test('init says what the autonomous preset would do alone on each service', async () => {
  const line = `${init.replace('ask', 'autonomous')} --no-probe --no-scrape -o json`;
  const { unattended }: { unattended: MoveOutlook[] } = JSON.parse((await benchWith(shop).run(line)).stdout);
  const effectsOn = (name: string) =>
    unattended.filter(({ service }) => service.endsWith(name)).map(({ effect }) => effect);
  expect(effectsOn('sender')).toEqual(['auto', 'auto', 'auto', 'auto']);
  expect(effectsOn('cache')).toEqual(['auto', 'ask', 'ask', 'ask']);
});

test('init declares the queue, and extends a preset', async () => {
  const bench = benchWith(shop);
  const { blindSpots } = JSON.parse((await bench.run(`${init} -o json`)).stdout);
  expect(parse(bench.read('homeostat.yaml'))).toMatchObject({
    cluster: { id: 'shop' },
    integrations: [
      { label: 'com.docker.compose.project=shop' },
      {
        alertsAreSymptoms: true,
        watchCounters: true,
        findLimits: true,
        queues: [{ consumers: ['sender'], producers: ['api'], broker: 'cache' }],
      },
    ],
  });
  expect(parse(bench.read('policy.yaml'))).toMatchObject({
    approval: { ownRequest: true },
    extends: 'ask@2',
  });
  expect(blindSpots).toContainEqual({
    kind: 'exporter',
    of: ['proxy'],
    advice: expect.stringContaining('nginx-prometheus-exporter'),
  });
  expect(bench.read('homeostat.yaml')).not.toContain('hunter2');
  expect((await bench.run('scan --config out/homeostat.yaml')).stdout).toMatch(/^No findings\. Services: 5/);
});

test('init lists the resources that are not watched, unless it allows the looks that sample them', async () => {
  const unwatchedWith = async (flags: string) => {
    const { blindSpots } = JSON.parse((await benchWith(shop).run(`${init} ${flags}-o json`)).stdout);
    return blindSpots.filter(({ kind }: { kind: string }) => kind === 'resources');
  };
  const lacking = ['processes', 'connections', 'space'];
  expect(await unwatchedWith('')).toMatchObject(lacking.map((look) => ({ advice: expect.stringContaining(look) })));
  expect(await unwatchedWith('--looks ')).toEqual([]);
});

test('init and doctor list every service whose work is not measured', async () => {
  const idle = Array.from({ length: 12 }, (_, n) => `cron${n}`).sort();
  const bench = benchWith([...shop, ...idle.map((name) => service(name, 'app'))]);
  const { blindSpots } = JSON.parse((await bench.run(`${init} -o json`)).stdout);
  expect(blindSpots).toContainEqual(expect.objectContaining({ kind: 'work', of: idle }));
  expect(bench.read('homeostat.yaml')).toContain(idle.join(', '));
  const io = { integrations: bench.kinds, nowMs: () => 0 };
  const parsed = parseConfig(bench.read('homeostat.yaml'), 'homeostat.yaml', { kinds: bench.kinds });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  expect(await checkMeasuredWork(io, parsed.config)).toMatchObject([
    { what: 'SLI', says: 'none for shop' },
    { result: 'ok', says: ['api', ...idle, 'proxy', 'sender'].join(', ') },
  ]);
});

test('init prints one table, says that nobody is paged, and ends with the next step', async () => {
  const bench = benchWith([...shop, service('edge', 'haproxy')]);
  const lines = (await bench.run(`${init.replace('ask', 'autonomous')} --no-probe --no-scrape`)).stdout.split('\n');
  expect(lines[0]).toMatch(/^SERVICE +READY +PROGRAM +WORK +REPAIRS$/);
  expect(lines).toContainEqual(expect.stringMatching(/^edge +1\/1 +haproxy +not measured/));
  expect(lines).toContainEqual(
    expect.stringMatching(/^sender .* consumes mail +unattended: start, restart, undo, scale$/),
  );
  expect(lines).toContainEqual(expect.stringMatching(/^Nobody will be paged/));
  expect(lines.findLast(Boolean)).toMatch(/^next: homeostat doctor/);
  expect(lines.length).toBeLessThanOrEqual(15);
});

test('the receivers that init writes as comments are valid once uncommented', async () => {
  const bench = benchWith(shop);
  await bench.run(init);
  const text = bench.read('homeostat.yaml').replace(/^# notify:\n(#.*\n)+/m, (block) => block.replace(/^# /gm, ''));
  expect(parseConfig(text, 'homeostat.yaml', { kinds: bench.kinds })).toMatchObject({
    config: { notify: { ntfy: {}, email: { user: 'agent' }, telegram: {}, teams: {} } },
  });
  expect(Object.keys(parse(text).notify)).toEqual(['ntfy', 'email', 'telegram', 'teams']);
  const other = benchWith(shop);
  await other.run(init);
  expect(parse(text).notify.ntfy.url).toMatch(/-[\da-f]{32}$/);
  expect(other.read('homeostat.yaml')).not.toContain(parse(text).notify.ntfy.url);
});

test('--service writes a project of its own, which gets the name of the model’s key and not its value', async () => {
  const bench = benchWith(shop);
  await bench.run(`${init} --service --llm anthropic`, { ANTHROPIC_API_KEY: 'hunter2key' });
  expect(parse(bench.read('compose.yaml'))).toMatchObject({
    name: 'homeostat-shop',
    services: { homeostat: { restart: 'unless-stopped', environment: expect.arrayContaining(['ANTHROPIC_API_KEY']) } },
  });
  expect(bench.read('compose.yaml')).not.toContain('hunter2');
});

test('--service writes nothing if compose.yaml exists, or if no Compose project is named', async () => {
  const bench = benchWith(shop);
  mkdirSync(join(bench.folder, 'out'));
  bench.write('out/compose.yaml', 'mine');
  expect(await bench.run(`${init} --service`)).toMatchObject({ exitCode: 1 });
  expect(await bench.run('init out --service --prometheus server.invalid --no-input')).toMatchObject({ exitCode: 2 });
  expect(existsSync(join(bench.folder, 'out/homeostat.yaml'))).toBe(false);
  expect(await bench.run(init)).toMatchObject({ exitCode: 0 });
  expect(bench.read('compose.yaml')).toBe('mine');
});

test('without --learn, init drafts no command, and says for which services the profiles have some', async () => {
  const bench = benchWith([service('edge', 'nginx'), service('db', 'postgres'), service('app', 'app')]);
  expect((await bench.run(init)).stdout).toMatch(/^db, edge: .*homeostat review --draft/m);
  expect(existsSync(join(bench.folder, 'out/commands.yaml'))).toBe(false);
});

test.each([
  [['pdf-worker'], ['shop-pdf-worker']],
  [['pdf-worker', 'mail-worker'], ['shop-mail-worker']],
  [['pdf-worker', 'sms-worker'], []],
  [['cron'], []],
])('with the further clients %j, the queue mail has the consumers %j', async (names, consumers) => {
  const bench = benchWith([...shop, ...names.map((name) => service(name, 'app', usesRedis))]);
  expect(JSON.parse((await bench.run(`${init} -o json`)).stdout).queues).toMatchObject([{ consumers }]);
  expect(await bench.run('config show --config out/homeostat.yaml')).toMatchObject({ exitCode: 0 });
});

test.each([
  [[0, 20, 45], 8],
  [[40, 40, 40], 8],
  [[0, 0, 45], 0],
  [[90, 60, 30], 0],
  [[1, 2, 3], 0],
])('a scan of a queue with the depths %j exits with %d', async (depths, exitCode) => {
  expect(await benchWith(shop, depths).run('scan compose=shop prometheus=server.invalid')).toMatchObject({ exitCode });
});

test.each([
  [{}, undefined],
  [{ health: 'starting' }, undefined],
  [{ restarts: 9 }, undefined],
  [{ restarts: 9, startedAt: '2026-01-05T08:59:50Z' }, 'crash-loop'],
  [{ status: 'exited' }, 'container-stopped'],
  [{ status: 'paused' }, 'container-paused'],
  [{ health: 'unhealthy', checks: [] }, 'health-check-failing'],
  [{ networks: {} }, 'network-detached'],
])('a container with %j has the fault %s', (options, type) => {
  const container = composeContainer('api', options);
  const instance = containerToInstance(container, 'host', { exits: [] });
  expect(containerFault(instance, container, [], Date.parse('2026-01-05T09:00:00Z'))?.type).toBe(type);
});

test.each([
  ['--discover --no-input', 2],
  ['--discover --compose shop', 1],
  ['--discover --prometheus ftp://server.invalid', 2],
  ['--llm acme', 2],
  ['--llm ollama', 2],
  ['--model qwen3', 2],
])('init %s exits with %d and writes nothing', async (flags, exitCode) => {
  const bench = createCliTestBench();
  onTestFinished(() => bench.remove());
  const env = { DOCKER_HOST: `unix://${bench.folder}/missing.sock` };
  expect(await bench.run(`init out ${flags}`, env)).toMatchObject({ exitCode });
  expect(existsSync(join(bench.folder, 'out'))).toBe(false);
});

test('init sets up a model only when asked, says what it is sent, and overwrites nothing', async () => {
  const [bench, other] = [benchWith(shop), benchWith(shop)];
  const env = { ANTHROPIC_API_KEY: 'the-key' };
  await other.run(init, env);
  expect(await other.run(`${init} --llm anthropic`)).toMatchObject({ exitCode: 1 });
  expect(parse(other.read('homeostat.yaml')).llm).toBeUndefined();
  expect((await bench.run('init out --llm anthropic --model m', env)).stdout).toContain('redacted logs');
  expect(parse(bench.read('homeostat.yaml')).llm).toEqual({
    baseUrl: 'https://api.anthropic.com',
    api: 'anthropic',
    model: 'm',
    investigate: 'always',
    plans: true,
    writesRepairs: true,
    promptCache: true,
  });
});

test.each([
  [{}, undefined],
  [{ OPENAI_API_KEY: 'k' }, 'https://api.openai.com/v1'],
  [{ ANTHROPIC_API_KEY: 'k' }, 'https://api.anthropic.com'],
  [{ ANTHROPIC_API_KEY: 'k', ANTHROPIC_BASE_URL: 'https://gate.invalid' }, 'https://gate.invalid'],
  [{ OPENAI_API_KEY: 'k', OPENAI_BASE_URL: 'https://gate.invalid' }, 'https://gate.invalid'],
])('the environment %j chooses the server %s', (env, baseUrl) => {
  expect(llmFromEnvironment({ env }, 'm')?.baseUrl).toBe(baseUrl);
});

test('a scan quotes the log of a stopped container without its secrets', async () => {
  const container = composeContainer('api', { status: 'exited' });
  const log = containerLog('shop-api-1', '');
  log.append(`2026-01-05T08:30:00Z cannot connect: ${usesRedis}`, 0);
  const logs = log.take();
  const fault = containerFault(containerToInstance(container, 'host', { exits: [] }), container, logs, 0);
  const { stdout } = await benchWith(shop, [0], { conditions: fault ? [fault] : [], logs }).run('scan compose=shop');
  expect(stdout).toContain('cannot connect');
  expect(stdout).not.toContain('hunter2');
});

test.each([
  [0, ['nginx-upstream-unreachable']],
  [20, []],
])('errors that a proxy last logged %d min ago give the findings %j', async (minutes, types) => {
  const log = containerLog('shop-proxy-1', '');
  for (let secondsAgo = 90; secondsAgo > 0; secondsAgo--) {
    const atMs = Date.now() - 1_000 * (60 * minutes + secondsAgo);
    const text =
      'connect() failed (111: Connection refused) while connecting to upstream, request: "GET /?password=hunter2secret"';
    log.append(`${new Date(atMs).toISOString()} [error] ${text}`, atMs);
  }
  const { stdout } = await benchWith(shop, [0], { logs: log.take() }).run('scan compose=shop -o json');
  expect(JSON.parse(stdout).findings).toMatchObject(types.map((type) => ({ type })));
  expect(stdout).not.toContain('hunter2');
});

test.each([
  ['FATAL CONFIG FILE ERROR', 'workload/shop-api'],
  ['Error: the ledger is odd', 'Container/shop-api-1'],
])('a crash loop after "%s" is one finding, on %s', async (error, object) => {
  const container = composeContainer('api', { status: 'restarting', restarts: 9, config: { Cmd: ['redis-server'] } });
  const log = containerLog('shop-api-1', '');
  for (let atMs = Date.now() - 90_000; atMs < Date.now(); atMs += 6_000)
    for (const text of [error, 'Require stack:', '- /app', '    at run (app:1:1) {', '}', 'Node.js v20.20.2'])
      log.append(`${new Date(atMs).toISOString()} ${text}`, atMs);
  const logs = log.take();
  const fault = containerFault(containerToInstance(container, 'host', { exits: [] }), container, logs, 0);
  const bench = benchWith([container], [0], { conditions: fault ? [fault] : [], logs });
  const { stdout } = await bench.run('scan compose=shop -o json');
  expect(JSON.parse(stdout).findings).toMatchObject([{ object, severity: 2 }]);
  expect(stdout).toContain('restarted 9 times');
  expect(stdout).toContain(`its log ends with: ${error}`);
});
