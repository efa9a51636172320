import { describe, expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import type { Incident } from '../../model/incident.ts';
import type { AgentRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { reportView } from '../../views/investigation.ts';
import { buildIncidentReport, reportSources } from '../../views/report.ts';
import { incidentSummaryReport } from '../../views/reporting/incident-sheet.ts';
import { periodReportScreen, reportScreenLines } from '../../views/reporting/report-screen.ts';
import { weeklyReport } from '../../views/reporting/week.ts';
import { stringWidth } from '../../views/text-width.ts';
import { recordsAfterApproval, recordsUntilApproval } from './records.ts';

const repaired = [...recordsUntilApproval, ...recordsAfterApproval];
const nowMs = repaired.at(-1)!.atMs + 60_000;
const resolved = repaired.findLast((record) => record.type === 'incident')!;
const terminal = { width: 80, height: 24 };

function knowing(records: readonly AgentRecord[]) {
  const knowledge = createKnowledge();
  for (const record of records) applyRecordToKnowledge(knowledge, record);
  return knowledge;
}

const modelCause = 'A stale lock file blocks every push';
const finding = { ...reportView(null, 'm', 0), state: 'done', cause: modelCause } as const;

const screenOf = (records: readonly AgentRecord[], atMs = nowMs) =>
  periodReportScreen(
    reportSources(knowing(records), atMs, () => finding),
    atMs - 86_400_000,
  );

const reply = (isHarmed: boolean): AgentRecord => ({
  type: 'advice',
  decisionId: 'D-0',
  incidentId: 'INC-0001',
  atMs: resolved.openedAtMs + 1,
  result: 'ignored',
  why: verbatimStatement(''),
  model: 'm',
  promptTokens: 0,
  completionTokens: 0,
  transcript: { request: '{}', reply: null },
  draft: {
    number: 1,
    attempt: 1,
    requestedBy: null,
    investigation: null,
    advice: {
      isHarmed,
      choices: [{ action: isHarmed ? 'hand-over' : 'wait', target: null, value: null }],
      ruledOut: [],
    },
  },
});

test('a fault has its cause and its cure, and nothing is left to do', () => {
  const lines = reportScreenLines(screenOf(repaired), terminal, 'homeostat report --all');
  expect(lines[0]).toMatch(/^1 fault since .*: 0 open, 1 repaired by the agent\.$/);
  expect(lines.join('\n')).toMatch(
    /INC-0001 SEV\d .*resolved after.*\n {2}Cure +Restart worker-3: .*D-1.*To do: Nothing/s,
  );
  expect(lines.at(-1)).toContain('homeostat report --all');
});

test("the model's cause is the cause, also in the incident's explanation", () => {
  const records = [...repaired, reply(true)];
  expect(screenOf(records).faults).toMatchObject([{ causeBy: 'model', cause: expect.stringContaining(modelCause) }]);
  const input = { knowledge: knowing(records), incident: resolved, clusterId: 'lab', nowMs, chart: null, draft: null };
  expect(incidentSummaryReport({ ...input, investigation: finding }).parts[0]).toMatchObject({
    rows: [{ text: expect.stringContaining(modelCause) }],
  });
});

test('a rejected repair is to be offered again', () => {
  const asked = recordsUntilApproval.findLast((record) => record.type === 'approval')!;
  const { todo } = screenOf([...recordsUntilApproval, { ...asked, state: 'rejected' }], asked.atMs + 1);
  expect(todo).toMatchObject([{ command: 'homeostat reoffer D-1' }]);
});

test('forty faults with long titles fit one screen, which keeps the open one and counts the rest', () => {
  const title = verbatimStatement('a fault with a very long title '.repeat(8));
  const others = Array.from({ length: 39 }, (_, index): Incident => {
    const openedAtMs = resolved.openedAtMs + index + 1;
    return { ...resolved, id: `INC-${String(index + 2).padStart(4, '0')}`, title, openedAtMs, decisionIds: [] };
  });
  const screen = screenOf([...recordsUntilApproval, ...others], recordsUntilApproval.at(-1)!.atMs);
  const lines = reportScreenLines(screen, terminal, 'homeostat report --all');
  expect([lines.length < 24, Math.max(...lines.map(stringWidth)) <= 80]).toEqual([true, true]);
  const shown = lines.filter((line) => line.startsWith('INC-'));
  expect([shown[0], shown.at(-1)]).toEqual([expect.stringContaining('INC-0001'), expect.stringContaining('INC-0040')]);
  expect(lines).toContain(`Not listed: ${40 - shown.length} more faults.`);
  expect(lines.join('\n')).toContain('$ homeostat approve D-1');
});

describe('a drop in activity', () => {
  const quiet: Incident = { ...resolved, severity: 4, signalIds: ['activity-stopped:workload/ci'], decisionIds: [] };
  const open = { resolvedAtMs: null, state: 'open' } as const;
  test.each<[string, Partial<Incident>, AgentRecord[], boolean]>([
    ['that ended by itself', {}, [], true],
    ['that paged, and in which the model found no harm', { severity: 2 }, [reply(false)], true],
    ['that lasts, and in which the model finds no harm', open, [reply(false)], true],
    ['that lasts, without a model', open, [], false],
    ['that lasts as a SEV2, whatever the model says', { ...open, severity: 2 }, [reply(false)], false],
    ['that paged, without a model', { severity: 2 }, [], false],
    ['in which the model found harm, even if it later found none', {}, [reply(true), reply(false)], false],
    ['with measured harm', { impactTitle: verbatimStatement('Pushes fail') }, [reply(false)], false],
    ['with errors', { signalIds: [...quiet.signalIds, 'bad-work:workload/ci'] }, [reply(false)], false],
  ])('%s', (_, changes, replies, isLull) => {
    const records = [{ ...quiet, ...changes }, ...replies];
    const [knowledge, count] = [knowing(records), isLull ? 0 : 1];
    const { data } = buildIncidentReport(knowledge, { only: null, fromMs: 0, nowMs })!;
    expect([data.faults.length, data.lulls.length, data.incidents.length]).toEqual([count, 1 - count, 1]);
    expect(screenOf(records).notes).toEqual(isLull ? ['1 lull without harm'] : []);
    expect(weeklyReport(knowledge, 'lab', nowMs).figures[1]!.value).toBe(`0 of ${count}`);
  });
});

test('every report counts a repair that readiness has verified, and gives the same duration', () => {
  const records = repaired.map((one) => (one.type === 'outcome' ? { ...one, verifiedBy: 'readiness' as const } : one));
  const knowledge = knowing(records);
  const sheet = incidentSummaryReport({
    knowledge,
    incident: resolved,
    clusterId: 'lab',
    nowMs,
    chart: null,
    draft: null,
  });
  const week = weeklyReport(knowledge, 'lab', nowMs);
  const [fault] = screenOf(records).faults;
  expect([week.figures[1]!.value, sheet.figures[1]!.value, fault!.isRepairedByAgent]).toEqual([
    '1 of 1',
    '1 of 1 helped',
    true,
  ]);
  for (const text of [sheet.answer, week.figures[0]!.value, fault!.end])
    expect(text).toContain(sheet.figures[0]!.value);
});
