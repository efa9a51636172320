import type { EdgeKind, TopologyEdge } from '../../model/cluster/topology-edge.ts';
import { type EntityKind, type EntityRef, entityKey } from '../../model/entity.ts';
import { type Instance, isInstanceReady, type Workload } from '../../model/inventory.ts';
import type { MeasuredCluster, MeasuredLevel, WorkloadRuntime } from '../../model/simulation/measured-cluster.ts';
import { rounded, writtenId } from './notation.ts';

/** A value that was not measured: a key of one entry of a list in `cluster`. */
export interface Assumption {
  readonly list: 'nodes' | 'workloads' | 'queues' | 'slos';
  readonly id: string;
  readonly key: string;
  readonly why: string;
}

/** The most instances that a scenario's workload may have. */
const replicasMax = 1_000;

/** Looks up the measurements, and collects what the scenario has to say about its own accuracy. */
export class Survey {
  readonly cluster: MeasuredCluster;
  readonly workloads: ReadonlyMap<string, Workload>;
  readonly runtimes: ReadonlyMap<string, WorkloadRuntime>;
  readonly assumed: Assumption[] = [];
  readonly unmodelled: { target: string; why: string; readonly of?: string }[] = [];
  readonly measured: { target: string; metric: string; value: number }[] = [];
  readonly #levels: ReadonlyMap<string, MeasuredLevel>;
  readonly #instances: ReadonlyMap<string, readonly Instance[]>;
  readonly #edges: ReadonlyMap<string, readonly TopologyEdge[]>;

  constructor(cluster: MeasuredCluster) {
    const { workloads, instances, edges } = cluster.inventory;
    this.cluster = cluster;
    this.workloads = new Map(workloads.map((workload) => [workload.id, workload]));
    this.runtimes = new Map(cluster.runtimes.map((runtime) => [runtime.workloadId, runtime]));
    const plausible = cluster.levels.filter(({ mean, max }) => mean >= 0 && Math.max(mean, max) < 1e14);
    this.#levels = new Map(plausible.map((level) => [`${entityKey(level.entity)} ${level.metric}`, level]));
    const readyFirst = instances.toSorted((a, b) => Number(isInstanceReady(b)) - Number(isInstanceReady(a)));
    this.#instances = Map.groupBy(readyFirst, ({ workloadId }) => workloadId);
    this.#edges = Map.groupBy(edges, ({ from }) => entityKey(from));
  }

  level(kind: EntityKind, id: string, metric: string): MeasuredLevel | undefined {
    return this.#levels.get(`${kind}/${id} ${metric}`);
  }

  /** The means of those instances of a workload that report the metric. */
  instanceMeans(workloadId: string, metric: string): number[] {
    return this.instancesOf(workloadId).flatMap(({ id }) => this.level('instance', id, metric)?.mean ?? []);
  }

  /** Without those beyond the desired count, and those that wait for a node. */
  instancesOf(workloadId: string): Instance[] {
    const placed = (this.#instances.get(workloadId) ?? []).filter(({ state, nodeId }) => nodeId || state !== 'pending');
    return placed.slice(0, Math.min(replicasMax, this.workloads.get(workloadId)?.desired ?? 0));
  }

  /** A service that is known only by its metrics lists no instances, and counts as one. */
  replicasOf(id: string): number {
    if (this.#instances.has(id)) return this.instancesOf(id).length;
    return this.workloads.get(id)?.desired || this.level('workload', id, 'call.rate')?.mean ? 1 : 0;
  }

  edgesFrom(kind: EntityKind, id: string, ...kinds: EdgeKind[]): TopologyEdge[] {
    return (this.#edges.get(`${kind}/${id}`) ?? []).filter((edge) => kinds.includes(edge.kind));
  }

  assume(list: Assumption['list'], id: string, key: string, why: string): void {
    this.assumed.push({ list, id: list === 'slos' ? id : writtenId(id), key, why });
  }

  leaveOut(kind: EntityKind | 'slo' | 'namespace', id: string, why: string, of?: EntityRef): void {
    this.unmodelled.push({
      target: `${kind}/${writtenId(id)}`,
      why,
      ...(of && { of: `${of.kind}/${writtenId(of.id)}` }),
    });
  }

  /** Notes a measurement that a run without faults should reproduce. */
  expect({ kind, id }: EntityRef, metric: string, value = this.level(kind, id, metric)?.mean): void {
    if (value !== undefined) this.measured.push({ target: `${kind}/${writtenId(id)}`, metric, value: rounded(value) });
  }
}
