import { expect, test } from 'vitest';
import {
  rankSuspectServices,
  type ValuesByTraceEvidenceKind,
} from '../../../../agent/analyze/diagnose/traces/trace-blame.ts';
import { learnEvidenceWeights } from '../../../../bench/accuracy/train/conditional-logit.ts';

const accused = (service: string, some: Partial<ValuesByTraceEvidenceKind>) => ({
  service,
  evidence: { delay: 0, newWays: 0, shiftedWays: 0, cpu: 0, ...some },
  delays: [],
});

test('misleading evidence loses weight, weak but correct evidence gains weight, and absent evidence keeps its weight', () => {
  const bystander = accused('bystander', { delay: 9 });
  const fault = { accused: [bystander, accused('culprit', { newWays: 3 })], culprits: ['culprit'] };
  const untraced = { accused: [bystander], culprits: ['culprit'] };
  const weights = learnEvidenceWeights([fault, fault, untraced, { accused: [bystander], culprits: [] }]);
  expect(rankSuspectServices(fault.accused, weights)[0]!.service).toBe('culprit');
  expect(rankSuspectServices([bystander], weights)).toEqual([]);
  expect(weights.cpu).toBe(1);
});
