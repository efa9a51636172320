import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ChaosTaskResult } from '../../chaos/suite/task.ts';

/** The oracle's loss and actions in each built-in scenario in which it acts. */
export interface OracleResults {
  readonly seed: number;
  readonly results: Readonly<Record<string, { readonly sloMsLost: number; readonly log: readonly string[] }>>;
}

const file = join(import.meta.dirname, 'oracle-results.json');

export const readOracleResults = (): OracleResults => JSON.parse(readFileSync(file, 'utf8'));

export function recordOracleResults(seed: number, runs: readonly ChaosTaskResult[]): void {
  const acted = runs.filter(
    ({ scored }) => scored.seed === seed && scored.mitigated !== null && scored.actionLog.length > 0,
  );
  const results = Object.fromEntries(
    acted.map(({ scored: { scenario, sloMsLost }, log }) => [scenario, { sloMsLost, log }]),
  );
  writeFileSync(file, `${JSON.stringify({ seed, results } satisfies OracleResults, null, 2)}\n`);
}
