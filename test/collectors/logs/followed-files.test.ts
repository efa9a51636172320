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
import { FollowedFiles, type KeptFiles } from '../../../collectors/logs/followed-files.ts';
import { filePattern } from '../../../collectors/logs/pattern.ts';

const here = { kind: 'node', id: 'node-1' } as const;
let folder: string;
let log: string;
let open: FollowedFiles[];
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

/** A process of the agent that reads these files; with what an earlier one kept, or none. */
async function follow(kept: KeptFiles | null = null, path = '{instance}.log'): Promise<FollowedFiles> {
  const files = new FollowedFiles([filePattern(join(folder, path), null)], here, (problem) => problems.push(problem));
  open.push(files);
  // As it comes back from the disk.
  if (kept !== null) await files.resume(JSON.parse(JSON.stringify(kept)) as KeptFiles);
  else expect(await files.readOn()).toEqual([]);
  return files;
}

/** Lines heard until nobody has written for long enough that the last one counts as whole. */
async function heard(files: FollowedFiles, turns = 7): Promise<string[]> {
  const texts: string[] = [];
  for (let turn = 0; turn < turns; turn++) texts.push(...(await files.readOn()).map(({ text }) => text));
  return texts;
}

const numbered = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => `INFO order ${from + index} done`);
const write = (lines: readonly string[], file = log) => appendFileSync(file, `${lines.join('\n')}\n`);

test('what is written from now on is heard, each line once and of whom the name of the file says', async () => {
  write(['INFO of before']);
  const files = await follow();
  write(numbered(0, 3));
  await files.readOn();
  const last = await files.readOn();
  expect(last.map(({ entity }) => entity)).toEqual([{ kind: 'instance', id: 'worker-1' }]);
  write(numbered(3, 5), join(folder, 'worker-2.log'));
  expect(await heard(files)).toEqual(numbered(3, 5));
});

test('a file that is renamed is read to its end, and its successor from the beginning', async () => {
  const files = await follow();
  write(numbered(0, 5));
  const texts = await heard(files);
  write(numbered(5, 8));
  renameSync(log, `${log}.1`);
  // Its writer has not yet been told to open the new one.
  write(numbered(8, 10), `${log}.1`);
  write(numbered(10, 12));
  texts.push(...(await heard(files)));
  expect(texts.sort()).toEqual(numbered(0, 12).sort());
});

test('the end of a file is read that was compressed at once', async () => {
  const files = await follow();
  write(numbered(0, 5));
  const texts = await heard(files);
  write(numbered(5, 8));
  renameSync(log, `${log}.1`);
  writeFileSync(`${log}.1.gz`, gzipSync('INFO order 0 done\n'));
  unlinkSync(`${log}.1`);
  write(numbered(8, 9));
  texts.push(...(await heard(files)));
  expect(texts.sort()).toEqual(numbered(0, 9).sort());
});

test('a file that is copied and emptied is read to its end in the copy, then from its beginning', async () => {
  const files = await follow();
  write(numbered(0, 5));
  const texts = await heard(files);
  write(numbered(5, 8));
  copyFileSync(log, `${log}.1`);
  truncateSync(log);
  // More than there was before, so that its length alone tells nothing.
  write(numbered(100, 120));
  texts.push(...(await heard(files)));
  expect(texts.sort()).toEqual([...numbered(0, 8), ...numbered(100, 120)].sort());
  expect(problems).toEqual([]);
});

test('a trace that is still being written is heard once, whole', async () => {
  const files = await follow();
  write(['ERROR order 1 failed', 'Error: gone', '    at take (a.js:1:1)']);
  const texts = (await files.readOn()).map(({ text }) => text);
  write(['    at main (a.js:2:1)', 'INFO order 2 done']);
  texts.push(...(await heard(files)));
  expect(texts).toEqual([
    'ERROR order 1 failed\nError: gone\n    at take (a.js:1:1)\n    at main (a.js:2:1)',
    'INFO order 2 done',
  ]);
});

test('last words without a line end are heard after a while', async () => {
  const files = await follow();
  appendFileSync(log, 'FATAL no space');
  expect(await heard(files, 5)).toEqual([]);
  expect(await heard(files, 20)).toEqual(['FATAL no space']);
  write(['']);
  expect(await heard(files, 20)).toEqual(['']);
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
])('while the agent is away and a file %s, no line is lost, and none comes twice', async (_, rotate) => {
  const before = await follow();
  write(numbered(0, 50));
  // It ends in the middle: the last event is not yet known to be whole.
  const texts = (await before.readOn()).map(({ text }) => text);
  expect(texts).toEqual(numbered(0, 49));
  write(numbered(50, 60));
  rotate();
  write(numbered(60, 70));
  write(numbered(70, 75), join(folder, 'worker-2.log'));
  texts.push(...(await heard(await follow(before.kept))));
  expect(texts.sort()).toEqual(numbered(0, 75).sort());
  expect(problems).toEqual([]);
});

test('says what it could not hear, where a file was compressed while the agent was away', async () => {
  const before = await follow();
  write(numbered(0, 5));
  await heard(before);
  unlinkSync(log);
  write(numbered(5, 6));
  expect(await heard(await follow(before.kept))).toEqual(numbered(5, 6));
  expect(problems).toEqual([expect.stringContaining('was rotated or truncated; any lines after byte')]);
});

test('leaves compressed and rotated files alone, however wide the pattern is', async () => {
  const files = await follow(null, '**/*');
  mkdirSync(join(folder, 'deep'));
  for (const name of ['app.log', 'app.log.1', 'app.log-20260303', 'app.log.2.gz', 'deep/app.log']) {
    write([`INFO ${name}`], join(folder, name));
  }
  expect((await heard(files)).sort()).toEqual(['INFO app.log', 'INFO deep/app.log']);
});

test('takes so much at a time, passes over what is far behind, and says so', async () => {
  const files = await follow();
  write(Array<string>(7_000).fill('x'));
  const first = await files.readOn();
  while ((await files.readOn()).length === 0);
  expect(first.length).toBeLessThanOrEqual(5_000);
  write([`INFO ${'long '.repeat(5 * 2 ** 20)}`, 'INFO last']);
  const texts = await heard(files, 20);
  expect(texts.at(-1)).toBe('INFO last');
  expect(problems).toEqual([expect.stringContaining('grows faster than it can be read')]);
});
