import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import stringWidth from 'string-width';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { commandGroupDescriptions } from '../../cli/commands/entry.ts';
import { cliCommands } from '../../cli/commands/index.ts';
import { investigationToolNames } from '../../model/investigation/investigation-tools.ts';
import { unmarkedWords } from '../model/unmarked.ts';
import { untranslatedWords, withoutMarkup } from '../model/untranslated-words.ts';
import { recordsAfterApproval, recordsUntilApproval } from '../views/records.ts';
import { createCliTestBench } from './fixture.ts';

const root = join(import.meta.dirname, '../..');
const hangul = /[가-힣]/;
const policy = 'version: 1\nname: p\nmode: observe\ntimezone: UTC\nrules: []\n';
const bench = createCliTestBench();
beforeAll(async () => {
  bench.write('policy.yaml', policy);
  bench.write('a.csv', Array.from({ length: 500 }, (_, i) => `${60 * i},${i === 400 ? 99 : i % 7}`).join('\n'));
  bench.write('crash.yaml', readFileSync(join(root, 'examples/tour/crash.yaml'), 'utf8').replace('1h', '3m'));
  bench.journal([...recordsUntilApproval, ...recordsAfterApproval]);
  await bench.serve();
});
afterAll(() => bench.remove());

async function outputOf(line: string, env: Record<string, string> = { LANG: 'marked' }): Promise<string> {
  const { stdout, stderr } = await bench.run(line, env);
  return stdout + stderr;
}

test.each([
  ['', { LANG: 'ko_KR.UTF-8' }, true],
  ['', { LANG: 'ko_KR.UTF-8', LC_ALL: 'C' }, false],
  ['', { HOMEOSTAT_LANG: 'ko', LC_ALL: 'C' }, true],
  ['--lang=en', { HOMEOSTAT_LANG: 'ko' }, false],
])('with `%s` and %j the daemon answers in Korean: %s', async (flag, env, isKorean) => {
  expect(hangul.test(await outputOf(`why D-99 -o json ${flag}`, env))).toBe(isKorean);
});

test('all help text except command syntax comes from the message catalogue', async () => {
  const names = [...investigationToolNames, 'help', ...cliCommands.flatMap(({ name }) => name.split(' '))];
  const typed = /^(~|config\.fish).*|(?<=^ {2}|Usage:⟧ )homeostat .*|--[\w-]+|<.*?>|\[.*?\]/gm;
  for (const name of ['', ...Object.keys(commandGroupDescriptions), ...cliCommands.map(({ name }) => name)]) {
    const help = await outputOf(`${name} --help`);
    expect(
      unmarkedWords(help.replace(typed, '')).filter((word) => !names.includes(word)),
      name,
    ).toEqual([]);
  }
});

/** Ids, paths, codes and times. */
const id = /[\d./_]|^(UTC|USAGE|ms)$/;

/** The fixture journal holds pre-rendered English sentences, as older versions wrote them. */
const recorded =
  /is gone|stopped with exit code|is ready|: asks|rule worker-ask answered auto|a person decides about workers/g;

/** Each command line, with the untranslated names that its output may contain. */
test.each([
  ['status', 'lab docker nats oncall worker-ask homeostat approve plan reject'],
  ['sources', 'docker'],
  ['incident ls', ''],
  ['incident show 1', 'worker-ask homeostat approve plan reject'],
  ['why D-1', 'worker-ask homeostat approve plan reject'],
  ['forecast', 'linear'],
  ['map', ''],
  ['map --impact broker-1', ''],
  ['audit ls', 'agent worker-ask token:local'],
  ['audit verify', ''],
  ['record ls', ''],
  ['models ls', ''],
  ['alerts', ''],
  ['doctor', 'local sim docker'],
  ['init new', ''],
  ['policy lint', ''],
  ['policy suggest', ''],
  ['policy replay policy.yaml', ''],
  ['playbook ls --columns cooldown,summary', ''],
  ['backtest detect a.csv', ''],
  ['backtest forecast a.csv --season 50', ''],
  ['aprove', ''],
  ['why D-1 D-2', ''],
])('the output of `%s` comes from the message catalogue', async (line, quoted) => {
  expect(
    unmarkedWords((await outputOf(line)).replace(recorded, ''))
      .filter((word) => !id.test(word) && !quoted.split(' ').includes(word))
      .join(' '),
  ).toBe('');
});

test.each([
  ['homeostat', 'config show --config'],
  ['policy', 'policy lint'],
  ['playbook', 'playbook lint'],
  ['scenario', 'chaos run'],
])(
  'every validation error in test/config/%s is reported in Korean, with the same location and code',
  async (folder, command) => {
    for (const file of globSync(join(root, 'test/config', folder, '!(*.valid).yaml'))) {
      const [english, korean] = [
        await problemsOf(`${command} ${file}`, 'en'),
        await problemsOf(`${command} ${file}`, 'ko'),
      ];
      expect(korean).toMatchObject(english.map(({ code, where }) => ({ code, where })));
      // Messages from the YAML, CEL and cron parsers are quoted untranslated.
      const own = korean.filter(
        ({ code, message }) => !code.endsWith('_SYNTAX') && !/^cron|Unexpected|no matching overload/.test(message),
      );
      for (const { message } of own) expect.soft(message).toMatch(hangul);
    }
  },
);

async function problemsOf(line: string, LANG: string): Promise<{ code: string; where: string; message: string }[]> {
  const { error, errors = [error] } = JSON.parse(await outputOf(`${line} -o json`, { LANG }));
  return errors;
}

test.each([
  ['chaos run crash.yaml --report', ['crash']],
  ['backtest detect a.csv --report', []],
  ['backtest forecast a.csv --season 50 --report', []],
  ['report --out', []],
])('the HTML report of `%s` comes from the message catalogue', async (line, quoted) => {
  const file = `${line.replace(/\W/g, '')}.html`;
  await outputOf(`${line} ${file}`);
  expect(
    untranslatedWords(withoutMarkup(readFileSync(join(bench.folder, file), 'utf8')).replace(recorded, '')),
  ).toEqual(quoted);
});

test('Korean labels line up', async () => {
  const starts = (await outputOf('why D-1', { LANG: 'ko' })).match(/^ {2}[가-힣]+ {2,}/gm)!;
  expect(new Set(starts.map((start) => stringWidth(start)))).toEqual(new Set([13]));
});

test('a simulated run ends in the same state in either language', async () => {
  const line = `chaos run ${root}/sim/scenarios/worker-crash.yaml -o json`;
  expect(JSON.parse(await outputOf(line, { LANG: 'ko' })).runs[0].stateHash).toBe(
    JSON.parse(await outputOf(line, {})).runs[0].stateHash,
  );
});

test('a daemon started in Korean keeps its log and its journal English', async () => {
  const own = createCliTestBench();
  own.write('policy.yaml', `${policy}people: { oncall: { users: ["token:local"] } }\n`);
  const daemon = spawn(process.execPath, [join(root, 'cli/main.ts'), 'run', '--port', '0', '--lang', 'ko'], {
    cwd: own.folder,
  });
  const ended = once(daemon, 'exit');
  onTestFinished(async () => {
    daemon.kill('SIGKILL');
    await ended;
    await own.remove();
  });
  let log = '';
  daemon.stderr.on('data', (text) => {
    log += text;
  });
  const pollOptions = { timeout: 600_000, interval: 500 };
  await expect.poll(async () => (await own.run('pause --lang ko')).stdout, pollOptions).toMatch(hangul);
  const unknownKey = 'colour is not a known key';
  own.write('policy.yaml', `${policy}colour: red\n`);
  await expect.poll(() => log, pollOptions).toContain(unknownKey);
  const status = async (language: string) => (await own.run(`status --lang ${language}`)).stdout;
  await expect.poll(() => status('ko'), pollOptions).toMatch(/policy\.yaml.*[가-힣]/);
  expect(await status('en')).toContain(unknownKey);
  const journal = (await own.run('audit export')).stdout;
  expect(journal).toContain('paused from the command line');
  expect(log + journal).not.toMatch(hangul);
});
