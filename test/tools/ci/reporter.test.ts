import { spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { countTests, type FileResult, summaryLines } from '../../../tools/ci/summary.ts';
import { scratchDir } from '../../agent/knowledge/records.ts';

const sources = {
  flaky: `let runs = 0; test('settles', { retry: 1 }, () => expect({ id: 1, runs: ++runs }).toEqual({ id: 1, runs: 2 }));`,
  wrong: `test('adds', () => { throw new Error('off by one'); });`,
  skipped: `describe.skip('server', () => test('answers', () => {}));`,
  hook: `describe('server', () => { afterAll(() => { throw new Error('still up'); }); test('answers', () => {}); });`,
  broken: `throw new Error('no such module');`,
};

test('a real Vitest run reports each retry with what differed, and fails for a skip, a hook and a file that does not load', () => {
  const cwd = scratchDir();
  const report = join(cwd, 'report');
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  for (const [name, source] of Object.entries(sources)) writeFileSync(join(cwd, `${name}.test.js`), source);
  const flags = ['--globals', '--no-isolate', '--no-cache', `--reporter=${resolve('tools/ci/reporter.ts')}`];
  const env = { ...process.env, HOMEOSTAT_CI_REPORT: report };
  spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', ...flags], { cwd, env });
  const results = readFileSync(report, 'utf8')
    .trim()
    .split('\n')
    .sort()
    .map((line): FileResult => JSON.parse(line));
  expect(countTests(results, 1)).toEqual([2, 4]);
  expect(summaryLines(results).slice(-7)).toEqual([
    'retried:',
    expect.stringMatching(/^ {2}flaky.test.js: settles: expected .*\n +\+ +"runs": 1,$/),
    'failed or skipped:',
    '  broken.test.js: no such module',
    '  hook.test.js: still up',
    '  skipped.test.js: answers: skipped',
    '  wrong.test.js: adds: off by one',
  ]);
});

const passing: FileResult = { file: 'busy', wallMs: 5_000, cpuMs: 4_000, passed: 3, failures: [], retries: [] };

test('a run that timed out or had no test has failed', () => {
  expect(countTests([passing], 0)).toEqual([3, 0]);
  expect(countTests([passing], 124)).toEqual([3, 1]);
  expect(countTests([], 0)).toEqual([0, 1]);
});

test('files are ranked by wall time and by CPU time', () => {
  const text = summaryLines([passing, { ...passing, file: 'waits', wallMs: 60_000, cpuMs: 1_000 }]).join('\n');
  expect(text).toMatch(/60 s +waits\s+5 s +busy.*4 s +busy\s+1 s +waits$/s);
});
