import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { stateFiles } from '../../config/state-files.ts';
import { packageRoot } from '../../daemon/agent-files.ts';
import { dayMs } from '../../model/time.ts';
import { readKnowledgeFromStateDir } from '../../stores/journal-file.ts';
import { openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { scratchDir, testControlRecord } from '../agent/knowledge/records.ts';

test('a real process reports two years ahead and back, resumes each time, and keeps its hold', async () => {
  const [cwd, stateDir, root, atMs] = [scratchDir(), scratchDir(), packageRoot(), Date.now()];
  const config = { version: 1, cluster: { id: 'lab' }, stateDir, policy: join(root, 'sim/policy.yaml') };
  writeFileSync(
    join(cwd, 'homeostat.yaml'),
    JSON.stringify({ ...config, integrations: [{ kind: 'sim' }], audit: { keep: '365d' } }),
  );
  const hold = { entity: { kind: 'instance', id: 'worker-3' }, untilMs: atMs + 7 * dayMs } as const;
  const journal = openSqliteJournal(stateFiles(stateDir).journal, { anchor: null });
  journal.append(atMs, [testControlRecord('busy', { event: 'held', atMs, ...hold })]);
  journal.close();
  const args = [
    '--import',
    join(root, 'test/fixtures/shifted-clock.ts'),
    join(root, 'cli/main.ts'),
    'run',
    '--port',
    '0',
  ];
  const daemon = spawn(process.execPath, args, { cwd });
  const exited = once(daemon, 'exit');
  onTestFinished(async () => {
    daemon.kill();
    await exited;
  });
  let log = '';
  for (const stream of [daemon.stdout, daemon.stderr]) stream.on('data', (text) => (log += text));
  for (const term of [1, 2, 3]) {
    if (term > 1) daemon.kill('SIGUSR2');
    await vi.waitFor(() => expect(log.split('now active').length, log).toBeGreaterThan(term), 90_000);
  }
  const { clockSteps, holds } = readKnowledgeFromStateDir(stateDir);
  expect(clockSteps?.map(({ stepMs }) => Math.round(stepMs / dayMs))).toEqual([730, -730]);
  expect([...holds.values()]).toMatchObject([hold]);
  expect(log).toContain('CLOCK_STEPPED');
}, 180_000);
