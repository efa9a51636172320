import { mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { drawRecordedFaults, pagesText, writeFirstPages } from '../../../bench/faults/first-pages.ts';
import { loadStack, stackNames } from '../../../bench/faults/stack.ts';

const stacks = stackNames().map((name) => loadStack(name));
const namesOf = (seed: number) => drawRecordedFaults(stacks, seed, 10).map(({ name }) => name);

const resultOf = (...kinds: ('page' | 'notice')[]) => ({
  messages: kinds.map((kind) => ({ kind, severity: 2 as const, title: 'INC-0001: title', text: 'text', afterMs: 9 })),
  respondedAfterHarmMs: kinds.includes('page') ? 9 : null,
  ...{ requests: 0, tokens: 0, unanswered: null, replies: [] },
});

test('a fault without a page, with two, or with three other messages is not calm', () => {
  const jobs = drawRecordedFaults(stacks, 1, 4);
  const noisy = resultOf('page', 'notice', 'notice', 'notice');
  const results = [resultOf('notice'), resultOf('page', 'page'), noisy, resultOf('notice', 'page', 'notice')];
  expect(pagesText(jobs, results).split('\n')).toEqual([
    '3 of 4 faults sent a SEV1 or SEV2 page within 120 s of the harm.',
    `These did not: ${jobs[0]?.name}.`,
    '1 of 4 single faults caused one page and at most two other messages.',
  ]);
});

test('a seed always draws the same single faults, each once', () => {
  expect(namesOf(1)).toEqual(namesOf(1));
  expect(namesOf(1)).not.toEqual(namesOf(2));
  expect(new Set(namesOf(1)).size).toBe(10);
  expect(drawRecordedFaults(stacks, 1, 50).every(({ truth }) => truth.hurts && truth.faults.length === 1)).toBe(true);
  expect(() => drawRecordedFaults(stacks, 1, 1_000)).toThrow('--count is 1000, but only');
});

test('the folder holds only the pages, and the key lies beside it', () => {
  using parent = mkdtempDisposableSync(join(tmpdir(), 'first-pages-'));
  const folder = join(parent.path, 'pages');
  mkdirSync(folder);
  const jobs = drawRecordedFaults(stacks, 1, 2);
  writeFirstPages(`${folder}/`, jobs, [resultOf('notice', 'page'), resultOf()]);
  expect(readdirSync(folder).map((file) => [file, readFileSync(join(folder, file), 'utf8')])).toEqual([
    ['01.txt', 'SEV2 INC-0001: title\ntext\n'],
    ['02.txt', 'No page was sent for this fault.\n'],
  ]);
  expect(JSON.parse(readFileSync(`${folder}.key.json`, 'utf8'))).toMatchObject([
    { file: '01.txt', case: jobs[0]?.name, pagedAfterMs: 9, truth: { culprit: jobs[0]?.truth.culprits.join(' or ') } },
    { file: '02.txt', pagedAfterMs: null },
  ]);
});
