import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  truncateSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { compileLogFilePattern } from '../../../collectors/logs/file-pattern.ts';
import { LogFilesTailer, type StoredFilePositions } from '../../../collectors/logs/followed-files.ts';

const here = { kind: 'node', id: 'node-1' } as const;
let folder: string;
let log: string;
let open: LogFilesTailer[];
let problems: string[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'homeostat-logs-'));
  log = join(folder, 'worker-1.log');
  open = [];
  problems = [];
  writeFileSync(log, '');
});
afterEach(async () => {
  await Promise.all(open.map((one) => one.close()));
  rmSync(folder, { recursive: true });
});

/** Starts following the files as a new agent process would, resuming from saved state if given. */
async function follow(savedState: StoredFilePositions | null = null, path = '{instance}.log'): Promise<LogFilesTailer> {
  const files = new LogFilesTailer([compileLogFilePattern(join(folder, path), null)], here, (problem) =>
    problems.push(problem),
  );
  open.push(files);
  // Round-trip through JSON, as the state on disk does.
  if (savedState !== null) await files.resume(JSON.parse(JSON.stringify(savedState)) as StoredFilePositions);
  else expect(await files.readNew()).toEqual([]);
  return files;
}

/** Polls enough times for the last line to count as complete, and returns the lines read. */
async function readLinesFrom(files: LogFilesTailer, turns = 7): Promise<string[]> {
  const texts: string[] = [];
  for (let turn = 0; turn < turns; turn++) texts.push(...(await files.readNew()).map(({ text }) => text));
  return texts;
}

const numbered = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => `INFO order ${from + index} done`);
const write = (lines: readonly string[], file = log) => appendFileSync(file, `${lines.join('\n')}\n`);

test('reads each new line once, and attributes it to the instance in the file name', async () => {
  write(['INFO of before']);
  const files = await follow();
  write(numbered(0, 3));
  await files.readNew();
  const last = await files.readNew();
  expect(last.map(({ entity }) => entity)).toEqual([{ kind: 'instance', id: 'worker-1' }]);
  write(numbered(3, 5), join(folder, 'worker-2.log'));
  expect(await readLinesFrom(files)).toEqual(numbered(3, 5));
});

test('reads a renamed file to its end, and its replacement from the start', async () => {
  const files = await follow();
  write(numbered(0, 5));
  const texts = await readLinesFrom(files);
  write(numbered(5, 8));
  renameSync(log, `${log}.1`);
  // The writer has not reopened the log file yet.
  write(numbered(8, 10), `${log}.1`);
  write(numbered(10, 12));
  texts.push(...(await readLinesFrom(files)));
  expect(texts.sort()).toEqual(numbered(0, 12).sort());
});

test('reads the end of a file that was compressed right after rotation', async () => {
  const files = await follow();
  write(numbered(0, 5));
  const texts = await readLinesFrom(files);
  write(numbered(5, 8));
  renameSync(log, `${log}.1`);
  writeFileSync(`${log}.1.gz`, gzipSync('INFO order 0 done\n'));
  unlinkSync(`${log}.1`);
  write(numbered(8, 9));
  texts.push(...(await readLinesFrom(files)));
  expect(texts.sort()).toEqual(numbered(0, 9).sort());
});

test('after copytruncate, reads the rest from the copy and then the file from the start', async () => {
  const files = await follow();
  write(numbered(0, 5));
  const texts = await readLinesFrom(files);
  write(numbered(5, 8));
  copyFileSync(log, `${log}.1`);
  truncateSync(log);
  // Write more than before, so that the file size does not reveal the truncation.
  write(numbered(100, 120));
  texts.push(...(await readLinesFrom(files)));
  expect(texts.sort()).toEqual([...numbered(0, 8), ...numbered(100, 120)].sort());
  expect(problems).toEqual([]);
});

test('a stack trace written across polls is read as one event', async () => {
  const files = await follow();
  write(['ERROR order 1 failed', 'Error: gone', '    at take (a.js:1:1)']);
  const texts = (await files.readNew()).map(({ text }) => text);
  write(['    at main (a.js:2:1)', 'INFO order 2 done']);
  texts.push(...(await readLinesFrom(files)));
  expect(texts).toEqual([
    'ERROR order 1 failed\nError: gone\n    at take (a.js:1:1)\n    at main (a.js:2:1)',
    'INFO order 2 done',
  ]);
});

test('a final line without a newline is emitted after a delay', async () => {
  const files = await follow();
  appendFileSync(log, 'FATAL no space');
  expect(await readLinesFrom(files, 5)).toEqual([]);
  expect(await readLinesFrom(files, 20)).toEqual(['FATAL no space']);
  write(['']);
  expect(await readLinesFrom(files, 20)).toEqual(['']);
});

test.each([
  ['goes on', () => {}],
  ['is renamed', () => renameSync(log, `${log}.1`)],
  [
    'is copied and emptied',
    () => {
      copyFileSync(log, `${log}.1`);
      truncateSync(log);
    },
  ],
])('no line is lost or duplicated if a file %s while the agent is down', async (_, rotate) => {
  const before = await follow();
  write(numbered(0, 50));
  // The agent stops before the last event is known to be complete.
  const texts = (await before.readNew()).map(({ text }) => text);
  expect(texts).toEqual(numbered(0, 49));
  write(numbered(50, 60));
  rotate();
  write(numbered(60, 70));
  write(numbered(70, 75), join(folder, 'worker-2.log'));
  texts.push(...(await readLinesFrom(await follow(before.storedPositions))));
  expect(texts.sort()).toEqual(numbered(0, 75).sort());
  expect(problems).toEqual([]);
});

test('reports possibly lost lines if a file was compressed while the agent was down', async () => {
  const before = await follow();
  write(numbered(0, 5));
  await readLinesFrom(before);
  unlinkSync(log);
  write(numbered(5, 6));
  expect(await readLinesFrom(await follow(before.storedPositions))).toEqual(numbered(5, 6));
  expect(problems).toEqual([expect.stringContaining('was rotated or truncated; any lines after byte')]);
});

test('ignores compressed and rotated files, however wide the pattern is', async () => {
  const files = await follow(null, '**/*');
  mkdirSync(join(folder, 'deep'));
  for (const name of ['app.log', 'app.log.1', 'app.log-20260303', 'app.log.2.gz', 'deep/app.log']) {
    write([`INFO ${name}`], join(folder, name));
  }
  expect((await readLinesFrom(files)).sort()).toEqual(['INFO app.log', 'INFO deep/app.log']);
});

test('limits each read, skips ahead if far behind, and reports the skip', async () => {
  const files = await follow();
  write(Array<string>(7_000).fill('x'));
  const first = await files.readNew();
  while ((await files.readNew()).length === 0);
  expect(first.length).toBeLessThanOrEqual(5_000);
  write([`INFO ${'long '.repeat(5 * 2 ** 20)}`, 'INFO last']);
  const texts = await readLinesFrom(files, 20);
  expect(texts.at(-1)).toBe('INFO last');
  expect(problems).toEqual([expect.stringContaining('grows faster than it can be read')]);
});

test.each([20_000, 1_000_000])('keeps both ends of a line of %i bytes, and reads it once', async (length) => {
  const files = await follow();
  write([`GET /${'a'.repeat(length)} 500`, 'INFO next']);
  expect(await readLinesFrom(files, 12)).toEqual([expect.stringMatching(/^GET \/a{1,17000} 500$/), 'INFO next']);
});
