import { execFile } from 'node:child_process';
import { existsSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { packageRoot } from '../../config/package-root.ts';
import { until } from '../servers/until.ts';
import { daemonCommandLines } from './daemon-command-lines.ts';
import { createCliTestBench, splitCommandLine } from './fixture.ts';

const bench = createCliTestBench();
const path = (name: string) => join(bench.folder, name);
let daemon: ReturnType<typeof node> | undefined;

function node(...args: string[]) {
  const running = promisify(execFile)(process.execPath, args, { cwd: bench.folder, env: { HOME: bench.folder } });
  running.child.stdin?.end();
  return running;
}

beforeAll(async () => {
  for (const name of ['package.json', 'node_modules', 'playbooks', 'profiles', 'agent', 'investigate', 'sim'])
    symlinkSync(join(packageRoot(), name), path(name));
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

test('files that are loaded by path keep their paths, and joined packages their licenses', () => {
  const files = [
    'sim/twin/worker.js',
    'chaos/suite/worker.js',
    'chaos/risks/what-if-process.js',
    'daemon/onnx/process.js',
  ];
  expect(files.filter((file) => !existsSync(path(`dist/${file}`)))).toEqual([]);
  expect(readFileSync(path('dist/THIRD-PARTY-LICENSES'), 'utf8')).toContain('zod/LICENSE');
});
