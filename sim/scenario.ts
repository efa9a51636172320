import { problemsOf, readDocument } from '../config/document.ts';
import type { Problem } from '../model/problem.ts';
import { compileScenario, type Scenario } from './scenario/compile.ts';
import { formOf, scenarioFile } from './scenario/file.ts';
import { scenarioMistakes } from './scenario/mistakes.ts';
import type { ScenarioSurroundings } from './scenario/recording.ts';

export type { Scenario } from './scenario/compile.ts';

export type ParsedScenario =
  | { readonly ok: true; readonly scenario: Scenario; readonly where: (path: readonly PropertyKey[]) => string }
  | { readonly ok: false; readonly errors: readonly Problem[] };

/**
 * Reads a scenario file. All mistakes are found at once, each with its place and a hint.
 * @param fileName shown in mistakes; nothing is read from it
 */
export function parseScenario(
  text: string,
  fileName: string,
  surroundings: ScenarioSurroundings = { readBeside: () => null },
): ParsedScenario {
  const read = readDocument(text, fileName, { schema: scenarioFile, formOf, prefix: 'SCENARIO' });
  const errors = problemsOf(read, (file) => scenarioMistakes(file, surroundings));
  if (!read.ok || errors.length > 0) return { ok: false, errors };
  return { ok: true, scenario: compileScenario(read.value, surroundings), where: read.where };
}
