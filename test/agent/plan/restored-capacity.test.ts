import { expect, test } from 'vitest';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { describeRestoredCapacity } from '../../../agent/plan/rehearsal/restored-capacity.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { actionOn, testCluster } from '../guard/fixture.ts';

/** Describes the capacity that the actions restore when the given instances are down. */
function restoredBy(down: readonly string[], ...actions: ActionSpec[]): Statement | null {
  const healthy = testCluster();
  const instances = healthy.instances.map((one) =>
    down.includes(one.id) ? { ...one, state: 'stopped' as const } : one,
  );
  const replicaGroups = healthy.replicaGroups.map((group) => ({
    ...group,
    members: group.members.map((one) =>
      down.includes(one.instanceId) ? { ...one, online: false, inSync: false } : one,
    ),
  }));
  return describeRestoredCapacity(actions, topologyOf({ ...healthy, instances, replicaGroups }), new Set(down));
}

const only = (gain: Statement) => statement('each', { all: [gain] });
const copiesBack = (inSync: number, then: number) =>
  only(statement('copies-back', { id: 'orders', members: 3, quorum: 2, inSync, then }));
const workersBack = (now: number, then: number) =>
  only(statement('instances-back', { id: 'worker', desired: 6, now, then }));

test('restoring a lost broker lets the queue survive another failure', () => {
  expect(restoredBy(['broker-2'], actionOn('instance.restart', 'broker-2'))).toEqual(copiesBack(2, 3));
});

test('restoring one of two lost brokers makes the queue writable again', () => {
  expect(restoredBy(['broker-2', 'broker-3'], actionOn('instance.start', 'broker-3'))).toEqual(copiesBack(1, 2));
});

test('workers are counted against the desired count', () => {
  expect(restoredBy(['worker-1', 'worker-2'], actionOn('instance.restart', 'worker-1'))).toEqual(workersBack(4, 5));
  expect(restoredBy(['worker-1'], actionOn('node.reboot', 'node-1'))).toEqual(workersBack(5, 6));
});

test('neither restarting a healthy instance nor draining a node restores capacity', () => {
  expect(restoredBy([], actionOn('instance.restart', 'worker-1'))).toBeNull();
  expect(restoredBy(['worker-1'], actionOn('node.drain', 'node-1'))).toBeNull();
});
