import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { minuteMs } from '../../model/time.ts';

const bench = [join(import.meta.dirname, '../../bench/main.ts'), 'faults', '--live', '--unattended', '-o', 'json'];

// The stacks install their programs on the host, which two cannot do at once.
test.each([
  ['slurm', 'dead-munged'],
  ['gitea', 'stale-sequence'],
])(
  'the stored commands of %s are accepted, and show the fault %s without a model',
  { timeout: 20 * minuteMs },
  async (stack, fault) => {
    const options = ['--commands', '--lead-in', '45', stack, '--only', fault];
    const { stdout } = await promisify(execFile)(process.execPath, [...bench, ...options]);
    expect(JSON.parse(stdout).cases).toMatchObject([
      { noticedInTime: true, falseIncidents: 0, leftWorse: false, leftBehind: [], tokens: 0 },
    ]);
  },
);
