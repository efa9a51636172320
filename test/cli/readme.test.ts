import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Bench, createBench } from './fixture.ts';

/*
 * The README says nothing that is not so. Commands run in a folder that looks like a checkout, beside an agent that has
 * asked something. CI runs `npm start` itself, and compares its report with the README's picture.
 */

const root = join(import.meta.dirname, '../..');
const readme = readFileSync(join(root, 'README.md'), 'utf8');
const commands = new Set([...readme.matchAll(/\.\/bin\/homeostat ([^`\n]+)`/g)].map(([, line]) => line!));

/** They last until a person ends them, or need a terminal or a real cluster. */
const endless = /^(run|scan|tui|demo --ask)\b/;

let bench: Bench;
beforeEach(async () => {
  bench = createBench();
  for (const name of ['examples', 'playbooks', 'sim']) symlinkSync(join(root, name), join(bench.folder, name));
  bench.write('FILE.csv', Array.from({ length: 500 }, (_, i) => `${1_700_000_000 + 60 * i},${i % 7}`).join('\n'));
  bench.journal([]);
  await bench.serve();
});
afterEach(() => bench.remove());

test.each([...commands].filter((line) => !endless.test(line)))('`./bin/homeostat %s` works', async (line) => {
  const { exitCode, stderr } = await bench.run(line);
  // Done, waits for a second person, or has findings.
  expect([0, 6, 8], stderr).toContain(exitCode);
});

test.each([...readme.matchAll(/\]\(([^)#]+)\)/g)].map(([, path]) => path!))('%s is there', (path) => {
  expect(existsSync(join(root, path))).toBe(true);
});
