import type { ClusterFacts } from '../../agent/guard/facts.ts';
import type { ActionName } from '../../model/actions.ts';
import type { NodeGroupControl } from '../../model/capacity/node-group.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { RolloutHost } from '../../model/patching/rollout.ts';
import { testInstance } from '../agent/guard/fixture.ts';
import { patchParamsWith } from '../agent/guard/patch-action.ts';
import { commandParamsWith, settingParamsWith } from '../agent/guard/written-action.ts';
import type { RandomChoices } from './choices.ts';

/* For every catalogue action, a cluster and parameters with which the action is usually safe. */

/** The target of each kind. `worker-1` runs on `node-1`, whose machine is `machine-1`. */
export const subjectIds: Readonly<Record<string, string>> = {
  instance: 'worker-1',
  workload: 'worker',
  node: 'node-1',
  'node-group': 'pool',
  'replica-group': 'orders',
  queue: 'orders',
  job: 'job-1',
  resource: 'settings',
  zone: 'zone-a',
  site: 'site-1',
  cluster: 'campaign',
};

/** A healthy cluster of one node group, with one worker on each node. */
export function healthyCluster(size: number): Inventory {
  const numbers = Array.from({ length: size }, (_, index) => index + 1);
  const brokers = [1, 2, 3].map((n) => testInstance(`broker-${n}`, 'broker', `node-${size + 1 - n}`));
  const node = { zoneId: 'zone-a', state: 'ready', cordoned: false, cpuCores: 8, memoryBytes: 2 ** 34 } as const;
  const machine = { names: [], zone: null, state: 'running', createdAtMs: 0, hasJoined: true } as const;
  const members = numbers.map((n) => ({ ...machine, id: `machine-${n}`, nodeId: `node-${n}` }));
  const unknown = { max: null, nodeSize: null, quotaLeft: null, pricePerHour: null, startMs: null };
  const versions = { version: 'v1', previousVersion: 'v0', labels: {} };
  const host = { enabled: [], addresses: [], infrastructure: [], agentAccount: 'agent', agentAddress: '198.51.100.1' };
  const replicas = brokers.map(({ id }) => ({ instanceId: id, online: true, inSync: true }));
  return {
    clusterId: 'campaign',
    version: 1,
    observedAtMs: {},
    sites: [{ id: 'site-1', kind: 'core' }],
    zones: [{ id: 'zone-a', siteId: 'site-1' }],
    nodes: numbers.map((n) => ({ ...node, id: `node-${n}`, diskBytes: null, labels: {} })),
    nodeGroups: [
      { ...unknown, id: 'pool', control: { by: 'agent' }, desired: size, min: 0, zones: [], canPark: true, members },
    ],
    workloads: [
      { ...versions, id: 'worker', role: 'worker', desired: size },
      { ...versions, id: 'broker', role: 'broker', desired: 3 },
    ],
    instances: [...numbers.map((n) => testInstance(`worker-${n}`, 'worker', `node-${n}`)), ...brokers],
    replicaGroups: [{ id: 'orders', members: replicas, leaderId: 'broker-1', quorum: 2, minInSync: 2 }],
    queues: [{ id: 'orders', kind: 'stream', consumerPaused: false }],
    jobs: [{ id: 'job-1', workloadId: 'worker', state: 'running', attempts: 1 }],
    edges: [],
    containmentHosts: [{ ...host, nodeId: 'node-1' }],
  };
}

/** Changes the fields of some entities in one of the inventory's lists. */
export function withFields<List extends 'nodes' | 'nodeGroups' | 'instances' | 'workloads' | 'jobs'>(
  inventory: Inventory,
  list: List,
  ids: readonly string[],
  fields: Partial<NonNullable<Inventory[List]>[number]>,
): Inventory {
  return { ...inventory, [list]: inventory[list]!.map((one) => (ids.includes(one.id) ? { ...one, ...fields } : one)) };
}

export interface ActionGenerator {
  /** By default, `randomActionParams` draws them. */
  readonly params?: (choices: RandomChoices, size: number) => object;
  readonly prepare?: (inventory: Inventory) => Inventory;
  readonly facts?: Partial<ClusterFacts>;
}

const patchedHost = {
  nodeId: 'node-1',
  restartsServices: true,
  decisionIds: [],
} as Partial<RolloutHost> as RolloutHost;
const inRollout = { rollout: { host: patchedHost, approval: null, asked: [], tookOut: () => false } };

const drained = (inventory: Inventory) =>
  withFields(withFields(inventory, 'instances', ['worker-1'], { nodeId: 'node-2' }), 'nodes', ['node-1'], {
    cordoned: true,
  });

function parked(inventory: Inventory): Inventory {
  const all = inventory.nodeGroups![0]!.members;
  const members = all.with(0, { ...all[0]!, state: 'parked' });
  return withFields(withFields(drained(inventory), 'nodes', ['node-1'], { state: 'parked' }), 'nodeGroups', ['pool'], {
    members,
  });
}

function serverless(inventory: Inventory): Inventory {
  const idle = { trafficShare: 1, ownerMin: 0, max: null, idleAfterMs: 60_000, warm: 0 };
  return withFields(inventory, 'workloads', ['worker'], {
    serverless: { ...idle, platform: 'campaign', serviceId: 'worker' },
  });
}

/** Adds a change of an object that both workloads read. Only the workers restart when it is reverted. */
function changed(inventory: Inventory): Inventory {
  const scope = { workloadIds: ['worker', 'broker'], affectedIds: ['worker'], rolledIds: ['worker'] };
  const state = { atMs: 0, mayBeManual: false, isOffered: true, triedAtMs: null, faultLasts: true };
  return {
    ...inventory,
    revertibleChanges: [{ ...scope, ...state, id: 'C-1', entity: { kind: 'resource', id: 'settings' } }],
  };
}

const controlledBy = (control: NodeGroupControl) => (inventory: Inventory) =>
  withFields(inventory, 'nodeGroups', ['pool'], { control });
const nearSize = ({ int }: RandomChoices, size: number) => ({ to: size - 1 + int(4) });
const member = () => ({ member: 'machine-1' });
const packages = () => ({ changes: [{ package: 'openssl', from: '3.0.1', to: '3.0.2' }] });
const addresses = ['203.0.113.9'];

export const actionGenerators: Readonly<Record<ActionName, ActionGenerator>> = {
  'account.unlock': {},
  'evidence.save-host': {},
  'evidence.save-pod': {},
  'instance.decommission': {},
  'instance.drain': {},
  'instance.isolate': {},
  'instance.reconnect-network': {},
  'instance.restart': {},
  'instance.start': {},
  'instance.stop': {},
  'instance.throttle': {},
  'instance.undrain': {},
  'instance.unisolate': {},
  'instance.unthrottle': {},
  'job.enlarge': {},
  'job.kill': {},
  'job.move': {},
  'job.rescale': {},
  'job.restart': {},
  'queue.extend-retention': {},
  'queue.restore-retention': {},
  'replica.raise-throttle': {},
  'replica.restore-throttle': {},
  'job.restart-tasks': {},
  'job.restore': {},
  'job.stop': {},
  'node.cordon': {},
  'node.drain': {},
  'node.reboot': {},
  'node.uncordon': {},
  'person.page': {},
  'queue.pause-consumer': {},
  'queue.quarantine-message': {},
  'queue.resume-consumer': {},
  'replica.elect-preferred': {},
  'replica.rebalance': {},
  'storage.enlarge': {},
  'storage.reclaim': {},
  'traffic.limit-client': {},
  'traffic.shed': {},
  'workload.pause-rollout': {},
  'workload.restart': {},
  'workload.resume-rollout': {},
  'workload.rollback': {},
  'workload.set-resources': {},
  'workload.scale': { params: nearSize },
  'workload.set-autoscaler': { params: ({ int }, size) => ({ floor: 1 + int(size), ceiling: size + int(4) }) },
  'workload.keep-warm': { prepare: serverless },
  'resource.patch': {
    prepare: changed,
    params: () => patchParamsWith({ workloadIds: ['worker', 'broker'], rolledIds: ['worker'] }),
  },
  'command.run': { params: () => commandParamsWith() },
  'setting.change': { params: () => settingParamsWith() },
  'change.revert': { prepare: changed, params: () => ({ changeId: 'C-1', restore: 'before', rollouts: 1 }) },
  'node.park': { prepare: drained },
  'node.unpark': { prepare: parked },
  'node.fetch-packages': { params: packages },
  'node.patch': { params: packages },
  'node.restart-services': { facts: inRollout, params: () => ({ ifStale: 'cron.service', ifDown: null }) },
  'node-group.grow': { params: nearSize },
  'node-group.remove-node': { prepare: drained, params: member },
  'node-group.park-node': { prepare: drained, params: member },
  'node-group.unpark-node': { prepare: parked, params: member },
  'node-group.set-floor': { prepare: controlledBy({ by: 'floor', ownerFloor: 0 }), params: nearSize },
  'node-group.reserve': {
    prepare: controlledBy({ by: 'headroom', reserved: 0 }),
    params: ({ int }) => ({ nodes: int(3) }),
  },
  'replica.transfer-leader': { params: ({ pick }) => ({ from: 'broker-1', to: pick([null, 'broker-2']) }) },
  'traffic.block-address': { params: () => ({ addresses, forMs: 60_000 }) },
  'traffic.block-destination': { params: () => ({ addresses, forMs: 60_000 }) },
  'traffic.unblock-address': { params: () => ({ addresses }) },
  'account.lock': { params: () => ({ account: 'ann' }) },
};
