import { expect, test } from 'vitest';
import { actionHistory } from '../../../agent/knowledge/action-history.ts';
import { alignKnowledgeToClock } from '../../../agent/knowledge/align-to-clock.ts';
import { clockStepRecord } from '../../../agent/knowledge/clock-steps.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { sampleDecisionRecords } from '../../../bench/decisions.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { hourMs } from '../../../model/time.ts';
import { testControlRecord } from './records.ts';

const at = (hours: number) => 1_900_000_000_000 + hours * hourMs;
const step = (from: number, to: number) => clockStepRecord({ atMs: at(to), stepMs: at(to) - at(from) });
const hold = (from: number, until: number) =>
  testControlRecord('busy', { event: 'held', atMs: at(from), untilMs: at(until), entity: { kind: 'node', id: 'a' } });
const acted = (number: number, hours: number) =>
  sampleDecisionRecords(number).map((one) => ({
    ...one,
    atMs: at(hours),
    ...(one.type === 'incident' && { openedAtMs: at(hours), resolvedAtMs: at(hours) }),
  }));

function aligned(records: readonly AgentRecord[], hours: number) {
  const knowledge = createKnowledge();
  const before = JSON.stringify(records);
  for (const record of records) applyRecordToKnowledge(knowledge, record);
  alignKnowledgeToClock(knowledge, at(hours));
  expect(JSON.stringify(records)).toBe(before);
  return knowledge;
}

test.each([
  ['keeps its time across a step forward', [hold(0, 5), step(1, 9_001)], 9_001, 9_005],
  ['ends once a step forward has settled', [hold(0, 100), step(1, 9_001)], 9_001, 9_025],
  ['is unchanged by a step that was undone', [hold(0, 5), step(1, 9_001), step(9_002, 2)], 2, 5],
  ['that had ended stays so', [hold(0, 1), step(2, 12)], 12, 11],
  ['from a clock that ran ahead lasts as long as was asked', [hold(100, 105), step(101, 1)], 1, 5],
  ['is not shortened by the correction of an unseen step', [hold(0, 5), step(25, 1)], 1, 5],
])('a hold %s', (_what, records, now, until) => {
  expect(aligned(records, now).holds.get('node/a')?.untilMs).toBe(at(until));
});

test.each([
  ['under a clock that ran ahead', [...acted(1, 0), step(1, 9_001), ...acted(2, 9_002), step(9_003, 3)], 3, [0, 2]],
  ['while the clock is far behind', [...acted(1, 0), ...acted(2, 2), step(3, -9_000)], -9_000, [-9_003, -9_001]],
  ['after the clock was far behind', [...acted(1, 0), step(1, -9_000), step(-8_999, 2)], 2, [0]],
  ['with no record of the step', acted(1, 50), 2, [2]],
])('actions are all counted, and none is in the future, %s', (_what, records, now, hours) => {
  expect(actionHistory(aligned(records, now), at(now)).map(({ atMs }) => atMs)).toEqual(hours.map(at));
});
