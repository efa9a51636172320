import type { EdgeKind, TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { EntityKind, EntityRef } from '../../model/entity.ts';
import type { Instance, Workload } from '../../model/inventory.ts';
import type { MeasuredCluster, MeasuredLevel } from '../../model/simulation/measured-cluster.ts';

/** `kind:id`, or a workload's id. */
export function ref(text: string): EntityRef {
  const [, kind = 'workload', id = text] = /^(queue|instance|replica-group):(.*)$/s.exec(text) ?? [];
  return { kind: kind as EntityKind, id };
}

export const edge = (from: string, kind: EdgeKind, to: string): TopologyEdge => ({
  kind,
  from: ref(from),
  to: ref(to),
});

export const level = (of: string, metric: string, mean: number, max = mean): MeasuredLevel => ({
  entity: ref(of),
  metric,
  mean,
  median: mean,
  max,
});

export type Service = Partial<Workload> & { readonly id: string; readonly each?: Partial<Instance> };

const instancesOf = (services: readonly Service[]) =>
  services.flatMap(({ id, desired = 1, each }) =>
    Array.from(
      { length: desired },
      (_, i): Instance => ({
        id: `${id}-${i}`,
        name: id,
        workloadId: id,
        nodeId: 'n1',
        state: 'running',
        ready: true,
        generation: '1',
        startedAtMs: 0,
        restarts: 0,
        exits: [],
        networkAttached: true,
        cpuLimitCores: null,
        memoryLimitBytes: null,
        version: null,
        labels: {},
        ...each,
      }),
    ),
  );

/** A healthy cluster of one node, `n1`. */
export function measuredCluster(
  services: readonly Service[],
  inventory: Partial<MeasuredCluster['inventory']> = {},
  more: Partial<MeasuredCluster> = {},
): MeasuredCluster {
  return {
    atMs: 0,
    isQueried: false,
    watchedMs: 600_000,
    slos: [],
    levels: [],
    runtimes: [],
    saturated: [],
    incidentIds: [],
    silentSources: [],
    nodeGroupIds: [],
    teamDomainIds: [],
    inventory: {
      clusterId: 'lab',
      sites: [],
      zones: [],
      nodes: [
        {
          id: 'n1',
          zoneId: 'a',
          state: 'ready',
          cordoned: false,
          cpuCores: 8,
          memoryBytes: 2 ** 34,
          diskBytes: null,
          labels: {},
        },
      ],
      workloads: services.map((service) => ({
        role: 'worker',
        desired: 1,
        version: null,
        previousVersion: null,
        labels: {},
        ...service,
      })),
      instances: instancesOf(services),
      replicaGroups: [],
      queues: [],
      jobs: [],
      edges: [],
      ...inventory,
    },
    ...more,
  };
}

/** Like Airflow: only one of two clients of the broker sends tasks, and an SLO counts the finished ones. */
export function schedulerStack(more: readonly MeasuredLevel[] = []): MeasuredCluster {
  const slo = { direction: 'below', target: 0.99, windowMs: 1e8 } as const;
  const ids = ['web', 'scheduler', 'exporter'];
  return measuredCluster(
    [{ id: 'worker', desired: 2 }, { id: 'db', isDataStore: true }, ...ids.map((id) => ({ id }))],
    {
      queues: [{ id: 'tasks', kind: 'task-queue', consumerPaused: false }],
      edges: [
        edge('worker', 'consumes-from', 'queue:tasks'),
        edge('worker', 'depends-on', 'db'),
        ...['web', 'scheduler'].map((id) => edge(id, 'produces-to', 'queue:tasks')),
      ],
    },
    {
      slos: [
        { ...slo, id: 'on-time', entity: ref('queue:tasks'), metric: 'queue.oldest_age', bound: 60_000 },
        { ...slo, id: 'flow', entity: ref('worker'), metric: 'orders.done', direction: 'above', bound: 0.5 },
      ],
      levels: [
        ...['queue.enqueued', 'queue.dequeued'].map((metric) => level('queue:tasks', metric, 0.2)),
        level('worker', 'work.duration', 7_000),
        level('db', 'work.active', 0.7),
        ...more,
      ],
      runtimes: [
        { workloadId: 'worker', concurrency: { count: 2, isDefault: false } },
        ...ids.map((workloadId) => ({ workloadId, restartsOnFailure: true })),
      ],
    },
  );
}
