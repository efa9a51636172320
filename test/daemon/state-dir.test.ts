import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { loadAgentFiles } from '../../daemon/agent-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { type Daemon, startDaemon } from '../../daemon/main.ts';
import { createApiConfig } from '../api/fixture.ts';

let stateDir: string;
let umask: number;
const running: Daemon[] = [];
beforeEach(() => {
  stateDir = mkdtempSync(join(tmpdir(), 'homeostat-state-'));
  // The common default umask, under which new files are world-readable.
  umask = process.umask(0o022);
});
afterEach(async () => {
  for (const daemon of running.splice(0)) await daemon.close();
  process.umask(umask);
  rmSync(stateDir, { recursive: true });
});

async function start(folder = stateDir): Promise<Daemon> {
  const policy = join(import.meta.dirname, '../../sim/policy.yaml');
  const loaded = loadAgentFiles({ policy, playbooks: [] });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const logger = pino({ enabled: false });
  const daemon = await startDaemon({
    config: createApiConfig(folder),
    logger,
    integrations: builtInIntegrations,
    ...loaded.files,
  });
  running.push(daemon);
  return daemon;
}

const modes = () =>
  readdirSync(stateDir).map((name) => [name, (statSync(join(stateDir, name)).mode & 0o777).toString(8)]);

test('every file in the state directory gets mode 600, including existing ones', async () => {
  await start();
  expect(modes().map(([name]) => name)).toEqual(
    expect.arrayContaining(['journal.db', 'journal.db-wal', 'lease.db', 'models.db']),
  );
  expect(modes().filter(([, mode]) => mode !== '600')).toEqual([]);
  await running.pop()!.close();
  writeFileSync(join(stateDir, 'snapshot.json'), '');
  for (const [name] of modes())
    if (name !== 'tokens.json' && name !== '.gitignore') chmodSync(join(stateDir, name!), 0o644);
  await start();
  expect(modes().filter(([, mode]) => mode !== '600')).toEqual([]);
});

test("api-address points to the active process, and a standby's exit does not change it", async () => {
  const address = () => readFileSync(join(stateDir, 'api-address'), 'utf8');
  const acting = await start();
  const standby = await start();
  expect(address()).toBe(`http://127.0.0.1:${acting.port}\n`);
  await standby.close();
  running.pop();
  expect(address()).toBe(`http://127.0.0.1:${acting.port}\n`);
});

test.each([
  ['of its own', 'state', []],
  ['that an earlier release left', 'state', ['tokens.json.bak']],
  ['that it shares with the configuration', '.', []],
])('Git stages nothing of a state directory %s', async (_, name, older) => {
  const project = stateDir;
  const git = (...args: string[]) => execFileSync('git', args, { cwd: project, encoding: 'utf8' });
  git('init', '--quiet');
  writeFileSync(join(project, 'homeostat.yaml'), '');
  writeFileSync(join(project, '.gitignore'), 'own.log');
  writeFileSync(join(project, 'own.log'), '');
  const state = join(project, name);
  for (const file of older) {
    mkdirSync(state);
    writeFileSync(join(state, file), '');
  }
  await start(state);
  expect(readdirSync(state)).toContain('tokens.json');
  expect(git('ls-files', '--others', '--exclude-standard')).toBe('.gitignore\nhomeostat.yaml\n');
});
