import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ChaosDocument } from '../../chaos/suite/document.ts';
import { suitePage } from './suite-page.ts';

const docs = join(import.meta.dirname, '..', '..', 'docs');
const read = (name: string) => readFileSync(join(docs, name), 'utf8');
const page = read('chaos.md');
const [measured, reasons] = page.split('<!-- Until here. -->') as [string, string];

/** Scenario, then what was lost with nobody there, with ordinary automation, with the agent and with the oracle; then two answers. */
const rows = measured
  .split('\n')
  .map((line) => line.replace(/^\| | \|$/g, '').split(' | '))
  .filter((cells) => cells.length === 7 && !/^(Scenario|---)$/.test(cells[0]!));

test('docs/chaos.md gives a reason for all that is still lost', () => {
  expect(rows.length).toBeGreaterThan(0);
  const fallsShort = rows.filter(
    ([, , , agent, oracle, exact, mended]) => agent !== oracle || exact === 'no' || mended === 'no',
  );
  const unexplained = fallsShort.map(([scenario]) => scenario!).filter((name) => !reasons.includes(`**${name}**`));
  expect(unexplained).toEqual([]);
});

test('what people wrote on the page stays when its table is written anew', () => {
  const nothing = { agent: 'homeostat', runs: [], summary: {} } as unknown as ChaosDocument;
  const written = suitePage(page, [nothing], read('oracle.md'));
  expect(written.startsWith(page.slice(0, page.indexOf('<!-- Written by')))).toBe(true);
  expect(written.endsWith(reasons)).toBe(true);
  expect(() => suitePage('# Lost', [], '')).toThrow('has no lines');
});
