// Compiles to dist/ from a clean folder. Runs as `prepare`, so `npm ci` leaves a working bin/homeostat.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packOnlyTrackedFiles } from './pack-tracked.ts';

const root = realpathSync(join(import.meta.dirname, '..'));
const { env } = process;

function runNode(...args: string[]): void {
  const { status } = spawnSync(process.execPath, args, { stdio: 'inherit', cwd: root });
  if (status !== 0) process.exit(status ?? 1);
}

/** Large packages that only tests and checks use. Leaving them out only saves time. */
const testTools = /^(@(biomejs|stryker-mutator|types|vitest)\/|(axe-core|playwright-core|typescript|vitest)$)/;

/** npm cannot install a part of a lock file, so package.json names only what the build may read meanwhile. */
function installBuildDependencies(): void {
  const path = join(root, 'package.json');
  const text = readFileSync(path, 'utf8');
  const { dependencies, devDependencies, peerDependencies } = JSON.parse(text);
  const needed = Object.entries({ ...dependencies, ...devDependencies }).filter(
    ([name]) => !testTools.test(name) && !(name in peerDependencies),
  );
  writeFileSync(path, JSON.stringify({ dependencies: Object.fromEntries(needed) }));
  const local = ['--global=false', '--location=project', `--prefix=${root}`];
  runNode(env.npm_execpath ?? '', 'install', '--no-save', ...local, '--include=optional', '--ignore-scripts');
  writeFileSync(path, text);
}

/**
 * `npm install --global GIT_URL` passes --global on to the install that prepares its temporary clone. That one installs no
 * dependencies, and replaces the target folder with a link to the clone. Both are repaired here. `bundleDependencies` in
 * package.json makes npm unpack nothing else into that folder meanwhile (docs/adr/0053).
 */
function repairGlobalGitInstall(): void {
  const target = join(env.npm_config_global_prefix ?? '', 'lib/node_modules/homeostat');
  if (!existsSync(target) || realpathSync(target) !== root) return;
  unlinkSync(target);
  mkdirSync(target);
  installBuildDependencies();
}

// npm sets this only while it prepares a git dependency.
if (env._PACOTE_NO_PREPARE_) repairGlobalGitInstall();
packOnlyTrackedFiles(root);
rmSync(join(root, 'dist'), { recursive: true, force: true });
runNode('tools/bundle.ts');
