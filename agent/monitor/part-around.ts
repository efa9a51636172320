import { edgesFrom, edgesTo } from '../../model/cluster/topology-edge.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { replicaGroupsNeededBy } from './dependencies.ts';
import {
  consumersOf,
  producersOf,
  queuesReadBy,
  queuesWrittenBy,
  replicaGroupsOfQueue,
  replicasOf,
  type Topology,
} from './topology.ts';

const refsOf = (kind: EntityRef['kind'], items: readonly { readonly id: string }[]): EntityRef[] =>
  items.map(({ id }) => ({ kind, id }));

const ownersOf = ({ instances }: Topology, instanceIds: readonly string[]): EntityRef[] =>
  instanceIds.flatMap((id) => instances.get(id) ?? []).map(({ workloadId }) => ({ kind: 'workload', id: workloadId }));

/** What a change to an entity can disturb directly. Both ends of a queue feel what happens at the other. */
function disturbedBy(topology: Topology, entity: EntityRef): EntityRef[] {
  const { kind, id } = entity;
  const users = edgesTo(topology.inventory.edges, entity).flatMap(({ from }) => (from.kind === 'instance' ? [] : from));
  if (kind === 'instance') return ownersOf(topology, [id]);
  if (kind === 'node') return refsOf('instance', topology.instancesOfNode.get(id) ?? []);
  if (kind === 'queue') return refsOf('workload', [...consumersOf(topology, id), ...producersOf(topology, id)]);
  if (kind === 'job') return refsOf('workload', [{ id: topology.jobs.get(id)?.workloadId ?? '' }]);
  if (kind === 'replica-group') {
    const isStored = (queue: { id: string }) => replicaGroupsOfQueue(topology, queue.id).some((one) => one.id === id);
    return [...users, ...refsOf('queue', topology.inventory.queues.filter(isStored))];
  }
  const groups = replicasOf(topology, [entity]).flatMap((one) => topology.groupsOfInstance.get(one.id) ?? []);
  const queues = [...queuesReadBy(topology, id), ...queuesWrittenBy(topology, id)];
  return [...users, ...refsOf('queue', queues), ...refsOf('replica-group', groups)];
}

/** The workloads and replica groups without which an entity cannot work, and those that share a data engine with it. */
function neededBy(topology: Topology, entity: EntityRef): EntityRef[] {
  const { edges, layouts = [] } = topology.inventory;
  const { kind, id } = entity;
  const called = edgesFrom(edges, entity).flatMap(({ to }) => (to.kind === 'workload' ? to : []));
  const isOfLayout = ({ of, members }: (typeof layouts)[number]) =>
    entityKey(of) === entityKey(entity) ||
    ownersOf(topology, members).some((owner) => entityKey(owner) === entityKey(entity));
  const members = [
    ...(kind === 'replica-group' ? (topology.groups.get(id)?.members ?? []).map(({ instanceId }) => instanceId) : []),
    ...layouts.filter(isOfLayout).flatMap((layout) => layout.members),
  ];
  const groups = kind === 'workload' ? replicaGroupsNeededBy(topology, id) : [];
  return [...called, ...ownersOf(topology, members), ...refsOf('replica-group', groups)];
}

function withAll(seeds: Iterable<EntityRef>, nextOf: (entity: EntityRef) => readonly EntityRef[]) {
  const reached = new Map<EntityKey, EntityRef>([...seeds].map((one) => [entityKey(one), one]));
  for (const entity of reached.values()) for (const next of nextOf(entity)) reached.getOrInsert(entityKey(next), next);
  return [...reached.values()];
}

/** All that depends on some entities, directly or not, and all that this needs. The other users of a dependency are left out. */
export function entitiesAround(topology: Topology, entities: readonly EntityRef[]): EntityRef[] {
  const disturbed = withAll(entities, (one) => disturbedBy(topology, one));
  return withAll(disturbed, (one) => neededBy(topology, one));
}

const localKinds: readonly EntityRef['kind'][] = ['instance', 'workload', 'node', 'queue', 'job', 'replica-group'];

/**
 * The part of a cluster in which a change to some entities can show. Its cost follows the size of the part.
 * @returns the whole inventory if an entity is wider than a node
 */
export function partAround(topology: Topology, entities: readonly EntityRef[]): Inventory {
  const { inventory } = topology;
  if (!entities.every(({ kind }) => localKinds.includes(kind))) return inventory;
  const all = entitiesAround(topology, entities);
  const listed = <Item>(kind: EntityRef['kind'], byId: ReadonlyMap<string, Item>): Item[] =>
    all
      .flatMap((one) => (one.kind === kind ? one.id : []))
      .sort()
      .flatMap((id) => byId.get(id) ?? []);
  const workloads = listed('workload', topology.workloads);
  const instances = replicasOf(topology, workloads);
  // What leaves a node may go to any other.
  const nodes = entities.some(({ kind }) => kind === 'node')
    ? inventory.nodes
    : [...new Set(instances.flatMap(({ nodeId }) => topology.nodes.get(nodeId ?? '') ?? []))];
  const inside = new Map(
    [...all, ...refsOf('instance', instances), ...refsOf('node', nodes)].map((one) => [entityKey(one), one]),
  );
  const { aliases: _, ...rest } = inventory;
  return {
    ...rest,
    nodes,
    workloads,
    instances,
    queues: listed('queue', topology.queues),
    jobs: listed('job', topology.jobs),
    replicaGroups: listed('replica-group', topology.groups),
    edges: [...inside.values()]
      .flatMap((one) => edgesFrom(inventory.edges, one))
      .filter(({ to }) => inside.has(entityKey(to))),
  };
}
