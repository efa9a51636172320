import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openJournalAnchor } from '../../stores/anchor-file.ts';
import { openSqliteLease } from '../../stores/lease-sqlite.ts';
import { testControlRecord } from '../agent/knowledge/records.ts';
import { canRun } from '../servers/availability.ts';
import { smallDisk } from '../servers/small-disk.ts';
import { createCliTestBench } from './fixture.ts';

const restore = 'store restore kept --replace-damaged';
const overwrite = (path: string) => writeFileSync(path, 'x'.repeat(8_192));

/** A journal of three rows, and a backup of the first two. */
async function backedUp() {
  const bench = createCliTestBench();
  onTestFinished(bench.remove);
  const write = (...notes: string[]) =>
    bench.journal(notes.map((why) => ({ ...testControlRecord(why), event: 'owned' })));
  const run = async (line: string) => {
    const answer = JSON.parse((await bench.run(`${line} -o json`)).stdout);
    return answer.error?.code ?? answer;
  };
  write('a', 'b');
  await run('store backup kept');
  write('c');
  const { headSeq: seq, headHash: hash } = await run('audit verify');
  const anchor = openJournalAnchor(join(bench.folder, 'journal.anchor'));
  anchor.write({ seq, hash });
  anchor.close();
  const setAside = () => readdirSync(bench.folder).filter((name) => name.startsWith('damaged-'));
  return { run, setAside, file: (name: string) => join(bench.folder, name) };
}

test.each<[string, (path: string) => void]>([
  ['overwritten', overwrite],
  ['deleted', rmSync],
  ['emptied', (path) => truncateSync(path)],
  ['cut short', (path) => truncateSync(path, 5_000)],
])('restores over a journal that was %s, and counts the lost rows', async (_, damage) => {
  const { run, file } = await backedUp();
  damage(file('journal.db'));
  expect(await run('store restore kept')).toMatch(/^JOURNAL_/);
  for (const name of ['models.db', 'lease.db']) overwrite(file(name));
  const result = await run(restore);
  expect(result).toMatchObject({ rows: 2, lostRows: 1 });
  expect(readdirSync(result.setAside)).toEqual(expect.arrayContaining(['journal.anchor', 'models.db', 'lease.db']));
  expect(await run('audit verify')).toMatchObject({ rows: 2, findings: [] });
});

test('a restore deletes the rescued copy that it came from, but no other backup', async () => {
  const { run, file } = await backedUp();
  await run('store backup rescued-3');
  rmSync(file('journal.db'));
  expect(await run('store restore rescued-3 --replace-damaged')).toMatchObject({ rows: 3, lostRows: 0 });
  expect([existsSync(file('rescued-3')), existsSync(file('kept'))]).toEqual([false, true]);
});

test('an erasure deletes the copies of the journal, unless it erases nothing', async () => {
  const { run, file } = await backedUp();
  const folders = ['rescued-3', 'damaged-a1B2c3', 'damaged-photographs'].map(file);
  for (const folder of folders) mkdirSync(folder);
  await run('audit erase --rows 9 --why request --yes');
  expect(folders.map(existsSync)).toEqual([true, true, true]);
  expect(await run('audit erase --rows 1 --why request --yes')).toMatchObject({ status: 'erased' });
  expect(folders.map(existsSync)).toEqual([false, false, true]);
});

test('never gives up an intact journal', async () => {
  const { run, setAside } = await backedUp();
  expect([await run(restore), setAside()]).toEqual(['STORE_AHEAD', []]);
});

test('moves nothing while an agent runs, or for a damaged backup', async () => {
  const { run, file, setAside } = await backedUp();
  overwrite(file('journal.db'));
  const lease = openSqliteLease(file('lease.db'));
  lease.acquire('agent', 600_000, Date.now());
  expect(await run(restore)).toBe('STORE_FOLDER_IN_USE');
  lease.release('agent');
  lease.close();
  overwrite(file('kept/journal.db'));
  expect([await run(restore), setAside()]).toEqual(['JOURNAL_CORRUPT', []]);
});

test.runIf(canRun('small-disk'))('restores from a backup that is mounted read-only', async () => {
  const { run, file } = await backedUp();
  mkdirSync(file('mounted'));
  const disk = smallDisk(file('mounted'), 4_096);
  onTestFinished(disk.remove);
  await run(`store backup ${disk.path}`);
  execFileSync('mount', ['-o', 'remount,ro', disk.path]);
  rmSync(file('journal.db'));
  expect(await run(`store restore ${disk.path} --replace-damaged`)).toMatchObject({ rows: 3, lostRows: 0 });
});
