import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { activeJournalConstraints } from '../../agent/knowledge/active-constraints.ts';
import { knowledgeRetentionMs } from '../../agent/knowledge/knowledge.ts';
import { restoreKnowledge } from '../../agent/knowledge/restore.ts';
import { sampleDecisionRecords } from '../../bench/decisions.ts';
import { stateFiles } from '../../config/state-files.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import type { AgentRecord, ControlRecord, JournalRow } from '../../model/record.ts';
import { statement, verbatimStatement } from '../../model/statement.ts';
import { type ErasureRequest, eraseJournalRows } from '../../stores/erasure.ts';
import { openJournalReader, openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { openSqliteLease } from '../../stores/lease-sqlite.ts';
import { scratchDir, testControlRecord } from '../agent/knowledge/records.ts';

const nowMs = 1_900_000_000_000;
const worker3 = { kind: 'instance', id: 'worker-3' } as const;
const dpo = { id: 'unix:dpo', via: 'cli' } as const;

function stateWith(records: readonly AgentRecord[]): string {
  const stateDir = scratchDir();
  const journal = openSqliteJournal(stateFiles(stateDir).journal, { anchor: null });
  for (const record of records) journal.append(record.atMs, [record]);
  journal.close();
  return stateDir;
}

const erase = (stateDir: string, rows: ErasureRequest['rows'], anchorPath = join(stateDir, 'journal.anchor')) =>
  eraseJournalRows({ stateDir, anchorPath, nowMs, rows, person: dpo, why: 'asked for' });

function left(stateDir: string): string[] {
  const reader = openJournalReader(stateFiles(stateDir).journal);
  const rows = [...reader.read(1)].map(
    ({ seq, record }) => `${seq} ${record.type === 'control' ? renderForDisplay(record.why) : record.type}`,
  );
  reader.close();
  return rows;
}

const note = (atMs: number, why: string) => testControlRecord(why, { atMs, event: 'owned' });
const notes = [note(1, 'a'), note(2, 'b'), note(3, 'c'), note(4, 'd')];

describe('erasing', () => {
  test('erases the given rows, both ends included, and records the user and reason', () => {
    const stateDir = stateWith(notes);
    expect(erase(stateDir, { fromSeq: 2, toSeq: 3 })).toEqual({ status: 'erased', fromSeq: 2, toSeq: 3 });
    expect(left(stateDir)).toEqual(['1 a', '4 d', '5 asked for']);
    const reader = openJournalReader(stateFiles(stateDir).journal);
    expect([...reader.read(5)][0]?.record).toMatchObject({
      event: 'erased',
      person: dpo,
      erasedRows: [2, 3],
      atMs: nowMs,
    });
    reader.close();
  });

  test('erases all rows strictly older than a time', () => {
    const stateDir = stateWith(notes);
    expect(erase(stateDir, { beforeMs: 3 })).toEqual({ status: 'erased', fromSeq: 1, toSeq: 2 });
    expect(left(stateDir)).toEqual(['3 c', '4 d', '5 asked for']);
  });

  test('erases nothing in an empty range, and never an erasure record', () => {
    const stateDir = stateWith(notes);
    expect(erase(stateDir, { fromSeq: 5, toSeq: 9 })).toEqual({ status: 'nothing' });
    erase(stateDir, { fromSeq: 1, toSeq: 4 });
    expect(erase(stateDir, { fromSeq: 1, toSeq: 9 })).toEqual({ status: 'nothing' });
    expect(left(stateDir)).toEqual(['5 asked for']);
  });

  test('returns busy if the lease is held, and releases the lease afterwards', () => {
    const stateDir = stateWith(notes);
    const lease = openSqliteLease(stateFiles(stateDir).lease);
    lease.acquire('daemon', 60_000, nowMs);
    expect(erase(stateDir, { fromSeq: 1, toSeq: 1 })).toEqual({ status: 'busy' });
    expect(left(stateDir)).toHaveLength(4);
    lease.release('daemon');
    expect(erase(stateDir, { fromSeq: 1, toSeq: 1 }).status).toBe('erased');
    expect(lease.acquire('daemon', 60_000, nowMs)).not.toBeNull();
    lease.close();
  });

  test('refuses a journal that does not verify against its anchor, and leaves the lease free', () => {
    const stateDir = stateWith(notes);
    const anchor = `${stateDir}/anchor`;
    openSqliteJournal(stateFiles(stateWith([...notes, note(5, 'e')])).journal, { anchor }).close();
    expect(() => erase(stateDir, { fromSeq: 1, toSeq: 1 }, anchor)).toThrow('JOURNAL_ROLLED_BACK');
    const lease = openSqliteLease(stateFiles(stateDir).lease);
    expect(lease.acquire('daemon', 60_000, nowMs)).not.toBeNull();
    lease.close();
  });

  test('refuses to erase an active constraint, and names it', () => {
    const held = testControlRecord('at work', { atMs: 2, event: 'held', entity: worker3, untilMs: nowMs + 1 });
    const stateDir = stateWith([note(1, 'a'), held, note(3, 'c')]);
    expect(erase(stateDir, { fromSeq: 1, toSeq: 2 })).toEqual({
      status: 'binds',
      what: [statement('binds-hold', { target: 'instance/worker-3', why: verbatimStatement('at work') })],
    });
    for (const [fromSeq, toSeq] of [
      [2, 2],
      [2, 3],
    ] as const) {
      expect(erase(stateDir, { fromSeq, toSeq }).status).toBe('binds');
    }
    expect(left(stateDir)).toHaveLength(3);
    expect(erase(stateDir, { fromSeq: 1, toSeq: 1 }).status).toBe('erased');
    expect(erase(stateDir, { fromSeq: 3, toSeq: 3 }).status).toBe('erased');
  });
});

function activeConstraintsOf(records: readonly AgentRecord[]): string[] {
  const rows = records.map(
    (record, i): JournalRow => ({ seq: i + 1, atMs: record.atMs, record, prevHash: '', hash: '' }),
  );
  return renderForDisplay([...activeJournalConstraints(restoreKnowledge(rows), nowMs).values()]).slice(1);
}

const control = (event: ControlRecord['event'], more: Partial<ControlRecord> = {}) =>
  testControlRecord('because', { event, entity: worker3, incidentId: 'INC-0007', atMs: nowMs - 1_000, ...more });

describe('active constraints that block erasure', () => {
  test.each<[string, AgentRecord[], string[]]>([
    ['nothing', [], []],
    ['a pause', [control('paused')], ['the pause: because']],
    ['no pause that was lifted', [control('paused'), control('resumed')], []],
    ['a hold', [control('held', { untilMs: nowMs + 1 })], ['the hold on instance/worker-3: because']],
    ['no hold that has run out', [control('held', { untilMs: nowMs })], []],
    ['an open breaker', [control('breaker-opened')], ['the breaker on instance/worker-3: because']],
    ['no breaker that was reset', [control('breaker-opened'), control('breaker-reset')], []],
    [
      'a breaker of another target',
      [control('breaker-opened'), control('breaker-reset', { entity: null })],
      ['the breaker on instance/worker-3: because'],
    ],
    ['a silence', [control('silenced', { untilMs: nowMs + 1 })], ['the muted repairs of INC-0007: because']],
    ['no silence that has run out', [control('silenced', { untilMs: nowMs })], []],
    ['no silence without an end', [control('silenced', { untilMs: null })], []],
    ['only the last silence', [control('silenced', { untilMs: nowMs + 9 }), control('silenced', { untilMs: 1 })], []],
    [
      'what a person changed',
      [control('person-change-seen')],
      [`person: a change on instance/worker-3 at ${nowMs - 1_000}, null`],
    ],
    ['no word of a person', [control('owned')], []],
  ])('%s', (_what, records, expected) => {
    expect(activeConstraintsOf(records)).toEqual(expected);
  });

  test('always include the latest ids', () => {
    const rows = [...sampleDecisionRecords(4)].map(
      (record, i): JournalRow => ({ seq: i + 1, atMs: 1, record, prevHash: '', hash: '' }),
    );
    expect(renderForDisplay([...activeJournalConstraints(restoreKnowledge(rows), nowMs).values()][0])).toBe(
      'the latest ids: D-5, INC-5',
    );
  });

  const at = (atMs: number, result: 'succeeded' | 'failed' | null): AgentRecord[] =>
    sampleDecisionRecords(0).flatMap((record): AgentRecord[] => {
      if (record.type !== 'outcome') return [{ ...record, atMs }];
      return result === null ? [] : [{ ...record, atMs, result }];
    });

  test('exclude a plan that has not acted', () => {
    expect(activeConstraintsOf(at(1_000, null).filter(({ type }) => type !== 'action'))).toEqual([]);
  });

  test('include a plan that acted and has no outcome', () => {
    expect(activeConstraintsOf(at(1_000, null))[0]).toBe('D-1, which has no outcome yet');
  });

  test('include actions of the last 90 days, and failures until their track record is reset', () => {
    const edgeMs = nowMs - knowledgeRetentionMs;
    const expected = (atMs: number, end: string) => [`D-1: instance.restart on instance/worker-0 at ${atMs}, ${end}`];
    expect(activeConstraintsOf(at(edgeMs, 'succeeded'))).toEqual(expected(edgeMs, 'succeeded'));
    expect(activeConstraintsOf(at(edgeMs - 1, 'succeeded'))).toEqual([]);
    const lately = control('record-reset', { rule: 'restart-worker', atMs: nowMs, entity: null });
    expect(activeConstraintsOf([...at(edgeMs, 'succeeded'), lately])).toEqual(expected(edgeMs, 'succeeded'));
    expect(activeConstraintsOf([...at(edgeMs - 1, 'failed'), lately])).toEqual([]);
    const lifts = 'failed; homeostat record reset restart-worker lifts it';
    expect(activeConstraintsOf(at(1_000, 'failed'))).toEqual(expected(1_000, lifts));
    const reset = (rule: string, atMs: number) => control('record-reset', { rule, atMs, entity: null });
    expect(activeConstraintsOf([...at(1_000, 'failed'), reset('restart-worker', 1_001)])).toEqual([]);
    expect(activeConstraintsOf([...at(1_000, 'failed'), reset('restart-worker', 1_000)])).toEqual(
      expected(1_000, lifts),
    );
    expect(activeConstraintsOf([...at(1_000, 'failed'), reset('another', 1_001)])).toEqual(expected(1_000, lifts));
    expect(
      activeConstraintsOf([...at(1_000, 'failed'), { ...control('owned'), rule: 'restart-worker' } as AgentRecord]),
    ).toEqual(expected(1_000, lifts));
  });
});
