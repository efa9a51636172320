import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  scoreFailurePredictions,
  type UnscoredPredictions,
} from '../../../../agent/analyze/failure/score-predictions.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../../agent/knowledge/knowledge.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { topologyOf } from '../../../../agent/monitor/topology.ts';
import { simulateScenario } from '../../../../chaos/run.ts';
import { loadAgentFiles, packageRoot } from '../../../../daemon/agent-files.ts';
import type { FailurePrediction } from '../../../../model/forecast.ts';
import type { ClusterNode } from '../../../../model/inventory.ts';
import type { Observation } from '../../../../model/observation.ts';
import { calibrationView } from '../../../../views/feedback.ts';
import { forecastsView } from '../../../../views/forecasts.ts';
import { builtInScenario } from '../../../investigations/simulated.ts';

const minuteMs = 60_000;
const entity = { kind: 'node', id: 'node-1' } as const;
const node: ClusterNode = {
  id: entity.id,
  zoneId: 'a',
  state: 'ready',
  cordoned: false,
  cpuCores: 4,
  memoryBytes: 1,
  diskBytes: 100,
  labels: {},
};
const prediction: FailurePrediction = {
  type: 'failure-prediction',
  atMs: 0,
  entity,
  how: 'disk full',
  metric: 'disk.usage',
  horizonMs: 60 * minuteMs,
  probability: 0.9,
  expectedInMs: null,
  model: 'theil-sen',
  reasons: [],
};

/**
 * Scores a disk-full prediction that is repeated for ten minutes. From minute 5 on, disk usage is `bytes` (null: no
 * samples).
 */
function outcomesOf(bytes: number | null, hasManualChange = false) {
  const monitor = createMonitor({ clusterId: 'c' });
  const unscored: UnscoredPredictions = new Map();
  return Array.from({ length: 80 }, (_, minute) => {
    const nowMs = (1_000 + minute) * minuteMs;
    const about = { source: 'engine', observedAtMs: nowMs };
    const value = minute < 5 ? 50 : bytes;
    const seen: Observation[] = [{ ...about, kind: 'inventory', part: { nodes: [node] } }];
    if (value !== null)
      seen.push({ ...about, kind: 'metric', entity, name: 'disk.usage', unit: 'By', type: 'gauge', value });
    if (hasManualChange && minute === 4)
      seen.push({ ...about, kind: 'event', entity, name: 'person.acted', attributes: {} });
    ingestObservations(monitor, nowMs, seen);
    const inventory = monitor.inventory!;
    const analysisContext = { monitor, inventory, topology: topologyOf(inventory), slos: [], nowMs };
    const predictions = minute < 10 ? [{ ...prediction, atMs: nowMs }] : [];
    return scoreFailurePredictions(analysisContext, unscored, predictions, createKnowledge()).map(({ came }) => [
      minute,
      came,
    ]);
  }).flat();
}

test('a repeated prediction is scored once, when it comes true or at its horizon', () => {
  expect(outcomesOf(96)).toEqual([[5, true]]);
  expect(outcomesOf(60)).toEqual([[60, false]]);
});

test('a prediction is not scored if an operator intervened or samples are missing', () => {
  expect(outcomesOf(60, true)).toEqual([]);
  expect(outcomesOf(null)).toEqual([]);
});

test('a leak prediction is scored if the leak runs its course, but not if the agent remediates it', () => {
  const loaded = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const scenario = { ...builtInScenario('memory-leak'), durationMs: 25 * minuteMs };
  const [left, ended] = [[], loaded.files.playbooks].map(
    (playbooks) => simulateScenario(scenario, 2, { ...loaded.files, playbooks }).shell!.agent.knowledge,
  );
  expect(left!.predictionsScored).toMatchObject([{ kind: 'killed at its memory limit', held: true }]);
  expect([ended!.predictions.size, ended!.predictionsScored.length]).toEqual([1, 0]);
});

test('the view shows the observed hit rate of similar predictions, and "not known yet" below five cases', () => {
  const knowledge = createKnowledge();
  applyRecordToKnowledge(knowledge, prediction);
  const shown = [true, false, false, false, false, false].map((came) => {
    applyRecordToKnowledge(knowledge, { ...prediction, came });
    return forecastsView(knowledge, { nowMs: 1, inventory: null }).predictions.map(({ chance }) => chance?.toFixed(2));
  });
  expect(shown.slice(3)).toEqual([[undefined], ['0.28'], ['0.25']]);
  expect(calibrationView(knowledge).fifths).toMatchObject([{ of: 'failure', cases: 1, stated: 0.28, came: 0 }]);
});
