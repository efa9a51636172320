import { expect, test } from 'vitest';
import { checkAutomatedProposal, checkGraphRehearsal } from '../../../../agent/guard/limits/proposals.ts';
import { graphRehearsalOfActions } from '../../../../agent/plan/candidates/patch-plan.ts';
import type { Plan } from '../../../../model/plan.ts';
import { guardContextFor } from '../expected-checks.ts';
import { actionOn, testCluster, testStep } from '../fixture.ts';
import { clusterWith, revertWith } from '../state-after/cluster.ts';

const rollback = actionOn('workload.rollback', 'worker', { toVersion: 'v0' });

function failuresOf(more: Partial<Plan>, origin: 'model' | 'person' = 'model') {
  const proposal = { source: origin, by: null, reason: null, steps: [], clears: [] };
  const context = guardContextFor({ plan: { steps: [testStep(rollback)], proposal, origin, ...more } });
  const checks = [...checkGraphRehearsal(context), ...checkAutomatedProposal(context)];
  return checks.filter(({ ok }) => !ok).map(({ effect, code }) => `${effect} ${code}`);
}

test.each([
  ['gone', [], []],
  ['needs-running', [], []],
  ['remains', ['deny GUARD_GRAPH_REHEARSAL'], ['ask GUARD_GRAPH_REHEARSAL']],
  ['new-finding', ['deny GUARD_GRAPH_REHEARSAL'], ['ask GUARD_GRAPH_REHEARSAL']],
  ['unknown', ['deny GUARD_UNREHEARSED'], []],
] as const)('the verdict %s gives a model %j and an operator %j', (verdict, ofModel, ofOperator) => {
  const plan = { graphRehearsal: { verdict, findings: [], stepIndex: 0 } };
  expect([failuresOf(plan), failuresOf(plan, 'person')]).toEqual([ofModel, ofOperator]);
  expect(checkGraphRehearsal(guardContextFor({ plan }))).toMatchObject([{ name: 'stateAfter.findings' }]);
});

const rehearsal = { verdict: 'needs-running', findings: [] } as const;

test('a rehearsal covers only its own step, and only the previous version', () => {
  const rehearsedTo = (previousVersion: string) =>
    graphRehearsalOfActions([rollback], clusterWith({ worker: { previousVersion, rollbackRehearsal: rehearsal } }), []);
  expect(failuresOf(rehearsedTo('v0'))).toEqual([]);
  expect(failuresOf(rehearsedTo('other'))).toEqual(['deny GUARD_UNREHEARSED']);
  const steps = [rollback, actionOn('workload.rollback', 'gateway')].map((one) => testStep(one));
  expect(failuresOf({ ...rehearsedTo('v0'), steps })).toEqual(['deny GUARD_UNREHEARSED']);
});

test("a model's rehearsed revert reaches an approver", () => {
  const { action, revertibleChanges } = revertWith({});
  const inventory = testCluster({ revertibleChanges: revertibleChanges.map((one) => ({ ...one, rehearsal })) });
  expect(failuresOf({ steps: [testStep(action)], ...graphRehearsalOfActions([action], inventory, []) })).toEqual([]);
});
