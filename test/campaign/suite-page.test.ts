import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ChaosRunOutput } from '../../chaos/suite/document.ts';
import { readOracleResults } from './oracle-results.ts';
import { suitePage } from './suite-page.ts';

const docs = join(import.meta.dirname, '..', '..', 'docs', 'measurements');
const read = (name: string) => readFileSync(join(docs, name), 'utf8');
const page = read('chaos.md');
const [measured, reasons] = page.split('<!-- Until here. -->') as [string, string];

/**
 * Table rows: the scenario; SLO time lost with no agent, ordinary automation, the agent and the oracle; two yes/no
 * columns.
 */
const rows = measured
  .split('\n')
  .map((line) => line.replace(/^\| | \|$/g, '').split(' | '))
  .filter((cells) => cells.length === 7 && !/^(Scenario|---)$/.test(cells[0]!));

test('docs/measurements/chaos.md explains every scenario in which the agent falls short', () => {
  expect(rows.length).toBeGreaterThan(0);
  const fallsShort = rows.filter(
    ([, , , agent, oracle, exact, remediated]) => agent !== oracle || exact === 'no' || remediated === 'no',
  );
  const unexplained = fallsShort.map(([scenario]) => scenario!).filter((name) => !reasons.includes(`**${name}**`));
  expect(unexplained).toEqual([]);
});

test('regenerating the table preserves the rest of the document', () => {
  const nothing = { agent: 'homeostat', runs: [], summary: {} } as unknown as ChaosRunOutput;
  const written = suitePage(page, [nothing], readOracleResults());
  expect(written.startsWith(page.slice(0, page.indexOf('<!-- Written by')))).toBe(true);
  expect(written.endsWith(reasons)).toBe(true);
  expect(() => suitePage('# Lost', [], readOracleResults())).toThrow('has no lines');
});
