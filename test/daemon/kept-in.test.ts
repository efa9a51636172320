import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { keptIn } from '../../daemon/kept-in.ts';

let folder: string;
const problems: string[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'homeostat-kept-'));
  problems.length = 0;
});
afterEach(() => rmSync(folder, { recursive: true }));

const tell = (problem: string) => void problems.push(problem);

test('each integration reads what it wrote itself, in a file that nobody else can read', () => {
  const file = join(folder, 'kept.json');
  const [east, west] = ['east', 'west'].map((name) => keptIn(file, name, tell));
  expect(east!.read()).toBeNull();
  east!.write({ token: 'secret' });
  west!.write([1]);
  expect([keptIn(file, 'east', tell).read(), west!.read()]).toEqual([{ token: 'secret' }, [1]]);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(readdirSync(folder)).toEqual(['kept.json']);
  expect(problems).toEqual([]);
});

test('a broken file is told without its words, and begun anew', () => {
  const file = join(folder, 'kept.json');
  writeFileSync(file, 'secret');
  const kept = keptIn(file, 'east', tell);
  expect(kept.read()).toBeNull();
  expect(problems).toEqual([`${file} cannot be read (invalid JSON); starting with empty state`]);
  kept.write(1);
  expect(kept.read()).toBe(1);
});

test('where nothing can be written it says so and goes on', () => {
  keptIn(join(folder, 'nowhere', 'kept.json'), 'east', tell).write(1);
  expect(problems).toEqual([expect.stringContaining('for the next start: ENOENT')]);
});
