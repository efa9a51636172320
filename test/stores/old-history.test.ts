import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { actionHistory } from '../../agent/knowledge/action-history.ts';
import { activeJournalConstraints } from '../../agent/knowledge/active-constraints.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { recall, recallSince } from '../../agent/knowledge/recall.ts';
import { restoreKnowledge } from '../../agent/knowledge/restore.ts';
import { serializeKnowledge } from '../../agent/knowledge/snapshot.ts';
import { recordCommits, writeHistory } from '../../bench/ageing/history.ts';
import type { JournalRow } from '../../model/record.ts';
import { dayMs } from '../../model/time.ts';
import { forEachJournalRow, readKnowledgeFromStateDir } from '../../stores/journal-file.ts';
import { expiredJournalRowRanges } from '../../stores/retention.ts';
import { decisionView } from '../../views/decision.ts';
import { calibrationView } from '../../views/feedback.ts';
import { incidentView } from '../../views/incident.ts';
import { incidentPage } from '../../views/incident-page.ts';
import { recallWithSimilar, similarIncidents } from '../../views/query/similar-incidents.ts';
import { weeklyReport } from '../../views/reporting/week.ts';

const folder = mkdtempSync(join(tmpdir(), 'homeostat-old-'));
const stateDir = join(folder, 'state');
const nowMs = Date.UTC(2027, 5, 1, 12);
const rows: JournalRow[] = [];
let summarized: Knowledge;
/** The same journal, replayed without summaries. */
let whole: Knowledge;

beforeAll(() => {
  const faults = [
    '{ at: 3m, kind: instance-crash, target: worker-1 }',
    '{ at: 8m, kind: instance-hang, target: worker-2 }',
  ];
  writeHistory(stateDir, recordCommits('stream-small', 16, faults), 100, nowMs, 1_000);
  forEachJournalRow(stateDir, 1, (row) => rows.push(row));
  [summarized, whole] = [readKnowledgeFromStateDir(stateDir), restoreKnowledge(rows)];
});
afterAll(() => rmSync(folder, { recursive: true }));

function changedCopy(name: string, sql: string): Knowledge {
  cpSync(stateDir, join(folder, name), { recursive: true });
  using database = new DatabaseSync(join(folder, name, 'journal.db'));
  database.exec(sql);
  return readKnowledgeFromStateDir(join(folder, name));
}

test('two weeks stay whole, and the guard, calibration, retention and the weekly report see no difference', () => {
  expect(summarized.incidents.size).toBe(2 * 16);
  const views = (knowledge: Knowledge) => [
    actionHistory(knowledge, nowMs),
    activeJournalConstraints(knowledge, nowMs),
    calibrationView(knowledge),
    weeklyReport(knowledge, 'lab', nowMs),
    expiredJournalRowRanges(rows, knowledge, { beforeMs: nowMs - 20 * dayMs, nowMs }),
  ];
  expect(actionHistory(summarized, nowMs).length).toBeGreaterThanOrEqual(2 * 89);
  expect(views(summarized)).toEqual(views(whole));
});

test('old ids read as they did when they were new, and reading them changes nothing', () => {
  const before = serializeKnowledge(summarized);
  const young = restoreKnowledge(rows.filter(({ atMs }) => atMs < rows[0]!.atMs + dayMs));
  expect(incidentView(summarized, 'INC-0001', nowMs)).toEqual(incidentView(young, 'INC-0001', nowMs));
  expect(decisionView(summarized, 'D-2')).toEqual({ ...decisionView(young, 'D-2'), id: 'D-2' });
  expect(incidentView(summarized, 'INC-0100', nowMs)).toEqual(incidentView(whole, 'INC-0100', nowMs));
  expect(recall(summarized, 'INC-0100').claims.get('INC-0100')).toEqual(whole.claims.get('INC-0100'));
  expect(incidentView(summarized, 'INC-9999', nowMs)).toBeNull();
  expect(serializeKnowledge(summarized)).toBe(before);
});

test('a period brings back its own incidents only', () => {
  expect(recallSince(summarized, nowMs - 7 * dayMs)).toBe(summarized);
  expect(recallSince(summarized, nowMs - 40 * dayMs).incidents.size).toBe(80);
  expect(recallSince(summarized, 0).decisions.size).toBe(summarized.lastDecisionNumber);
});

test('an old incident has the same similar incidents', () => {
  const similar = (knowledge: Knowledge) => similarIncidents(knowledge, knowledge.incidents.get('INC-0060')!);
  expect(similar(whole).length).toBeGreaterThan(10);
  expect(similar(recallWithSimilar(summarized, 'INC-0060'))).toEqual(similar(whole));
});

test('the pages list every incident once, and only the last has no next', () => {
  const first = incidentPage(summarized, { state: 'all', limit: 100 }, nowMs);
  const last = incidentPage(summarized, { state: 'all', limit: 100, before: first.next }, nowMs);
  expect([first.next, last.next]).toEqual(['INC-0101', undefined]);
  expect(new Set([...first.incidents, ...last.incidents].map(({ id }) => id)).size).toBe(200);
});

test('a journal without the indexes gives the same answers', () => {
  const unindexed = changedCopy(
    'plain',
    'DROP INDEX rows_by_incident; DROP INDEX rows_by_decision; DROP INDEX rows_by_time',
  );
  expect(decisionView(unindexed, 'D-2')).toEqual(decisionView(summarized, 'D-2'));
});

test('an edited old row is not read at the start, and is refused when it is asked for', () => {
  const edited = changedCopy('edited', "UPDATE rows SET record = replace(record, 'worker', 'broker') WHERE seq < 30");
  expect(() => decisionView(edited, 'D-1')).toThrow('JOURNAL_CORRUPT');
});
