import { execFile } from 'node:child_process';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { packageRoot } from '../../config/package-root.ts';
import { stateFiles } from '../../config/state-files.ts';
import { webUiStaticFiles } from '../../web/static-files.ts';
import { completion, type FakeLlmProvider, serveModel, toolCall } from '../fixtures/models/model-server.ts';
import { FakeKafka } from '../servers/kafka/fake-kafka.ts';
import { until } from '../servers/until.ts';
import { daemonCommandLines } from './daemon-command-lines.ts';
import { createCliTestBench, splitCommandLine } from './fixture.ts';
import { bytesOnDisk, installedBytes, installedBytesMax, linkInstallation, packagesLoadedBy } from './installation.ts';

/* Runs the built program with only the files and packages that an installation has. */

const bench = createCliTestBench();
const path = (name: string) => join(bench.folder, name);
let daemon: ReturnType<typeof node> | undefined;

function node(...args: string[]) {
  const running = promisify(execFile)(process.execPath, args, { cwd: bench.folder, env: { HOME: bench.folder } });
  running.child.stdin?.end();
  return running;
}

beforeAll(async () => {
  linkInstallation(bench.folder);
  bench.write('policy.yaml', 'version: 1\nname: p\nmode: observe\ntimezone: UTC\nrules: []\n');
  await node(join(packageRoot(), 'tools/bundle.ts'), 'dist');
  daemon = node('dist/cli/main.js', 'run', '--port', '0');
  const knowsCluster = async () => (await bench.run('describe worker-3')).exitCode === 0;
  await Promise.race([daemon, until('the first inventory', knowsCluster)]);
});

afterAll(async () => {
  daemon?.child.kill();
  await daemon;
  await bench.remove();
});

test('commands that only ask the daemon load no package, no schema of the configuration and no fetch', async () => {
  await node('dist/cli/main.js', 'status');
  bench.write(
    'all.js',
    `const loaded = [];
     process.getBuiltinModule('module').registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
     for (const [index, args] of ${JSON.stringify(['--help', ...daemonCommandLines].map(splitCommandLine))}.entries()) {
       process.argv.splice(2, Infinity, ...args);
       await import('./dist/cli/main.js?' + index);
     }
     process.getBuiltinModule('fs').writeFileSync('loaded', [...loaded, ...process.moduleLoadList].join('\\n'));
     process.exitCode = 0;`,
  );
  await node('all.js');
  const loaded = readFileSync(path('loaded'), 'utf8').split('\n');
  expect(loaded.filter((name) => /node_modules|shared-schemas|undici/.test(name))).toEqual([]);
  // The guard, the simulator or the Korean catalogue would each exceed this.
  const files = loaded.filter((name) => name.includes('/chunks/'));
  expect(files.reduce((bytes, url) => bytes + statSync(new URL(url)).size, 0)).toBeLessThan(1_950_000);
  expect(files).toContainEqual(expect.stringContaining('shared-client'));
});

test.each(['patch status --lang ko', 'outstanding ls -o yaml', 'help --all'])(
  '%s prints what the source does',
  async (line) => {
    expect((await node('dist/cli/main.js', ...line.split(' '))).stdout).toBe((await bench.run(line)).stdout);
  },
);

test('files that are loaded by path keep their paths, and bundled packages their licenses', () => {
  const files = [
    'sim/twin/worker.js',
    'chaos/suite/worker.js',
    'chaos/risks/what-if-process.js',
    'daemon/onnx/process.js',
  ];
  expect(files.filter((file) => !existsSync(path(`dist/${file}`)))).toEqual([]);
  expect(readFileSync(path('dist/THIRD-PARTY-LICENSES'), 'utf8')).toContain('zod/LICENSE');
});

test('an installation takes at most 80 MB', () => {
  const bytes = installedBytes(path('dist'));
  expect(bytes).toBeGreaterThan(bytesOnDisk(path('dist')));
  expect(bytes).toBeLessThanOrEqual(installedBytesMax);
});

const { peerDependencies } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8'));
/** Bundled packages ask for these, and either work without them or need them for a feature that we do not use. */
const extras = ['bufferutil', 'cpu-features', 'pg-native', 'react-devtools-core', 'supports-color', 'utf-8-validate'];
const mayBeMissing = [...Object.keys(peerDependencies), ...extras];

test('an installation has every package that the program loads, except the optional ones', () => {
  const require = createRequire(path('dist/cli/main.js'));
  const isMissing = (name: string) => {
    try {
      return !require.resolve(name);
    } catch {
      return true;
    }
  };
  const loaded = packagesLoadedBy(path('dist'));
  expect(loaded).toEqual(expect.arrayContaining(['pino', '@dagrejs/dagre', '@prometheus-io/lezer-promql']));
  expect(loaded.filter(isMissing)).toEqual(mayBeMissing.toSorted());
});

test('every file of the bundle loads, unless it needs an optional package', async () => {
  bench.write(
    'load.js',
    `for (const file of process.getBuiltinModule('fs').readdirSync('dist/chunks'))
       await import('./dist/chunks/' + file).catch((error) => console.log(error.message));`,
  );
  const errors = (await node('load.js')).stdout.trim().split('\n');
  const isOptional = (error: string) => mayBeMissing.some((name) => error.startsWith(`Cannot find package '${name}'`));
  expect(errors.filter((error) => !isOptional(error))).toEqual([]);
});

test.each(Object.entries(webUiStaticFiles))('the web UI serves %s', async (name, read) => {
  const address = readFileSync(stateFiles(bench.folder).address, 'utf8').trim();
  expect(await (await fetch(`${address}/page/${name}`)).text()).toBe(read());
});

/** Returns what `doctor` prints for a configuration with these keys, whatever its exit code. */
async function doctor(keys: object): Promise<string> {
  const config = { version: 1, cluster: { id: 'other' }, stateDir: 'other', integrations: [{ kind: 'sim' }], ...keys };
  bench.write('other.yaml', JSON.stringify({ ...config, api: { port: 2 } }));
  const { stdout } = await node('dist/cli/main.js', 'doctor', '--config', 'other.yaml', '-o', 'json').catch(
    (failed) => failed,
  );
  return stdout;
}

const toolUse = { type: 'tool_use', id: 'toolu_1', name: 'look', input: {} };
const providers: Record<string, FakeLlmProvider> = {
  chat: (request) =>
    request.body.tools
      ? completion(request, { tool_calls: [toolCall({})] }, 'tool_calls')
      : completion(request, { content: '{}' }),
  anthropic: ({ body }) => ({
    body: {
      id: 'msg_1',
      role: 'assistant',
      content: [body.tools ? toolUse : { type: 'text', text: '{}' }],
      usage: { input_tokens: 100, output_tokens: 10 },
    },
  }),
};

test.each(Object.entries(providers))('a model answers through the %s API', async (api, provider) => {
  const { baseUrl } = await serveModel(provider);
  expect(await doctor({ llm: { api, baseUrl, model: 'm' } })).toContain('calls tools');
});

test('the Kafka client reads a cluster', async () => {
  using kafka = await FakeKafka.start();
  kafka.addTopic('orders', 3);
  expect(await doctor({ integrations: [{ kind: 'kafka', brokers: kafka.brokers }] })).toContain('3 brokers');
});

test('the tables of encodings, which load on first use, are in the bundle', async () => {
  const rows = Array.from({ length: 200 }, (_, minute) => `\n${1_700_000_000 + minute * 60},${minute % 7}`);
  const column = Buffer.from('8c63b9e6', 'hex');
  writeFileSync(path('korean.csv'), Buffer.concat([Buffer.from('time,'), column, Buffer.from(rows.join(''))]));
  const { stdout } = await node('dist/cli/main.js', 'backtest', 'detect', 'korean.csv', '--encoding', 'cp949');
  expect(stdout).toContain('똠방');
});
