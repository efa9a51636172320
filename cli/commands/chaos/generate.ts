import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { generateScenario } from '../../../chaos/generate/scenario.ts';
import { t } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, textOption, usageError } from '../../io.ts';
import { choiceOption } from '../backtest/data-file.ts';
import { parseSeedsOption } from './options.ts';

const seedsMax = 10_000;

/** `homeostat chaos generate`. Writes nothing if it would overwrite a file with other contents. */
export function generateScenarios(io: CliIo, _args: readonly string[], options: CliOptions): number {
  const out = textOption(options, 'out');
  if (out === null) throw usageError('--out', t`no output folder given`, t`add --out FOLDER`);
  const folder = resolve(io.workDir, out);
  const metrics = choiceOption(options, 'metrics', ['engine', 'queried']);
  const scenarios = parseSeedsOption(options, seedsMax).map((seed) => {
    const scenario = generateScenario(seed, metrics);
    return { ...scenario, seed, file: join(folder, `${scenario.name}.yaml`) };
  });
  try {
    mkdirSync(folder, { recursive: true });
    const changed = scenarios.find(
      ({ file, yaml }) => statSync(file, { throwIfNoEntry: false }) && readFileSync(file, 'utf8') !== yaml,
    );
    if (changed !== undefined)
      throw usageError('--out', t`${changed.file} exists with other contents`, t`choose an empty folder`);
    for (const { file, yaml } of scenarios) writeFileSync(file, yaml);
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw usageError('--out', t`cannot write to ${folder}: ${error.message}`, t`choose an empty folder`);
  }
  const written = scenarios.map(({ seed, name, file, faults }) => ({ seed, name, file, faults }));
  printResult(
    io,
    { folder, scenarios: written },
    () => t`Scenario files written: ${written.length}. Run them with: homeostat chaos run ${shellQuote(out)}`,
  );
  return exitCodes.done;
}
