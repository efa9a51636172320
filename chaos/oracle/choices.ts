import type { ActionSpec } from '../../model/actions.ts';
import type { EntityKind, EntityRef } from '../../model/entity.ts';
import type { SimInstance, SimNode, SimWorkload } from '../../sim/cluster/instance.ts';
import { isAlive, isHealthy, isWorking } from '../../sim/cluster/instances.ts';
import type { ClusterState, SimGroup, SimJob, SimQueue } from '../../sim/cluster/state.ts';
import { spots } from '../../sim/faults/pressing.ts';
import type { World } from '../../sim/world.ts';

/*
 * What could be done now: every action of the catalogue on whatever stands near a fault, but for those that would change
 * nothing there, and `job.stop`.
 */

/** Time that a process gets to stop politely, ms; one that hangs would only let it pass. */
const politeMs = 10_000;
/** Until a new instance is ready: 5 s for its start, 5 s for its first health check, and one to spare. */
const readyAfterMs = 11_000;
/** Shares of the load that may be turned away. */
const shedRatios = [0, 0.1, 0.33, 0.5];

/** Acts that belong together, each that long after the first. */
export type Choice = readonly { readonly afterMs: number; readonly spec: ActionSpec }[];

/** Each choice is one act, with what must come before it, or the same act on everything that it fits. */
export function choicesIn(world: World): readonly Choice[] {
  const { state } = world;
  const near = nearFaults(world);
  const single = [
    ...near.instances.flatMap((instance) => forInstance(state, instance)),
    ...near.nodes.flatMap((node) => forNode(state, node)),
    ...near.workloads.flatMap(forWorkload),
    ...near.groups.flatMap(forGroup),
    ...near.queues.flatMap(forQueue),
    ...near.jobs.flatMap(forJob),
  ];
  const together = [...Map.groupBy(single, ({ name }) => name).values()].filter(
    (specs) => specs.length > 1 && new Set(specs.map(({ target }) => target.id)).size === specs.length,
  );
  return [...single.map((spec) => [spec]), ...together].map((specs) => prepared(state, specs));
}

/** What must come first: another instance where the only one would go, and no way from one node that is emptied to the next. */
function prepared(state: ClusterState, specs: readonly ActionSpec[]): Choice {
  const emptied = specs.filter(({ name }) => name === 'node.drain' || name === 'node.reboot');
  const taken = emptied.flatMap(({ target }) => [...state.nodes.get(target.id)!.tenants]);
  const alone = new Set(taken.map(({ workload }) => workload).filter((one) => isScalable(one) && one.desired === 1));
  const first = [
    ...(emptied.length > 1 ? emptied : []).map(({ target }) => ({ name: 'node.cordon', target, params: {} }) as const),
    ...[...alone].map((workload) => scaleTo(workload, 2)),
  ];
  return [
    ...first.map((spec, i) => ({ afterMs: i * 1_000, spec })),
    ...specs.map((spec) => ({ afterMs: first.length * 1_000 + (alone.size === 0 ? 0 : readyAfterMs), spec })),
  ];
}

/** What stands near the faults that have begun, and whatever is not healthy. */
function nearFaults({ state, truth }: World) {
  const targets = truth.faults.filter(({ liveAtMs }) => liveAtMs !== null).map(({ fault }) => fault.target);
  const isNamed = (kind: EntityKind, id: string) => targets.some((target) => target.kind === kind && target.id === id);
  const places = new Set(targets.flatMap((target) => spots(state, target)).map(({ id }) => id));
  const members = [...state.groups.values()]
    .filter(({ id }) => isNamed('replica-group', id))
    .flatMap((one) => one.members);
  const instances = [...state.instances.values()].filter(
    (one) =>
      places.has(one.nodeId) ||
      places.has(one.id) ||
      places.has(one.workloadId) ||
      members.some(({ instance }) => instance === one) ||
      !isHealthy(state, one),
  );
  const workloads = new Set(instances.map(({ workload }) => workload));
  for (const { id, spec } of state.jobs.values())
    if (isNamed('job', id)) workloads.add(state.workloads.get(spec.workload)!);
  const queues = [...state.queues.values()].filter(
    ({ id, consumedBy, producedBy }) =>
      isNamed('queue', id) || [...consumedBy, ...producedBy].some((one) => workloads.has(one)),
  );
  for (const { consumedBy, producedBy } of queues) for (const one of [...consumedBy, ...producedBy]) workloads.add(one);
  const hosts = new Set(instances.map(({ nodeId }) => nodeId));
  return {
    instances,
    nodes: [...state.nodes.values()].filter(({ id }) => places.has(id) || hosts.has(id)),
    workloads: [...workloads],
    groups: [...state.groups.values()].filter(
      (group) =>
        queues.some((queue) => queue.group === group) ||
        group.members.some(({ instance }) => instances.includes(instance)),
    ),
    queues,
    jobs: [...state.jobs.values()].filter(({ spec }) => workloads.has(state.workloads.get(spec.workload)!)),
  };
}

const ref = <Kind extends EntityKind>(kind: Kind, { id }: { readonly id: string }): EntityRef => ({ kind, id });

function forInstance(state: ClusterState, instance: SimInstance): ActionSpec[] {
  const target = ref('instance', instance);
  const graceMs = isWorking(state, instance) ? politeMs : 0;
  if (!isAlive(instance)) return [{ name: 'instance.start', target, params: {} }];
  return [
    { name: 'instance.restart', target, params: { graceMs } },
    { name: 'instance.stop', target, params: { graceMs } },
    ...(instance.networkAttached ? [] : [{ name: 'instance.reconnect-network', target, params: {} } as const]),
  ];
}

function forNode(state: ClusterState, node: SimNode): ActionSpec[] {
  const target = ref('node', node);
  const graceMs = [...node.tenants].every((tenant) => isWorking(state, tenant)) ? politeMs : 0;
  return [
    ...(node.tenants.size === 0 ? [] : [{ name: 'node.drain', target, params: { graceMs } } as const]),
    { name: node.cordoned ? 'node.uncordon' : 'node.cordon', target, params: {} },
    { name: 'node.reboot', target, params: { graceMs } },
    { name: 'storage.reclaim', target, params: { pathId: 'scratch' } },
    { name: node.parked ? 'node.unpark' : 'node.park', target, params: {} },
  ];
}

/** Instances that any other can stand in for. */
function isScalable({ spec: { role } }: SimWorkload): boolean {
  return role === 'worker' || role === 'gateway';
}

function scaleTo(workload: SimWorkload, to: number): ActionSpec {
  return { name: 'workload.scale', target: ref('workload', workload), params: { to } };
}

function forWorkload(workload: SimWorkload): ActionSpec[] {
  const target = ref('workload', workload);
  const { spec, desired, previousVersion, shedRatio, cpuLimitCores, memoryLimitBytes } = workload;
  const counts = isScalable(workload) ? [spec.replicas, desired, desired + 1, desired + 2, desired * 2] : [desired];
  const limits = [
    { cpuCores: 2 * cpuLimitCores, memoryBytes: null },
    { cpuCores: null, memoryBytes: 2 * memoryLimitBytes },
  ];
  const ratios = spec.produces === null ? [] : shedRatios.filter((ratio) => ratio !== shedRatio);
  return [
    ...[...new Set(counts)].map((to) => scaleTo(workload, to)),
    ...limits.map((params) => ({ name: 'workload.set-resources', target, params }) as const),
    ...(previousVersion === null ? [] : [previousVersion]).map(
      (toVersion) => ({ name: 'workload.rollback', target, params: { toVersion } }) as const,
    ),
    ...ratios.map((ratio) => ({ name: 'traffic.shed', target, params: { ratio } }) as const),
  ];
}

function forGroup(group: SimGroup): ActionSpec[] {
  const target = ref('replica-group', group);
  const { leaderId: from, members } = group;
  const others = from === null ? [] : members.filter(({ instanceId }) => instanceId !== from);
  return [
    ...others.map(
      ({ instanceId: to }) => ({ name: 'replica.transfer-leader', target, params: { from: from!, to } }) as const,
    ),
    { name: 'replica.rebalance', target, params: {} },
  ];
}

function forQueue(queue: SimQueue): ActionSpec[] {
  const target = ref('queue', queue);
  return [
    ...[...queue.partitions.poison.values()].map(
      (messageId) => ({ name: 'queue.quarantine-message', target, params: { messageId } }) as const,
    ),
    { name: queue.consumerPaused ? 'queue.resume-consumer' : 'queue.pause-consumer', target, params: {} },
  ];
}

/** To stop a job is to leave its work undone, whatever a queue gains by it. */
function forJob(job: SimJob): ActionSpec[] {
  return [{ name: 'job.restart', target: ref('job', job), params: {} }];
}

/** Instances that an act moves, restarts or adds: of two that help as much, the smaller is the better. */
export function effortOf(state: ClusterState, { name, target, params }: ActionSpec): number {
  const members = state.workloads.get(target.id);
  switch (name) {
    case 'workload.scale':
      return Math.abs(params.to - (members?.desired ?? 0));
    case 'workload.rollback':
    case 'workload.set-resources':
      return members?.instances.length ?? 0;
    case 'node.drain':
    case 'node.reboot':
      return state.nodes.get(target.id)?.tenants.size ?? 0;
    default:
      return 1;
  }
}
