import { expect, test } from 'vitest';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { deployIsRunning } from '../../../agent/plan/vetoes/rollbacks.ts';
import type { ClusterEvent } from '../../../model/observation.ts';
import { actionOn, noonMs, planFor, testCluster, testInstance } from '../guard/fixture.ts';
import { keptBy } from './veto-fixture.ts';

// One character per replica: the version that it serves, or a dash while it is down.
test.each([
  ['22-1', 12_000, false, true],
  ['22-1', 29_999, false, true],
  ['22-1', 30_000, false, false],
  ['22-1', 12_000, true, false],
  ['2211', 12_000, false, false],
  ['222-', 12_000, false, false],
  ['--11', 12_000, false, false],
])(
  'replicas %s, %i ms into a deploy (paced by the engine: %s): the rollback waits: %s',
  (replicas, ageMs, isPaced, waits) => {
    const inventory = testCluster({
      workloads: [
        { ...testCluster().workloads[0]!, desired: 4, version: '2', ...(isPaced && { rollout: 'rolling' as const }) },
      ],
      instances: [...replicas].map((version, n) =>
        testInstance(`worker-${n}`, 'worker', 'node-1', { version, ready: version !== '-' }),
      ),
    });
    const rollback = actionOn('workload.rollback', 'worker', { toVersion: '1' });
    const events = [
      { name: 'workload.deployed', entity: rollback.target, observedAtMs: noonMs - ageMs } as ClusterEvent,
    ];
    const drafts = [actionOn('node.cordon', 'node-1'), rollback, actionOn('person.page', 'test')].map((one) =>
      planFor([one]),
    );
    expect(
      keptBy(deployIsRunning, drafts, { topology: topologyOf(inventory), nowMs: noonMs }, { monitor: { events } }),
    ).toEqual(waits ? [drafts[0]] : drafts);
  },
);
