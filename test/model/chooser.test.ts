import { expect, test } from 'vitest';
import type { Plan, Proposer } from '../../model/plan.ts';
import { type Chooser, chooserOf, isChosenByModel, isChosenByRules } from '../../model/plans/chooser.ts';
import { verbatimStatement } from '../../model/statement.ts';

const why = verbatimStatement('test');
const proposalBy = (source: Proposer['source']) => ({ source, by: null, reason: null, steps: [], clears: [] });

test.each<[Chooser, 'rules' | 'menu' | 'neither', Pick<Plan, 'origin' | 'proposal' | 'move'>]>([
  ['rules', 'rules', { origin: 'rules' }],
  ['rules', 'rules', { origin: 'rules', move: { source: 'guess', why } }],
  ['sighting', 'rules', { origin: 'rules', move: { source: 'operator', why } }],
  ['precedent', 'rules', { origin: 'rules', move: { source: 'operator', why, isConfirmed: true } }],
  ['model-playbook', 'menu', { origin: 'model' }],
  ['model-move', 'menu', { origin: 'model', move: { source: 'model', why } }],
  ['model-move', 'menu', { origin: 'model', move: { source: 'operator', why } }],
  ['model-proposal', 'neither', { origin: 'model', proposal: proposalBy('model') }],
  ['mcp', 'neither', { origin: 'model', proposal: proposalBy('mcp') }],
  ['person', 'neither', { origin: 'person', proposal: { ...proposalBy('person'), remembered: 'D-1' } }],
  // The tests of a policy set only the origin.
  ['person', 'neither', { origin: 'person' }],
])('case %#: the chooser is %s', (chooser, group, plan) => {
  expect(chooserOf(plan)).toBe(chooser);
  expect([isChosenByRules(plan), isChosenByModel(plan)]).toEqual([group === 'rules', group === 'menu']);
});
