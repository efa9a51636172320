import { globSync, readFileSync } from 'node:fs';
import { matchesGlob } from 'node:path';

export interface Suite {
  readonly name: string;
  readonly stage: string;
  readonly minutes: number | 'always';
  /** Empty if it is a command, which needs the machine to itself. */
  readonly files: readonly string[];
  /** A glob for the paths that it tests. */
  readonly sources?: string | undefined;
}

const tableFile = '.ci/suites';
const unlistedMinutes = 4;

/** The first match gives the stage, and so the lane and the servers, of a file that the table lacks. */
const stageByPrefix = [
  ['test/contract/', 'test'],
  ['test/e2e/kubernetes', 'kubernetes'],
  ['test/e2e/hosts', 'hosts'],
  ['test/e2e/data-engines', 'engines'],
] as const;

function ownSuite(file: string): Suite {
  const stage = stageByPrefix.find(([prefix]) => file.startsWith(prefix))?.[1] ?? 'docker';
  return { name: file, stage, minutes: unlistedMinutes, files: [file], sources: `engines/${stage}/**` };
}

/** Puts each of the files into exactly one suite. */
export function parseSuites(table: string, liveFiles: readonly string[]): Suite[] {
  const unlisted = new Set(liveFiles);
  const listed = table.split('\n').flatMap((line, index): Suite[] => {
    const [name, stage, minutes = '', glob, sources, ...extra] = line.trim().split(/\s+/);
    if (!name || name.startsWith('#')) return [];
    const place = `${tableFile}:${index + 1}`;
    if (!stage || !glob || !/^(always|[1-9]\d*)$/.test(minutes) || extra.length > 0)
      throw new Error(`${place}: write NAME STAGE MINUTES FILES [SOURCES], with no space in a glob`);
    const files = [...unlisted].filter((file) => matchesGlob(file, `test/${glob}.test.ts`));
    if (glob !== '-' && files.length === 0) throw new Error(`${place}: ${glob} matches no file; correct the row`);
    for (const file of files) unlisted.delete(file);
    return [{ name, stage, minutes: minutes === 'always' ? minutes : Number(minutes), files, sources }];
  });
  return [...listed, ...unlisted.values().map(ownSuite)];
}

export function readSuites(): Suite[] {
  const files = globSync('test/{contract,e2e}/**/*.test.ts', { exclude: ['test/e2e/**/*.nightly.test.ts'] });
  return parseSuites(readFileSync(tableFile, 'utf8'), files.sort());
}
