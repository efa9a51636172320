import { join } from 'node:path';
import { expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../../../agent/knowledge/knowledge.ts';
import { simulateScenario } from '../../../../chaos/run.ts';
import { loadAgentFiles, packageRoot } from '../../../../daemon/agent-files.ts';
import type { FailurePrediction } from '../../../../model/forecast.ts';
import { calibrationView } from '../../../../views/feedback.ts';
import { forecastsView } from '../../../../views/forecasts.ts';
import { builtInScenario } from '../../../investigations/simulated.ts';

const minuteMs = 60_000;
const entity = { kind: 'node', id: 'node-1' } as const;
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
