/**
 * Mutation testing; see `docs/dev/mutation.md`. Prints every mutant that was not killed, and the score. Exits with 1
 * below the goal or if a row of the table of equivalent mutants is wrong, and with 2 on bad arguments.
 */
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { drawSample, listMutants, type Mutant, parseEquivalents } from './mutation/mutants.ts';
import { type MutantStatus, runMutants } from './mutation/run-mutants.ts';

const root = join(import.meta.dirname, '..');
const resultsFile = join(root, 'out/mutation/results.json');
/** What decides and acts. The policy-analysis tools only report. */
const sampled = ['agent/guard/*.ts', 'agent/guard/!(policy-analysis)/**/*.ts', 'agent/execute/**/*.ts'];
const everything = [
  'agent/{guard,policy,execute,give-back}/**/*.ts',
  'engines/kubernetes/patch/*bounds.ts',
  'daemon/own-problems/outage-pager.ts',
  'stores/{lease-*,journal-*,anchor-file,erasure,retention}.ts',
  'agent/knowledge/{hash-chain,audit,active-constraints}.ts',
];
const goal = 0.95;
const filesWithoutSurvivors = ['agent/guard/decide.ts', 'agent/guard/build-verdict.ts'];

interface Result extends Mutant {
  readonly status: MutantStatus;
}

const command = new Command('npm run mutation --')
  .argument('[files...]', 'files or globs to mutate')
  .option('--sample <count>', 'draw this many mutants, by default of the guard and the executor', positiveInteger)
  .option('--seed <seed>', 'seed of the sample', new Date().toISOString().slice(0, 10))
  .addOption(
    new Option('--survivors', 'rerun the mutants that the last run did not kill').conflicts(['sample', 'seed']),
  )
  .option('--jobs <count>', 'test processes', positiveInteger, 2)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();
const options = command.opts<{ sample?: number; seed: string; survivors?: true; jobs: number }>();
const equivalents = parseEquivalents(readFileSync(join(root, 'test/mutation/equivalents.md'), 'utf8'));
const mutantsByFile = new Map<string, Mutant[]>();

const results = options.survivors ? await rerunSurvivors() : run(await selectMutants());
writeFileSync(resultsFile, JSON.stringify(results));
const wrongRows = await wrongEquivalents();
for (const row of wrongRows) console.error(`test/mutation/equivalents.md: ${row}`);
process.exitCode = reportScore() && wrongRows.length === 0 ? 0 : 1;

function positiveInteger(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Give a whole number above 0.');
  return Number(text);
}

async function mutantsOf(files: readonly string[]): Promise<Mutant[]> {
  for (const file of files)
    if (!mutantsByFile.has(file) && existsSync(join(root, file)))
      mutantsByFile.set(file, await listMutants(file, readFileSync(join(root, file), 'utf8')));
  return [...new Set(files)].flatMap((file) => mutantsByFile.get(file) ?? []);
}

async function selectMutants(): Promise<Mutant[]> {
  const { sample, seed } = options;
  const defaults = sample === undefined ? everything : sampled;
  const files = (command.args.length > 0 ? command.args : defaults).flatMap((pattern) => {
    const found = globSync(pattern, { cwd: root }).filter((file) => file.endsWith('.ts'));
    return found.length > 0 ? found : command.error(`error: no TypeScript file matches ${pattern}`);
  });
  const all = await mutantsOf(files);
  if (all.length === 0) command.error('error: these files have no code to mutate');
  if (sample === undefined) return all;
  console.log(`mutation: drawing ${sample} of ${all.length} mutants in ${files.length} files with --seed ${seed}`);
  return drawSample(all, sample, seed);
}

function run(mutants: readonly Mutant[]): Result[] {
  const statuses = runMutants(root, mutants, options.jobs);
  return mutants.map((mutant) => ({ ...mutant, status: statuses[mutant.key]! }));
}

async function rerunSurvivors(): Promise<Result[]> {
  if (command.args.length > 0) command.error('error: --survivors takes no files');
  if (!existsSync(resultsFile)) command.error(`error: ${resultsFile} is missing; run without --survivors first`);
  const last: Result[] = JSON.parse(readFileSync(resultsFile, 'utf8'));
  const alive = last.filter(({ status }) => status !== 'killed');
  const current = new Map((await mutantsOf(alive.map(({ file }) => file))).map((one) => [one.key, one]));
  for (const { key } of alive) if (!current.has(key)) console.log(`left out, because its code has changed: ${key}`);
  return [
    ...last.filter(({ status }) => status === 'killed'),
    ...run(alive.flatMap(({ key }) => current.get(key) ?? [])),
  ];
}

async function wrongEquivalents(): Promise<string[]> {
  const existing = new Set((await mutantsOf(equivalents.map(({ file }) => file))).map(({ key }) => key));
  const killed = new Set(results.filter(({ status }) => status === 'killed').map(({ key }) => key));
  return equivalents
    .filter(({ key }) => killed.has(key) || !existing.has(key))
    .map(({ key }) => `${killed.has(key) ? 'a test kills this mutant' : 'this code is gone'}; remove the row ${key}`);
}

/** @returns whether the goals are reached */
function reportScore(): boolean {
  const listed = new Set(equivalents.map(({ key }) => key));
  const killed = results.filter(({ status }) => status === 'killed').length;
  const missed = results
    .filter(({ status, key }) => status !== 'killed' && !listed.has(key))
    .sort((a, b) => a.file.localeCompare(b.file) || a.location.start.line - b.location.start.line);
  for (const { status, location, key } of missed)
    console.log(`${status} at line ${location.start.line + 1} | ${key} |`);
  const counted = killed + missed.length;
  const score = counted === 0 ? 1 : killed / counted;
  const counts = `${killed} killed, ${missed.length} not killed, ${results.length - counted} equivalent`;
  console.log(`mutation: score ${(100 * score).toFixed(1)} % (${counts}); the goal is ${100 * goal} %`);
  const strict = filesWithoutSurvivors.filter((file) => missed.some((one) => one.file === file));
  for (const file of strict) console.log(`mutation: every mutant of ${file} must be killed`);
  return score >= goal && strict.length === 0;
}
