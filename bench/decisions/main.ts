/** Compares the agent's decisions with the committed table. Exits with 1 if they differ, and 2 for bad arguments. */
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { failureText, ProcessPool } from '../process-pool.ts';
import { decisionCases } from './cases.ts';
import { changedRows, parseTable, tableText } from './table.ts';

const usage = 'usage: npm run -s decisions -- [PART_OF_A_NAME...] [--accept] [--jobs N] [--share K/N]';
const tableFile = join(import.meta.dirname, 'decisions.txt');

interface Options {
  readonly accept: boolean;
  readonly jobs: number;
  readonly isChosen: (name: string) => boolean;
}

function parseOptions(names: readonly string[]): Options {
  const { values, positionals: parts } = parseArgs({
    options: {
      accept: { type: 'boolean', default: false },
      share: { type: 'string', default: '1/1' },
      jobs: { type: 'string', default: String(availableParallelism()) },
    },
    allowPositionals: true,
  });
  if (!/^[1-9]\d*$/.test(values.jobs)) throw new Error(`--jobs takes a whole number above 0, not ${values.jobs}`);
  const unknown = parts.find((part) => !names.some((name) => name.includes(part)));
  if (unknown !== undefined) throw new Error(`no case has "${unknown}" in its name; ${tableFile} lists them`);
  const [, share = 0, shares = 0] = /^(\d+)\/(\d+)$/.exec(values.share)?.map(Number) ?? [];
  if (share < 1 || share > shares) throw new Error(`--share takes K/N with K from 1 to N, not ${values.share}`);
  // A row whose case no longer exists is in every share.
  const isInShare = (name: string) => !names.includes(name) || names.indexOf(name) % shares === share - 1;
  const isChosen = (name: string) =>
    isInShare(name) && (parts.length === 0 || parts.some((part) => name.includes(part)));
  return { accept: values.accept, jobs: Number(values.jobs), isChosen };
}

async function compare(names: readonly string[], { accept, jobs, isChosen }: Options): Promise<number> {
  const table = parseTable(readFileSync(tableFile, 'utf8'));
  let differing = 0;
  const take = (rows: readonly string[], { name }: { name: string }) => {
    const changed = changedRows(table.get(name) ?? [], rows);
    if (rows.length > 0) table.set(name, rows);
    else table.delete(name);
    if (changed.length === 0) return;
    differing += 1;
    console.log([name, ...changed].join('\n'));
  };
  for (const name of table.keys()) if (isChosen(name) && !names.includes(name)) take([], { name });
  using pool = new ProcessPool<{ name: string }, string[]>(join(import.meta.dirname, 'play-process.ts'), jobs);
  const chosen = names.filter(isChosen).map((name) => ({ name }));
  await pool.run(chosen, take);
  if (accept) writeFileSync(tableFile, tableText(table));
  const fails = differing > 0 && !accept;
  console.error(`${differing} of ${chosen.length} cases differ${fails ? '; if that is intended, add --accept' : ''}`);
  return fails ? 1 : 0;
}

let options: Options | undefined;
const names = decisionCases().map(({ name }) => name);
try {
  options = parseOptions(names);
  process.exitCode = await compare(names, options);
} catch (error) {
  console.error(failureText(error));
  if (options === undefined) console.error(usage);
  process.exitCode = options === undefined ? 2 : 1;
}
