import { expect, test } from 'vitest';
import { decideVerdict } from '../../../../agent/guard/decide.ts';
import { checkFutileRestart } from '../../../../agent/guard/limits/futile-restart.ts';
import type { Condition } from '../../../../model/conditions/condition.ts';
import { templated, verbatimStatement } from '../../../../model/statement.ts';
import { guardContextFor } from '../expected-checks.ts';
import { actionOn, type GuardCase, guardInputFor, testCluster } from '../fixture.ts';

const entity = { kind: 'instance', id: 'worker-1' } as const;
const summary = verbatimStatement('full');
const curable: Condition = {
  type: 'full',
  key: 'full',
  entity,
  explains: [],
  object: { kind: 'Broker', namespace: null, name: '1' },
  reason: null,
  summary,
  evidence: [],
  confidence: 1,
};
const fault: Condition = { ...curable, survivesRestart: true };
const effectsOf = (condition: Condition, given: GuardCase = {}) =>
  checkFutileRestart(guardContextFor({ ...given, facts: { raisedConditions: [condition] } })).map(
    ({ effect }) => effect,
  );

test('a restart is denied for good, with the reason, as soon as the engine reports the fault', () => {
  const { checks } = decideVerdict(
    guardInputFor({ facts: { inventory: testCluster({ conditions: [curable, fault] }) } }),
  );
  const why = templated('a restart cannot cure {0}: {1}', 'worker-1', summary);
  expect(checks.filter(({ ok }) => !ok)).toMatchObject([
    { name: 'futileRestart', effect: 'deny', code: 'GUARD_FUTILE_RESTART', why, retryAfterMs: null },
  ]);
});

test.each([
  ['instance.restart', ['deny']],
  ['instance.start', ['deny']],
  ['job.restart', ['deny']],
  ['instance.stop', []],
  ['job.enlarge', []],
  ['job.restore', []],
  ['job.rescale', []],
] as const)('%s of the faulty entity gives %j', (name, effects) => {
  const action = actionOn(name, 'worker-1');
  expect(effectsOf({ ...fault, entity: action.target }, { actions: [action] })).toEqual(effects);
});

test('another fault, a suspicion, and a fault of another entity do not block', () => {
  const others: Condition[] = [
    curable,
    { ...fault, suspected: true },
    { ...fault, entity: { ...entity, id: 'worker-2' } },
  ];
  expect(others.flatMap((one) => effectsOf(one))).toEqual([]);
});

test('a proposal needs approval, and a restart that an operator ordered passes', () => {
  expect(effectsOf(fault, { plan: { kind: 'proposal' } })).toEqual(['ask']);
  expect(effectsOf(fault, { plan: { cause: { kind: 'planned-restart', entity, confidence: 1, signals: 1 } } })).toEqual(
    [],
  );
});
