import { hash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Integration } from '../../agent/integration.ts';
import { initCommand } from '../../cli/commands/init/init.ts';
import { withoutExampleTopic } from '../../cli/commands/init/notify-example.ts';
import { prometheusIntegration } from '../../collectors/prometheus/integration.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { kubernetesIntegration } from '../../engines/kubernetes/integration.ts';
import { createCliTestBench } from './fixture.ts';
import { createTestIo } from './io-fixture.ts';

const container = (project: string, more = {}) => ({
  Labels: { 'com.docker.compose.project': project },
  State: 'running',
  Image: 'app',
  Command: 'serve',
  Ports: [{ IP: '0.0.0.0', PrivatePort: 9090, PublicPort: 2, Type: 'tcp' }],
  ...more,
});
const shop = [container('shop'), container('shop', { Image: 'prom/prometheus:v3' })];

/** An empty folder, and an engine that lists these containers. Scans only note their settings. */
async function machineWith(containers: readonly object[]) {
  const scanned: unknown[] = [];
  const real: Integration[] = [dockerIntegration, kubernetesIntegration, prometheusIntegration];
  const integrations = real.map(
    ({ history: _history, checkSelection: _check, ...integration }): Integration => ({
      ...integration,
      async scan(settings) {
        scanned.push(settings);
        return { conditions: [], notes: [], inventory: {} };
      },
    }),
  );
  const bench = createCliTestBench(integrations);
  const { folder, write } = bench;
  rmSync(join(folder, 'homeostat.yaml'));
  mkdirSync(join(folder, '.kube'));
  const engine = createServer((_, response) => response.end(JSON.stringify(containers)));
  await once(engine.listen(join(folder, 'engine.sock')), 'listening');
  onTestFinished(() => {
    engine.close();
    return bench.remove();
  });
  const env = { HOME: folder, XDG_CONFIG_HOME: folder, DOCKER_HOST: `unix://${folder}/engine.sock` };
  const terminal = { ...createTestIo(folder, [], false), env, integrations, width: 80 };
  return {
    folder,
    scanned,
    write,
    run: (line: string, more = {}) => bench.run(line, { ...env, ...more }),
    initAnswering: (answers: string[]) => initCommand({ ...terminal, ask: async () => answers.shift() ?? '' }, [], {}),
    written: () =>
      ['homeostat', 'policy'].map((name) => readFileSync(join(folder, `homeostat/${name}.yaml`), 'utf8')).join(''),
  };
}

test.each([
  [{}, 'No Compose project'],
  [{ DOCKER_HOST: 'unix:///missing/engine.sock' }, 'ENOENT'],
  [{ DOCKER_HOST: 'tcp://engine.invalid:2375' }, 'remote engine'],
])('with nothing to find and %j, scan says where it looked, and reads nothing', async (env, text) => {
  const { run, scanned } = await machineWith([container('$(not a name)')]);
  const { exitCode, stderr } = await run('scan', env);
  expect([exitCode, scanned]).toEqual([1, []]);
  expect(stderr).toContain(text);
  expect(stderr).toContain('No kubeconfig at');
});

test('scan reads the only project with its Prometheus, and its last line sets up repairs', async () => {
  const { run, scanned, written } = await machineWith(shop);
  const { stdout } = await run('scan');
  expect(scanned).toMatchObject([{ label: 'com.docker.compose.project=shop' }, { url: 'http://127.0.0.1:2' }]);
  expect(await run(/homeostat (init .*)\n$/.exec(stdout)?.[1] ?? '')).toMatchObject({ exitCode: 0 });
  expect(written()).toMatch(/project=shop.*127\.0\.0\.1:2.*extends: ask@2/s);
});

test.each([
  [{ Command: '/bin/prometheus --config.file=x' }, 2],
  [{ Image: 'quay.io/prometheus/node-exporter' }, 1],
  [{ Command: 'prometheus-redis-exporter' }, 1],
  [{ Command: 'prometheus --web.listen-address=:9999' }, 1],
  [{ Command: 'prometheus', Ports: null }, 1],
])('a container with %j makes %d sources', async (more, count) => {
  const { run, scanned } = await machineWith([container('shop', more)]);
  await run('scan');
  expect(scanned).toHaveLength(count);
});

test.each([
  ['scan compose=shop', ['http://127.0.0.1:2']],
  ['init --compose shop', ['http://127.0.0.1:2']],
  ['init --compose blog', []],
  ['init --compose shop --prometheus ""', []],
  ['init --compose shop --prometheus server.invalid', ['http://server.invalid']],
])('%s reads the servers %j', async (line, urls) => {
  const { run, scanned } = await machineWith([...shop, container('blog')]);
  expect(await run(line)).toMatchObject({ exitCode: 0 });
  expect(scanned.slice(1)).toMatchObject(urls.map((url) => ({ url })));
});

test.each(['scan', 'init --discover'])('%s does not guess among several projects', async (line) => {
  const { run, scanned } = await machineWith([...shop, container('blog')]);
  expect(await run(line)).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/compose.blog.*compose.shop/s) });
  expect(scanned).toEqual([]);
});

test.each([
  [{}, expect.stringContaining('.kube/config')],
  [{ KUBERNETES_SERVICE_HOST: 'api.invalid' }, undefined],
])('with %j, scan reads the Kubernetes cluster, and only lists the projects', async (env, kubeconfig) => {
  const { run, scanned, write } = await machineWith(shop);
  write('.kube/config', 'current-context: prod\n');
  const { stdout, stderr } = await run('scan -o json', env);
  expect(JSON.parse(stdout).findings).toEqual([]);
  expect(stderr).toContain('compose=shop');
  expect(scanned).toEqual([{ ...kubernetesIntegration.settings.parse({}), kubeconfig }]);
});

test('of several projects, that of the current folder is taken', async () => {
  const containers = [container('blog'), container('shop')];
  const { run, scanned, folder } = await machineWith(containers);
  Object.assign(containers[1]!.Labels, { 'com.docker.compose.project.working_dir': folder });
  await run('scan');
  expect(scanned).toMatchObject([{ label: 'com.docker.compose.project=shop' }]);
});

test("init writes the socket of Docker's current context, and DOCKER_HOST outranks it", async () => {
  const { run, write, written, folder } = await machineWith(shop);
  const meta = `.docker/contexts/meta/${hash('sha256', 'colima')}`;
  mkdirSync(join(folder, meta), { recursive: true });
  write('.docker/config.json', '{ "currentContext": "colima" }');
  write(`${meta}/meta.json`, JSON.stringify({ Endpoints: { docker: { Host: `unix://${folder}/engine.sock` } } }));
  expect((await run('scan', { DOCKER_HOST: 'unix:///missing/engine.sock' })).stderr).toContain('ENOENT');
  await run('init --discover', { DOCKER_HOST: '' });
  expect(written()).toContain(`${folder}/engine.sock`);
});

test('a script gets the same template whatever is found, and a discovery replaces it', async () => {
  const [bare, named] = [await machineWith(shop), await machineWith(shop)];
  expect(await bare.run('init')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('--compose shop') });
  expect(await named.run('init homeostat')).toMatchObject({ exitCode: 0, stderr: '' });
  const template = (text: string) => withoutExampleTopic(text).replace(/cluster-\w+/g, '');
  expect(template(bare.written())).toBe(template(named.written()));
  expect(await bare.run('init')).toMatchObject({ exitCode: 1 });
  expect(await bare.run('init --compose ""')).toMatchObject({ exitCode: 2 });
  expect(await bare.run('init --discover')).toMatchObject({ exitCode: 0 });
  expect(bare.written()).toMatch(/project=shop.*extends: observe@2/s);
});

test.each(['homeostat.yaml', 'policy.yaml', 'state'])('a template stays once its %s was written', async (name) => {
  const { run, write } = await machineWith(shop);
  await run('init');
  write(`homeostat/${name}`, '# mine');
  expect(await run('init --discover')).toMatchObject({ exitCode: 1 });
});

test.each([
  [[], /project=blog.*extends: ask@2/s],
  [['7', '2', 'n'], /project=shop.*extends: observe@2/s],
  [['0'], /id: cluster-.*extends: observe@2/s],
])('on a terminal, init follows the answers %j', async (answers, expected) => {
  const { initAnswering, written } = await machineWith([...shop, container('blog')]);
  await initAnswering(answers);
  expect(written()).toMatch(expected);
});

test('two configurations that name no cluster get different ids', async () => {
  const writtenId = async () => {
    const { run, written } = await machineWith([]);
    await run('init');
    return /^cluster: .*/m.exec(written())?.[0];
  };
  expect(await writtenId()).not.toBe(await writtenId());
});
