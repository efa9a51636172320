import { expect, test } from 'vitest';
import { failedCheck } from '../../agent/guard/check.ts';
import { isDangerCheck } from '../../agent/knowledge/briefing/dangers.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { statement, verbatimStatement } from '../../model/statement.ts';
import { proposalView } from '../../views/proposal.ts';
import { actionOn, guardInputFor, testStep } from '../agent/guard/fixture.ts';

test('of the checks that ask, only those that warn of harm are dangers', () => {
  const asking = [
    failedCheck('mode', 'ask', 'GUARD_MODE', statement('mode-propose')),
    failedCheck('origin', 'ask', 'GUARD_PROPOSAL', statement('proposal-asks')),
    failedCheck('evidence', 'ask', 'GUARD_EVIDENCE', statement('only-queried')),
    failedCheck('rule.ask-first', 'ask', 'GUARD_RULE_ASK', verbatimStatement('test')),
    failedCheck('rehearsal', 'ask', 'GUARD_REHEARSAL', statement('unfit-twin-objects')),
  ];
  expect(asking.filter(isDangerCheck).map(({ name }) => name)).toEqual(['rehearsal']);
});

test('an action that needs no undo is not called final', () => {
  const isCalledFinal = (action: ActionSpec) => {
    const proposal = { source: 'person', by: null, reason: null, steps: [], clears: [] } as const;
    const { plan } = guardInputFor({ plan: { steps: [testStep(action, { undo: null })], proposal } });
    return proposalView(plan)?.cautions.join().includes('cannot be undone');
  };
  expect(isCalledFinal(actionOn('instance.restart', 'worker-1'))).toBe(false);
  expect(isCalledFinal(actionOn('node.reboot', 'node-4'))).toBe(true);
});
