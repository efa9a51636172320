import { expect, test } from 'vitest';
import { inspectionsOf } from '../../../agent/monitor/inspections.ts';
import { RecentLooks } from '../../../agent/monitor/recent-looks.ts';
import type { LookObservation } from '../../../model/observation.ts';

function after(...results: readonly Partial<LookObservation>[]) {
  const looks = new RecentLooks();
  const base = { kind: 'look', source: 'docker', look: 'reach', askedBy: 'INC-1', lines: [], findings: [] } as const;
  for (const [observedAtMs, result] of results.entries())
    looks.add({ ...base, entity: { kind: 'instance', id: 'api-1' }, observedAtMs, ...result }, observedAtMs);
  return { looks };
}

test('the last result of each inspection is kept, also if nothing is wrong', () => {
  const monitor = after({ lines: ['old'] }, { lines: ['can reach db:5432'] }, { look: 'space', lines: ['half full'] });
  expect(inspectionsOf(monitor, 'api-1')).toEqual([
    { name: 'space', atMs: 2, lines: ['half full'] },
    { name: 'reach', atMs: 1, lines: ['can reach db:5432'] },
  ]);
  expect(inspectionsOf(monitor, 'api-2')).toEqual([]);
});

test('a long result is cut to eight short lines, which say what is missing and why', () => {
  const monitor = after({ lines: Array.from({ length: 40 }, () => 'x'.repeat(500)), problem: 'no getent' });
  const lines = inspectionsOf(monitor, 'api-1').flatMap((inspection) => inspection.lines);
  expect(lines.map(({ length }) => length).slice(0, 6)).toEqual(Array(6).fill(300));
  expect(lines.slice(6)).toEqual(['34 more lines are left out', 'no getent']);
});
