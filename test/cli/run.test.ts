import { spawnSync } from 'node:child_process';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { notificationText } from '../../cli/commands/run/print-notifications.ts';
import type { Notification } from '../../model/alerts/paging.ts';
import { createCliTestBench } from './fixture.ts';

const main = join(import.meta.dirname, '../../cli/main.ts');

test('run exits with a clear error if its port is in use, and leaves nothing running', async () => {
  const bench = createCliTestBench();
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
  const { port } = other.address() as { port: number };
  bench.write('policy.yaml', 'version: 1\nname: p\nmode: observe\ntimezone: UTC\nrules: []\n');
  // The timeout is generous: a process that reaches it is hung.
  const options = { cwd: bench.folder, encoding: 'utf8', timeout: 600_000 } as const;
  const ran = spawnSync(process.execPath, [main, 'run', '--port', String(port)], options);
  other.close();
  expect(ran).toMatchObject({ status: 1, signal: null });
  expect(ran.stderr).toContain(`another program already listens on 127.0.0.1:${port} [LISTEN_EADDRINUSE]`);
  await bench.remove();
});

test('run shows a notice as indented text, in which nothing can control the terminal', () => {
  const note = { title: 'Restarted api-1', text: 'Repaired: 15 of 15 good\nlog: \u001b[2J' };
  const text = notificationText({ kind: 'notice', raisedAtMs: 0, note } as Notification, 'en');
  expect(text).toMatch(/ {2}notice: Restarted api-1\n {2}Repaired: 15 of 15 good\n {2}log: \\u\{1b\}\[2J$/);
});
