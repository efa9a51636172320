import { expect, test } from 'vitest';
import { unhandledIncidents } from '../../../chaos/suite/paging-invariant.ts';
import type { PageRecord } from '../../../model/alerts/page-record.ts';
import type { IncidentId } from '../../../model/entity.ts';
import { type AgentRecord, createControlRecord } from '../../../model/record.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { action, incident, outcome, signal } from '../../views/records.ts';

const secondMs = 1_000;
const at = (seconds: number, record: AgentRecord) => ({
  seq: 1,
  atMs: seconds * secondMs,
  record: { ...record, atMs: seconds * secondMs },
  prevHash: '',
  hash: '',
});
const page = (incidentId: IncidentId): PageRecord => {
  const why = { rule: 'workers', code: 'GUARD_RULE_DENY' } as const;
  return { type: 'call', atMs: 0, incidentId, decisionId: null, severity: 2, to: [], ...why };
};
const begins = [at(0, signal), at(0, incident)];
const unhandled = (untilS: number, ...rows: readonly ReturnType<typeof at>[]) =>
  unhandledIncidents([...begins, ...rows], 0, untilS * secondMs);

test('a high-severity incident may be unhandled for at most a minute', () => {
  expect(unhandled(60)).toEqual([]);
  expect(unhandled(61)).toEqual(['I15: INC-0001 was unhandled for 61 s without a page']);
  expect(unhandled(900, at(61, page(incident.id)))).toEqual([expect.stringContaining('for 61 s')]);
  expect(unhandled(900, at(60, page(incident.id)))).toEqual([]);
});

test('an action counts as attention until its outcome, and then the minute restarts', () => {
  const acts = [at(50, action), at(200, outcome)];
  expect(unhandled(260, ...acts)).toEqual([]);
  expect(unhandled(261, ...acts)).toHaveLength(1);
});

test('an incident is attended if an operator owns it, its blocking incident was paged, or its signals have cleared', () => {
  const person = { id: 'unix:maria', via: 'cli' } as const;
  const owned = { ...createControlRecord('owned', 0, verbatimStatement('')), person, incidentId: incident.id };
  expect(unhandled(900, at(30, owned))).toEqual([]);
  expect(unhandled(900, at(30, { ...incident, waitsFor: 'INC-0007' }), at(40, page('INC-0007')))).toEqual([]);
  expect(unhandled(900, at(30, { ...signal, clearedAtMs: 30 * secondMs }))).toEqual([]);
  expect(unhandled(900, at(30, { ...incident, waitsFor: 'INC-0007' }))).toHaveLength(1);
});

test('the page of a merged incident counts, unless the remaining one opened over 2 min after it', () => {
  const absorbs = (openedS: number) => ({
    ...incident,
    openedAtMs: openedS * secondMs,
    mergedIds: ['INC-0007' as const],
  });
  expect(unhandled(900, at(30, page('INC-0007')), at(40, absorbs(0)))).toEqual([]);
  const openedAt = (seconds: number) =>
    unhandledIncidents([at(0, signal), at(0, page('INC-0007')), at(seconds, absorbs(seconds))], 0, 900 * secondMs);
  expect(openedAt(120)).toEqual([]);
  expect(openedAt(121)).toHaveLength(1);
});

test('rows before the starting index are not checked, whatever their timestamps', () => {
  const rows = [at(5_000, signal), at(5_000, incident)];
  expect(unhandledIncidents(rows, 100 * secondMs, 160 * secondMs, 2)).toEqual([]);
  expect(unhandledIncidents(rows, 100 * secondMs, 161 * secondMs, 2)).toHaveLength(1);
});
