import { expect, test } from 'vitest';
import { findExhaustions } from '../../../../agent/analyze/predict/resources/predict.ts';
import { resourceRecovery } from '../../../../agent/analyze/predict/resources/recovery.ts';
import { createResourceState } from '../../../../agent/analyze/predict/resources/tracks.ts';
import { ingestObservations } from '../../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { topologyOf } from '../../../../agent/monitor/topology.ts';
import { resourceType } from '../../../../model/prediction/resource.ts';
import { startMs, workerInstance } from '../detectors/analysis-harness.ts';

const entity = { kind: 'instance', id: 'a' } as const;
const signal = {
  kind: 'trend-to-limit',
  entity,
  metric: 'resource.descriptors',
  atMs: startMs - 1,
  numbers: { value: 70 },
};

test.each([
  [80, 2, false],
  [20, 2, true],
  [80, 16, true],
])('a prediction from before the agent started, at %i %% for %i min, has recovered: %s', (used, minutes, isOver) => {
  const [monitor, state] = [createMonitor({ clusterId: 'test' }), createResourceState()];
  monitor.beganAtMs = startMs;
  const answers = Array.from({ length: minutes + 1 }, (_, minute) => {
    const nowMs = startMs + 60_000 * minute;
    const about = { source: 'engine', observedAtMs: nowMs };
    const type = resourceType('descriptors');
    ingestObservations(monitor, nowMs, [
      { ...about, kind: 'inventory', part: { instances: [workerInstance('a')] } },
      { ...about, kind: 'resource', entity, type, part: null, role: 'usage', used, limit: 100 },
    ]);
    const inventory = monitor.inventory!;
    const context = { monitor, inventory, topology: topologyOf(inventory), slos: [], nowMs };
    findExhaustions(context, state, [], () => signal.numbers as never);
    return resourceRecovery(context, state, signal as never);
  });
  expect(answers.at(-1) === 'recovered').toBe(isOver);
});
