import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { packageRoot } from '../../daemon/agent-files.ts';
import { packOnlyTrackedFiles } from '../../tools/pack-tracked.ts';
import { bytesOnDisk, installedBytesMax } from '../cli/installation.ts';
import { isNightly } from './fixture/nightly.ts';

/** An environment without the variables of the `npm run` that started the test. */
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_(?!config_registry)/.test(name)));
const run = (cwd: string, program: string, ...args: string[]) => promisify(execFile)(program, args, { cwd, env });

const sources: Record<string, (folder: string) => Promise<string>> = {
  'a git URL': async () => `git+file://${packageRoot()}`,
  'the tarball': async (folder) => {
    const { stdout } = await run(packageRoot(), 'npm', 'pack', '--silent', '--pack-destination', folder);
    return join(folder, stdout.trim());
  },
};

async function expectModelsToWarn(homeostat: string, cwd: string): Promise<void> {
  const models = [{ name: 'heat', task: 'failure', file: join(packageRoot(), 'test/daemon/onnx/heat.onnx') }];
  const policy = join(packageRoot(), 'sim/policy.yaml');
  const config = {
    version: 1,
    cluster: { id: 'lab' },
    policy,
    integrations: [{ kind: 'sim' }],
    api: { port: 0 },
    models,
  };
  writeFileSync(join(cwd, 'homeostat.yaml'), JSON.stringify(config));
  const daemon = spawn(homeostat, ['run'], { cwd, env, detached: true });
  const closed = once(daemon, 'close');
  let log = '';
  for await (const text of daemon.stderr.iterator({ destroyOnReturn: false })) {
    log += text;
    if (log.includes('homeostat is running')) break;
  }
  daemon.stderr.resume();
  await run(cwd, homeostat, 'status').finally(() => process.kill(-daemon.pid!, 'SIGINT'));
  expect(await closed).toEqual([0, null]);
  expect(log).toContain('onnxruntime-web is not installed');
}

// Not registered outside the nightly run, where a skipped test would count as failed.
if (isNightly) {
  test.each(Object.entries(sources))(
    'npm install --global from %s gives a small installation that works in another folder',
    async (_, sourceIn) => {
      using work = mkdtempDisposableSync(join(tmpdir(), 'homeostat-install-'));
      const [prefix, elsewhere] = [join(work.path, 'prefix'), join(work.path, 'elsewhere')];
      mkdirSync(elsewhere);
      await run(work.path, 'npm', 'install', '--global', '--prefix', prefix, await sourceIn(work.path));
      expect(existsSync(join(prefix, 'lib/node_modules/homeostat/node_modules/onnxruntime-web'))).toBe(false);
      expect(bytesOnDisk(join(prefix, 'lib'))).toBeLessThanOrEqual(installedBytesMax);
      await run(elsewhere, join(prefix, 'bin/homeostat'), 'demo');
      await expectModelsToWarn(join(prefix, 'bin/homeostat'), elsewhere);
    },
    1_800_000,
  );
}

test('the lock file names no registry host', () => {
  expect(readFileSync(join(packageRoot(), 'package-lock.json'), 'utf8')).not.toContain('"resolved"');
});

test.each([
  ['a checkout', ['examples/tour/key.pem', 'docs/README.md', 'playbooks/mine/playbook.yaml', 'sim/scenarios/my.yaml']],
  ['a source archive', []],
])(
  'a package of %s has only tracked and built files, and no page for contributors, even without scripts',
  async (source, untracked) => {
    using work = mkdtempDisposableSync(join(tmpdir(), 'homeostat-pack-'));
    const create = (...paths: string[]) => {
      for (const path of paths.map((relative) => join(work.path, relative))) {
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, '');
      }
    };
    const shipped = ['docs/a/b.md', 'examples/tour/up', 'playbooks/a/playbook.yaml', 'sim/scenarios/a.yaml', 'NOTICE'];
    create(...shipped, 'sim/world.ts', 'docs/adr/0001-a.md', 'docs/dev/a.md');
    writeFileSync(join(work.path, 'package.json'), readFileSync(join(packageRoot(), 'package.json')));
    if (source === 'a checkout') await run(work.path, 'sh', '-c', 'git init && git add .');
    packOnlyTrackedFiles(work.path);
    create('dist/main.js', 'examples/tour/.homeostat/tokens.json', 'examples/kubernetes/.run/kubeconfig', ...untracked);
    // Some versions of npm run `prepare` despite the flag.
    create('tools/build.ts');
    const { stdout } = await run(work.path, 'npm', 'pack', '--dry-run', '--json', '--ignore-scripts');
    const packed = JSON.parse(stdout)[0].files.map(({ path }: { path: string }) => path);
    expect(packed.sort()).toEqual([...shipped, 'dist/main.js', 'package.json'].sort());
  },
);
