import { expect, test } from 'vitest';
import { actionsBefore, agentsAttempts, endingOf, onePerDecision } from '../../../agent/knowledge/attempts.ts';
import type { Outcome } from '../../../model/outcome.ts';
import { priorAction } from '../guard/fixture.ts';

test.each([
  ['succeeded', 'other', 'succeeded'],
  ['inconclusive', 'killed-while-verifying', 'interrupted'],
  ['inconclusive', 'not-enough', 'too-small'],
  ['inconclusive', 'other', 'failed'],
  ['error', 'other', 'failed'],
  ['failed', 'other', 'failed'],
])('the result %s with the reason %s counts as %s', (result, code, ending) => {
  expect(endingOf({ outcome: { result, why: { code } } as Outcome })).toBe(ending);
});

test('an attempt without an outcome is open', () => {
  expect(endingOf({ outcome: null })).toBe('open');
});

test("an earlier action matches if it has every given field, and is not the plan's own", () => {
  const matching = priorAction({ atMs: 11 });
  const history = [
    priorAction({ atMs: 10 }),
    matching,
    priorAction({ decisionId: 'D-1' }),
    priorAction({ by: 'person' }),
    priorAction({ purpose: 'undo' }),
    priorAction({ cause: 'bad-deploy' }),
    priorAction({ target: { kind: 'workload', id: 'worker-1' } }),
  ];
  const match = { ...agentsAttempts, target: 'instance/worker-1', cause: 'instance-crash', afterMs: 10 } as const;
  expect(actionsBefore({ decisionId: 'D-1' }, history, match)).toEqual([matching]);
  expect(actionsBefore({ decisionId: 'D-1' }, history)).toHaveLength(history.length - 1);
});

test('the last action stands for its decision, and actions without a decision count separately', () => {
  const actions = [
    priorAction({ atMs: 1 }),
    priorAction({ atMs: 2 }),
    priorAction({ atMs: 3, decisionId: null }),
    priorAction({ atMs: 4, decisionId: null }),
  ];
  expect(onePerDecision(actions).map(({ atMs }) => atMs)).toEqual([2, 3, 4]);
});
