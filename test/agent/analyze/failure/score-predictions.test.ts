import { join } from 'node:path';
import { expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge } from '../../../../agent/knowledge/knowledge.ts';
import { simulateScenario } from '../../../../chaos/run.ts';
import { loadAgentFiles, packageRoot } from '../../../../daemon/agent-files.ts';
import type { FailurePrediction } from '../../../../model/prediction/forecast.ts';
import { calibrationView } from '../../../../views/feedback.ts';
import { forecastsView } from '../../../../views/forecasts.ts';
import { builtInScenario } from '../../../investigations/simulated.ts';

const minuteMs = 60_000;
const entity = { kind: 'node', id: 'node-1' } as const;
const prediction: FailurePrediction = {
  type: 'failure-prediction',
  atMs: 0,
  entity,
  how: 'node crash',
  horizonMs: 60 * minuteMs,
  probability: 0.9,
  expectedInMs: null,
  model: 'hazard',
  reasons: [],
};

test('a leak prediction is scored if the leak runs its course, but not if the agent remediates it', () => {
  const loaded = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const scenario = { ...builtInScenario('memory-leak'), durationMs: 25 * minuteMs };
  const runs = [[], loaded.files.playbooks].map((playbooks) =>
    simulateScenario(scenario, 2, { ...loaded.files, playbooks }),
  );
  const [left, ended] = runs.map(({ shell }) => shell!.agent.knowledge);
  // It is scored once in each grade that it passed through.
  expect(new Set(left!.predictionsScored.map(({ kind, held }) => `${kind} ${held}`))).toEqual(
    new Set(['killed at its memory limit true']),
  );
  expect(runs[1]!.rows.map(({ record }) => record.type)).toContain('failure-prediction');
  expect(ended!.predictionsScored).toEqual([]);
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
