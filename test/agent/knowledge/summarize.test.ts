import { expect, test } from 'vitest';
import { actionHistory } from '../../../agent/knowledge/action-history.ts';
import { clockStepRecord } from '../../../agent/knowledge/clock-steps.ts';
import { journalIndexes } from '../../../agent/knowledge/journal-index.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { returnsToBadVersion } from '../../../agent/plan/vetoes/rollbacks.ts';
import { sampleDecisionRecords } from '../../../bench/decisions.ts';
import type { Plan } from '../../../model/plan.ts';
import { type AgentRecord, createControlRecord } from '../../../model/record.ts';
import { dayMs } from '../../../model/time.ts';
import { keptBy } from '../plan/veto-fixture.ts';

const sample = sampleDecisionRecords(0);
const plan = sample[1] as Plan;
const { atMs } = plan;

/** D-1 with some records changed or left out (null), and another incident `days` later. */
function after(days: number, changes: Partial<Record<AgentRecord['type'], object | null>> = {}, ...more: object[]) {
  const knowledge = createKnowledge();
  journalIndexes.set(knowledge, { rowsAbout: () => [], rowsBetween: () => [], idsSince: () => [] });
  const all: typeof changes = { incident: { resolvedAtMs: atMs + 60_000 }, ...changes };
  const own = sample.filter(({ type }) => all[type] !== null).map((one) => ({ ...one, ...all[one.type] }));
  const laterMs = atMs + days * dayMs;
  const later = { ...sampleDecisionRecords(1)[0], atMs: laterMs, openedAtMs: laterMs, resolvedAtMs: laterMs };
  for (const record of [...own, ...more, later]) applyRecordToKnowledge(knowledge, record as AgentRecord);
  return { knowledge, isWhole: knowledge.decisions.has('D-1'), history: actionHistory(knowledge, laterMs) };
}

test('a decision is whole for 15 days and counts for 90, and a failure for ever', () => {
  expect([15, 16].map((days) => after(days).isWhole)).toEqual([true, false]);
  expect(after(90).history).toEqual(after(1).history);
  expect(after(91).knowledge.oldDecisions.size).toBe(0);
  expect(after(400, { outcome: { result: 'failed' } })).toMatchObject({
    isWhole: false,
    history: [{ outcome: 'failed' }],
  });
});

test.each([
  ['its incident is open', { incident: {} }],
  ['it has no outcome', { outcome: null }],
  ['the result of a call is unknown', { action: { state: 'unknown' } }],
  ['it may be offered again as a repair', { plan: { proposal: { source: 'person' } } }],
  [
    'its cordon is outstanding',
    {
      action: {
        spec: { name: 'node.cordon', target: { kind: 'node', id: 'n' }, params: {} },
        undo: { name: 'node.uncordon', target: { kind: 'node', id: 'n' }, params: {} },
      },
    },
  ],
])('an old decision stays whole while %s', (_, changes) => {
  expect(after(80, changes).isWhole).toBe(true);
});

test('a clock that has just jumped ahead summarizes nothing', () => {
  expect(after(700, {}, clockStepRecord({ atMs: atMs + 700 * dayMs, stepMs: 700 * dayMs })).isWhole).toBe(true);
});

test('a plan that an operator carried out still counts for its playbook', () => {
  const why = { code: 'changed-by-person', values: { did: 'restart' } };
  const manual = {
    ...createControlRecord('person-change-seen', atMs + 1_000, plan.summary),
    entity: plan.cause.entity,
    why,
  };
  expect(after(40, { action: null, outcome: null }, manual)).toMatchObject({
    isWhole: false,
    history: [{ by: 'person', playbook: plan.playbook, outcome: 'succeeded' }],
  });
});

test('a version that was rolled back is not released again', () => {
  const to = (toVersion: string) => ({
    name: 'workload.rollback',
    target: { kind: 'workload', id: 'w' },
    params: { toVersion },
  });
  const { knowledge, isWhole } = after(40, { plan: { steps: [{ action: to('1'), undo: to('2') }] } });
  const drafts = ['2', '3'].map((version) => ({ ...plan, steps: [{ action: to(version) }] }));
  expect(isWhole).toBe(false);
  expect(keptBy(returnsToBadVersion, drafts as never, {}, { knowledge })).toEqual([drafts[1]]);
});
