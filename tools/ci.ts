/*
 * The parts of `.ci/run` that compute:
 *   plan [STAGE|SUITE...]  a line `run|turn|out NAME STAGE MINUTES FILE...` per live suite; with no name, for this commit
 *   count CODE REPORT      `PASSED FAILED` of a Vitest run that ended with this exit code
 *   summary REPORT...      the slowest files, the retries and the failures
 */
import { readFileSync } from 'node:fs';
import { readHistory } from './ci/history.ts';
import { readSuites, type Suite } from './ci/suites.ts';
import { countTests, type FileResult, summaryLines } from './ci/summary.ts';
import { chooseSuites } from './ci/turns.ts';

const planLine = (verb: string, { name, stage, minutes, files }: Suite) =>
  [verb, name, stage, minutes, ...files].join(' ');

function plan(names: readonly string[]): string[] {
  const suites = readSuites();
  if (names.length > 0)
    return suites.flatMap((suite) => {
      if (names.includes(suite.name) || names.includes(suite.stage)) return planLine('run', suite);
      const files = suite.files.filter((file) => names.includes(file));
      return files.length > 0 ? planLine('run', { ...suite, files }) : [];
    });
  const chosen = chooseSuites(suites, readHistory('.'));
  return [
    ...chosen.map((suite) => planLine(suite.minutes === 'always' ? 'run' : 'turn', suite)),
    ...suites.filter((suite) => !chosen.includes(suite)).map((suite) => planLine('out', suite)),
  ];
}

const readResults = (reports: readonly string[]): FileResult[] =>
  reports.flatMap((report) => readFileSync(report, 'utf8').split('\n').filter(Boolean)).map((line) => JSON.parse(line));

function output([command, ...args]: readonly string[]): string[] {
  if (command === 'plan') return plan(args);
  if (command === 'count') return [countTests(readResults(args.slice(1)), Number(args[0])).join(' ')];
  if (command === 'summary') return summaryLines(readResults(args));
  throw new Error('usage: node tools/ci.ts plan [STAGE|SUITE...] | count CODE REPORT | summary REPORT...');
}

try {
  for (const line of output(process.argv.slice(2))) console.log(line);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
}
