import { expect, test } from 'vitest';
import { createAgentState } from '../../../agent/agent-state.ts';
import { applyRecordToKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { capacityPolicyWith } from '../../../bench/capacity/fleet.ts';
import { decisionText } from '../../../cli/commands/why/why.ts';
import type { ModelVersion, OwnModelRecord } from '../../../model/prediction/own-model.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { decisionView } from '../../../views/decision.ts';
import { CapacityHarness, startMs } from './capacity-harness.ts';

const entry = { name: 'racks', task: 'failure', inputs: 5 } as const;
const versionOf = (version: string): ModelVersion => ({
  model: `racks@${version.repeat(8)}`,
  sha256: version.repeat(64),
  registry: { model: 'rack-failures', version, runId: `run${version}`, createdAtMs: Number(version) },
});
const recordOf = (...loaded: ModelVersion[]): OwnModelRecord => {
  const rest = { unloaded: [], invalid: null, retraining: null };
  return {
    type: 'own-model',
    atMs: startMs,
    event: 'loaded',
    why: verbatimStatement('loaded'),
    ...entry,
    loaded,
    ...rest,
  };
};

/** Version 3 is the champion and version 4 a challenger. The built-in model sees no risk in a cold node. */
function harnessWithChampion(): CapacityHarness {
  const harness = new CapacityHarness(capacityPolicyWith({ workloads: {}, drain: { outage: '10m' } }));
  const { options, guard, knowledge } = harness.agent;
  const { model } = versionOf('3');
  const scores = { scored: 100, errorRatio: 0.01, skillRatio: 1 };
  const origin = { fittedAtMs: null, dataFromMs: null, dataToMs: null, samples: null, backtestRatio: null };
  applyRecordToKnowledge(knowledge, recordOf(versionOf('3'), versionOf('4')));
  applyRecordToKnowledge(knowledge, {
    type: 'model-card',
    atMs: startMs,
    task: 'failure',
    series: 'nodes',
    champion: model,
    former: 'node-hazard',
    pinned: false,
    drifts: 0,
    contenders: [
      { model: 'node-hazard', state: 'shadows', ...scores, lineage: { version: 1, parameters: {}, ...origin } },
      { model, state: 'serves', ...scores, lineage: null, duel: { squares: 1, builtInSquares: 9, outages: 5 } },
    ],
  });
  harness.agent = createAgentState({ ...options, ownModels: [entry] }, guard.policy, knowledge);
  harness.infer = (input) => [input[3]! < 15 ? 0.9 : 0];
  return harness;
}

test('`why` traces a predictive drain to the model version and run that predicted it, even after it is unloaded', () => {
  const harness = harnessWithChampion();
  const gauge = { kind: 'metric', source: 'engine', name: 'temperature', unit: 'Cel', type: 'gauge' } as const;
  for (let minute = 0; minute < 3; minute += 0.5) {
    const cold = { ...gauge, entity: { kind: 'node', id: 'node-2' }, value: 10, observedAtMs: harness.nowMs } as const;
    harness.inputs.push({ type: 'observed', source: 'engine', trust: 'engine', observations: [cold] });
    harness.run(0.5);
  }
  expect(harness.sent).toContainEqual(expect.objectContaining({ name: 'node.drain' }));
  harness.inputs.push({ type: 'own-model', record: recordOf(versionOf('4')) });
  const text = decisionText(decisionView(harness.run(0.5).agent.knowledge, 'D-1')!);
  expect(text).toMatch(/rests on +racks@33333333 gave node\/node-2 a failure probability of 90/);
  expect(text).toContain(`MLflow model rack-failures, version 3, run run3, SHA-256 ${'3'.repeat(64)}`);
  expect(text).not.toContain('run4');
});
