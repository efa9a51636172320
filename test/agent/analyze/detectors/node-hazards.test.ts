import { describe, expect, test } from 'vitest';
import { createAnalysis } from '../../../../agent/analyze/analysis-state.ts';
import {
  createNodeFailurePredictorState,
  restoreNodeFailurePredictor,
  updateNodeFailurePredictions,
} from '../../../../agent/analyze/detectors/node-hazards.ts';
import { diskModelCard } from '../../../../agent/analyze/predict/failure/disk-model-card.ts';
import {
  initialNodeFailureWeights,
  nodeFailureProbability,
  updateNodeFailureWeights,
} from '../../../../agent/analyze/predict/failure/node-hazard.ts';
import { CustomModels } from '../../../../agent/analyze/predict/models/custom-models.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { topologyOf } from '../../../../agent/monitor/topology.ts';
import { loadDiskModel } from '../../../../daemon/agent-files.ts';
import type { ClusterNode } from '../../../../model/inventory.ts';
import type { Observation } from '../../../../model/observation.ts';
import type { FailurePrediction } from '../../../../model/prediction/forecast.ts';
import type { ModelCard } from '../../../../model/prediction/model-card.ts';

const startMs = 1_000_000_000;
const ids = ['node-1', 'node-2', 'node-3'];

interface NodeReading {
  readonly state?: ClusterNode['state'];
  readonly cordoned?: boolean;
  readonly temperature: number;
}

/** Output of each custom model, as a function of the temperature. */
const customModelOutputs: Readonly<Record<string, (cel: number) => number[] | null>> = {
  knowing: (cel) => (cel > 40 ? null : [cel < 20 ? 0.95 : 0]),
  never: () => [0],
  always: () => [0.9],
};
const withChallengers = (...names: string[]) =>
  createNodeFailurePredictorState(new CustomModels(names.map((name) => ({ name, task: 'failure', inputs: 5 }))));

/** Polls three nodes every ten seconds for `minutes`. `readingAt` gives a node's state at a given second. */
function watch(
  minutes: number,
  readingAt: (id: string, second: number) => NodeReading,
  state = createNodeFailurePredictorState(),
) {
  const monitor = createMonitor({ clusterId: 'test' });
  const predictions: FailurePrediction[] = [];
  const cards: ModelCard[] = [];
  for (let second = 10; second <= 60 * minutes; second += 10) {
    const nowMs = startMs + 1_000 * second;
    const nodes = ids.map((id): ClusterNode => {
      const { state = 'ready', cordoned = false } = readingAt(id, second);
      return { id, zoneId: 'a', state, cordoned, cpuCores: 4, memoryBytes: 1e10, diskBytes: null, labels: {} };
    });
    const samples = ids.map(
      (id): Observation => ({
        kind: 'metric',
        source: 'engine',
        observedAtMs: nowMs,
        entity: { kind: 'node', id },
        name: 'temperature',
        unit: 'Cel',
        type: 'gauge',
        value: readingAt(id, second).temperature,
      }),
    );
    ingestObservations(monitor, nowMs, [
      { kind: 'inventory', source: 'engine', observedAtMs: nowMs, part: { nodes } },
      ...samples,
    ]);
    const inventory = monitor.inventory!;
    const tick = updateNodeFailurePredictions(
      { monitor, inventory, topology: topologyOf(inventory), slos: [], nowMs },
      state,
    );
    predictions.push(...tick.predictions);
    cards.push(...tick.cards);
    for (const asked of state.own.takeRequests()) {
      if (asked.type === 'infer')
        state.own.receive({ ...asked, type: 'inferred', output: customModelOutputs[asked.model]!(asked.input[3]!) });
    }
  }
  return { state, predictions, cards };
}

const heating = (second: number) => 24 + Math.max(0, second - 600) / 20;

describe('the hazard of a node', () => {
  test('a node that heats up is predicted to go down before it does, with the reason', () => {
    const { predictions, state } = watch(20, (id, second) => ({
      temperature: id === 'node-2' ? heating(second) : 24,
      state: id === 'node-2' && second > 1_080 ? 'not-ready' : 'ready',
    }));
    expect(new Set(predictions.map(({ entity }) => entity.id))).toEqual(new Set(['node-2']));
    expect(predictions[0]!.atMs).toBeLessThan(startMs + 1_080_000 - 120_000);
    expect(predictions[0]!.reasons[0]!).toMatchObject({
      code: 'odds-times',
      values: { symptom: { code: 'inlet-heat', values: { nowCel: expect.any(Number), aheadCel: expect.any(Number) } } },
    });
    expect(state.failures).toBeGreaterThan(0);
    expect(state.weights.heat).toBeGreaterThan(0);
  });

  test('healthy nodes raise no prediction in five hours, and the model is scored', () => {
    const { predictions, cards, state } = watch(300, () => ({ temperature: 24 }));
    expect(predictions).toEqual([]);
    expect(state.failures).toBe(0);
    expect(cards.at(-1)!.contenders[0]).toMatchObject({ model: 'node-hazard', state: 'serves' });
    expect(cards.at(-1)!.contenders[0]!.errorRatio!).toBeLessThan(0.001);
  });

  test('an outage of a cordoned node is not learned as a failure', () => {
    const { state } = watch(60, (_id, second) => ({
      temperature: 24,
      cordoned: second > 1_000,
      state: second > 1_200 ? 'not-ready' : 'ready',
    }));
    expect(state.failures).toBe(0);
  });

  test('learned weights are restored from the model card after a restart', () => {
    const { cards, state } = watch(130, (id, second) => ({
      temperature: id === 'node-1' ? 38 : 24,
      state: id === 'node-1' && second % 1_800 > 1_200 ? 'not-ready' : 'ready',
    }));
    const again = createAnalysis().hazards;
    restoreNodeFailurePredictor(again, cards.at(-1)!);
    expect(again.weights).not.toEqual(initialNodeFailureWeights);
    expect(again.scored).toBeLessThanOrEqual(state.scored);
    expect(again.failures).toBeGreaterThan(0);
  });
});

describe('custom failure models', () => {
  const states = (cards: ModelCard[]) => cards.at(-1)!.contenders.map(({ state }) => state);
  /** The node is cold before each failure, a symptom that the built-in model does not know. */
  const freezing = (id: string, second: number): NodeReading =>
    id === 'node-1' ? { temperature: 10, state: second % 900 > 600 ? 'not-ready' : 'ready' } : { temperature: 24 };

  test('without failures, a model that never predicts one does not win, and one that always does is rejected with no alarm', () => {
    const { cards, predictions } = watch(130, () => ({ temperature: 24 }), withChallengers('never', 'always'));
    expect(states(cards)).toEqual(['serves', 'shadows', 'refused']);
    expect(predictions).toEqual([]);
  });

  test('a better custom model serves, also after a restart, and the built-in model predicts when it abstains', () => {
    const { cards } = watch(100, freezing, withChallengers('knowing', 'never'));
    expect(states(cards)).toEqual(['shadows', 'serves', 'refused']);
    const predictingModels = (restarted: ReturnType<typeof withChallengers>) => {
      restoreNodeFailurePredictor(restarted, cards.at(-1)!);
      const { predictions } = watch(1, (id) => ({ temperature: id === 'node-1' ? 10 : 50 }), restarted);
      return predictions.map(({ model }) => model);
    };
    expect(predictingModels(withChallengers('knowing'))).toEqual(['knowing', 'node-hazard', 'node-hazard']);
    expect(predictingModels(withChallengers())).toEqual(['node-hazard', 'node-hazard']);
  });
});

test('a failure without symptoms raises the base rate, and a failure with heat raises the weight of heat', () => {
  const healthy = {
    diskErrorsPerMinute: 0,
    networkErrorsPerMinute: 0,
    instanceEnds: 0,
    temperatureCel: 24,
    temperatureAheadCel: 24,
  };
  const hot = { ...healthy, temperatureAheadCel: 40 };
  expect(
    nodeFailureProbability(updateNodeFailureWeights(initialNodeFailureWeights, healthy, true), healthy),
  ).toBeGreaterThan(nodeFailureProbability(initialNodeFailureWeights, healthy));
  expect(updateNodeFailureWeights(initialNodeFailureWeights, hot, true).heat).toBeGreaterThan(
    initialNodeFailureWeights.heat,
  );
  expect(updateNodeFailureWeights(initialNodeFailureWeights, hot, false).heat).toBeLessThan(
    initialNodeFailureWeights.heat,
  );
});

test('the shipped disk model has a model card', () => {
  const card = diskModelCard(loadDiskModel()!, 5);
  expect(card).toMatchObject({ task: 'failure', series: 'disks', champion: 'boosted-trees' });
  expect(card.contenders[0]!.lineage!.parameters).toMatchObject({ horizonHours: 720, alarmedHealthy: 0.0095 });
});
