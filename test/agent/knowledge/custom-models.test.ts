import { expect, test } from 'vitest';
import { FailureSamples, readFailureSamples } from '../../../agent/analyze/predict/failure/samples.ts';
import { modelOutputsForPlan } from '../../../agent/knowledge/own-models.ts';
import type { Plan } from '../../../model/plan.ts';
import { upgradeStoredPlan } from '../../../model/plan.ts';
import type { FailurePrediction } from '../../../model/prediction/forecast.ts';
import type { OwnModelRecord } from '../../../model/prediction/own-model.ts';

test('a planned drain is traced to the version whose prediction is still valid, and to no other', () => {
  const entity = { kind: 'node', id: 'n' };
  const version = {
    model: 'racks@aa',
    sha256: 'aa',
    registry: { model: 'racks', version: '3', runId: 'r', createdAtMs: 0 },
  };
  const known = {
    ownModels: new Map([['racks', { loaded: [version], unloaded: [] } as unknown as OwnModelRecord]]),
    forecasts: new Map(),
    predictions: new Map([
      ['n', { entity, atMs: 0, standsForMs: 10, model: 'racks@aa', probability: 0.9 } as FailurePrediction],
    ]),
  };
  const plan = (atMs: number, id: string, playbook = 'capacity-leave-node') =>
    upgradeStoredPlan({
      atMs,
      playbook,
      steps: [],
      cause: { kind: 'planned-capacity', entity: { ...entity, id } },
    } as unknown as Plan);
  expect(modelOutputsForPlan(known, plan(5, 'n'))).toMatchObject([{ ...version, probability: 0.9, isBasis: true }]);
  expect(modelOutputsForPlan(known, plan(5, 'n', 'capacity-empty-node'))).toMatchObject([{ isBasis: false }]);
  expect([...modelOutputsForPlan(known, plan(10, 'n')), ...modelOutputsForPlan(known, plan(5, 'other'))]).toEqual([]);
});

test('failure samples are bounded and weighted, retain the rare failure, and mark an unobserved outcome as unknown', () => {
  const samples = new FailureSamples();
  const ids = Array.from({ length: 5_000 }, (_, i) => `node-${i}`);
  samples.tick(0);
  samples.observe(ids, 0);
  for (const nodeId of [...ids, 'unseen'])
    samples.add({ atMs: 0, nodeId, input: [1], failed: nodeId === 'node-7' }, false, 0);
  const { key, text } = samples.tick(1)!;
  const rows = Map.groupBy(readFailureSamples(new Map([[key, text]])), ({ failed }) => failed);
  expect([rows.get(true), rows.get(null)]).toMatchObject([[{ nodeId: 'node-7', weight: 1 }], [{ nodeId: 'unseen' }]]);
  expect(rows.get(false)!.length).toBeLessThanOrEqual(300);
  expect(rows.get(false)!.reduce((sum, { weight }) => sum + weight, 0) / 5_000).toBeCloseTo(1, 0);
});
