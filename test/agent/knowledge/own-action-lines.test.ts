import { expect, test } from 'vitest';
import { unblamedChangeLines } from '../../../agent/knowledge/briefing/changes.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { commandIn } from '../guard/written-action.ts';
import { endedBy, offered } from './ended-incident.ts';

test.each([
  ['work', 'had helped, and may be unrelated'],
  ['readiness', 'the first suspect'],
] as const)('an incident after a repair that %s confirmed says of it: %s', (verifiedBy, words) => {
  const [now] = offered(2, []);
  const ownAction = { decisionId: 'D-1', atMs: now.atMs - 90_000, what: verbatimStatement('a command') };
  const context = { type: 'context', incidentId: now.id, atMs: now.atMs, changes: [], alertIds: [], ownAction };
  const knowledge = createKnowledge();
  for (const record of [...endedBy(1, [commandIn('db-1', {})], { outcome: { verifiedBy } }), now, context])
    applyRecordToKnowledge(knowledge, record as AgentRecord);
  expect(unblamedChangeLines(knowledge, now, undefined, false).map((line) => renderStatement(line))).toEqual([
    expect.stringContaining(words),
  ]);
});
