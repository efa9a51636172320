import { expect, test } from 'vitest';
import { blastRadiusOf } from '../../../agent/guard/blast-radius.ts';
import { actionCatalogue, actionEntryOf, type BuiltInActionName } from '../../../model/actions.ts';
import { actionOn, testCluster } from './fixture.ts';

const healthyCluster = { inventory: testCluster(), unhealthyInstances: new Set<string>() };

const targets: Readonly<Record<string, string>> = {
  instance: 'worker-1',
  workload: 'worker',
  node: 'node-1',
  'replica-group': 'orders',
  queue: 'orders',
  job: 'job-1',
  'node-group': 'pool',
  cluster: 'test',
  resource: 'Service/web',
};

/** For each action on a healthy cluster: how many healthy instances it disrupts, and which workloads it affects. */
const expected: Readonly<Record<BuiltInActionName, readonly [healthy: number, workloads: string]>> = {
  'instance.restart': [1, 'worker'],
  'instance.stop': [1, 'worker'],
  'instance.start': [0, 'worker'],
  'instance.reconnect-network': [1, 'worker'],
  'workload.scale': [0, 'worker'],
  'workload.set-resources': [6, 'worker'],
  'workload.rollback': [6, 'worker'],
  'workload.restart': [6, 'worker'],
  'workload.pause-rollout': [0, 'worker'],
  'workload.resume-rollout': [6, 'worker'],
  'workload.keep-warm': [0, 'worker'],
  'workload.set-autoscaler': [0, 'worker'],
  'storage.enlarge': [0, 'worker'],
  'instance.drain': [1, 'worker'],
  'instance.undrain': [0, 'worker'],
  'instance.decommission': [1, 'worker'],
  'replica.elect-preferred': [0, ''],
  'traffic.limit-client': [0, ''],
  'job.rescale': [0, 'worker'],
  'job.restore': [0, 'worker'],
  'job.enlarge': [0, 'worker'],
  'queue.extend-retention': [0, ''],
  'queue.restore-retention': [0, ''],
  'replica.raise-throttle': [0, ''],
  'replica.restore-throttle': [0, ''],
  'job.restart-tasks': [0, 'worker'],
  'job.move': [0, 'worker'],
  'job.kill': [0, 'worker'],
  'node.cordon': [0, ''],
  'node.uncordon': [0, ''],
  'node.drain': [2, 'broker,worker'],
  'node.reboot': [2, 'broker,worker'],
  'node.fetch-packages': [0, ''],
  'node.restart-services': [2, 'broker,worker'],
  'node.patch': [2, 'broker,worker'],
  'node.park': [2, 'broker,worker'],
  'node.unpark': [0, ''],
  'node-group.grow': [0, ''],
  'node-group.remove-node': [0, ''],
  'node-group.park-node': [0, ''],
  'node-group.unpark-node': [0, ''],
  'node-group.set-floor': [0, ''],
  'node-group.reserve': [0, ''],
  'replica.transfer-leader': [0, ''],
  'replica.rebalance': [0, ''],
  'queue.pause-consumer': [0, 'worker'],
  'queue.resume-consumer': [0, 'worker'],
  'queue.quarantine-message': [0, 'worker'],
  'job.restart': [0, 'worker'],
  'job.stop': [0, 'worker'],
  'storage.reclaim': [0, ''],
  'traffic.shed': [0, 'worker'],
  'person.page': [0, ''],
  'evidence.save-host': [0, ''],
  'evidence.save-pod': [0, ''],
  'traffic.block-address': [0, ''],
  'traffic.block-destination': [0, ''],
  'traffic.unblock-address': [0, ''],
  'instance.unthrottle': [0, ''],
  'instance.unisolate': [0, ''],
  'account.lock': [0, ''],
  'account.unlock': [0, ''],
  'instance.throttle': [1, 'worker'],
  'instance.isolate': [1, 'worker'],
  'command.run': [0, ''],
  'setting.change': [6, 'worker'],
  'resource.patch': [0, ''],
  'change.revert': [0, 'Service/web'],
};

test.each(Object.keys(actionCatalogue) as BuiltInActionName[])('%s', (name) => {
  const radius = blastRadiusOf([actionOn(name, targets[actionEntryOf(name).targetKind]!)], healthyCluster);
  const [healthy, workloads] = expected[name];
  expect(radius.healthyInstances).toHaveLength(healthy);
  expect(radius.workloads.join()).toBe(workloads);
});

test('an instance that is down is affected but costs no capacity', () => {
  const radius = blastRadiusOf([actionOn('instance.restart', 'worker-1')], {
    ...healthyCluster,
    unhealthyInstances: new Set(['worker-1']),
  });
  expect(radius).toMatchObject({ instances: ['worker-1'], healthyInstances: [], capacityRatio: 0 });
});

test('the capacity ratio is that of the worst-hit workload, and zones and replica groups are listed', () => {
  const radius = blastRadiusOf([actionOn('node.drain', 'node-1')], healthyCluster);
  expect(radius.capacityRatio).toBeCloseTo(1 / 3);
  expect(radius).toMatchObject({ zones: ['zone-a'], replicaGroups: ['orders'], instances: ['broker-1', 'worker-1'] });
});

test('a scale-in disrupts the removed replicas, assuming healthy ones go first', () => {
  const unhealthyInstances = new Set(['worker-1', 'worker-2']);
  const scaledTo = (to: number) =>
    blastRadiusOf([actionOn('workload.scale', 'worker', { to })], { ...healthyCluster, unhealthyInstances });
  expect(scaledTo(6).instances).toEqual([]);
  expect(scaledTo(3).healthyInstances).toEqual(['worker-3', 'worker-4', 'worker-5']);
  expect(scaledTo(0).healthyInstances).toHaveLength(4);
});

test('an instance disrupted by two actions is counted once', () => {
  const radius = blastRadiusOf(
    [actionOn('node.drain', 'node-1'), actionOn('instance.restart', 'worker-1')],
    healthyCluster,
  );
  expect(radius.instances).toEqual(['broker-1', 'worker-1']);
});

test('a rolling replacement affects every instance but costs the capacity of only one', () => {
  const rollback = actionOn('workload.rollback', 'worker', { toVersion: 'v0' });
  const radius = blastRadiusOf([rollback], healthyCluster);
  expect(radius.instances).toHaveLength(6);
  expect(radius.capacityRatio).toBeCloseTo(1 / 6);
  const together = blastRadiusOf([rollback, actionOn('instance.restart', 'worker-1')], healthyCluster);
  expect(together.capacityRatio).toBeCloseTo(2 / 6);
  const down = blastRadiusOf([rollback], { ...healthyCluster, unhealthyInstances: new Set(radius.instances) });
  expect(down).toMatchObject({ healthyInstances: [], capacityRatio: 0 });
});

test('a scale-in is assumed to remove healthy replicas other than those already disrupted', () => {
  const scaleIn = actionOn('workload.scale', 'worker', { to: 5 });
  expect(
    blastRadiusOf([scaleIn, actionOn('instance.restart', 'worker-1')], healthyCluster).healthyInstances,
  ).toHaveLength(2);
  const takenInFlight = new Set(['worker-1']);
  expect(blastRadiusOf([scaleIn], { ...healthyCluster, takenInFlight }).healthyInstances).toEqual(['worker-2']);
});
