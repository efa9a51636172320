import { expect, test } from 'vitest';
import { type ByKind, blameServices } from '../../../../agent/analyze/rootcause/trace-blame.ts';
import { learnWeights } from '../../../../bench/accuracy/train/conditional-logit.ts';

const accused = (service: string, some: Partial<ByKind>) => ({
  service,
  evidence: { delay: 0, newWays: 0, shiftedWays: 0, cpu: 0, ...some },
  delays: [],
});

test('evidence that misleads loses weight, evidence that is faint and right gains, and what no case shows stays', () => {
  const bystander = accused('bystander', { delay: 9 });
  const fault = { accused: [bystander, accused('culprit', { newWays: 3 })], culprits: ['culprit'] };
  const untraced = { accused: [bystander], culprits: ['culprit'] };
  const weights = learnWeights([fault, fault, untraced, { accused: [bystander], culprits: [] }]);
  expect(blameServices(fault.accused, weights)[0]!.service).toBe('culprit');
  expect(blameServices([bystander], weights)).toEqual([]);
  expect(weights.cpu).toBe(1);
});
