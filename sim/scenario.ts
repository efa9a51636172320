import { documentProblems, parseDocumentWithSchema } from '../config/document.ts';
import { scenarioLimits } from '../config/input-limits.ts';
import type { Problem } from '../model/problem.ts';
import { compileScenario, type Scenario } from './scenario/compile.ts';
import { scenarioFileSchema, scenarioSchemaFor } from './scenario/file.ts';
import type { ScenarioFileAccess } from './scenario/recording.ts';
import { validateScenario } from './scenario/validate-scenario.ts';

export type { Scenario } from './scenario/compile.ts';

export type ParsedScenario =
  | { readonly ok: true; readonly scenario: Scenario; readonly where: (path: readonly PropertyKey[]) => string }
  | { readonly ok: false; readonly errors: readonly Problem[] };

/**
 * Parses a scenario file, collecting all validation errors with their locations and hints.
 * @param fileName shown in errors; the file is not read
 */
export function parseScenario(
  text: string,
  fileName: string,
  files: ScenarioFileAccess = { readBeside: () => null },
): ParsedScenario {
  const read = parseDocumentWithSchema(text, fileName, {
    schema: scenarioFileSchema,
    formOf: scenarioSchemaFor,
    prefix: 'SCENARIO',
    limits: scenarioLimits,
  });
  const errors = documentProblems(read, (file) => validateScenario(file, files));
  if (!read.ok || errors.length > 0) return { ok: false, errors };
  return { ok: true, scenario: compileScenario(read.value, files), where: read.where };
}
