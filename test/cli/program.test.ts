import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { version } from '../../api/version.ts';
import { cliCommands } from '../../cli/commands/index.ts';
import { gettingStartedCommands, helpGroupHeadings, helpGroupOf } from '../../cli/help-groups.ts';
import { type CliHost, runCommandLine } from '../../cli/program.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import type { AgentRecord } from '../../model/record.ts';
import { testControlRecord } from '../agent/knowledge/records.ts';
import { recordsAfterApproval, recordsUntilApproval } from '../views/records.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
});
afterEach(() => bench.remove());

test('states the version of its package', () => {
  const manifest = JSON.parse(readFileSync(join(import.meta.dirname, '../../package.json'), 'utf8')) as {
    version: string;
  };
  expect(version).toBe(manifest.version);
});

test('without arguments, prints an introduction and the first commands to run', async () => {
  const { exitCode, stdout, stderr } = await bench.run('');
  expect([exitCode, stderr]).toEqual([0, '']);
  for (const name of ['scan', 'init', 'run', 'status', 'demo']) {
    const { summary } = cliCommands.find((command) => command.name === name)!;
    expect(stdout).toMatch(new RegExp(`homeostat ${name} +${summary}\\n`));
  }
});

test('the help lists every command once, by task, with those for getting started on top', async () => {
  const { stdout } = await bench.run('help --all');
  const [described = '', named = ''] = stdout.split(/^Other commands.*|^Example:/m);
  const listed = [
    ...[...described.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name),
    ...(named.replace(/^.{21}/gm, '').match(/[a-z]+/g) ?? []),
  ];
  const all = new Set(['help', ...cliCommands.map(({ name }) => name.split(' ')[0])]);
  expect(listed.toSorted()).toEqual([...all].toSorted());
  expect(listed.slice(0, gettingStartedCommands.length)).toEqual(gettingStartedCommands);
  expect(stdout.match(/^[A-Z].*:$/gm)).toEqual([
    'Options:',
    ...Object.values(helpGroupHeadings),
    expect.stringMatching(/^Other commands/),
    'Example:',
  ]);
  expect(helpGroupOf('incident')).toBe(helpGroupHeadings.respond);
  expect(helpGroupOf('new-noun')).toBe(helpGroupHeadings.investigate);
});

test('the short help lists scan and nine other commands, and a typo of any other is still recognized', async () => {
  const { stdout } = await bench.run('--help');
  expect(stdout.slice(0, stdout.indexOf('Example:')).match(/^ {2}[a-z]+ /gm)).toHaveLength(10);
  expect(stdout).toContain(`${helpGroupHeadings.first}\n  scan `);
  expect(stdout).toContain('help --all');
  expect((await bench.run('bactest')).stderr).toContain('backtest');
});

test('a command group without a subcommand lists its subcommands', async () => {
  const { exitCode, stdout, stderr } = await bench.run('policy');
  expect([exitCode, stdout]).toEqual([2, '']);
  expect(stderr).toContain('explain [options] <action> <target>');
});

test.each(cliCommands.map(({ name, example }) => [name, example]))(
  'the help of `%s` includes an example',
  async (name, example) => {
    const { exitCode, stdout } = await bench.run(`${name} --help`);
    expect(exitCode).toBe(0);
    expect(stdout).toContain(`Example:\n  ${example}`);
    expect(stdout).toContain('--no-input');
    expect(stdout).toContain('--config <file>');
    expect(stdout).toContain('-o, --output <format>');
  },
);

test.each(cliCommands.map((entry) => [entry.name, entry.load] as const))(
  '`%s` loads its implementation',
  async (_, load) => {
    expect(await load()).toBeTypeOf('function');
  },
);

test.each([
  ['aprove D-1', 'approve'],
  ['why', 'missing required argument'],
  ['why D-1 D-2', 'too many arguments'],
  ['why D-1 --colour', 'unknown option'],
  ['why D-1 -o xml', 'text, json'],
  ['demo --seed x', 'not a whole number'],
  ['incident show INC-x', 'not the id of an incident'],
])('rejects `%s` with exit code 2', async (line, expectedText) => {
  const { exitCode, stderr, stdout } = await bench.run(line);
  expect([exitCode, stdout]).toEqual([2, '']);
  expect(stderr).toContain(expectedText);
});

test('reports a usage error as JSON if JSON output was requested', async () => {
  const { exitCode, stdout } = await bench.run('why D-1 --colour -o json');
  expect(exitCode).toBe(2);
  expect(JSON.parse(stdout)).toMatchObject({
    error: { code: 'USAGE', where: 'command line', hint: expect.any(String) },
  });
});

test('reports all configuration errors at once, in text and in JSON', async () => {
  bench.write('bad.yaml', 'version: 1\nclustr: { id: x }\napi: { port: x }\n');
  const text = await bench.run('config show --config bad.yaml');
  expect(text.exitCode).toBe(2);
  expect(text.stderr).toContain(
    `${bench.folder}/bad.yaml:2:1: clustr is not a known key [CONFIG_UNKNOWN_KEY]\n  hint: did you mean cluster?`,
  );
  const { stdout } = await bench.run('config show --config bad.yaml -o json');
  const { errors } = JSON.parse(stdout) as { errors: { code: string }[] };
  expect(errors.map((error) => error.code)).toEqual(
    expect.arrayContaining(['CONFIG_MISSING', 'CONFIG_UNKNOWN_KEY', 'CONFIG_VALUE']),
  );
});

test('names the path of a missing configuration file', async () => {
  const { exitCode, stderr } = await bench.run('config show --config nowhere.yaml');
  expect(exitCode).toBe(2);
  expect(stderr).toContain('nowhere.yaml');
});

test('a daemon on the simulator rejects an invalid scenario before it starts, and lists every error', async () => {
  bench.write(
    'broken.yaml',
    'version: 1\nname: broken\nduration: soon\ncluster: { preset: stream-small }\ncolour: red\n',
  );
  bench.write('policy.yaml', 'version: 1\nname: p\nmode: observe\ntimezone: UTC\nrules: []\n');
  const simulated = (scenario: string) =>
    `version: 1\ncluster: { id: lab }\nstateDir: ./state\nintegrations: [{ kind: sim, scenario: ${scenario} }]\n`;
  bench.write('homeostat.yaml', simulated('broken.yaml'));
  const broken = await bench.run('run -o json');
  expect(broken.exitCode).toBe(2);
  const { errors } = JSON.parse(broken.stdout) as { errors: { where: string }[] };
  expect(errors.map(({ where }) => where)).toEqual([
    expect.stringContaining('broken.yaml:3:11'),
    expect.stringContaining('broken.yaml:5:1'),
  ]);
  bench.write('homeostat.yaml', simulated('missing.yaml'));
  expect(await bench.run('run')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('missing.yaml') });
  expect(existsSync(join(bench.folder, 'state'))).toBe(false);
});

test('finds the configuration that the environment names', async () => {
  bench.write('other.yaml', 'version: 1\ncluster: { id: other }\nintegrations: [{ kind: docker }]\n');
  const { stdout } = await bench.run('config show --origin -o json', {
    HOMEOSTAT_CONFIG: 'other.yaml',
    HOMEOSTAT_API_PORT: '1',
  });
  const { values } = JSON.parse(stdout) as { values: { key: string; value: unknown; origin: string }[] };
  expect(values).toContainEqual({ key: 'cluster.id', value: 'other', origin: `${bench.folder}/other.yaml:2:16` });
  expect(values).toContainEqual({ key: 'api.port', value: 1, origin: 'HOMEOSTAT_API_PORT' });
});

test.each([
  ['watch', 'deny', 'deny'],
  ['observe@2', 'deny', 'deny'],
  ['ask', 'ask', 'ask'],
  ['guarded', 'auto', 'ask'],
  ['stateless', 'auto', 'ask'],
])('init --policy %s writes a short policy: a restart is %s, with data %s', async (name, ...effects) => {
  const [, file] = JSON.parse((await bench.run(`init new --policy ${name} -o json`)).stdout).written;
  expect(readFileSync(file, 'utf8').split('\n').length).toBeLessThan(40);
  expect(await bench.run(`policy lint ${file} --strict`)).toMatchObject({ exitCode: 0 });
  for (const [i, effect] of effects.entries()) {
    const explain = `policy explain instance.restart a-1 --policy ${file} --set target.holdsData=${i === 1} -o json`;
    expect(JSON.parse((await bench.run(explain)).stdout)).toMatchObject({ effect });
  }
});

test('init writes nothing for an unknown starting point', async () => {
  expect(await bench.run('init new --policy all')).toMatchObject({ exitCode: 2 });
  expect(await bench.run('init new')).toMatchObject({ exitCode: 0 });
});

test('init writes a valid, observe-only setup, and a second init fails', async () => {
  expect(await bench.run('init new --cluster Orders.eu')).toMatchObject({ exitCode: 0 });
  expect(await bench.run('config show --config new/homeostat.yaml')).toMatchObject({ exitCode: 0 });
  expect((await bench.run('policy lint --config new/homeostat.yaml')).stdout).toContain('mode observe');
  expect(await bench.run('policy test new/policy.yaml')).toMatchObject({ exitCode: 0 });
  expect(await bench.run('init new')).toMatchObject({ exitCode: 1 });
});

test('lists, exports and verifies the journal, and detects tampering', async () => {
  bench.journal([...recordsUntilApproval, ...recordsAfterApproval]);
  expect((await bench.run('audit ls')).stdout).toContain('instance.restart worker-3');
  const exported = (await bench.run('audit export')).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(exported.map((row) => row.seq)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
  expect(await bench.run('audit verify')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('the hash chain is intact'),
  });
  await forge(join(bench.folder, 'journal.db'));
  const broken = await bench.run('audit verify -o json');
  expect(broken.exitCode).toBe(8);
  expect(JSON.parse(broken.stdout)).toMatchObject({ ok: false, findings: [{ seq: 6 }] });
});

test('prints no terminal control characters, and the export still verifies', async () => {
  const why = 'known\u001b]0;title\u0007 \u202edesrever\u009b2J';
  bench.journal([{ ...recordsUntilApproval[0]!, explanation: why } as AgentRecord, testControlRecord(why)]);
  for (const line of ['audit export', 'audit ls --all', 'audit ls --all -o json', 'report -o json --since 3650d']) {
    const { stdout, exitCode } = await bench.run(line);
    expect(exitCode).toBe(0);
    expect(stdout.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
  }
  await bench.run(`audit export --out ${join(bench.folder, 'journal.jsonl')}`);
  expect(await bench.run('audit verify journal.jsonl')).toMatchObject({ exitCode: 0 });
  expect(readFileSync(join(bench.folder, 'journal.jsonl'), 'utf8')).toContain('\\u202edesrever');
});

async function forge(path: string): Promise<void> {
  const { DatabaseSync } = await import('node:sqlite');
  const database = new DatabaseSync(path);
  database.exec(`UPDATE rows SET record = replace(record, 'worker-ask', 'worker-aut') WHERE seq = 6`);
  database.close();
}

test('reports a missing journal', async () => {
  const { exitCode, stdout } = await bench.run('audit verify -o json');
  expect(exitCode).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({ error: { code: 'JOURNAL_MISSING' } });
});

const byRole = readFileSync('examples/policies/starter.yaml', 'utf8').replace(/^ +earned: .*\n| && diagnosis.*/gm, '');

test("infers a target's role from its name if none is given, and reports the guess", async () => {
  bench.write('roles.yaml', byRole);
  const explain = 'policy explain instance.restart worker-1 --policy roles.yaml --set mode=guarded -o json';
  const guessed = await bench.run(explain);
  expect(JSON.parse(guessed.stdout)).toEqual(
    JSON.parse((await bench.run(`${explain} --set target.role=worker`)).stdout),
  );
  expect(guessed.stderr).toContain('target.role=worker');
  const unknown = await bench.run(explain.replace('worker-1', 'box-1'));
  expect(JSON.parse(unknown.stdout)).toMatchObject({ effect: 'ask', rule: 'restart-others' });
  expect(unknown.stderr).toBe('');
});

test('a playbook is named by its folder or by its name', async () => {
  const byName = await bench.run('playbook test restart-dead-instance -o json');
  expect(byName.exitCode).toBe(0);
  const { tests } = JSON.parse(byName.stdout) as { tests: { playbook: string; ok: boolean }[] };
  expect(tests.map(({ playbook, ok }) => ({ playbook, ok }))).toEqual(
    Array(3).fill({ playbook: 'restart-dead-instance', ok: true }),
  );
  expect(await bench.run('playbook test nobody')).toMatchObject({ exitCode: 2 });
});

test('policy explain marks a check that requires approval, and lists passing checks only with --all', async () => {
  bench.write('roles.yaml', byRole);
  const explain = 'policy explain instance.restart broker-1 --policy roles.yaml --set mode=guarded';
  const { stdout } = await bench.run(explain);
  expect(stdout).toMatch(/^ASK .*\n {2}by restart-others: .*\n {2}ask {3}rule\.restart-others: /);
  expect(stdout).toContain('simulated healthy cluster');
  expect(stdout).not.toMatch(/FAIL|AUTO|lease/);
  expect((await bench.run(`${explain} --all`)).stdout).toMatch(/^ {2}pass {2}lease: /m);
});

test('policy explain says at which time it evaluated the windows, unless the time is set', async () => {
  const policy = join(import.meta.dirname, '../../examples/policies/freeze-window.yaml');
  const explain = `policy explain instance.restart worker-1 --policy ${policy}`;
  expect((await bench.run(explain)).stdout).toMatch(/^AUTO.*evaluated at 2026-01-07T12:00 in Europe\/Berlin/s);
  const frozen = (await bench.run(`${explain} --set at=2026-03-07T10:00`)).stdout;
  expect(frozen).toMatch(/^DENY.*\(ends in 1 d 22 h\).*allowed if: 1 d 22 h had passed/s);
  expect(frozen).not.toContain('Windows were evaluated');
});

test("policy explain returns the guard's real verdict", async () => {
  bench.write('roles.yaml', byRole);
  const explain = 'policy explain instance.restart worker-1 --policy roles.yaml -o json';
  const auto = JSON.parse((await bench.run(`${explain} --set target.role=worker --set mode=guarded`)).stdout);
  expect(auto).toMatchObject({ effect: 'auto', rule: 'restart-worker', wouldBeAutoIf: [] });
  expect(auto.checks[0]).toEqual({ name: expect.any(String), ok: expect.any(Boolean), why: expect.any(String) });
  const broker = JSON.parse((await bench.run(`${explain} --set target.role=broker --set mode=guarded`)).stdout);
  expect(broker).toMatchObject({ effect: 'ask', rule: 'restart-others' });
  expect(await bench.run(`${explain} --set nonsense=1`)).toMatchObject({ exitCode: 2 });
  expect(await bench.run(`${explain} --set =1`)).toMatchObject({ exitCode: 2 });
});

test("the process exits with the command's exit code", () => {
  const main = join(import.meta.dirname, '../../cli/main.ts');
  const run = (...args: string[]) =>
    execFileSync(process.execPath, [main, ...args], { encoding: 'utf8', stdio: 'pipe' });
  expect(run('--version')).toBe(`${version}\n`);
  expect(() => run('nonsense')).toThrow(expect.objectContaining({ status: 2 }));
});

test('Ctrl-C at a prompt ends the program with 130, and is not reported as a bug', async () => {
  const stderr = Object.assign(new PassThrough(), { isTTY: true });
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  stderr.on('data', (text) => String(text).includes('> ') && stdin.write('\u0003'));
  const host = { stdin, stdout: new PassThrough(), stderr, env: {}, cwd: () => bench.folder };
  expect(await runCommandLine(['playbook', 'new'], host as unknown as CliHost, async () => builtInIntegrations)).toBe(
    130,
  );
});

test('any other aborted operation is not taken for Ctrl-C', async () => {
  const host = {
    stdin: new PassThrough(),
    stdout: new PassThrough(),
    stderr: new PassThrough(),
    env: {},
    cwd: () => bench.folder,
  };
  const aborted = () => Promise.reject(new DOMException('The operation was aborted', 'AbortError'));
  await expect(runCommandLine(['init'], host as unknown as CliHost, aborted)).rejects.toThrow('was aborted');
});
