import { expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import type { FailurePrediction, Forecast } from '../../model/prediction/forecast.ts';
import { type ForecastScope, forecastsView } from '../../views/forecasts.ts';
import { testCluster } from '../agent/guard/fixture.ts';

const minuteMs = 60_000;
const worker4 = { kind: 'instance', id: 'worker-4' } as const;

/** A one-hour forecast made at minute 100 that reaches its limit in 20 minutes. */
const forecast: Forecast = {
  type: 'forecast',
  atMs: 100 * minuteMs,
  entity: worker4,
  metric: 'memory.usage',
  unit: 'By',
  model: 'drift',
  stepMs: 5 * minuteMs,
  q10: Array(12).fill(1e8),
  q50: Array(12).fill(1e8),
  q90: Array(12).fill(1e8),
  limit: { value: 2e8, crossMsP10: 10 * minuteMs, crossMsP50: 20 * minuteMs, crossMsP90: null },
  pastErrorRatio: null,
  pastCoverageRatio: null,
  standsForMs: 12 * minuteMs,
};

const prediction: FailurePrediction = {
  type: 'failure-prediction',
  atMs: 100 * minuteMs,
  entity: worker4,
  how: 'killed at its memory limit',
  horizonMs: 60 * minuteMs,
  probability: 0.9,
  expectedInMs: null,
  model: 'drift',
  reasons: [],
  standsForMs: 12 * minuteMs,
};

function seen(minute: number, scope: Partial<ForecastScope> = {}) {
  const knowledge = createKnowledge();
  applyRecordToKnowledge(knowledge, forecast);
  applyRecordToKnowledge(knowledge, prediction);
  return forecastsView(knowledge, { nowMs: minute * minuteMs, inventory: null, ...scope });
}

/** The cluster with `worker-4` as given. */
function withWorker(more: object) {
  const healthy = testCluster();
  return { ...healthy, instances: healthy.instances.map((one) => (one.id === 'worker-4' ? { ...one, ...more } : one)) };
}

test("the time to a limit and a prediction's remaining time are counted from now", () => {
  const { forecasts, predictions } = seen(103);
  expect(forecasts[0]?.ahead).toMatchObject({ crossMsP10: 7 * minuteMs, crossMsP50: 17 * minuteMs, crossMsP90: null });
  expect(predictions[0]?.leftMs).toBe(57 * minuteMs);
});

test('a limit crossing that is not renewed is hidden first, and the forecast and prediction expire later', () => {
  expect(seen(104).forecasts[0]?.ahead).not.toBeNull();
  expect(seen(105).forecasts[0]?.ahead).toBeNull();
  expect(seen(111)).toMatchObject({ forecasts: [{}], predictions: [{}] });
  expect(seen(112)).toEqual({ breaksNext: [], forecasts: [], predictions: [] });
});

test('a forecast or prediction past its horizon is not shown, even if it has not expired', () => {
  const knowledge = createKnowledge();
  applyRecordToKnowledge(knowledge, { ...forecast, stepMs: 30_000 });
  applyRecordToKnowledge(knowledge, { ...prediction, horizonMs: 6 * minuteMs });
  const shown = (minute: number) => forecastsView(knowledge, { nowMs: minute * minuteMs, inventory: null });
  expect(shown(105)).toMatchObject({ forecasts: [{}], predictions: [{}] });
  expect(shown(106)).toEqual({ breaksNext: [], forecasts: [], predictions: [] });
});

test.each([
  ['is gone', { id: 'worker-9' }, 0],
  ['has ended', { state: 'stopped' }, 0],
  ['was started anew', { startedAtMs: 101 * minuteMs }, 0],
  ['goes on', { startedAtMs: 99 * minuteMs }, 1],
])('shows forecasts only for the same running process: an instance that %s', (_name, more, count) => {
  const { forecasts, predictions } = seen(102, { inventory: withWorker(more) });
  expect([forecasts.length, predictions.length]).toEqual([count, count]);
});

test('a failure prediction is hidden for a node that is already down', () => {
  const knowledge = createKnowledge();
  applyRecordToKnowledge(knowledge, { ...prediction, entity: { kind: 'node', id: 'node-1' }, how: 'node goes down' });
  const healthy = testCluster();
  const down = { ...healthy, nodes: healthy.nodes.map((node) => ({ ...node, state: 'not-ready' as const })) };
  const shown = (inventory: typeof healthy) =>
    forecastsView(knowledge, { nowMs: 101 * minuteMs, inventory }).predictions;
  expect(shown(healthy)).toHaveLength(1);
  expect(shown(down)).toHaveLength(0);
});
