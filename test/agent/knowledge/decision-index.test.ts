import { expect, test } from 'vitest';
import { decisionsEndedInHourTo, decisionsOfIncidents } from '../../../agent/knowledge/decision-index.ts';
import { applyRecordToKnowledge, createKnowledge, type Decision } from '../../../agent/knowledge/knowledge.ts';
import type { DecisionId, IncidentId } from '../../../model/entity.ts';
import { hourMs } from '../../../model/time.ts';
import { outcome, plan } from '../../views/records.ts';

const idsOf = (decisions: readonly Decision[]) => decisions.map(({ id }) => id);

test('the decisions of an incident follow new, revised and dropped plans', () => {
  const knowledge = createKnowledge();
  const add = (decisionId: DecisionId, incidentId: IncidentId) =>
    applyRecordToKnowledge(knowledge, { ...plan, decisionId, incidentId });
  const of = (...ids: IncidentId[]) => idsOf(decisionsOfIncidents(knowledge, ids));
  add('D-1', 'INC-0001');
  add('D-2', 'INC-0002');
  add('D-3', 'INC-0001');
  expect(of('INC-0002', 'INC-0001')).toEqual(['D-1', 'D-2', 'D-3']);
  add('D-1', 'INC-0002');
  expect([of('INC-0001'), of('INC-0002')]).toEqual([['D-3'], ['D-1', 'D-2']]);
  knowledge.decisions.delete('D-3');
  add('D-4', 'INC-0001');
  expect(of('INC-0001')).toEqual(['D-4']);
});

test('a decision is found for an hour after its outcome', () => {
  const knowledge = createKnowledge();
  const after = (ms: number) => idsOf(decisionsEndedInHourTo(knowledge, outcome.atMs + ms));
  applyRecordToKnowledge(knowledge, plan);
  expect(after(0)).toEqual([]);
  applyRecordToKnowledge(knowledge, outcome);
  expect([-1, 0, hourMs, hourMs + 1].map(after)).toEqual([[], ['D-1'], ['D-1'], []]);
});
