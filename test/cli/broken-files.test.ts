import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ensureApiTokenFile } from '../../api/tokens.ts';
import { openSqliteLease } from '../../stores/lease-sqlite.ts';
import { recordsAfterApproval, recordsUntilApproval } from '../views/records.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

/*
 * No command prints a stack trace for a damaged state file. It continues without the file if it can; otherwise it names
 * the file and the fix.
 */

let bench: CliTestBench;
// `run` logs to the process's own stderr before it prints its error.
beforeEach(() => {
  const log = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  return () => log.mockRestore();
});
beforeEach(() => {
  bench = createCliTestBench();
  bench.journal([...recordsUntilApproval, ...recordsAfterApproval]);
  openSqliteLease(join(bench.folder, 'lease.db')).close();
  ensureApiTokenFile(bench.folder);
  bench.write('policy.yaml', readFileSync(join(import.meta.dirname, '../../sim/policy.yaml'), 'utf8'));
});
afterEach(() => bench.remove());

const overwrite = (file: string) => writeFileSync(file, 'this is something else\n'.repeat(300), { mode: 0o600 });
const empty = (file: string) => writeFileSync(file, '', { mode: 0o600 });
const replaceByFolder = (file: string) => {
  rmSync(file, { force: true });
  mkdirSync(file);
};
/**
 * Overwrites the second SQLite page, which locates the rows. The first page stays intact, so the database still opens.
 */
const tear = (file: string) => {
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.fill(0x41, 4_096, 8_192));
};
const forge = (record: string) => (file: string) => {
  const database = new DatabaseSync(file);
  database.prepare('UPDATE rows SET record = ? WHERE seq = 3').run(record);
  database.close();
};

const readers = ['incident ls', 'why D-1', 'forecast', 'audit ls', 'report', 'record ls', 'models ls'];
const erase = 'audit erase --rows 1 --why x --yes';
const start = 'run --port 0';
const daemonCommands = ['status', 'approve D-1', 'pause instance/worker-1 --for 2h --why x', 'pause', 'resume', 'map'];

const journal = [...readers, 'audit verify', 'audit export', erase, start];
const cases: readonly (readonly [
  file: string,
  damage: string,
  (file: string) => void,
  code: string,
  lines: readonly string[],
])[] = [
  ['journal.db', 'other text', overwrite, 'JOURNAL_CORRUPT', journal],
  ['journal.db', 'a torn page', tear, 'JOURNAL_CORRUPT', journal],
  ['journal.db', 'a folder', replaceByFolder, 'JOURNAL_IO', journal],
  ['journal.db', 'nothing', empty, 'JOURNAL_CORRUPT', [...readers, 'audit verify', 'audit export']],
  ['journal.db', 'a row that is no JSON', forge('{no'), 'JOURNAL_CORRUPT', [...readers, erase, start]],
  ['journal.db', 'a row of another shape', forge('{"type":"plan"}'), 'JOURNAL_CORRUPT', [...readers, erase, start]],
  ['lease.db', 'other text', overwrite, 'LEASE_CORRUPT', [erase, start]],
  ['lease.db', 'a folder', replaceByFolder, 'JOURNAL_IO', [erase, start]],
  ['tokens.json', 'other text', overwrite, 'TOKENS_INVALID', [...daemonCommands, start]],
  ['tokens.json', 'a folder', replaceByFolder, 'TOKENS_INVALID', [...daemonCommands, start]],
  ['api-address', 'other text', overwrite, 'DAEMON_NOT_RUNNING', daemonCommands],
  ['api-address', 'a folder', replaceByFolder, 'DAEMON_NOT_RUNNING', daemonCommands],
  ['STOP', 'a folder', replaceByFolder, 'STOP_NOT_WRITTEN', ['pause --now']],
  ['STOP', 'a folder', replaceByFolder, 'EISDIR', ['resume']],
];

test.each(cases)(
  '%s replaced by %s gives an error with a hint and no stack trace',
  async (file, _damage, damage, code, lines) => {
    damage(join(bench.folder, file));
    for (const line of lines) {
      const { exitCode, stdout, stderr } = await bench.run(`${line} -o json`);
      const { error } = JSON.parse(stdout) as { error: { code: string; message: string; where: string; hint: string } };
      expect
        .soft([line, error.code, stderr])
        .toEqual([line, expect.stringContaining(code), expect.not.stringContaining('    at ')]);
      expect.soft(error.hint).toBeTruthy();
      expect.soft(exitCode, line).toBe(code.startsWith('TOKENS') ? (line === start ? 2 : 4) : 1);
      if (!code.startsWith('DAEMON')) expect.soft(error.where).toBe(join(bench.folder, file));
    }
  },
);

test.each(cases)('doctor completes and reports its findings with %s replaced by %s', async (file, _damage, damage) => {
  damage(join(bench.folder, file));
  const { exitCode, stdout } = await bench.run('doctor -o json');
  const { findings } = JSON.parse(stdout) as { findings: { what: string; result: string; fix: string | null }[] };
  const what = { 'journal.db': 'journal', 'lease.db': 'lease', 'tokens.json': 'tokens' }[file];
  if (what !== undefined)
    expect(findings).toContainEqual(expect.objectContaining({ what, result: 'FAIL', fix: expect.any(String) }));
  expect(exitCode).toBe(8);
});

test('a standby that takes over a corrupt journal does not act, and logs why without a stack trace', async () => {
  overwrite(join(bench.folder, 'journal.db'));
  const lease = openSqliteLease(join(bench.folder, 'lease.db'));
  lease.acquire('the one before', 600_000, Date.now());
  const main = join(import.meta.dirname, '../../cli/main.ts');
  const child = spawn(process.execPath, [main, 'run', '--port', '0'], { cwd: bench.folder });
  const closed = once(child, 'close');
  let stderrText = '';
  for await (const text of child.stderr.setEncoding('utf8')) {
    stderrText += text;
    if (text.includes('homeostat is running')) lease.release('the one before');
    if (text.includes('JOURNAL_CORRUPT')) child.kill('SIGTERM');
  }
  lease.close();
  expect(stderrText).toMatch(/the agent cannot act: JOURNAL_CORRUPT: /);
  expect(stderrText).toMatch(/^\{.*is running/);
  expect(stderrText).not.toContain('    at ');
  expect(await closed).toEqual([0, null]);
});

test('reports the line number of an invalid row in an export', async () => {
  const lines = (await bench.run('audit export')).stdout.split('\n');
  bench.write('journal.jsonl', lines.toSpliced(2, 1, '{"seq":3,').join('\n'));
  const { exitCode, stderr } = await bench.run('audit verify journal.jsonl');
  expect(exitCode).toBe(2);
  expect(stderr).toContain('journal.jsonl:3: this line is not a journal row');
  bench.write('journal.jsonl', lines.toSpliced(2, 1, 'null').join('\n'));
  expect(await bench.run('audit verify journal.jsonl')).toMatchObject({ exitCode: 8 });
});
