import { expect, test } from 'vitest';
import { replayLlmReply } from '../../../../agent/plan/model/replay.ts';
import type { LlmRanking } from '../../../../model/record.ts';
import { verbatimStatement } from '../../../../model/statement.ts';

const menu = [
  { id: 'M1', actions: ['instance.restart'], target: 'X1' },
  { id: 'M2', actions: ['workload.scale'], target: 'X2' },
];
const brief = JSON.stringify({ menu, rulesChoice: 'M1' });

const advice = (result: LlmRanking['result'], reply: string | null, user = brief): LlmRanking => ({
  type: 'advice',
  decisionId: 'D-1',
  incidentId: 'INC-0001',
  atMs: 0,
  result,
  why: verbatimStatement(''),
  model: 'fake',
  promptTokens: 1,
  completionTokens: 1,
  transcript: { request: JSON.stringify({ system: '', user, reply: {} }), reply },
});

test('finds the same result for the same reply', () => {
  const reply = '{"harmed":true,"cause":"","choices":["M2"]}';
  expect(replayLlmReply(advice('used', reply))).toMatchObject({ now: 'used', same: true });
  expect(replayLlmReply(advice('late', reply))).toMatchObject({ now: 'late', same: true });
});

test('reports a recorded reply that the current version would handle differently', () => {
  expect(replayLlmReply(advice('used', '{"harmed":true,"cause":"","choices":["M9"]}'))).toMatchObject({
    recorded: 'used',
    now: 'invalid',
    same: false,
  });
});

test('returns null for a record without a reply', () => {
  expect(replayLlmReply(advice('failed', null))).toBeNull();
});

test.each([
  ['ranking', { plans: [{ id: 'P1' }, { id: 'P2' }] }, { plan: 'P2', causes: [], explanation: '' }],
  ['draft', { moves: [{ choices: ['A1'] }] }, { steps: ['A1'], clears: [], reason: '' }],
])('does not judge the %s of an earlier release by the present form', (_, query, reply) => {
  expect(replayLlmReply(advice('used', JSON.stringify(reply), JSON.stringify(query)))).toBeNull();
});
