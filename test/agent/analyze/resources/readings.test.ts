import { expect, test } from 'vitest';
import { type AnalysisState, createAnalysis, restoreAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import { createExternalReportState } from '../../../../agent/analyze/external/ingest-reports.ts';
import { findIncidents } from '../../../../agent/analyze/find-incidents.ts';
import { createKnowledge } from '../../../../agent/knowledge/knowledge.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { StepLog } from '../../../../agent/step-log.ts';
import type { Instance } from '../../../../model/inventory.ts';
import type { Observation, ResourceReading } from '../../../../model/observation.ts';
import { resourceType } from '../../../../model/prediction/resource.ts';
import type { AgentRecord } from '../../../../model/record.ts';
import { startMs, workerInstance } from '../detectors/analysis-harness.ts';

const minute = 60_000;

interface Moment {
  /** By instance; null leaves it out of the inventory. */
  readonly used: Readonly<Record<string, number | null>>;
  readonly instance?: Partial<Instance>;
  readonly more?: readonly (Partial<ResourceReading> | Observation)[];
}

/** Runs the analysis on a workload whose resource has a limit of 100. */
function run(
  name: string,
  minutes: number,
  at: (minutes: number) => Moment,
  { stepMs = 15_000, analysis = createAnalysis() as AnalysisState, from = 0 } = {},
) {
  const monitor = createMonitor({ clusterId: 'test' });
  const knowledge = createKnowledge();
  const agent = {
    monitor,
    analysis,
    pushed: createAnalysis(),
    reports: createExternalReportState(),
    knowledge,
    options: { slos: [] },
  };
  const records: AgentRecord[] = [];
  const stored = new Map<string, string>();
  for (let ms = from * minute; ms <= minutes * minute; ms += stepMs) {
    const { used, instance, more = [] } = at(ms / minute);
    const about = { source: 'engine', observedAtMs: startMs + ms };
    const present = Object.entries(used).filter(([, value]) => value !== null);
    const instances = present.map(([id]) => ({ ...workerInstance(id), startedAtMs: startMs - minute, ...instance }));
    const workloads = [
      { id: 'worker', role: 'worker', desired: instances.length, version: null, previousVersion: null, labels: {} },
    ] as const;
    const reading = (id: string, value: number): ResourceReading => ({
      ...{ ...about, kind: 'resource', entity: { kind: 'instance', id }, type: resourceType(name) },
      ...{ part: null, role: 'usage', used: value, limit: 100, isScraped: true },
    });
    ingestObservations(monitor, startMs + ms, [
      { ...about, kind: 'inventory', part: { instances, workloads } },
      ...more.map((own) => ({ ...reading('a', 0), ...own }) as Observation),
      ...present.map(([id, value]) => reading(id, value!)),
    ]);
    const log = new StepLog(knowledge);
    findIncidents(agent, log, startMs + ms);
    records.push(...log.records);
    for (const request of log.requests) if (request.type === 'keep-model') stored.set(request.key, request.text);
  }
  const forecasts = [...knowledge.forecasts.values()].filter(({ standsForMs }) => standsForMs !== 0);
  return {
    stored,
    incidents: [...knowledge.incidents.values()],
    causes: [...knowledge.diagnoses.values()].flatMap(({ causes }) =>
      causes.map(({ kind, entity }) => `${kind} ${entity.id}`),
    ),
    exhaustions: forecasts.flatMap(({ exhaustion }) => exhaustion ?? []),
    results: records.flatMap((record) => (record.type === 'failure-prediction' ? (record.came ?? []) : [])),
  };
}

const leak = (minutes: number) => Math.min(100, 10 + 3.5 * minutes);
const load = (used: number) => ({ role: 'load', used, limit: null }) as const;

test('a leak opens one incident in the future tense, which changes when the resource is full', () => {
  const before = run('descriptors', 22, (m) => ({ used: { a: leak(m) } }));
  expect(before.incidents).toMatchObject([{ title: { code: 'will-run-out', values: { resource: 'descriptors' } } }]);
  expect(before.causes).toEqual(['resource-leak a']);
  const after = run('descriptors', 40, (m) => ({ used: { a: leak(m) } }));
  expect(after.incidents).toMatchObject([{ title: { code: 'has-run-out' }, resolvedAtMs: null }]);
  expect(new Set(after.results)).toEqual(new Set([true]));
});

test('a leak in every replica is one incident, with a cause for each', () => {
  const { incidents, causes } = run('memory', 22, (m) => ({
    used: { a: leak(m), b: leak(m - 1), c: leak(m + 1) },
    more: [load(50)],
  }));
  expect(incidents).toMatchObject([{ entity: { kind: 'workload', id: 'worker' } }]);
  expect(causes.sort()).toEqual(['memory-leak a', 'memory-leak b', 'memory-leak c']);
});

test('growth that follows the load is no leak, and opens an incident only near the limit', () => {
  const at = (m: number) => ({ used: { a: leak(m) }, more: [load(10 + 5 * m)] });
  expect(run('memory', 20, at)).toMatchObject({ incidents: [], exhaustions: [{ stage: 'listed', pattern: 'load' }] });
  expect(run('memory', 24, at).causes).toEqual(['resource-exhaustion a']);
});

test('a ceiling bounds what it limits, but not growth beside it', () => {
  const ceiling = (used: number) => ({ role: 'ceiling', used, limit: 70 }) as const;
  const bounded = (m: number) => Math.min(70, 3.5 * m);
  expect(run('memory', 40, (m) => ({ used: { a: 8 + bounded(m) }, more: [ceiling(bounded(m))] })).incidents).toEqual(
    [],
  );
  expect(run('memory', 22, (m) => ({ used: { a: leak(m) }, more: [ceiling(5)] })).causes).toEqual(['memory-leak a']);
});

test('a successor knows the warm-up of the replica before it', () => {
  const warmUp = (m: number) => Math.min(76, 10 + 6 * m);
  const { incidents } = run('memory', 90, (m) => ({ used: m < 60 ? { a: warmUp(m) } : { b: warmUp(m - 60) } }));
  expect(incidents.map(({ entity }) => entity.id)).toEqual(['a']);
});

test('a leak names the version with which it began, and its period when it returns', () => {
  const at = (m: number): Moment => {
    const started = m < 30 ? -1 : m < 52 ? 30 : 52;
    return {
      used: { a: m < 30 ? 10 : leak(m - started) },
      instance: { version: m < 30 ? 'v1' : 'v2', startedAtMs: startMs + started * minute },
    };
  };
  expect(run('memory', 50, at).exhaustions).toMatchObject([{ version: 'v2', stage: 'page' }]);
  const [again] = run('memory', 66, at).exhaustions;
  expect(again).toMatchObject({ version: 'v2', stage: 'page', recurs: { times: 1 } });
  expect(again!.recurs!.everyMs / minute).toSatisfy((minutes) => minutes > 20 && minutes < 30);
});

test('a prediction that levels off is scored as wrong, and one that an operator overtook is not scored', () => {
  const used = (m: number) => ({ a: Math.min(76, leak(m)) });
  const wrong = run('memory', 45, (m) => ({ used: used(m) }));
  expect([new Set(wrong.results), wrong.incidents[0]!.resolution]).toEqual([new Set([false]), 'recovered']);
  const acted = { kind: 'event', name: 'person.acted', attributes: {} } as Observation;
  expect(run('memory', 45, (m) => ({ used: used(m), more: m === 25 ? [acted] : [] })).results).toEqual([]);
});

test('a resource whose own predictions keep missing stops paging, until it is full', () => {
  // Each rise goes beyond those before it, so that none is usual.
  const at = (m: number) => {
    const run = Math.min(2, Math.floor(m / 60));
    const peak = [72, 90, 100][run] ?? 0;
    const minutes = m - 60 * run;
    return { used: { a: run < 2 && minutes > 40 ? 10 : Math.min(peak, leak(minutes)) } };
  };
  const [second] = run('memory', 83, at).exhaustions;
  const [third] = run('memory', 145, at).exhaustions;
  expect([second?.stage, third?.stage]).toEqual(['page', 'notify']);
  expect(third?.probability).toBeLessThan(0.5);
  expect(run('memory', 148, at).exhaustions).toMatchObject([{ stage: 'full' }]);
});

test('a disk that was freed after each prediction pages again', () => {
  const at = (m: number) => ({ used: { a: m < 120 && m % 60 > 25 ? 10 : leak(m % 60) } });
  expect(run('disk', 144.5, at).exhaustions).toMatchObject([{ stage: 'page' }]);
});

test.each([
  ['nothing', 90, [], undefined],
  ['a kill', 90, [{ atMs: startMs - minute, wasKilled: true }], 1],
  ['a restart near the limit', 95, [{ atMs: startMs - minute, wasKilled: false }], 1],
  ['the stage full', 99, [], 1],
])('a leak recurs if the backfill shows that its last run ended with %s', (_, peak, ends, times) => {
  const lows = Array.from({ length: 58 }, (_, step) => Math.min(peak, leak(step / 2)));
  const backfill = { past: { fromMs: startMs - 30 * minute, stepMs: 30_000, lows, highs: lows }, ends };
  const at = (m: number) => ({ used: { a: leak(m) }, more: m === 0 ? [backfill] : [] });
  const instance = { startedAtMs: null };
  expect(run('memory', 14, (m) => ({ ...at(m), instance })).exhaustions[0]?.recurs?.times).toBe(times);
});

test('a kill that nothing predicted counts as an earlier failure', () => {
  const exits = [{ atMs: startMs + 10 * minute, code: 137, reason: 'out-of-memory' }] as const;
  const at = (m: number) => (m < 10 ? { used: { a: leak(m) } } : { used: { a: leak(m - 10) }, instance: { exits } });
  expect(run('memory', 24, at).exhaustions).toMatchObject([{ recurs: { times: 1 } }]);
});

test('a slow prediction outlasts an hour without scrapes', () => {
  const at = (m: number) => ({ used: { a: m > 3_000 && m < 3_060 ? null : 20 + m / 50 } });
  const { incidents } = run('descriptors', 3_300, at, { stepMs: 5 * minute });
  expect(incidents).toMatchObject([
    { resolvedAtMs: null, openedAtMs: expect.toSatisfy((ms) => ms < startMs + 3_000 * minute) },
  ]);
});

test('a restarted agent goes on from the history that it stored', () => {
  const at = (m: number) => ({ used: { a: 50 + m / 360 } });
  const { stored } = run('disk', 11_000, at, { stepMs: 10 * minute });
  const restarted = (analysis: AnalysisState) =>
    run('disk', 11_030, at, { stepMs: 10 * minute, analysis, from: 11_010 });
  expect(restarted(restoreAnalysis(createKnowledge(), stored)).exhaustions).toMatchObject([{ stage: 'notify' }]);
  expect(restarted(createAnalysis()).exhaustions).toEqual([]);
});

test.each([
  [40, undefined],
  [20, 'listed'],
  [10, 'notify'],
  [0.5, 'page'],
  [-1, 'full'],
])('a certificate with %d days left is %s', (days, stage) => {
  const entity = { kind: 'resource', id: 'Certificate/shop' } as const;
  const expiry = {
    entity,
    type: resourceType('certificate'),
    role: 'expiry',
    used: startMs + days * 1_440 * minute,
    limit: null,
  } as const;
  const { exhaustions, incidents } = run('memory', 2, () => ({ used: { a: 10 }, more: [expiry] }));
  expect([exhaustions[0]?.stage, incidents.length]).toEqual([stage, Number(days <= 10)]);
});

test('a gap in the whole inventory does not take over a prediction', () => {
  const others = (m: number) =>
    Object.fromEntries(['b', 'c', 'd', 'e'].map((id) => [id, m > 20 && m < 22 ? null : 10]));
  const { incidents } = run('descriptors', 24, (m) => ({ used: { a: leak(m), ...others(m) } }));
  expect(incidents).toMatchObject([
    { entity: { id: 'a' }, title: { code: 'will-run-out' }, resolvedAtMs: null },
    { entity: { kind: 'cluster' } },
  ]);
});
