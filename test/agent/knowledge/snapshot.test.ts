import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  emptyJournalHead,
  type JournalHead,
  journalHeadAfter,
  sealJournalRows,
} from '../../../agent/knowledge/hash-chain.ts';
import { applyRecordToKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { restoreKnowledge } from '../../../agent/knowledge/restore.ts';
import {
  copyKnowledge,
  restoreKnowledgeFromSnapshot,
  serializeKnowledge,
  takeKnowledgeSnapshot,
} from '../../../agent/knowledge/snapshot.ts';
import { sampleDecisionRecords } from '../../../bench/decisions.ts';
import type { AgentRecord, JournalRow } from '../../../model/record.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { testControlRecord } from './records.ts';

/** An in-memory journal that starts with the given records. */
function journalOf(records: readonly AgentRecord[]) {
  const rows: JournalRow[] = [];
  let head: JournalHead = emptyJournalHead;
  const append = (...more: readonly AgentRecord[]) => {
    const sealed = sealJournalRows(head, 1, more).map(({ row }) => row);
    rows.push(...sealed);
    head = journalHeadAfter(sealed, head);
  };
  append(...records);
  return { rows, append, read: (from: number) => rows.filter(({ seq }) => seq >= from), head: () => head };
}

const entity = { kind: 'instance', id: 'worker-3' } as const;
const someRecord = fc.oneof(
  fc.integer({ min: 0, max: 30 }).map((number) => sampleDecisionRecords(number)),
  fc
    .constantFrom(
      'held' as const,
      'released' as const,
      'paused' as const,
      'resumed' as const,
      'breaker-opened' as const,
    )
    .map((event) => [testControlRecord('a reason', { event, entity, untilMs: 5 })]),
);
const history = fc.array(someRecord, { minLength: 1, maxLength: 20 }).map((parts) => parts.flat());

/** The journal with a snapshot taken after its first rows, and rows after it. */
function withSnapshot(before: readonly AgentRecord[], after: readonly AgentRecord[]) {
  const journal = journalOf(before);
  const snapshot = takeKnowledgeSnapshot(restoreKnowledge(journal.rows), journal.head().seq, 1);
  journal.append(snapshot.record, ...after);
  return { journal, text: snapshot.text };
}

describe('a restart from a snapshot', () => {
  test.each([true, false])('gives a remembered repair the risk that its snapshot lacks (named: %s)', (isNamed) => {
    const about = { incidentId: 'INC-0001', atMs: 1 } as const;
    const choices = [{ action: 'restart', target: entity, value: null }] as const;
    const advice = { isHarmed: true, choices, ruledOut: [], ...(isNamed && { namesRisk: true as const }) };
    const reply: AgentRecord = {
      ...about,
      type: 'advice',
      decisionId: 'D-0',
      result: 'used',
      why: verbatimStatement('restart'),
      model: 'm',
      promptTokens: 0,
      completionTokens: 0,
      transcript: { request: '{}', reply: null },
      draft: { number: 1, attempt: 1, requestedBy: null, advice },
    };
    const move = { kind: 'restart', workloadId: 'worker' } as const;
    const repair = {
      ...about,
      type: 'repair',
      changedAtMs: 1,
      move,
      isModelsChoice: true,
      symptoms: [],
      causes: [],
    } as const;
    const journal = journalOf([reply, repair]);
    const snapshot = takeKnowledgeSnapshot(
      { ...restoreKnowledge(journal.rows), repairs: [repair] },
      journal.head().seq,
      1,
    );
    journal.append(snapshot.record);
    const { knowledge, fullBecause } = restoreKnowledgeFromSnapshot(snapshot.text, journal);
    expect([fullBecause, knowledge.repairs[0]?.hasNamedRisk]).toEqual([null, isNamed || undefined]);
  });

  test('restores the same state as replaying the whole journal', async () => {
    await fc.assert(
      fc.property(history, history, (before, after) => {
        const { journal, text } = withSnapshot(before, after);
        const { knowledge, rowsFolded, fullBecause } = restoreKnowledgeFromSnapshot(text, journal);
        expect(fullBecause).toBeNull();
        expect(rowsFolded).toBe(after.length + 1);
        expect(knowledge).toEqual(restoreKnowledge(journal.rows));
        expect(serializeKnowledge(knowledge)).toBe(serializeKnowledge(restoreKnowledge(journal.rows)));
      }),
      { numRuns: 100 },
    );
  });

  test('replays the whole journal if the snapshot is truncated or edited anywhere, with the same result', async () => {
    const { journal, text } = withSnapshot(sampleDecisionRecords(1), sampleDecisionRecords(2));
    const whole = restoreKnowledge(journal.rows);
    await fc.assert(
      fc.property(fc.nat(text.length - 1), fc.constantFrom('cut', 'edit'), (at, how) => {
        const bad =
          how === 'cut' ? text.slice(0, at) : text.slice(0, at) + (text[at] === 'x' ? 'y' : 'x') + text.slice(at + 1);
        const { knowledge, fullBecause } = restoreKnowledgeFromSnapshot(bad, journal);
        // The last character is only the line terminator.
        if (at < text.length - 1) expect(fullBecause).not.toBeNull();
        expect(knowledge).toEqual(whole);
      }),
      { numRuns: 300 },
    );
  });

  test.each<[string, (text: string) => { text: string | null; records: readonly AgentRecord[] }]>([
    ['there is none', () => ({ text: null, records: [] })],
    ['no row vouches for it', (text) => ({ text, records: sampleDecisionRecords(5) })],
    ['it is of a later journal', (text) => ({ text, records: [] })],
  ])('replays the whole journal instead of the snapshot if %s', (_why, change) => {
    const journal = journalOf(sampleDecisionRecords(1));
    const forged = takeKnowledgeSnapshot(
      restoreKnowledge(journalOf(sampleDecisionRecords(9)).rows),
      journal.head().seq,
      1,
    );
    const { text, records } = change(forged.text);
    journal.append(...records);
    const restored = restoreKnowledgeFromSnapshot(text, journal);
    expect(restored.fullBecause).not.toBeNull();
    expect(restored.rowsFolded).toBe(journal.head().seq);
    expect(restored.knowledge).toEqual(restoreKnowledge(journal.rows));
  });

  test('a snapshot other than the one recorded in the journal is rejected', () => {
    const { journal } = withSnapshot(sampleDecisionRecords(1), []);
    const other = takeKnowledgeSnapshot(
      restoreKnowledge(journalOf(sampleDecisionRecords(9)).rows),
      journal.head().seq - 1,
      1,
    );
    expect(restoreKnowledgeFromSnapshot(other.text, journal).knowledge.decisions.has('D-10')).toBe(false);
  });

  test('rows erased after the snapshot are not restored from it', () => {
    const { journal, text } = withSnapshot(sampleDecisionRecords(1), [
      testControlRecord('asked for', { event: 'erased', erasedRows: [1, 2] }),
    ]);
    expect(restoreKnowledgeFromSnapshot(text, journal).fullBecause).toBe('rows were erased since');
  });

  test('applying records to a copy of the knowledge leaves the original unchanged', () => {
    const original = restoreKnowledge(journalOf(sampleDecisionRecords(1)).rows);
    const before = serializeKnowledge(original);
    const copy = copyKnowledge(original);
    for (const record of [...sampleDecisionRecords(1).slice(2), ...sampleDecisionRecords(2)])
      applyRecordToKnowledge(copy, record);
    expect(serializeKnowledge(original)).toBe(before);
    expect(copy.decisions.size).toBe(2);
  });
});
