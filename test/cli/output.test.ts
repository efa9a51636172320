import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { createProgressReporter } from '../../cli/commands/chaos/options.ts';
import { testControlRecord } from '../agent/knowledge/records.ts';
import { recordsUntilApproval } from '../views/records.ts';
import { type CliTestBench, createCliTestBench } from './fixture.ts';
import { createTestIo } from './io-fixture.ts';

let bench: CliTestBench;
beforeEach(() => {
  bench = createCliTestBench();
  bench.journal([...recordsUntilApproval, testControlRecord('no'), testControlRecord('a\u001b[2J \u202eb\tc')]);
});
afterEach(() => bench.remove());

const stdoutOf = async (line: string) => (await bench.run(line)).stdout;

test('YAML output matches JSON output, including streams, hostile text and errors', async () => {
  for (const line of ['why D-1', 'why D-99'])
    expect(parse(await stdoutOf(`${line} -o yaml`))).toEqual(JSON.parse(await stdoutOf(`${line} -o json`)));
  const yaml = await stdoutOf('audit export -o yaml');
  const rows = (await stdoutOf('audit export')).trim().split('\n');
  expect(parseAllDocuments(yaml, { version: '1.1' }).map((one) => one.toJS())).toEqual(
    rows.map((row) => JSON.parse(row)),
  );
  expect(yaml.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
});

test.each([
  ['why D-1 --jq "[.id, .state] | @tsv"', 'D-1\twaiting-approval\n'],
  ['why D-1 --jq .id -o json', '"D-1"\n'],
  ['why D-1 --jq {id} -o yaml', '---\nid: D-1\n'],
  ['why D-1 --jq empty', ''],
  ['why D-99 --jq .id', ''],
  ['why D-1 --jq "[27] | implode"', '\\u001b\n'],
  ['audit export --jq ".seq | select(. < 3)"', '1\n2\n'],
  ['incident ls --columns sev,Incident', 'SEV  INCIDENT\n2    INC-0001\n'],
  ['incident ls --columns sev,장애 --lang ko', '심각도  장애\n2       INC-0001\n'],
])('%s', async (line, wanted) => expect(await stdoutOf(line)).toBe(wanted));

test.each([
  ['resume --jq .[', 'syntax error'],
  ['resume --watch', 'unknown option'],
  ['resume --lang fr', 'en, ko'],
  ['why D-1 --jq .id.x', 'Cannot index'],
  ['incident ls --columns colour', 'incident, sev, age'],
  ['incident ls --columns sev -o json', '--jq'],
  ['report --format md --jq .', '--out'],
  ['status --watch --every 0s', 'not a duration'],
])('`%s` is rejected and has no effect', async (line, expectedText) => {
  await bench.run('pause --now');
  const { exitCode, stdout, stderr } = await bench.run(line);
  expect([exitCode, stdout + stderr]).toEqual([2, expect.stringContaining(expectedText)]);
  expect(existsSync(join(bench.folder, 'STOP'))).toBe(true);
});

test('--watch waits for a daemon, prints each change as a JSON line, and exits on Ctrl-C', async () => {
  const main = join(import.meta.dirname, '../../cli/main.ts');
  const child = spawn(process.execPath, [main, ...'outstanding ls -w --every 200ms -o json'.split(' ')], {
    cwd: bench.folder,
  });
  onTestFinished(() => void child.kill());
  expect(String(await once(child.stderr, 'data'))).toContain('DAEMON_NOT_RUNNING');
  await bench.serve();
  expect(String(await once(child.stdout, 'data'))).toBe('{"outstanding":[]}\n');
  child.kill('SIGINT');
  expect(await once(child, 'exit')).toEqual([130, null]);
});

test('slow work reports its remaining time well before it is 10 % done', () => {
  const lines: string[] = [];
  let nowMs = 0;
  const progress = createProgressReporter(
    { ...createTestIo('.', []), nowMs: () => nowMs, log: (line) => lines.push(line) },
    100,
    String,
  );
  for (nowMs of [4_000, 8_000, 12_000]) progress(null);
  expect(lines).toEqual(['2, about 6 min 32 s left']);
});
