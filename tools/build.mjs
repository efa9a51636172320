// Compiles to dist/ from a clean folder. Runs as `prepare`, so `npm ci` leaves a working bin/homeostat.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packOnlyTrackedFiles } from './pack-tracked.mjs';

const root = realpathSync(fileURLToPath(new URL('..', import.meta.url)));
const { env } = process;

function run(node, ...args) {
  const { status } = spawnSync(node, args, { stdio: 'inherit', cwd: root });
  if (status !== 0) process.exit(status ?? 1);
}

function installDependencies(node) {
  const local = ['--global=false', '--location=project', `--prefix=${root}`];
  run(
    node,
    env.npm_execpath,
    'install',
    '--no-save',
    ...local,
    '--include=dev',
    '--include=optional',
    '--ignore-scripts',
  );
}

/** Large packages that only tests and checks use. Leaving them out only saves time. */
const testTools = /^(@(biomejs|stryker-mutator|types|vitest)\/|(axe-core|playwright-core|typescript|vitest)$)/;

/** npm cannot install a part of a lock file, so package.json names only what the build may read meanwhile. */
function installBuildDependencies() {
  const path = join(root, 'package.json');
  const text = readFileSync(path, 'utf8');
  const { dependencies, devDependencies, optionalDependencies, peerDependencies } = JSON.parse(text);
  const needed = Object.entries({ ...dependencies, ...devDependencies }).filter(
    ([name]) => !testTools.test(name) && !(name in peerDependencies),
  );
  writeFileSync(path, JSON.stringify({ dependencies: Object.fromEntries(needed), optionalDependencies }));
  installDependencies(process.execPath);
  writeFileSync(path, text);
}

/**
 * `npm install --global GIT_URL` passes --global on to the install that prepares its temporary clone. That one installs no
 * dependencies, and replaces the target folder with a link to the clone. Both are repaired here. `bundleDependencies` in
 * package.json makes npm unpack nothing else into that folder meanwhile (docs/adr/0053).
 */
function repairGlobalGitInstall() {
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
// An older host cannot run TypeScript, but the Node.js that npm has installed by now can.
const node = process.features.typescript ? process.execPath : join(root, 'node_modules/.bin/node');
// Below Node.js 20.19 and 22.12, npm silently leaves out the bundler's native package.
const hasBundler = spawnSync(node, ['--eval', "import('rolldown')"], { cwd: root }).status === 0;
if (!hasBundler && env.npm_execpath) installDependencies(node);
run(node, 'tools/bundle.ts');
