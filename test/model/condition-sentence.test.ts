import { expect, test } from 'vitest';
import { conditionFunctions } from '../../agent/plan/conditions/condition-functions.ts';
import { valuePhrases, yesOrNoPhrases } from '../../model/messages/en/condition-phrases.ts';
import { conditionSentence } from '../../model/messages/en/condition-sentence.ts';
import { statement } from '../../model/statement.ts';
import { outcomeReason } from '../../views/outcome-reason.ts';

test.each([
  ['workload.desired(target.id) == 8.0', ['workload.desired = 8'], 'it is scaled to 8'],
  ['workload.ready("db") >= 2.0', ['workload.ready = 1'], 'db: it has 1 ready (needed: at least 2)'],
  ['!signal.raised(target, "hung")', ['signal.raised = false'], 'it shows no sign of "hung"'],
  [
    'series.last(target, "memory") < 0.7 * series.limit(target, "memory")',
    ['series.last = 104900000', 'series.limit = 536900000'],
    'memory is at 100 MiB, the limit of memory is 512 MiB',
  ],
  ['cluster.openNodes() >= 2.0', ['cluster.openNodes = 3'], 'the check "cluster open nodes" gave 3'],
])('%s is reported in words', (condition, found, sentence) => {
  expect(conditionSentence(condition, found)).toBe(sentence);
});

test('every phrase belongs to a function with that kind of result', () => {
  const isYesOrNo = new Map(
    conditionFunctions.map(({ signature }) => [signature.split('(')[0], signature.endsWith('bool')]),
  );
  expect(Object.keys(yesOrNoPhrases).filter((name) => isYesOrNo.get(name) !== true)).toEqual([]);
  expect(Object.keys(valuePhrases).filter((name) => isYesOrNo.get(name) !== false)).toEqual([]);
});

test('a failed outcome shows neither its reason code nor CEL', () => {
  const detail = statement('condition-found', { condition: null, found: ['instance.ready = false'] });
  const why = statement('reason-with-detail', { code: 'VERIFY_NOT_MET', detail });
  expect(outcomeReason({ why })).toBe('the expected effect did not appear (it is not ready)');
});
