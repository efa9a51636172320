import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { CliHost } from '../../cli/io.ts';
import { markConfigChecked, quickStatus } from '../../cli/quick-status.ts';
import { createCliTestBench } from './fixture.ts';

async function served() {
  const bench = createCliTestBench();
  onTestFinished(bench.remove);
  await bench.serve();
  const file = join(bench.folder, 'homeostat.yaml');
  const text = readFileSync(file, 'utf8');
  markConfigChecked(file, text, {}, bench.folder);
  const quick = (line: string, env = {}) =>
    quickStatus(line.split(' '), { env, stdout: {}, cwd: () => bench.folder } as CliHost);
  return { ...bench, text, quick };
}

test.each(['status', 'status -o json', '--lang ko status --config homeostat.yaml'])(
  '%s prints what the full command does',
  async (line) => {
    const { run, quick } = await served();
    expect(await quick(line, { COLUMNS: '60' })).toBe((await run(line, { COLUMNS: '60' })).stdout);
  },
);

test('other options, a changed configuration and a missing daemon are left to the full command', async () => {
  const { quick, write, text } = await served();
  for (const line of ['status --watch', 'status -o yaml', 'patch status', 'status --lang fr'])
    expect(await quick(line)).toBeNull();
  expect(await quick('status', { HOMEOSTAT_API_PORT: 'x' })).toBeNull();
  write('homeostat.yaml', `${text}typo: 1`);
  expect(await quick('status')).toBeNull();
  write('homeostat.yaml', text);
  write('api-address', 'http://127.0.0.1:2');
  expect(await quick('status')).toBeNull();
});
