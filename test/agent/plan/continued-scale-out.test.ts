import { expect, test } from 'vitest';
import type { GuardContext } from '../../../agent/guard/guard-input.ts';
import { checkCircuitBreaker } from '../../../agent/guard/limits/trust.ts';
import { actionHistory } from '../../../agent/knowledge/action-history.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import { knowledgeOf, recordsOf, scale } from '../give-back/journal.ts';
import { noonMs, planFor, policyWith, testFacts } from '../guard/fixture.ts';

const gain = statement('scale-out-helped', { what: 'worker', from: 6, to: 8, beforePerS: 600, afterPerS: 800 });
const helped = statement('each', { all: [gain] });

test.each([
  ['that helped', false, helped, [8, 10, 12], false],
  ['without a measured gain', true, verbatimStatement('ready'), [8, 10, 12], false],
  ['to the same count', true, helped, [8, 8, 8], false],
  ['in separate incidents', true, helped, [8, 10, 12], true],
])('repeated scale-outs %s open the breaker: %s', (_, opens, why, counts, isSeparate) => {
  const done = counts.map((to, n) => ({
    spec: scale(to),
    outcome: { why },
    plan: { incidentId: `INC-${isSeparate ? n + 1 : 1}` as const },
  }));
  const facts = testFacts({ history: actionHistory(knowledgeOf(recordsOf(...done)), noonMs) });
  const policy = policyWith({ breaker: '{ failed: 2, ineffective: 2, within: 6h }' });
  const plan = planFor([scale(14)], undefined, { decisionId: 'D-4' });
  const context: Partial<GuardContext> = { plan, facts, policy, actions: [scale(14)], nowMs: noonMs };
  expect(checkCircuitBreaker(context as GuardContext).ok).toBe(!opens);
});
