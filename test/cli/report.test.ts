import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { verbatimStatement } from '../../model/statement.ts';
import { recordsAfterApproval, recordsUntilApproval } from '../views/records.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
  const title = verbatimStatement('<script>alert(1)</script> & co');
  const records = [...recordsUntilApproval, ...recordsAfterApproval.slice(0, -1)];
  bench.journal(records.map((record) => (record.type === 'incident' ? { ...record, title } : record)));
});
afterEach(() => bench.remove());

const written = async (line: string, file: string) => {
  expect(await bench.run(`report 1 ${line}`)).toMatchObject({ exitCode: 0, stdout: '' });
  expect(statSync(join(bench.folder, file)).mode & 0o777).toBe(0o600);
  return readFileSync(join(bench.folder, file), 'utf8');
};

test('the file extension determines the report format', async () => {
  expect(await written('--out r.md', 'r.md')).toMatch(/^# Homeostat report/);
  expect(JSON.parse(await written('--out r.json', 'r.json'))).toMatchObject({
    incidents: [{ incident: { id: 'INC-0001' } }],
  });
  const page = await written('--out r.html', 'r.html');
  expect(page).toMatch(/^<!doctype html>/);
  expect(page).toContain('&lt;script&gt;alert(1)&lt;/script&gt; &amp; co');
  expect(page).toContain('It helped');
  expect(page).toMatch(/<dt>Plans that ran<\/dt><dd>1 of 1 helped/);
  expect(page).not.toContain('<script>');
});

test('--format overrides the extension, and an unknown extension is rejected', async () => {
  expect(await written('--out r.txt --format html', 'r.txt')).toMatch(/^<!doctype html>/);
  expect((await bench.run('report 1 --format json')).stdout).toMatch(/^\{/);
  expect(await bench.run('report 1 --out r.pdf')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('one of html, md, json'),
  });
});

test('a terminal gets one screen, and --all gets the timeline too', async () => {
  for (const about of ['', ' 1']) {
    const [screen, whole] = [
      await bench.run(`report${about} --since 3650d`),
      await bench.run(`report${about} --since 3650d --all`),
    ];
    expect(screen.stdout.split('\n').length).toBeLessThan(24);
    expect(screen.stdout).toMatch(
      new RegExp(`Cure +Restart worker-3.*homeostat report${about} --since 3650d --all`, 's'),
    );
    expect([screen, whole].map(({ stdout }) => stdout.includes('D-1 succeeded'))).toEqual([false, true]);
  }
});
