import type { TopologyEdge } from '../../../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Workload } from '../../../model/inventory.ts';
import { isMetricsRelay } from '../../monitor/counter-subjects.ts';
import { consumersOf, queuesReadBy, type Topology } from '../../monitor/topology.ts';

export const workloadRef = (id: string): EntityRef => ({ kind: 'workload', id });

export const namespaceOf = (workloadId: string): string => workloadId.slice(0, workloadId.lastIndexOf('/') + 1);

const graphOf = memoizeWeak((edges: readonly TopologyEdge[]) => {
  const needs = edges.filter(
    ({ kind, to, exportsMetrics }) =>
      !exportsMetrics && (kind === 'depends-on' || kind === 'connects-to') && to.kind === 'workload',
  );
  const brokers = Map.groupBy(
    needs.filter(({ from }) => from.kind === 'queue'),
    ({ from }) => from.id,
  );
  const viaQueues = edges.flatMap(({ from, to }) =>
    to.kind === 'queue' ? (brokers.get(to.id) ?? []).map((broker) => ({ from, to: broker.to })) : [],
  );
  const calls = [...needs, ...viaQueues].filter(({ from, to }) => from.kind === 'workload' && from.id !== to.id);
  const exported = Map.groupBy(
    edges.filter(({ exportsMetrics }) => exportsMetrics),
    ({ from }) => from.id,
  );
  return {
    exported,
    outgoing: Map.groupBy(calls, ({ from }) => from.id),
    incoming: Map.groupBy(calls, ({ to }) => to.id),
  };
});

/** The workloads that a workload waits for, the brokers of its queues included. */
export function calleesOf({ inventory }: Topology, workloadId: string): string[] {
  return [
    ...new Set(
      graphOf(inventory.edges)
        .outgoing.get(workloadId)
        ?.map(({ to }) => to.id),
    ),
  ];
}

export function callersOf({ inventory }: Topology, workloadId: string): string[] {
  return [
    ...new Set(
      graphOf(inventory.edges)
        .incoming.get(workloadId)
        ?.map(({ from }) => from.id),
    ),
  ];
}

/** An exporter's errors are symptoms of these workloads, though no work waits for them through it. */
export const exportedBy = ({ inventory }: Topology, workloadId: string): string[] =>
  graphOf(inventory.edges)
    .exported.get(workloadId)
    ?.map(({ to }) => to.id) ?? [];

/** The workloads whose metrics a relay passes on: its callers, or if none is known, all its neighbours. */
export function sendersOf(topology: Topology, workloadId: string): string[] {
  if (!isMetricsRelay(workloadId)) return [];
  const callers = callersOf(topology, workloadId);
  if (callers.length > 0) return callers;
  return [...topology.workloads.keys()].filter(
    (id) => !isMetricsRelay(id) && namespaceOf(id) === namespaceOf(workloadId),
  );
}

/** These workloads and all that they wait for, directly or not. */
export function withAllCallees(topology: Topology, workloadIds: readonly string[]): Set<string> {
  const reached = new Set(workloadIds);
  for (const id of reached) for (const callee of calleesOf(topology, id)) reached.add(callee);
  return reached;
}

/** These workloads and all that wait for them, directly or not. */
export function withAllCallers(topology: Topology, workloadIds: readonly string[]): Set<string> {
  const reached = new Set(workloadIds);
  for (const id of reached) for (const caller of callersOf(topology, id)) reached.add(caller);
  return reached;
}

const volumeKeysOf = ({ id, dataVolumes = [] }: Workload): string[] =>
  dataVolumes.map((volume) => namespaceOf(id) + volume);

const mountsOf = memoizeWeak((workloads: readonly Workload[]) =>
  Map.groupBy(
    workloads.flatMap((workload) => volumeKeysOf(workload).map((key) => ({ key, id: workload.id }))),
    ({ key }) => key,
  ),
);

/** The workloads that write to one of its volumes, and so may hold its files or locks. */
export function volumeSharersOf({ workloads, inventory }: Topology, workloadId: string): string[] {
  const workload = workloads.get(workloadId);
  const mounts = (workload ? volumeKeysOf(workload) : []).flatMap(
    (key) => mountsOf(inventory.workloads).get(key) ?? [],
  );
  return [...new Set(mounts.map(({ id }) => id))].filter((id) => id !== workloadId);
}

/** These workloads and all that calls in either direction, or shared volumes, connect them with. */
export function withAllConnected(topology: Topology, workloadIds: Iterable<string>): Set<string> {
  const reached = new Set(workloadIds);
  for (const id of reached)
    for (const next of [...calleesOf(topology, id), ...callersOf(topology, id), ...volumeSharersOf(topology, id)])
      reached.add(next);
  return reached;
}

export function isTaskQueue({ queues }: Topology, { kind, id }: EntityRef): boolean {
  return kind === 'queue' && queues.get(id)?.kind === 'task-queue';
}

export function taskQueuesOf(topology: Topology, workloadId: string): EntityRef[] {
  return queuesReadBy(topology, workloadId).flatMap(({ kind, id }) =>
    kind === 'task-queue' ? { kind: 'queue', id } : [],
  );
}

/** The workloads that answer for an entity: itself, its owner, or a task queue's consumers. */
export function servicesBehind(topology: Topology, entity: EntityRef): string[] {
  if (entity.kind === 'workload') return [entity.id];
  if (isTaskQueue(topology, entity)) return consumersOf(topology, entity.id).map(({ id }) => id);
  const instance = entity.kind === 'instance' ? topology.instances.get(entity.id) : undefined;
  return instance === undefined ? [] : [instance.workloadId];
}
