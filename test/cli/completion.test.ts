import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
beforeEach(async () => {
  bench = createCliTestBench();
  await bench.serve();
});
afterEach(() => bench.remove());

test.each([
  ['outstanding ""', ['ls', 'adopt', 'give-back']],
  ['pause worker-1', ['worker-1']],
  ['pause --for 2h worker-1', ['worker-1']],
  ['pause worker-1 ""', []],
  ['resume ""', ['INC-0001']],
  ['approve ""', ['D-1']],
  ['--lang ko incident show ""', ['INC-0001']],
  ['status --w', ['--watch']],
  ['status --output=y', ['--output=yaml']],
  ['status --output = y', ['yaml']],
  ['ack --config missing.yaml ""', []],
])('after `%s` it offers %j', async (line, completions) => {
  const { stdout, stderr } = await bench.run(`__complete -- ${line}`);
  expect([stdout.match(/^\S+/gm) ?? [], stderr]).toEqual([completions, '']);
});

test.runIf(canRun('shells', 'tmux')).each([
  ['bash --norc', 'eval "$(homeostat completion bash)"'],
  ['zsh -f', 'autoload compinit; compinit -uD; eval "$(homeostat completion zsh)"'],
  ['fish --no-config --private', 'set fish_autosuggestion_enabled 0; homeostat completion fish | source'],
])(
  'in %s, Tab completes a command group, a subcommand, a pending decision, an option and a file',

  // Completion times out on the daemon after a few seconds, which can happen on a busy machine, so retry once.
  { timeout: 240_000, retry: 1 },
  async (shell, setup) => {
    const { folder } = bench;
    const main = join(import.meta.dirname, '../../cli/main.ts');
    writeFileSync(join(folder, 'homeostat'), `#!/bin/sh\nexec '${process.execPath}' '${main}' "$@"\n`, { mode: 0o755 });
    const env = {
      PATH: `${folder}:${process.env.PATH}`,
      HOME: folder,
      HISTFILE: '/dev/null',
      LANG: 'C.UTF-8',
      SHELL: '/bin/sh',
    };
    const tmux = (...args: string[]) =>
      execFileSync('tmux', ['-S', join(folder, 'tmux'), ...args], { cwd: folder, env, encoding: 'utf8' });
    const type = async (text: string, key: string, shown: string) => {
      tmux('send-keys', '--', text, key);
      await expect.poll(() => tmux('capture-pane', '-p'), { timeout: 30_000, interval: 200 }).toContain(shown);
    };
    tmux('new-session', '-d', '-x', '200', shell);
    try {
      await type(`${setup}; echo REA''DY`, 'Enter', 'READY');
      await type('homeostat outst', 'Tab', 'homeostat outstanding');
      await type('ad', 'Tab', 'outstanding adopt');
      await type('', 'C-u', 'READY');
      await type('homeostat reje', 'Tab', 'homeostat reject');
      await type('', 'Tab', 'reject D-1');
      await type('--ou', 'Tab', 'D-1 --output');
      await type('text --config homeostat.y', 'Tab', '--config homeostat.yaml');
    } finally {
      tmux('kill-server');
    }
  },
);
