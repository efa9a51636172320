import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../config/package-root.ts';
import type { StackCopy } from '../stack-copy.ts';

export const commandSecondsMax = 60;
const outputCharactersMax = 8_000;

/** Runs a command, and returns its output and exit code as one text. */
export type Shell = (command: string) => Promise<string>;

/**
 * Runs in a mount namespace of its own. It replaces the folder of temporary files, which holds the other copies, and hides
 * the benchmark's source and the files that follow the command.
 */
const hideAndRun = `set -e
folder=$PWD temporary=$1 bench=$2 command=$3
shift 3
mount -t tmpfs hidden "$bench"
for file; do mount --bind /dev/null "$file" 2>/dev/null || [ ! -e "$file" ]; done
mount --bind .operator "$temporary"
mkdir -p "$folder"
mount --no-canonicalize --rbind . "$folder"
cd "$folder"
exec timeout --kill-after=5 ${commandSecondsMax} bash -c "$command" 2>&1`;

/** A stack's scripts and its load say what the faults are, and the account is the judge. */
const filesWithAnswers = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => {
    if (name.includes('/')) return /^\.run\/(account|load)/.test(name);
    const stats = statSync(join(folder, name));
    return stats.isFile() && ((stats.mode & 0o100) !== 0 || name.startsWith('load.'));
  });

function shortened(output: string): string {
  const [half, leftOut] = [outputCharactersMax / 2, output.length - outputCharactersMax];
  return leftOut > 0 ? `${output.slice(0, half)}\n[${leftOut} characters left out]\n${output.slice(-half)}` : output;
}

/**
 * A root shell in a copy's folder. Hiding files keeps the test fair, but confines nothing: whoever may use a Docker Engine
 * may do anything on its machine.
 */
export function openOperatorShell(copy: StackCopy, variables: Readonly<Record<string, string>>): Shell {
  const { folder, ports, cluster } = copy;
  mkdirSync(join(folder, '.operator'));
  const env = { PATH: process.env.PATH, HOME: tmpdir(), HOMEOSTAT_CLUSTER: cluster, ...ports, ...variables };
  return async (command) => {
    const script = ['sh', '-c', hideAndRun, 'sh', tmpdir(), join(packageRoot(), 'bench'), command];
    const child = spawn('unshare', ['--mount', ...script, ...filesWithAnswers(folder)], {
      cwd: folder,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (chunk) => {
        output += chunk;
      });
    const [code] = await once(child, 'close');
    return `${shortened(output)}\n[exit code ${code}]`;
  };
}
