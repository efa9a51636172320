import { expect, test } from 'vitest';
import { verbatimStatement } from '../../../model/statement.ts';
import { policyWith, verdictFor } from './fixture.ts';

const policy = policyWith(
  {},
  `  - { id: no-drafts, effect: deny, actions: [instance.restart], when: 'plan.playbook == "proposal"', why: No drafts. }`,
);
const why = verbatimStatement('chosen');

test('a rule that denies proposals denies a move that the model chose', () => {
  const plan = { origin: 'model', playbook: 'move-restart', move: { source: 'model', why } } as const;
  expect(verdictFor({ policy, plan })).toBe('deny no-drafts');
});

test('a rule that denies proposals lets a move of the rules be offered', () => {
  const plan = { origin: 'rules', playbook: 'move-restart', move: { source: 'guess', why } } as const;
  expect(verdictFor({ policy, plan })).toMatch(/^ask /);
});
