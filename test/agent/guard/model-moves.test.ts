import { expect, test } from 'vitest';
import { lintPolicy } from '../../../agent/policy/policy-reader.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { policyWith, verdictFor } from './fixture.ts';

const denying = (when: string) =>
  policyWith({}, `  - { id: no-drafts, effect: deny, actions: [instance.restart], when: '${when}', why: No drafts. }`);
const why = verbatimStatement('chosen');

test('a rule on the origin denies a move that the model chose, and lets a move of the rules be offered', () => {
  const policy = denying('plan.origin == "model"');
  const chosen = { origin: 'model', playbook: 'move-restart', move: { source: 'model', why } } as const;
  const guessed = { origin: 'rules', playbook: 'move-restart', move: { source: 'guess', why } } as const;
  expect(verdictFor({ policy, plan: chosen })).toBe('deny no-drafts');
  expect(verdictFor({ policy, plan: guessed })).toMatch(/^ask /);
});

test.each([
  ['plan.playbook == "proposal"', true],
  ['plan.playbook in ["proposal", "capacity-up"] && plan.origin == "model"', true],
  ['plan.playbook.startsWith("prop") || target.role == "broker"', true],
  ['!plan.playbook.startsWith("move-")', true],
  ['plan.playbook == "proposal" || plan.origin == "model"', false],
  ['plan.playbook == "proposal" && plan.origin == "person"', false],
  ['plan.playbook != "capacity-up"', false],
  ['plan.origin != "rules"', false],
])('lint warns that %s misses the moves of the model: %s', (when, isWarned) => {
  const codes = lintPolicy(denying(when), 'policy.yaml').map(({ code }) => code);
  expect(codes.includes('POLICY_MISSES_MODEL_MOVES')).toBe(isWarned);
});
