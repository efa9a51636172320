import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { tableText } from '../../cli/table.ts';

/*
 * Mutation test of the campaign: `npm run -s bugs -- [--seeds N] [NAME...]` applies each known bug to a copy of the
 * sources and checks that the campaign finds it within N seeds. A bug whose name begins with `judge-` or `night-` is looked
 * for by the campaign of that name, and any other by the whole-system simulation. Exits with 1 if a bug is missed or a patch no longer
 * applies.
 */

const root = resolve(import.meta.dirname, '..', '..');
const folders = ['model', 'config', 'agent', 'engines', 'collectors', 'net', 'stores', 'views', 'daemon'];
const simulation = ['sim', 'chaos'];
const tests = ['test/bugs', 'test/campaign', 'test/fixtures/task-stack', 'test/night', 'test/agent', 'cli'];
const copied = [...folders, ...simulation, ...tests, 'investigate', 'playbooks', 'profiles', 'package.json'];

interface BugResult {
  readonly bug: string;
  readonly result: 'found' | 'NOT FOUND' | 'does not apply' | 'does not run';
  readonly seeds: number;
  readonly seconds: number;
  /** The violated invariant, or the reason that none was found. */
  readonly how: string;
}

const { values, positionals } = parseArgs({
  options: { seeds: { type: 'string', default: '400' } },
  allowPositionals: true,
});
const seedsAtMost = Number(values.seeds);
const known = readdirSync(import.meta.dirname).flatMap((file) =>
  file.endsWith('.patch') ? [file.replace('.patch', '')] : [],
);
const unknownBugs = positionals.filter((name) => !known.includes(name));
if (unknownBugs.length > 0 || !Number.isSafeInteger(seedsAtMost) || seedsAtMost < 1) {
  console.error(`usage: --seeds N [NAME...]; known bugs: ${known.join(', ')}`);
  process.exit(2);
}

const results = (positionals.length === 0 ? known : positionals).map((bug) => {
  const startedMs = performance.now();
  const bugResult = { ...find(bug), seconds: Math.round((performance.now() - startedMs) / 100) / 10 };
  console.log(`${bug}: ${bugResult.result} after ${bugResult.seeds} seeds: ${bugResult.how}`);
  return bugResult;
});
const rows = results.map(({ bug, result, seeds, seconds, how }) => {
  const invariant = result === 'found' ? how.slice(0, how.indexOf(':')) : null;
  return [bug, result, seeds, invariant, `${seconds} s`];
});
console.log(tableText(['bug', 'result', 'seeds', 'invariant', 'time'], rows));
const found = results.filter(({ result }) => result === 'found').length;
console.log(`${found} of ${results.length} known bugs found within ${seedsAtMost} seeds each`);
process.exitCode = found === results.length ? 0 : 1;

function find(bug: string): Omit<BugResult, 'seconds'> {
  const copy = mkdtempSync(join(tmpdir(), 'homeostat-bug-'));
  try {
    for (const part of copied) cpSync(join(root, part), join(copy, part), { recursive: true });
    symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
    const patch = join(import.meta.dirname, `${bug}.patch`);
    const applied = spawnSync('git', ['apply', '--unsafe-paths', patch], { cwd: copy, encoding: 'utf8' });
    if (applied.status !== 0) return { bug, result: 'does not apply', seeds: 0, how: applied.stderr.trim() };
    const script = join(copy, 'test', 'bugs', 'find-one.ts');
    const child = spawnSync(process.execPath, [script, String(seedsAtMost), bug], { cwd: copy, encoding: 'utf8' });
    // A patched copy that fails to start does not count as finding the bug.
    if (child.stdout.trim() === '') return { bug, result: 'does not run', seeds: 0, how: child.stderr.trim() };
    const { seed, broken } = JSON.parse(child.stdout) as { readonly seed: number; readonly broken: string | null };
    return { bug, result: broken === null ? 'NOT FOUND' : 'found', seeds: seed, how: broken ?? 'no invariant was violated' };
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}
