import { mkdirSync, mkdtempDisposableSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { programFor, stepsAfterDemo } from '../../cli/commands/demo/next-command.ts';
import { packageRoot } from '../../config/package-root.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';
import { createCliTestBench } from './fixture.ts';

const root = packageRoot();
const program = join(root, 'bin/homeostat');

test("the program is spelt as the user's shell will find it", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'demo-'));
  const linkedIn = (name: string) => {
    const PATH = join(folder.path, name);
    mkdirSync(PATH, { recursive: true });
    symlinkSync(program, join(PATH, 'homeostat'));
    return programFor({ env: { PATH }, workDir: folder.path });
  };
  expect(linkedIn('global')).toBe('homeostat');
  expect(linkedIn('_npx/node_modules/.bin')).toBe(shellQuote(program));
  expect(programFor({ env: {}, workDir: root })).toBe('./bin/homeostat');
  expect(programFor({ env: { INIT_CWD: folder.path }, workDir: root })).toBe(shellQuote(program));
});

const recording = 'examples/recordings/bad-setting.jsonl.gz';

test('the demo points to the recording, and then to a scan', () => {
  expect(stepsAfterDemo({ env: {}, workDir: root }).map(({ command }) => command)).toEqual([
    `./bin/homeostat replay --file ${recording}`,
    './bin/homeostat scan',
  ]);
});

test('the recording holds no path of the machine that made it', () => {
  expect(
    gunzipSync(readFileSync(join(root, recording)))
      .toString()
      .match(/\/(work|home|root|tmp|Users)\/[\w/-]*/g),
  ).toBeNull();
});

test('in an empty folder, the recording plays and ends with the undo of its setting', async () => {
  const bench = createCliTestBench();
  onTestFinished(() => bench.remove());
  rmSync(join(bench.folder, 'homeostat.yaml'));
  const { exitCode, stdout } = await bench.run(`replay --file "${join(root, recording)}"`, {
    XDG_CONFIG_HOME: bench.folder,
  });
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/invoices-api.*CELERY_BROKER_URL.*6380.*6379.*ask for approval/s);
});
