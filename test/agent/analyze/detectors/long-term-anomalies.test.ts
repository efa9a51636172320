import { expect, test } from 'vitest';
import {
  genericAnomalySettings,
  machineAnomalySettings,
  serviceAnomalySettings,
} from '../../../../agent/analyze/algorithms/settings.ts';
import {
  createLongTermAnomalyState,
  findLongTermAnomalies,
} from '../../../../agent/analyze/detectors/long-term-anomalies.ts';
import { createSeriesModels } from '../../../../agent/analyze/predict/models/series-models.ts';
import {
  appendToMinuteHistory,
  clearMinuteHistory,
  forecastStepMs,
  forecastStepsPerDay,
} from '../../../../agent/analyze/predict/models/step-history.ts';
import { activeSignals } from '../../../../agent/analyze/run-detectors.ts';
import { updateSignalsFromFindings } from '../../../../agent/analyze/signals/lifecycle.ts';
import { alertOnSeries } from '../../../../bench/accuracy/cloudmon.ts';
import { scoreMachine } from '../../../../bench/accuracy/multivariate.ts';
import { scoreNabSeries } from '../../../../bench/accuracy/nab.ts';
import { seededRandom } from '../../../../bench/random.ts';
import { type EntityRef, entityKey } from '../../../../model/entity.ts';
import type { Slo } from '../../../../model/telemetry/slo.ts';
import { between } from '../../../fixtures/between.ts';
import { AnalysisHarness } from './analysis-harness.ts';

const rows = 1_700;
const faultAt = 1_600;
const queue = { kind: 'queue', id: 'orders' } as const;
const node = { kind: 'node', id: 'host' } as const;

function column(seed: number, fault: number): Float64Array {
  const noise = seededRandom(seed);
  return Float64Array.from(
    { length: rows },
    (_, i) => 0.2 + 0.02 * noise() + (i >= faultAt && i < faultAt + 3 ? fault : 0),
  );
}

const timed = { values: column(1, 0.5), atMs: Float64Array.from({ length: rows }, (_, i) => (i + 1) * forecastStepMs) };

/** Runs the long-term detectors over the columns. Row i is minute i + 1. */
function signalsFor(entity: EntityRef, columns: readonly Float64Array[], slos: readonly Slo[] = [], restartAt = -1) {
  const series = columns.map((_, j) =>
    createSeriesModels({ key: `${entityKey(entity)}:m${j}`, entity, metric: `m${j}`, unit: '1', startedAtMs: 0 }, 0),
  );
  const view = createLongTermAnomalyState();
  return [...timed.atMs].flatMap((nowMs, row) => {
    const changed = updateSignalsFromFindings(
      view.tracks,
      findLongTermAnomalies({ nowMs, slos }, view, new Map(series.entries())),
      nowMs,
    );
    if (row === restartAt) clearMinuteHistory(series[0]!.history);
    for (const [j, { history }] of series.entries()) appendToMinuteHistory(history, columns[j]![row]!);
    return changed;
  });
}

test('an SLI anomaly is raised at the same row and level as in the accuracy benchmark, then cleared', () => {
  const { alerts, levels } = alertOnSeries('s', timed, serviceAnomalySettings);
  expect(alerts).toMatchObject([{ firstRow: faultAt }]);
  expect(signalsFor(queue, [timed.values], [{ entity: queue, metric: 'm0' } as Slo])).toMatchObject([
    { sinceMs: timed.atMs[faultAt], score: levels[faultAt], clearedAtMs: null },
    { clearedAtMs: expect.any(Number) },
  ]);
});

test('an anomaly in any other series gets the same score as in the accuracy benchmark', () => {
  const signal = signalsFor(queue, [timed.values]).find(({ sinceMs }) => sinceMs === timed.atMs[faultAt])!;
  expect(1 - Math.exp(-signal.score)).toBe(scoreNabSeries('s', timed, genericAnomalySettings).scores[faultAt]);
});

test('a machine anomaly matches the benchmark and names its worst metric, except in the day after a restart', () => {
  const columns = [column(2, 0), timed.values];
  const part = (from: number, to: number) => columns.map((one) => one.slice(from, to));
  const { alerts, levels } = scoreMachine(
    'm',
    part(0, forecastStepsPerDay),
    part(forecastStepsPerDay, rows),
    machineAnomalySettings,
  );
  const { firstRow } = alerts![0]!;
  expect(signalsFor(node, columns)[0]).toMatchObject({
    metric: 'm1',
    sinceMs: timed.atMs[forecastStepsPerDay + firstRow],
    score: levels[firstRow],
  });
  expect(signalsFor(node, columns, [], faultAt - 50)).toEqual([]);
});

test("a gap is not reported, although it is filled with the previous day's anomaly", () => {
  const values = column(1, 0)
    .fill(0.7, faultAt - forecastStepsPerDay, faultAt - forecastStepsPerDay + 3)
    .fill(Number.NaN, faultAt, faultAt + 3);
  expect(signalsFor(node, [values])).toEqual([]);
});

test('a step too small for the fast detectors is reported, but excluded from incidents', () => {
  const harness = new AnalysisHarness(['worker-1']);
  for (const value of column(3, 0.1).subarray(0, faultAt + 5))
    harness.tick([harness.gauge('worker-1', 'cpu.utilization', '1', value)], forecastStepMs);
  expect(harness.changed.filter(({ metric }) => metric !== null)).toMatchObject([
    { kind: 'unusual', severity: 'info' },
  ]);
  expect(harness.raised('unusual')[0]!.explanation).toMatchObject({
    code: 'level-unusual',
    values: { metric: 'cpu.utilization', numbers: { value: between(0.3, 0.4), unit: '1', usual: null, peers: null } },
  });
  expect(activeSignals(harness.analysis).map(({ kind }) => kind)).not.toContain('unusual');
});
