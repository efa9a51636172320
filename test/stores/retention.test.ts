import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { activeJournalConstraints } from '../../agent/knowledge/active-constraints.ts';
import { verifyJournalIntegrity } from '../../agent/knowledge/audit.ts';
import { restoreKnowledge } from '../../agent/knowledge/restore.ts';
import { sampleDecisionRecords } from '../../bench/decisions.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { AgentRecord, ControlRecord, JournalRow } from '../../model/record.ts';
import { openJournalReader, openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { applyJournalRetention, expiredJournalRowRanges } from '../../stores/retention.ts';
import { scratchDir, testControlRecord } from '../agent/knowledge/records.ts';
import { approval, diagnosis, forecast, incident, signal } from '../views/records.ts';

const dayMs = 86_400_000;
const keepMs = 100 * dayMs;
const nowMs = 1_900_000_000_000;
const worker3 = { kind: 'instance', id: 'worker-3' } as const;

/** Creates a journal with each record appended at its own timestamp. */
function journalOf(records: readonly AgentRecord[], path = join(scratchDir(), 'journal.db')) {
  const journal = openSqliteJournal(path, { anchor: null });
  for (const record of records) journal.append(record.atMs, [record]);
  return journal;
}

function note(daysAgo: number, why: string, more: Partial<ControlRecord> = {}): ControlRecord {
  return testControlRecord(why, { atMs: nowMs - daysAgo * dayMs, event: 'owned', ...more });
}

/** All records of one decision made `daysAgo`, with its incident resolved. */
function decision(number: number, daysAgo: number, result: 'succeeded' | 'failed' = 'succeeded'): AgentRecord[] {
  const atMs = nowMs - daysAgo * dayMs;
  return sampleDecisionRecords(number).map((record): AgentRecord => {
    if (record.type === 'incident') return { ...record, atMs, resolvedAtMs: atMs, state: 'resolved' };
    return record.type === 'outcome' ? { ...record, atMs, result } : { ...record, atMs };
  });
}

/**
 * The types of the records that retention would erase, such as `plan verdict action outcome`. Control records appear as
 * their reason.
 */
function erasedTypes(records: readonly AgentRecord[]): string {
  const rows = records.map(
    (record, i): JournalRow => ({ seq: i + 1, atMs: record.atMs, record, prevHash: '', hash: '' }),
  );
  const ranges = expiredJournalRowRanges(rows, restoreKnowledge(rows), { beforeMs: nowMs - keepMs, nowMs });
  const gone = rows.filter(({ seq }) => ranges.some(([from, to]) => seq >= from && seq <= to));
  return gone.map(({ record }) => (record.type === 'control' ? renderStatement(record.why) : record.type)).join(' ');
}

const expired = 'older than 100 days (audit.keep)';

test('erases rows older than the retention period and records that, and the hash chain still verifies', () => {
  const path = join(scratchDir(), 'journal.db');
  const notes = [note(200, 'maria lives in elm street'), note(101, 'ivo was ill'), note(99, 'lena is away')];
  const journal = journalOf(notes, path);
  expect(applyJournalRetention(journal, restoreKnowledge(journal.read(1)), { keepMs, nowMs })).toEqual([[1, 2]]);
  const rows = [...journal.read(1)].map(({ seq, record }) => [
    seq,
    record.type === 'control' && renderStatement(record.why),
  ]);
  expect(rows).toEqual([
    [3, 'lena is away'],
    [4, expired],
  ]);
  expect(applyJournalRetention(journal, restoreKnowledge(journal.read(1)), { keepMs, nowMs })).toEqual([]);
  journal.close();
  const reader = openJournalReader(path);
  expect(verifyJournalIntegrity(reader.stored(1), null)).toMatchObject({ rows: 4, erased: 2, findings: [] });
  reader.close();
  expect(readFileSync(path).includes('elm street')).toBe(false);
});

test('the retention boundary is exact to the millisecond', () => {
  const at = (agoMs: number, why: string) => testControlRecord(why, { atMs: nowMs - agoMs, event: 'owned' });
  expect(erasedTypes([at(keepMs + 1, 'older'), at(keepMs, 'as-old')])).toBe('older');
});

test('erasure stops at the first recent row, even if a clock rollback dated later rows earlier', () => {
  expect(erasedTypes([note(200, 'one'), note(50, 'young'), note(200, 'two')])).toBe('one');
});

test('erases finished decisions completely, except the last, so that no id is reused', () => {
  const whole = 'incident plan verdict action outcome';
  expect(erasedTypes([...decision(1, 300), ...decision(2, 200)])).toBe(whole);
  expect(erasedTypes([...decision(1, 300), ...decision(2, 20)])).toBe(whole);
});

test('retains a failure until an operator resets its track record', () => {
  const rule = decision(1, 300).flatMap((one) => (one.type === 'verdict' ? [one.rule] : []))[0]!;
  const history = [...decision(1, 300, 'failed'), ...decision(2, 20)];
  expect(erasedTypes(history)).toBe('incident');
  expect(erasedTypes([...history, note(10, 'mended', { event: 'record-reset', rule })])).toMatch(
    /plan verdict action outcome/,
  );
  expect(erasedTypes([...history, note(10, 'mended', { event: 'record-reset', rule: 'another' })])).toBe('incident');
});

test('retains a success that did not help, and the later plan that shows it', () => {
  const again = decision(101, 300).map((one): AgentRecord => ({ ...one, atMs: one.atMs + 60_000 }));
  expect(erasedTypes([...decision(1, 300), ...again, ...decision(202, 20)])).toBe(
    'incident incident verdict action outcome',
  );
});

test('retains a decision without an outcome, and an open incident with its diagnosis', () => {
  const without = decision(1, 300).filter(({ type }) => type !== 'outcome');
  expect(erasedTypes([...without, ...decision(2, 20)])).toBe('incident');
  const open = decision(1, 300).map((one) => (one.type === 'incident' ? { ...one, resolvedAtMs: null } : one));
  expect(erasedTypes([...open, ...decision(2, 20)])).toBe('plan verdict action outcome');
  const unacted = open.filter(({ type }) => type !== 'outcome' && type !== 'action');
  expect(erasedTypes([...unacted, ...decision(2, 20)])).toBe('');
});

test.each<[string, ControlRecord[], string]>([
  ['a pause', [note(200, 'paused', { event: 'paused' })], ''],
  [
    'a pause that was lifted',
    [note(200, 'paused', { event: 'paused' }), note(199, 'resumed', { event: 'resumed' })],
    'paused resumed',
  ],
  ['a hold', [note(200, 'held', { event: 'held', entity: worker3, untilMs: nowMs + 1 })], ''],
  ['a hold that has run out', [note(200, 'held', { event: 'held', entity: worker3, untilMs: nowMs })], 'held'],
  ['a silence', [note(200, 'silent', { event: 'silenced', incidentId: 'INC-0001', untilMs: nowMs + 1 })], ''],
  ['a silence that has run out', [note(200, 'silent', { event: 'silenced', untilMs: nowMs })], 'silent'],
  ['a breaker', [note(200, 'open', { event: 'breaker-opened', entity: worker3 })], ''],
  ['a start of the agent', [note(200, 'started', { event: 'started' })], 'started'],
  ['what was erased before', [note(200, 'gone', { event: 'erased', erasedRows: [1, 1] })], ''],
])('retains %s past the retention period only if it is still needed', (_what, records, gone) => {
  expect(erasedTypes(records)).toBe(gone);
});

const someRecords = fc
  .tuple(fc.nat(12), fc.integer({ min: 1, max: 300 }), fc.nat(9), fc.boolean())
  .map(([number, daysAgo, kind, isFailure]): AgentRecord[] => {
    const about = { entity: worker3, incidentId: 'INC-0001', untilMs: nowMs + (isFailure ? 1 : -1) } as const;
    const events = ['held', 'released', 'paused', 'resumed', 'breaker-opened', 'breaker-reset', 'silenced'] as const;
    const event = events[kind];
    if (event !== undefined) return [note(daysAgo, `${event} ${number}`, { event, ...about })];
    const whole = decision(number, daysAgo, isFailure ? 'failed' : 'succeeded');
    return kind === 8 ? whole.filter(({ type }) => type !== 'outcome') : whole;
  });

test('for any history, retention loses no active constraint', async () => {
  await fc.assert(
    fc.property(fc.array(someRecords, { maxLength: 12 }), (parts) => {
      const journal = journalOf(parts.flat().toSorted((a, b) => a.atMs - b.atMs));
      const before = activeJournalConstraints(restoreKnowledge(journal.read(1)), nowMs);
      applyJournalRetention(journal, restoreKnowledge(journal.read(1)), { keepMs, nowMs });
      const after = activeJournalConstraints(restoreKnowledge(journal.read(1)), nowMs);
      expect([...before.keys()].filter((text) => !after.has(text))).toEqual([]);
      journal.close();
    }),
    { numRuns: 25, seed: 4 },
  );
});

const oldMs = nowMs - 200 * dayMs;
const old = <Kind extends AgentRecord>(record: Kind): Kind => ({ ...record, atMs: oldMs });

test('retains a long-running plan while its outcome still counts, to the millisecond', () => {
  const ended = (outcomeMs: number) =>
    decision(1, 300).map((one) => (one.type === 'outcome' ? { ...one, atMs: outcomeMs } : one));
  const rows = (outcomeMs: number) =>
    erasedTypes([...ended(outcomeMs).filter(({ type }) => type !== 'incident'), ...decision(2, 1)]);
  expect(rows(nowMs - 90 * dayMs)).toBe('');
  expect(rows(nowMs - 90 * dayMs - 1)).toBe('plan verdict action');
});

test('retains an open approval request; erases a plan that never started with its incident', () => {
  // Recent enough to still be in the agent's knowledge, unlike older approval requests.
  const begun = decision(1, 105).slice(0, 3);
  const asked = old({ ...approval, id: 'D-2', state: 'requested' });
  const approved = old({ ...approval, id: 'D-2', state: 'approved' });
  expect(erasedTypes([...begun, ...decision(2, 20)])).toBe('incident plan verdict');
  expect(erasedTypes([...begun, asked, ...decision(2, 20)])).toBe('incident');
  expect(erasedTypes([...begun, asked, approved, ...decision(2, 20)])).toBe('incident plan verdict approval approval');
});

test('a reset at or before the time of a failure does not clear it', () => {
  const failedMs = nowMs - 300 * dayMs;
  const rule = decision(1, 300).flatMap((one) => (one.type === 'verdict' ? [one.rule] : []))[0]!;
  const reset = (atMs: number) => note(0, 'mended', { event: 'record-reset', rule, atMs });
  const history = [...decision(1, 300, 'failed'), ...decision(2, 20)];
  expect(erasedTypes([...history, reset(failedMs)])).toBe('incident');
  expect(erasedTypes([...history, reset(failedMs + 1)])).not.toBe('incident');
});

const card = (atMs: number, state: string) =>
  ({ type: 'model-card', task: 'forecast', series: 'a', atMs, champion: state }) as unknown as AgentRecord;

test.each<[string, AgentRecord[], string]>([
  ['a signal that is on', [old(signal)], ''],
  ['a signal that is over', [old(signal), old({ ...signal, clearedAtMs: oldMs })], 'signal signal'],
  ['a forecast', [old(forecast)], 'forecast'],
  ['what a model was about an older day', [card(oldMs - 1, 'x'), card(oldMs, 'y')], 'model-card'],
  ['what is open and its diagnosis', [old(incident), old(diagnosis)], ''],
  [
    'what is over and its diagnosis',
    [old({ ...incident, resolvedAtMs: oldMs }), old(diagnosis), ...decision(2, 20)],
    'incident diagnosis',
  ],
  ['a STOP', [note(200, 'stop', { event: 'stop-engaged' })], ''],
  ['a reset of a breaker', [note(200, 'reset', { event: 'breaker-reset', entity: worker3 })], ''],
  ['a reset of a record', [note(200, 'reset', { event: 'record-reset', rule: 'r' })], ''],
  ['what a person changed', [note(200, 'changed', { event: 'person-change-seen', entity: worker3 })], 'changed'],
  ['a hold of nothing', [note(200, 'held', { event: 'held', untilMs: nowMs + 1 })], 'held'],
  [
    'a hold that was lifted',
    [
      note(200, 'held', { event: 'held', entity: worker3, untilMs: nowMs + 1 }),
      note(199, 'released', { event: 'released', entity: worker3 }),
    ],
    'held released',
  ],
])('%s: old rows are retained only if they are still needed', (_what, records, gone) => {
  expect(erasedTypes(records)).toBe(gone);
});
