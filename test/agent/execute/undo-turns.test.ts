import { expect, test } from 'vitest';
import { workloadAwaitedAfter } from '../../../agent/execute/undo-turns.ts';
import { undoPlanParts } from '../../../agent/plan/undo/undo-plan.ts';
import type { Instance, Workload } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import { testCluster } from '../guard/fixture.ts';
import { recordedChange } from '../recorded-change.ts';

const crashing = { state: 'crash-looping', ready: false } as const;

test.each<[string, Partial<Workload>, Partial<Instance>, string[], string | undefined]>([
  ['waits for a rollout whose old instances still serve', { rollout: 'rolling' }, {}, ['gateway-1'], 'gateway'],
  ['waits for a workload that the step broke', {}, crashing, ['gateway-1'], 'gateway'],
  ['does not wait for one that failed before', {}, crashing, [], undefined],
  ['goes on once it is back', {}, {}, ['gateway-1'], undefined],
])('the next step of an undo %s', (_, ofWorkload, ofInstance, healthyInstances, awaited) => {
  const recordedChanges = [recordedChange('gateway'), recordedChange('worker')];
  const { workloads, instances } = testCluster();
  const inventory = testCluster({
    recordedChanges,
    workloads: workloads.map((workload) => ({ ...workload, ...ofWorkload })),
    instances: instances.map((instance) => ({ ...instance, ...ofInstance })),
  });
  const { steps } = undoPlanParts(recordedChanges);
  const plan = { steps, blastRadius: { instances: ['gateway-1'], healthyInstances } } as unknown as Plan;
  expect(steps[0] && workloadAwaitedAfter(steps[0], plan, inventory)).toBe(awaited);
});
