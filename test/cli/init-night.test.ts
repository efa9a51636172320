import { readFileSync } from 'node:fs';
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

async function initFor(services: Record<string, Service>, policy = 'autonomous') {
  const containers = Object.entries(services).map(([name, { command = 'app', calls, mounts = [] }]) => ({
    ...composeContainer(name, { config: { Cmd: [command], Env: calls ? [`PEER_URL=tcp://${calls}:7000`] : [] } }),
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
  const bench = createCliTestBench([{ ...dockerIntegration, findLocal: async () => ({ stacks: [] }), scan }]);
  onTestFinished(() => bench.remove());
  const { stdout } = await bench.run(`init out --compose shop --no-input --policy ${policy}`);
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
  expect(text).toMatch(/mailer: worker # it fetches its own work/);
  expect(text).toMatch(/# gallery: taken to hold data, because it may be called, and writes to the folder/);
  expect(text).toMatch(/# spooler: taken to hold data, because it writes to the volume shop_spool/);
  expect(text).toMatch(/# broker: taken to hold data, because it serves a protocol that is not known/);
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
