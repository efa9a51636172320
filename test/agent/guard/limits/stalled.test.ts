import { expect, test } from 'vitest';
import { stalledInstances } from '../../../../agent/analyze/unhealthy.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { Instance } from '../../../../model/inventory.ts';
import { act, answer, cluster, policyWith } from '../fixture.ts';

const policy = policyWith({ keepHealthy: '{ worker: "50%", gateway: "50%" }' });

/** The guard's answer while signals say that these instances are hung, and their engine reports `state` of them. */
function answerWhileHung(action: ActionSpec, hung: string[], state: Partial<Instance> = {}): string {
  const instances = cluster().instances.map((one) => (hung.includes(one.id) ? { ...one, ...state } : one));
  const inventory = cluster({ instances });
  const unhealthy = new Set(hung);
  const facts = { inventory, unhealthyInstances: unhealthy, stalledInstances: stalledInstances(inventory, unhealthy) };
  return answer({ actions: [action], policy, facts });
}

const rollback = (id: string) => act('workload.rollback', id, { toVersion: 'v0' });

test.each([rollback('gateway'), act('node.drain', 'node-6')])(
  '$name takes a stalled singleton only if it fails its health check',
  (action) => {
    expect(answerWhileHung(action, ['gateway-1'])).toBe('deny limits.keepHealthy');
    expect(answerWhileHung(action, ['gateway-1'], { ready: null })).toBe('deny limits.keepHealthy');
    expect(answerWhileHung(action, ['gateway-1'], { ready: false })).toBe('auto any');
  },
);

test('a hung singleton may be restarted, and a workload of stalled replicas rolled back one by one', () => {
  expect(answerWhileHung(act('instance.restart', 'gateway-1'), ['gateway-1'])).toBe('auto any');
  const workers = [1, 2, 3, 4, 5, 6].map((n) => `worker-${n}`);
  expect(answerWhileHung(rollback('worker'), workers)).toBe('auto any');
});

test('stalled replicas do not count as those that remain', () => {
  const hung = ['worker-2', 'worker-3', 'worker-4'];
  expect(answerWhileHung(act('instance.restart', 'worker-1'), hung)).toBe('deny limits.keepHealthy');
});
