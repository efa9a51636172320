import { expect, test } from 'vitest';
import { keepStateOf } from '../../../agent/knowledge/cures.ts';
import { earlierCureOf } from '../../../agent/knowledge/earlier-cure.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { queueRepairForReview } from '../../../agent/queue-repair.ts';
import type { StepLog } from '../../../agent/step-log.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { diagnosis } from '../../views/records.ts';
import { commandIn } from '../guard/written-action.ts';
import { endedBy, offered } from './ended-incident.ts';

function knowledgeOf(...records: readonly AgentRecord[]) {
  const knowledge = createKnowledge();
  for (const record of records) applyRecordToKnowledge(knowledge, record);
  return knowledge;
}

const run = (script: string) => [commandIn('db-1', { script, container: 'db-1' })];
const setval = (table: string) => `psql -c "select setval('${table}_id_seq', (select max(id) from ${table}))"`;
const behind = (table: string) => ({ cause: `The sequence of ${table} is behind its rows, so inserts fail.` });
const history = [
  ...endedBy(1, run(setval('issue')), behind('issue')),
  ...endedBy(2, run('mv /git/main.lock /tmp'), { cause: 'A stale lock file blocks pushes.' }),
];

test('a fault that returns under another name is matched with its own earlier incident', () => {
  const [now, offer] = offered(3, run(setval('comment')), behind('comment'));
  expect(earlierCureOf(knowledgeOf(...history, now, offer), now)).toMatchObject({
    incidentId: 'INC-0001',
    steps: [`run in db-1: ${setval('issue')}`],
  });
});

test('another fault with the same symptoms has no earlier incident once the model has written its repair', () => {
  const [now, offer] = offered(3, run('kill -CONT 41'), { cause: 'A signal has stopped the server.' });
  expect(earlierCureOf(knowledgeOf(...history, now), now)?.incidentId).toBe('INC-0002');
  expect(earlierCureOf(knowledgeOf(...history, now, offer), now)).toBeNull();
});

test.each([
  ['lock-file', 'INC-0002'],
  ['out-of-memory', undefined],
])('after the condition lock-file, an incident with the condition %s repeats %s', (type, earlierId) => {
  const diagnosed = (incidentId: string, condition: string) =>
    ({
      ...diagnosis,
      incidentId,
      causes: [{ ...diagnosis.causes[0], condition: { type: condition } }],
    }) as unknown as AgentRecord;
  const [now] = offered(3, []);
  const earlier = [...endedBy(2, run('true')), diagnosed('INC-0002', 'lock-file')];
  expect(earlierCureOf(knowledgeOf(...earlier, now, diagnosed(now.id, type)), now)?.incidentId).toBe(earlierId);
});

test('an incident in another place has none', () => {
  const now = { ...offered(3, [])[0], entity: { kind: 'workload', id: 'mail' } } as const;
  expect(earlierCureOf(knowledgeOf(...history, now), now)).toBeNull();
});

test.each([
  [{}, 'queued', 1],
  [{ result: 'failed' }, 'none', 0],
  [{ undone: 'undone' }, 'none', 0],
] as const)('after the outcome %o, two presses of the button leave the state %s', (outcome, state, count) => {
  const knowledge = knowledgeOf(...endedBy(1, run('true'), { outcome }));
  const log = { note: (record: AgentRecord) => applyRecordToKnowledge(knowledge, record) } as StepLog;
  const press = () =>
    queueRepairForReview({ knowledge }, log, { incidentId: 'INC-0001', person: { id: 'token:a', via: 'cli' } }, 0).ok;
  expect([press(), press()]).toEqual([count > 0, count > 0]);
  expect([keepStateOf(knowledge, 'INC-0001'), knowledge.controls.length]).toEqual([state, count]);
});
