import type { ClusterFacts } from '../../agent/guard/facts.ts';
import type { ActionSpec } from '../../model/actions.ts';
import type { Inventory } from '../../model/inventory.ts';

/* The valid form of each action, reimplemented from the specification like the invariants in `oracle.ts`. */

const shapes: Readonly<Record<string, readonly [kind: string, valid: (params: Record<string, unknown>) => boolean]>> = {
  'instance.restart': ['instance', hasGrace],
  'instance.stop': ['instance', hasGrace],
  'instance.start': ['instance', isEmpty],
  'instance.reconnect-network': ['instance', isEmpty],
  'workload.scale': ['workload', (p) => hasOnly(p, ['to']) && isCount(p.to, 10_000)],
  'workload.set-resources': [
    'workload',
    (p) => hasOnly(p, ['cpuCores', 'memoryBytes']) && Number(p.cpuCores ?? p.memoryBytes) > 0,
  ],
  'workload.rollback': ['workload', (p) => hasOnly(p, ['toVersion']) && isName(p.toVersion)],
  'workload.restart': ['workload', isEmpty],
  'workload.pause-rollout': ['workload', isEmpty],
  'workload.resume-rollout': ['workload', isEmpty],
  'workload.keep-warm': ['workload', (p) => hasOnly(p, ['to']) && isCount(p.to, 10_000)],
  'workload.set-autoscaler': [
    'workload',
    (p) => hasOnly(p, ['floor', 'ceiling']) && isCount(p.ceiling, 10_000) && isCount(p.floor, Number(p.ceiling)),
  ],
  'storage.enlarge': [
    'instance',
    (p) => hasOnly(p, ['volumeId', 'bytes']) && isName(p.volumeId) && Number(p.bytes) > 0,
  ],
  'instance.drain': ['instance', isEmpty],
  'instance.undrain': ['instance', isEmpty],
  'instance.decommission': ['instance', isEmpty],
  'replica.elect-preferred': ['replica-group', isEmpty],
  'traffic.limit-client': ['replica-group', (p) => hasOnly(p, ['clientId', 'bytesPerS']) && isName(p.clientId)],
  'job.rescale': ['job', (p) => hasOnly(p, ['parallelism']) && isCount(p.parallelism, 10_000)],
  'job.restore': ['job', isEmpty],
  'job.enlarge': ['job', (p) => hasOnly(p, ['memoryBytes']) && Number(p.memoryBytes) > 0],
  'job.move': ['job', (p) => hasOnly(p, ['queue']) && isName(p.queue)],
  'queue.extend-retention': ['queue', (p) => hasOnly(p, ['topic', 'setting', 'limit']) && isName(p.topic)],
  'queue.restore-retention': ['queue', (p) => hasOnly(p, ['topic']) && isName(p.topic)],
  'replica.raise-throttle': ['replica-group', isEmpty],
  'replica.restore-throttle': ['replica-group', isEmpty],
  'job.restart-tasks': ['job', isEmpty],
  'job.kill': ['job', isEmpty],
  'node.cordon': ['node', isEmpty],
  'node.uncordon': ['node', isEmpty],
  'node.drain': ['node', hasGrace],
  'node.reboot': ['node', hasGrace],
  'node.park': ['node', isEmpty],
  'node.fetch-packages': ['node', hasChanges],
  'node.patch': ['node', hasChanges],
  'node.restart-services': ['node', (p) => hasOnly(p, ['ifStale', 'ifDown'])],
  'node-group.grow': ['node-group', (p) => hasOnly(p, ['to']) && isCount(p.to, 10_000)],
  'node-group.set-floor': ['node-group', (p) => hasOnly(p, ['to']) && isCount(p.to, 10_000)],
  'node-group.reserve': ['node-group', (p) => hasOnly(p, ['nodes']) && isCount(p.nodes, 10_000)],
  'node-group.remove-node': ['node-group', hasMember],
  'node-group.park-node': ['node-group', hasMember],
  'node-group.unpark-node': ['node-group', hasMember],
  'resource.patch': ['resource workload', (p) => hasOnly(p, ['patch', 'restore'])],
  'command.run': ['instance', (p) => hasOnly(p, ['command'])],
  'setting.change': ['workload', (p) => hasOnly(p, ['setting', 'restore'])],
  'change.revert': [
    'resource workload',
    ({ scope = 'change-set', ...p }) =>
      scope === 'change-set' && hasOnly(p, ['changeId', 'restore', 'rollouts']) && isName(p.changeId),
  ],
  'node.unpark': ['node', isEmpty],
  'replica.transfer-leader': ['replica-group', (p) => hasOnly(p, ['from', 'to']) && isName(p.from)],
  'replica.rebalance': ['replica-group', isEmpty],
  'queue.pause-consumer': ['queue', isEmpty],
  'queue.resume-consumer': ['queue', isEmpty],
  'queue.quarantine-message': ['queue', (p) => hasOnly(p, ['messageId']) && isName(p.messageId)],
  'job.restart': ['job', isEmpty],
  'job.stop': ['job', isEmpty],
  'storage.reclaim': ['node', (p) => hasOnly(p, ['pathId']) && isName(p.pathId)],
  'traffic.shed': ['workload', (p) => hasOnly(p, ['ratio']) && Number(p.ratio) >= 0 && Number(p.ratio) <= 1],
  'evidence.save-host': ['node instance', isEmpty],
  'evidence.save-pod': ['instance', isEmpty],
  'traffic.block-address': ['node', (p) => hasOnly(p, ['addresses', 'forMs']) && Array.isArray(p.addresses)],
  'traffic.block-destination': ['node', (p) => hasOnly(p, ['addresses', 'forMs']) && Array.isArray(p.addresses)],
  'traffic.unblock-address': ['node', (p) => hasOnly(p, ['addresses']) && Array.isArray(p.addresses)],
  'instance.throttle': ['instance node', (p) => hasOnly(p, ['unit', 'cpuCores']) && Number(p.cpuCores) > 0],
  'instance.unthrottle': ['instance node', (p) => hasOnly(p, ['unit']) && isName(p.unit)],
  'instance.isolate': ['instance', isEmpty],
  'instance.unisolate': ['instance', isEmpty],
  'account.lock': ['node', (p) => hasOnly(p, ['account']) && isName(p.account)],
  'account.unlock': ['node', (p) => hasOnly(p, ['account']) && isName(p.account)],
  'person.page': ['cluster', (p) => hasOnly(p, ['severity', 'summary']) && isCount(p.severity, 4)],
};

function hasOnly(params: Record<string, unknown>, keys: readonly string[]): boolean {
  return Object.keys(params).sort().join() === [...keys].sort().join();
}

function isEmpty(params: Record<string, unknown>): boolean {
  return Object.keys(params).length === 0;
}

function hasGrace(params: Record<string, unknown>): boolean {
  return hasOnly(params, ['graceMs']) && isCount(params.graceMs, 3_600_000);
}

function hasChanges(params: Record<string, unknown>): boolean {
  return hasOnly(params, ['changes']) && Array.isArray(params.changes) && params.changes.length > 0;
}

function hasMember(params: Record<string, unknown>): boolean {
  return hasOnly(params, ['member']) && isName(params.member);
}

function isCount(value: unknown, most: number): boolean {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= most;
}

function isName(value: unknown): boolean {
  return typeof value === 'string' && value.length > 0;
}

/** Describes why an action is invalid by itself; null if it is valid. */
export function actionShapeViolation({ name, target, params }: ActionSpec, facts: ClusterFacts): string | null {
  const shape = Object.hasOwn(shapes, name) ? shapes[name] : undefined;
  if (shape === undefined) return `I8 ${name} is not an action`;
  const [kinds, valid] = shape;
  if (!kinds.split(' ').includes(target.kind)) return `I8 ${name} on a ${target.kind}`;
  if (
    typeof params !== 'object' ||
    params === null ||
    Array.isArray(params) ||
    !valid(params as Record<string, unknown>)
  ) {
    return `I8 ${name} with ${JSON.stringify(params)}`;
  }
  if (!facts.canBeDone({ name, target, params } as ActionSpec)) return `I8 nobody can do ${name}`;
  return exists(target.kind, target.id, facts.inventory) ? null : `I8 ${JSON.stringify(target.id)} does not exist`;
}

function exists(kind: string, id: string, inventory: Inventory): boolean {
  const ids: Readonly<Record<string, readonly string[]>> = {
    cluster: [inventory.clusterId],
    node: inventory.nodes.map((one) => one.id),
    instance: inventory.instances.map((one) => one.id),
    workload: inventory.workloads.map((one) => one.id),
    'replica-group': inventory.replicaGroups.map((one) => one.id),
    'node-group': (inventory.nodeGroups ?? []).map((one) => one.id),
    resource: [...(inventory.revertibleChanges ?? []), ...(inventory.recordedChanges ?? [])].map(
      (one) => one.entity.id,
    ),
    queue: inventory.queues.map((one) => one.id),
    job: inventory.jobs.map((one) => one.id),
  };
  return (ids[kind] ?? []).includes(id);
}
