import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { sum } from '../../model/statistics.ts';
import { runWithinBudget } from '../../tools/campaign/budget.ts';
import { campaigns } from '../../tools/campaign/campaigns.ts';
import { nightlyEntries, weekdays } from '../../tools/nightly/entries.ts';
import { readResults } from '../../tools/nightly/run-entries.ts';
import { entriesOfNight, fullCommand } from '../../tools/nightly/schedule.ts';

const cwd = join(import.meta.dirname, '../..');
const tool = (line: string) => spawnSync(process.execPath, `tools/${line}`.split(' '), { cwd, encoding: 'utf8' });

test.each(weekdays)('the night of %s is planned for at most two hours', (day) => {
  expect(sum(entriesOfNight(day).map(({ minutes }) => minutes))).toBeLessThanOrEqual(120);
});

test('every end-to-end file has one turn, and no entry repeats another', () => {
  const words = nightlyEntries.filter(({ turn }) => turn).flatMap((entry) => fullCommand(entry).split(' '));
  expect(words.filter((word) => /^test\/e2e\/.*\.test\.ts$/.test(word)).sort()).toEqual(
    globSync('test/e2e/**/*.test.ts', { cwd }).sort(),
  );
  expect(new Set(nightlyEntries.map(fullCommand)).size).toBe(nightlyEntries.length);
});

test('entries and npm scripts name campaigns that exist, and only those with a count get a budget', () => {
  for (const entry of nightlyEntries) {
    const command = entry.shortCommand?.(1) ?? fullCommand(entry);
    const name = /campaign -- (\S+)/.exec(command)?.[1];
    if (name) expect(campaigns[name], command).toHaveProperty(command.includes('--budget') ? 'countMin' : 'script');
  }
  const { scripts } = JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8'));
  const aliases = Object.keys(scripts).flatMap((script) => /^campaign:(.+)/.exec(script)?.[1] ?? []);
  expect(Object.keys(campaigns)).toEqual(expect.arrayContaining(aliases));
});

test('a run that was killed resumes with the entries that have not passed', () => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-nightly-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'results.json');
  const commands = [`echo $HOMEOSTAT_NIGHTLY >>${folder}/log`, 'exit 3', `! mkdir ${folder}/once || kill -9 $PPID`];
  writeFileSync(file, JSON.stringify(commands.map((command) => ({ name: command, command, result: 'pending' }))));
  tool(`nightly.ts --resume --out ${file}`);
  expect(readResults(file).map(({ result }) => result)).toEqual(['passed', 'failed', 'pending']);
  expect(tool(`nightly.ts --resume --out ${file}`).status).toBe(1);
  expect(readResults(file)).toMatchObject([0, 3, 0].map((exitCode) => ({ exitCode, seconds: expect.any(Number) })));
  expect(readFileSync(join(folder, 'log'), 'utf8')).toBe('1\n');
});

test.each([
  ['nightly.ts --list --day someday', 'someday'],
  ['nightly.ts --list hosts hots', 'hots'],
  ['nightly.ts --resume --out package.json', 'package.json'],
  ['campaign.ts gard', 'guard'],
  ['campaign.ts guard --budget soon', 'soon'],
  ['campaign.ts advice --budget 1m', 'fixed size'],
  ['campaign.ts guard --count 10 --bogus 1', 'usage: --count'],
])('%s is refused', (line, named) => {
  expect(tool(line)).toMatchObject({ status: 2, stdout: '', stderr: expect.stringContaining(named) });
});

test.each([
  ['fill the budget with consecutive seeds', 200, 0, ['5+10', '15+80', '95+110']],
  ['end with the first failure', 200, 11, ['5+10']],
  ['are at least one', 1, 0, ['5+10']],
])('batches %s', (_, budgetMs, exitCode, expected) => {
  let nowMs = 0;
  const batches: string[] = [];
  const result = runWithinBudget({ budgetMs, seed: 5, countMin: 10, nowMs: () => nowMs }, (seed, count) => {
    batches.push(`${seed}+${count}`);
    nowMs += count;
    return exitCode;
  });
  expect(batches).toEqual(expected);
  expect(result).toEqual({ total: nowMs, exitCode });
});

test.each([
  ['1', 1],
  ['0', 0],
])('with HOMEOSTAT_NIGHTLY=%s, a missing server is named and gives exit code %d', (HOMEOSTAT_NIGHTLY, status) => {
  const code = "(await import('./test/servers/availability.ts')).canRun('docker')";
  const env = { HOMEOSTAT_NIGHTLY, PATH: '/missing', DOCKER_HOST: 'unix:///missing' };
  const ran = spawnSync(process.execPath, ['--eval', code], { cwd, env, encoding: 'utf8' });
  expect(ran).toMatchObject({ status, stderr: expect.stringContaining('docker does not run here') });
});
