import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { hasRoomToResume, isDiskLow } from '../../daemon/own-problems/disk-space.ts';
import { verifyJournal } from '../../stores/journal-file.ts';
import { openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { testControlRecord } from '../agent/knowledge/records.ts';
import { toyIntegration } from '../fixtures/toy-engine/integration.ts';
import { startDaemonLab } from './lab.ts';

/** When the lab's clock starts. */
const atMs = Date.UTC(2030, 5, 3, 12);

async function start() {
  let folder = '';
  const file = (name: string) => join(folder, name);
  const prepare = (stateDir: string) => {
    folder = stateDir;
    mkdirSync(folder, { recursive: true });
    const journal = openSqliteJournal(file('journal.db'), { anchor: null });
    journal.append(atMs, [testControlRecord('a', { atMs })]);
    journal.close();
  };
  const lab = await startDaemonLab('[{ kind: toy, workers: 2 }]', [toyIntegration], 0, { prepare });
  onTestFinished(lab.close);
  return { lab, file, statusLater: () => lab.pass(35).then(lab.status) };
}

test.each(['replaced', 'deleted with its anchor'])(
  'a journal that is %s is saved, and stops the agent',
  async (how) => {
    const { file, statusLater } = await start();
    openSqliteJournal(file('other.db'), { anchor: null }).close();
    if (how === 'replaced') renameSync(file('other.db'), file('journal.db'));
    else for (const name of readdirSync(file('.'))) if (name.startsWith('journal')) rmSync(file(name));
    expect(await statusLater()).toMatchObject({ holdsLease: false, problems: [{ code: 'JOURNAL_REPLACED' }] });
    const saved = file(readdirSync(file('.')).find((name) => name.startsWith('rescued-'))!);
    expect(verifyJournal(saved, file('journal.anchor'))).toMatchObject({ anchored: true, findings: [] });
  },
);

test('retention deletes a copy of the journal once it is older than audit.keep', async () => {
  const folders: string[] = [];
  const prepare = (stateDir: string) => {
    for (const year of [2028, 2030]) {
      const folder = join(stateDir, `rescued-${year}`);
      mkdirSync(folder, { recursive: true });
      utimesSync(folder, new Date(year, 0), new Date(year, 0));
      folders.push(folder);
    }
  };
  const setup = { prepare, keys: 'audit: { keep: 365d }' };
  const lab = await startDaemonLab('[{ kind: toy, workers: 2 }]', [toyIntegration], 0, setup);
  onTestFinished(lab.close);
  await lab.pass(70);
  expect(folders.map(existsSync)).toEqual([false, true]);
});

test('a journal that is overwritten in place stops the agent', async () => {
  const { file, statusLater } = await start();
  const database = new DatabaseSync(file('journal.db'));
  database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  database.close();
  writeFileSync(file('journal.db'), 'no database '.repeat(999));
  expect(await statusLater()).toMatchObject({ holdsLease: false, problems: [{ code: 'JOURNAL_CORRUPT' }] });
});

test.each(['lease.db', 'journal.db-wal'])(
  'the agent reports a deleted %s, and goes on with a new one',
  async (name) => {
    const { lab, file, statusLater } = await start();
    rmSync(file(name));
    expect(await statusLater()).toMatchObject({ ready: true });
    expect(lab.problems.join()).toContain(name);
  },
);

test.each([
  [410, 2_048, false, false],
  [409, 2_048, false, true],
  [511, 2_048, true, true],
  [512, 2_048, true, false],
  [1_024, 100_000, false, false],
])('%i of %i MiB free, warned before: %s, warns: %s', (free, total, wasLow, isLow) => {
  expect(isDiskLow({ freeBytes: free * 2 ** 20, totalBytes: total * 2 ** 20 }, wasLow)).toBe(isLow);
});

test('a full disk is used again with 16 MiB free', () => {
  const resumes = (free: number) => hasRoomToResume({ freeBytes: free * 2 ** 20, totalBytes: 2 ** 31 });
  expect([15, 16].map(resumes)).toEqual([false, true]);
});
