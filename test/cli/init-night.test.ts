import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { containerHistory } from '../../engines/docker/history.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { toDockerInventory } from '../../engines/docker/inventory.ts';
import { composeContainer } from '../engines/docker/container.ts';
import { createCliTestBench } from './fixture.ts';

const folder = { Type: 'bind', Source: '/srv/files', Destination: '/files', RW: true };
const volume = { Type: 'volume', Name: 'shop_spool', Destination: '/spool', RW: true };
const request = '10.0.0.9 - "POST /orders HTTP/1.1" 201 1 "-" "Firefox"';

interface Service {
  readonly command?: string;
  readonly calls?: string;
  readonly mounts?: object[];
  /** Each is logged every 5 s. */
  readonly lines?: string[];
}

async function initFor(services: Record<string, Service>, policy = 'autonomous', flags = '') {
  const containers = Object.entries(services).map(([name, { command = 'app', calls, mounts = [] }]) => ({
    ...composeContainer(name, {
      hostConfig: { RestartPolicy: { Name: 'always' } },
      config: { Cmd: [command], Env: calls ? [`PEER_URL=tcp://${calls}:7000`] : [] },
    }),
    Mounts: mounts as never,
  }));
  const info = { name: 'host', cpuCores: 1, memoryBytes: 1e9, labels: {}, upSinceMs: null };
  const inventory = toDockerInventory({ info, containers }, containerHistory());
  const logs = Object.entries(services).flatMap(([name, { lines = [] }]) =>
    Array.from({ length: 12 }, (_, index) =>
      lines.map((text) => ({
        ...{ kind: 'log', source: 'docker', severity: 'unknown', text: text.replace('#', `${index}`) },
        ...{ entity: { kind: 'instance', id: `shop-${name}-1` }, observedAtMs: Date.now() - 5_000 * index },
      })),
    ).flat(),
  );
  const scan = async () => ({ conditions: [], notes: [], inventory, logs: logs as never });
  const bench = createCliTestBench([
    {
      ...dockerIntegration,
      findLocal: async () => ({ stacks: [] }),
      scan,
      open: async () => ({ ok: false, problems: [] }),
    },
  ]);
  onTestFinished(() => bench.remove());
  const { stdout } = await bench.run(`init out --compose shop --no-input --policy ${policy} ${flags}`.trim());
  const text = readFileSync(join(bench.folder, 'out/homeostat.yaml'), 'utf8');
  return { stdout, text, config: parse(text) };
}

const shop: Record<string, Service> = {
  web: { calls: 'broker', lines: [request] },
  gallery: { calls: 'broker', mounts: [folder], lines: [request] },
  mailer: { calls: 'broker', mounts: [folder], lines: ['INFO job # received', 'INFO mail # sent'] },
  spooler: { calls: 'db', mounts: [volume] },
  broker: { command: 'beanstalkd' },
  db: { command: 'mongod' },
};

test('init writes each role with its reason, and leaves a doubtful one to the owner', async () => {
  const { config, text } = await initFor(shop);
  expect(config.roles).toEqual({ web: 'worker', mailer: 'worker', db: 'storage' });
  expect(text).toMatch(/mailer: worker # it fetches its own work.* \[guess]$/m);
  expect(text).toMatch(/# gallery: taken to hold data, because it may be called, and writes to the folder/);
  expect(text).toMatch(/# spooler: taken to hold data, because it writes to the volume shop_spool/);
  expect(text).toMatch(/# broker: taken to hold data, because it serves a protocol that is not known/);
});

test.each([
  ['stands between a web server and a store', { app: { calls: 'db' } }, 'worker'],
  ['keeps its data nowhere else', { app: {} }, undefined],
  ['is also called by a worker', { app: { calls: 'db' }, mailer: { calls: 'app' } }, undefined],
])('a server of an unknown protocol that %s gets the role that fits', async (_, services, role) => {
  const { config } = await initFor({ web: { calls: 'app', lines: [request] }, db: { command: 'mongod' }, ...services });
  expect(config.roles.app).toBe(role);
});

test('a model’s claim that a program holds data changes no role before the review', async () => {
  const message = { role: 'assistant', content: '{"claims":[{"kind":"data","inMemory":false}]}' };
  await using model = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'application/json', connection: 'close' });
    response.end(JSON.stringify({ choices: [{ index: 0, message, finish_reason: 'stop' }] }));
  });
  await once(model.listen(0, '127.0.0.1'), 'listening');
  const services = {
    ledger: { command: 'luastore' },
    rater: { command: 'luastore', calls: 'ledger' },
    relay: { command: 'relayd', calls: 'ledger' },
  };
  const url = `http://127.0.0.1:${(model.address() as AddressInfo).port}/v1`;
  const { config, stdout } = await initFor(services, 'autonomous', `--learn --llm ${url} --model m`);
  expect(config.roles).toEqual((await initFor(services)).config.roles);
  expect(stdout).toMatch(/ok +data .*by the model/);
  expect(stdout).toMatch(/^rater .*unattended: start, undo/m);
  expect(stdout).toMatch(/^relay .*unattended: start, undo/m);
});

test('init trusts a log where nothing else counts, and says what then runs unattended', async () => {
  const { config, stdout } = await initFor(shop);
  expect(config.slis).toContainEqual({ workload: 'web', name: 'access-log', trusted: true });
  expect(config.slis).toContainEqual({ workload: 'mailer', log: 'INFO mail sent' });
  expect(stdout).toMatch(/mailer .*12 of 12 jobs good.*unattended: start, restart, undo, more memory/);
  expect(stdout).toMatch(/spooler .*not measured +unattended: start$/m);
});

test.each([
  [['INFO job # received']],
  [['INFO job # failed']],
  [['INFO heartbeat # sent']],
  [['INFO opening file #', 'INFO resizing image #']],
])('none of %j is taken for a finished job', async (lines) => {
  const { config, stdout } = await initFor({ mailer: { calls: 'broker', lines }, broker: {} });
  expect(config.slis).toBeUndefined();
  expect(stdout).toContain('undo of a crash');
});

test.each(['ask', 'autonomous@1'])('under the policy %s, no log is trusted and no role is declared', async (policy) => {
  const { config, text } = await initFor(shop, policy);
  expect([config.roles, /trusted: true|log: /.test(text)]).toEqual([undefined, false]);
});
