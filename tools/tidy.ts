/**
 * `npm run tidy` checks what the compiler and linter cannot: import layering, purity of the core, sizes, dead exports
 * and names. It prints every failure with its reason and exits with 1. A long file is only a warning.
 * `--tighten` lowers the function length limit in `ratchet.json` to the current longest function.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { actionNamesIn, checkActionNames } from './tidy/action-names.ts';
import { checkDeadExports } from './tidy/dead-exports.ts';
import { checkEngineNames, engineNamesFromPaths } from './tidy/engine-names.ts';
import { formatViolation } from './tidy/failure.ts';
import { checkFolderCycles, checkImportCycles } from './tidy/import-cycles.ts';
import { checkImports, checkPlaybookFolder } from './tidy/import-rules.ts';
import { checkBannedJargonInNames, checkNaming } from './tidy/naming.ts';
import { checkPlanOrigin } from './tidy/plan-origin.ts';
import { checkActuatorCallSites, checkPurity } from './tidy/purity.ts';
import { checkFetchSetsRedirect } from './tidy/redirects.ts';
import {
  checkFunctionLengths,
  functionLinesGoal,
  functionSizes,
  summarizeCodeLengths,
  warnOfLongFiles,
} from './tidy/sizes.ts';
import { readSourceFile } from './tidy/source-file.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const ratchetFile = fileURLToPath(new URL('./tidy/ratchet.json', import.meta.url));

// Lists the project's files, including untracked ones. Deleted files are filtered out below.
const listed = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], { cwd: root });
const paths = listed
  .toString()
  .split('\n')
  .filter((path) => path !== '' && existsSync(root + path));
const files = paths
  .filter((path) => /\.tsx?$/.test(path) && !path.startsWith('test/fixtures/'))
  .map((path) => readSourceFile(path, readFileSync(root + path, 'utf8')));
const ratchet = JSON.parse(readFileSync(ratchetFile, 'utf8')) as { longestFunctionLines: number };

const engines = engineNamesFromPaths(paths);
const actionNames = actionNamesIn(files);
const failures = [
  ...files.flatMap((file) => [
    ...checkImports(file),
    ...checkPurity(file),
    ...checkActuatorCallSites(file),
    ...checkFetchSetsRedirect(file),
    ...checkNaming(file),
    ...checkPlanOrigin(file),
    ...checkActionNames(file, actionNames),
    ...checkBannedJargonInNames(file),
    ...checkEngineNames(file, engines),
  ]),
  ...checkPlaybookFolder(paths),
  ...checkFunctionLengths(files, ratchet),
  ...checkDeadExports(files),
  ...checkImportCycles(files),
  ...checkFolderCycles(files),
];
for (const warning of warnOfLongFiles(files)) console.error(`warning: ${formatViolation(warning)}`);
for (const failure of failures) console.error(formatViolation(failure));
console.log(summarizeCodeLengths(files));
const naming = failures.filter(({ rule }) => rule.startsWith('engine-name'));
console.log(
  `engines: ${engines.join(', ')}; named outside their folders in ${new Set(naming.map(({ file }) => file)).size} files`,
);

const longest = Math.max(functionLinesGoal, ...files.flatMap(functionSizes).map(({ lines }) => lines));
if (longest < ratchet.longestFunctionLines) {
  if (process.argv.includes('--tighten'))
    writeFileSync(ratchetFile, `${JSON.stringify({ longestFunctionLines: longest })}\n`);
  else
    console.log(
      `the longest function has ${longest} lines, ${ratchet.longestFunctionLines} are allowed: npm run tidy -- --tighten`,
    );
}
console.log(failures.length === 0 ? 'tidy: no failures' : `tidy: ${failures.length} failures`);
process.exitCode = failures.length === 0 ? 0 : 1;
