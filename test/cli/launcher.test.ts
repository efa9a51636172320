import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { packageRoot } from '../../daemon/agent-files.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
const path = (name: string) => join(bench.folder, name);

/** Sets up an installation whose entry point imports the source, so that no build is needed. */
beforeEach(() => {
  bench = createCliTestBench();
  cpSync(join(packageRoot(), 'bin'), path('bin'), { recursive: true });
  mkdirSync(path('dist/cli'), { recursive: true });
  bench.write('package.json', '{"type":"module"}');
  bench.write('dist/cli/main.js', `import ${JSON.stringify(join(packageRoot(), 'cli/main.ts'))};`);
  bench.write('policy.yaml', 'version: 1\nname: p\nmode: observe\ntimezone: UTC\nrules: []\n');
});
afterEach(() => bench.remove());

test('Ctrl-C shuts down cleanly, even if the signal arrives more than once', async () => {
  const agent = spawn(process.execPath, [path('bin/homeostat'), 'run', '--port', '0'], { cwd: bench.folder });
  await new Promise((resolve, reject) => {
    agent.stderr.on('data', (text) => String(text).includes('homeostat is running') && resolve(null));
    agent.on('exit', reject);
  });
  // Once the API responds, the signal handlers are installed.
  await bench.run('status');
  for (const signal of ['SIGINT', 'SIGINT'] as const) agent.kill(signal);
  expect(await once(agent, 'close')).toEqual([0, null]);
  expect(['api-address', 'journal.db-wal'].filter((name) => existsSync(path(name)))).toEqual([]);
});

test.each([
  ['24.21.0', 'linux', 1, 'needs Node.js 26'],
  ['26.0.0', 'win32', 0, 'Use WSL 2'],
])('on Node.js %s and %s it exits with %i, and says: %s', (version, platform, status, text) => {
  bench.write('dist/cli/main.js', '');
  bench.write(
    'host.js',
    `Object.defineProperty(process.versions, 'node', { value: '${version}' });
     Object.defineProperty(process, 'platform', { value: '${platform}' });`,
  );
  const args = ['--import', path('host.js'), path('bin/homeostat')];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' })).toMatchObject({
    status,
    stderr: expect.stringContaining(text),
  });
});
