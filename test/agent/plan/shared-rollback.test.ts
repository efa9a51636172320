import { expect, test } from 'vitest';
import { attemptsOf } from '../../../agent/knowledge/attempts.ts';
import type { Knowledge } from '../../../agent/knowledge/knowledge-types.ts';
import { rollbackIsRunning } from '../../../agent/plan/vetoes/rollbacks.ts';
import { actionOn, planFor, testCluster } from '../guard/fixture.ts';
import { keptBy } from './veto-fixture.ts';

const rollback = (id: string) => actionOn('workload.rollback', id, { toVersion: 'v0' });

/** The actions that remain for an incident while another incident has a decision to roll back `id`. */
function leftFor(id: string, calls: string[], outcome: object | null = null): string[] {
  const other = {
    plan: planFor([rollback(id)]),
    actions: new Map(calls.map((call) => [call, { spec: rollback(id) }])),
    outcome,
  };
  const knowledge = { decisions: new Map([['D-1', other]]) } as unknown as Knowledge;
  const drafts = [rollback('worker'), actionOn('node.cordon', 'node-1'), actionOn('person.page', 'test')].map(
    (action) => planFor([action], testCluster(), { incidentId: 'INC-2' }),
  );
  return keptBy(rollbackIsRunning, drafts, { attempts: attemptsOf(knowledge) }).map(
    ({ steps }) => steps[0]!.action.name,
  );
}

test('a rollback that is under way is not planned again, and is no reason to page', () => {
  expect(leftFor('worker', ['D-1.1'])).toEqual(['node.cordon']);
});

test('a rollback that is pending, finished or for another workload blocks nothing', () => {
  const all = ['workload.rollback', 'node.cordon', 'person.page'];
  expect(leftFor('worker', [])).toEqual(all);
  expect(leftFor('worker', ['D-1.1'], { result: 'failed', why: {} })).toEqual(all);
  expect(leftFor('gateway', ['D-1.1'])).toEqual(all);
});
