import { expect, test } from 'vitest';
import type { CandidateAction } from '../../model/plans/proposal.ts';
import { parseProposalSteps } from '../../views/proposal-steps.ts';

const candidate = (
  id: string,
  action: CandidateAction['action'],
  target: CandidateAction['target'],
  ...values: string[]
): CandidateAction => {
  return { id, action, target, values, effect: 'ask', risk: 'low', reversible: true, deniedBecause: null };
};

const candidates = [
  candidate('A1', 'workload.scale', 'workload/k8s:shop/web', '+1', '+2'),
  candidate('A2', 'instance.restart', 'instance/host:9092'),
  candidate('A3', 'change.revert', 'workload/web', 'rev:7'),
];

test.each([
  ['A1', 'workload.scale', 'workload/k8s:shop/web', '+1'],
  ['a1:+2', 'workload.scale', 'workload/k8s:shop/web', '+2'],
  ['A2', 'instance.restart', 'instance/host:9092', null],
  ['workload.scale:k8s:shop/web', 'workload.scale', 'k8s:shop/web', null],
  ['workload.scale:workload/k8s:shop/web:+2', 'workload.scale', 'workload/k8s:shop/web', '+2'],
  ['workload.scale:k8s:shop/unlisted:5', 'workload.scale', 'k8s:shop/unlisted', '5'],
  ['instance.restart:unlisted:9093', 'instance.restart', 'unlisted:9093', null],
  ['change.revert:web:rev:7', 'change.revert', 'web', 'rev:7'],
  ['node.drain:node-1', 'node.drain', 'node-1', null],
])('reads the step %s', (arg, action, target, value) => {
  expect(parseProposalSteps([arg], candidates)).toEqual({ ok: true, steps: [{ action, target, value }] });
});

test.each([
  [['A9'], 'no move A9'],
  [['restart'], 'neither'],
  [['node.drain:'], 'neither'],
  [[], '1 to 3 steps'],
  [['A1', 'A2', 'A3', 'A1'], '1 to 3 steps'],
])('refuses the steps %j', (args, message) => {
  expect(parseProposalSteps(args, candidates)).toEqual({ ok: false, message: expect.stringContaining(message) });
});
