import { expect, test } from 'vitest';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { withRestartDelay } from '../../../agent/plan/playbooks/stop-timeout.ts';
import type { PlanStep } from '../../../model/plan.ts';
import { inventoryOfObjects, objectMeta, ownedBy, runningPodStatus } from './objects.ts';

const labels = { 'strimzi.io/name': 'main-kafka' };

function clusterOf(ready: readonly boolean[], budget: object, owner = 'StrimziPodSet') {
  const pods = ready.map((isReady, n) => ({
    metadata: objectMeta(`pool-${n}`, { labels, ...ownedBy(owner, 'pool') }),
    spec: { nodeName: 'a', containers: [{ name: 'kafka' }] },
    status: runningPodStatus(isReady),
  }));
  const status = { disruptionsAllowed: 0, currentHealthy: ready.filter(Boolean).length, desiredHealthy: 2 };
  return inventoryOfObjects({
    pods,
    strimzipodsets: [{ metadata: objectMeta('pool'), spec: { pods: [{}, {}, {}] } }],
    poddisruptionbudgets: [
      { metadata: objectMeta('pdb'), spec: { selector: { matchLabels: labels }, ...budget }, status },
    ],
  });
}

test.each([
  ['a budget of 0 lets one pod roll', [true, true, true], { maxUnavailable: 0 }, []],
  ['and the one that is down, but no second', [true, true, false], { minAvailable: 3 }, [0, 1]],
  ['an ordinary budget holds while a pod is missing', [true, true], { minAvailable: 2 }, [0, 1]],
])('%s', (_, ready, budget, held) => {
  expect(clusterOf(ready, budget).objections!.map(({ instanceId }) => instanceId)).toEqual(
    held.map((n) => `shop/pool-${n}`),
  );
});

test('a PodDisruptionBudget of 0 still protects the pods of any other owner', () => {
  expect(clusterOf([true, true, true], { maxUnavailable: 0 }, 'StatefulSet').objections).toHaveLength(3);
});

test.each([
  ['StrimziPodSet', 390_000],
  ['StatefulSet', 90_000],
])('a restart or drain of a pod of a %s may take %i ms', (owner, timeoutMs) => {
  const topology = topologyOf({ ...clusterOf([true], {}, owner), replicaGroups: [], queues: [] } as never);
  for (const [name, id] of Object.entries({ 'instance.restart': 'shop/pool-0', 'node.drain': 'a' })) {
    const step = { action: { name, target: { id } }, timeoutMs: 90_000 } as PlanStep;
    expect(withRestartDelay(step, topology).timeoutMs).toBe(timeoutMs);
  }
});
