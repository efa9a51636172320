import { statSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { verifyJournalIntegrity } from '../../agent/knowledge/audit.ts';
import { clockStepRecord } from '../../agent/knowledge/clock-steps.ts';
import { contentHashOf } from '../../agent/knowledge/hash-chain.ts';
import { applyRecordToKnowledge } from '../../agent/knowledge/knowledge.ts';
import { restoreKnowledge } from '../../agent/knowledge/restore.ts';
import { serializeKnowledge } from '../../agent/knowledge/snapshot.ts';
import type { ControlRecord } from '../../model/record.ts';
import { dayMs, hourMs } from '../../model/time.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { openJournalReader, openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { createKnowledgeSnapshotWriter, restoreKnowledgeFromJournalFile } from '../../stores/snapshot-file.ts';
import { scheduleJournalRetention } from '../../stores/watch-retention.ts';
import { scratchDir, testControlRecord } from '../agent/knowledge/records.ts';

const startMs = 1_900_000_000_000;
const note = (daysAgo: number, why = 'note', more: Partial<ControlRecord> = {}) =>
  testControlRecord(why, { atMs: startMs - daysAgo * dayMs, event: 'owned', ...more });

function retain(records: readonly ControlRecord[], gapMs = 0) {
  const path = join(scratchDir(), 'journal.db');
  const writer = openSqliteJournal(path, { anchor: null });
  for (const [atMs, batch] of Map.groupBy(records, (one) => one.atMs)) writer.append(atMs, batch);
  writer.close();
  const journal = openSqliteJournal(path, { anchor: null });
  onTestFinished(() => journal.close());
  const restored = restoreKnowledgeFromJournalFile(path, journal);
  const keep = createKnowledgeSnapshotWriter(path, journal, restored);
  const [kernel, wall, erased] = [new SimulationKernel(startMs), { aheadMs: 0 }, [] as string[]];
  const stop = scheduleJournalRetention(journal, {
    clock: { nowMs: () => kernel.nowMs() + wall.aheadMs },
    timer: { setAt: (atMs, fire) => kernel.setAt(atMs - wall.aheadMs, fire) },
    keepMs: 100 * dayMs,
    gapMs,
    knowledge: () => restored.knowledge,
    onErased(rows) {
      for (const row of rows) {
        applyRecordToKnowledge(restored.knowledge, row.record);
        keep(row);
        erased.push(`${(row.record as ControlRecord).erasedRows}`);
      }
    },
  });
  const erasedBy = (hours: number) => {
    kernel.runUntilMs(startMs + hours * hourMs);
    return erased;
  };
  return { path, journal, wall, stop, erasedBy };
}

function findingsOf(path: string) {
  const reader = openJournalReader(path);
  onTestFinished(() => reader.close());
  return verifyJournalIntegrity(reader.stored(1), null).findings;
}

test('a journal is pruned soon after the start and then daily, until it is stopped', () => {
  const { erasedBy, stop } = retain([note(100.5), note(99.5), note(98.5)]);
  expect(erasedBy(23)).toEqual(['1,1']);
  expect(erasedBy(25)).toEqual(['1,1', '2,2']);
  stop();
  expect(erasedBy(100)).toHaveLength(2);
});

test('nothing is erased for a day after a clock step, recorded or not', () => {
  const recorded = retain([note(200), clockStepRecord({ atMs: startMs, stepMs: hourMs })]);
  const unseen = retain([note(1)]);
  unseen.wall.aheadMs = 730 * dayMs;
  for (const { erasedBy } of [recorded, unseen]) {
    expect(erasedBy(23)).toEqual([]);
    expect(erasedBy(25)).toEqual(['1,1']);
  }
});

test('time that passed before the start counts only after a day', () => {
  const { erasedBy } = retain([note(103), note(101), note(2)], 2 * dayMs);
  expect(erasedBy(23)).toEqual(['1,1']);
  expect(erasedBy(25)).toEqual(['1,1', '2,2']);
});

test('a row from a clock that ran ahead does not stop retention', () => {
  const correction = clockStepRecord({ atMs: startMs - 200 * dayMs, stepMs: -731 * dayMs });
  expect(retain([note(-530), correction, note(150), note(1)]).erasedBy(1)).toEqual(['1,3']);
});

const bulk = Array.from({ length: 2_000 }, () => note(200, 'elm street '.repeat(80)));

test('retention shrinks the file, keeps holds and the snapshot, and a removed row is still detected', () => {
  const entity = { kind: 'instance', id: 'worker-3' } as const;
  const hold = note(201, 'held', { event: 'held', entity, untilMs: startMs + dayMs });
  const { path, journal, erasedBy } = retain([hold, ...bulk, note(1)]);
  const before = statSync(path).size;
  erasedBy(1);
  expect(statSync(path).size).toBeLessThan(before / 4);
  const { knowledge, fullBecause } = restoreKnowledgeFromJournalFile(path, journal);
  expect(fullBecause).toBeNull();
  expect(serializeKnowledge(knowledge)).not.toContain('elm street');
  expect([knowledge.holds.size, restoreKnowledge(journal.read(1)).holds.size]).toEqual([1, 1]);
  expect(findingsOf(path)).toEqual([]);
  using database = new DatabaseSync(path);
  database.exec('DELETE FROM rows WHERE seq = 500');
  expect(findingsOf(path)).not.toEqual([]);
});

test('the space of rows that an earlier release emptied in place is returned too', () => {
  const { path, erasedBy } = retain([...bulk, note(150), note(1)]);
  using database = new DatabaseSync(path);
  const empty = database.prepare('UPDATE rows SET record = NULL, content_hash = ? WHERE seq <= 2000');
  empty.run(contentHashOf(JSON.stringify(bulk[0])));
  const before = statSync(path).size;
  erasedBy(1);
  expect(statSync(path).size).toBeLessThan(before / 4);
});
