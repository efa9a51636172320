import { expect, test } from 'vitest';
import { incidentCalibrationCases, rememberPredictionResult } from '../../agent/knowledge/calibration-cases.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { createReplayIncidentTracer } from '../../daemon/replay/trace-incidents.ts';
import type { Feedback } from '../../model/incidents/feedback.ts';
import type { FailurePrediction } from '../../model/prediction/forecast.ts';
import type { AgentRecord } from '../../model/record.ts';
import { hourMs } from '../../model/time.ts';
import { type HistoryReplayResult, historyReplayView, type ObservedKill } from '../../views/history-replay.ts';
import { exhaustionForecasts, predictionIncident } from './exhaustion-records.ts';
import { diagnosis, incident, signal, startMs } from './records.ts';

const [leak] = exhaustionForecasts();
const [raised, opened] = predictionIncident(leak, 'INC-0001');
const endMs = startMs + hourMs;
const diagnosed: AgentRecord[] = [raised, opened, diagnosis];
const withdrawn: AgentRecord[] = [...diagnosed, { ...raised, clearedAtMs: endMs }, { ...opened, resolvedAtMs: endMs }];

const result = (came: boolean, metric = leak.metric): FailurePrediction => ({
  ...{ type: 'failure-prediction', atMs: endMs, entity: leak.entity, how: 'killed at its memory limit', metric, came },
  ...{ horizonMs: hourMs, probability: 0.85, expectedInMs: null, model: 'test', reasons: [] },
});

function played(records: readonly AgentRecord[]) {
  const [knowledge, tracer] = [createKnowledge(), createReplayIncidentTracer()];
  for (const record of records) {
    applyRecordToKnowledge(knowledge, record);
    tracer.onRecord(record);
  }
  return { knowledge, ...tracer };
}

test.each([
  ['no result', [], null],
  ['a result about another resource', [result(true, 'disk.usage')], null],
  ['a failure that did not come', [result(false)], false],
  ['a failure that came', [result(true), result(false)], true],
])('in calibration, a diagnosed prediction with %s is real: %j', (_name, results, held) => {
  const { knowledge } = played(withdrawn);
  for (const record of results) rememberPredictionResult(knowledge, record);
  expect(incidentCalibrationCases(knowledge, opened)[0]).toMatchObject({ kind: 'trend-to-limit', held });
});

test('feedback scores a prediction that has no result', () => {
  const { knowledge } = played(withdrawn);
  knowledge.feedback.set(opened.id, { says: 'not-an-incident' } as Feedback);
  expect(incidentCalibrationCases(knowledge, opened)[0]?.held).toBe(false);
});

function replayed(
  records: readonly AgentRecord[],
  alerts: HistoryReplayResult['alerts'] = [],
  kills: readonly ObservedKill[] = [],
) {
  const { knowledge, traces, predictions, pages } = played(records);
  return historyReplayView({
    ...{ knowledge, traces, predictions, pages, fromMs: startMs, toMs: endMs, stepMs: 60_000, alerts, gaps: [] },
    ...{ watched: { nodes: 0, instances: 0, series: 0 }, endedBecause: null, problems: [] },
    kills: new Map(kills.map((kill) => [String(kill.atMs), kill])),
  });
}

test.each([
  ['was withdrawn', withdrawn, 'false-alarm'],
  ['outlasted its time', [...diagnosed, result(false)], 'false-alarm'],
  ['came true', [...withdrawn, result(true)], 'borne-out'],
  ['is still open', diagnosed, 'warning'],
])('in a replay, a prediction that %s', (_name, records, standing) => {
  expect(replayed(records)).toMatchObject({
    incidents: [{ standing }],
    summary: { falseAlarms: Number(standing === 'false-alarm') },
  });
});

test.each([
  ['a page about memory', 'NodeMemoryHigh', 'critical', [], 'borne-out', 0],
  ['a warning about memory', 'NodeMemoryHigh', 'warning', [], 'false-alarm', 0],
  ['a page about CPU', 'NodeCPUHighUsage', 'critical', [], 'false-alarm', 1],
  ['a page about its service', 'FrontendDegraded', 'critical', [], 'false-alarm', 1],
  ['a page about memory, though it did not come true', 'pod_oom_soon', 'critical', [result(false)], 'false-alarm', 0],
  ['a page about its service, after it came true', 'FrontendDegraded', 'critical', [result(true)], 'borne-out', 0],
])('in a replay, a memory prediction with %s', (_name, name, severity, results, standing, misses) => {
  const alert = { name, key: name, severity, entity: leak.entity, fromMs: endMs, toMs: endMs, wasHealthy: false };
  const view = replayed([...withdrawn, ...results], [alert]);
  expect(view).toMatchObject({ incidents: [{ standing }], summary: { sooner: Number(standing === 'borne-out') } });
  expect(view.unseenPages).toHaveLength(misses);
});

test('in a replay, a kill without a prediction is confirmed, and counts as a missed warning', () => {
  const kill = { ...signal, id: 'killed-for-memory:instance/worker-2', kind: 'killed-for-memory' } as const;
  expect(replayed([kill, { ...incident, signalIds: [kill.id] }])).toMatchObject({
    incidents: [{ standing: 'borne-out', followed: 'ran-out-unwarned' }],
    summary: { confirmed: 1, unwarned: 1 },
  });
});

test('a replay lists the kills of its period that no incident covers as misses', () => {
  const kills = [startMs - hourMs, endMs, endMs + hourMs].map((atMs) => ({ entity: leak.entity, atMs }));
  expect(replayed([...withdrawn, result(true)], [], kills)).toMatchObject({
    missedKills: [{ entity: 'worker-2', atMs: endMs + hourMs }],
    summary: { unwarned: 1 },
  });
});

test('a replay lists its predictions and pages', () => {
  const page = { atMs: endMs, incidentId: opened.id, severity: 2, to: [], rule: 'r', code: 'GUARD_ELSEWHERE' } as const;
  expect(replayed([...diagnosed, { ...page, type: 'call', decisionId: null }, result(true)])).toMatchObject({
    predictions: [result(true)],
    pages: [{ ...page, entity: 'worker-2' }],
  });
});
