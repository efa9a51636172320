import type { ClusterNode, Inventory, Queue } from '../../model/inventory.ts';
import type { ClusterSnapshot, EngineTiming } from '../../model/simulation/cluster-snapshot.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { median } from '../../model/statistics.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { estimateInstanceCapacity, type InstanceCapacity, isStuckConsumer, msWithoutProgress } from './capacity.ts';
import { callPathOf, membersOf } from './dependencies.ts';
import { observedFailoverDurations } from './failover.ts';
import type {
  FlowModel,
  TwinInstance,
  TwinNode,
  TwinQueue,
  TwinQueueSlo,
  TwinReplicaGroup,
  WorkerPool,
} from './flow-model.ts';
import { buildFlowQueue, replicaGroupIdsOfQueue } from './flow-queue.ts';
import { TwinMetricHistory } from './history.ts';
import { estimateByteGrowth, estimateInstanceMemory } from './memory.ts';
import { withPacketLoss } from './packet-loss.ts';
import { isRequestSlo } from './request-slos.ts';
import { consumerRetriesOf, queueRedeliversFailures } from './retries.ts';
import { modelDownstreamServices } from './services.ts';
import { hasJustGoneDown } from './unseen-outages.ts';
import { measureWorkerPool } from './worker-pool.ts';

/** Failed health checks are ignored for this long after an instance starts. */
const youngMs = 30_000;
const plainShape: EngineTiming = { startMs: [2_000, 10_000], restartsAfterMs: null };

export type TwinCalibrationResult =
  { readonly ok: true; readonly model: FlowModel } | { readonly ok: false; readonly why: Statement };

/**
 * Builds the twin's model of queues and consumers from a snapshot. Metrics are used up to time step `asOf`, but the
 * inventory is always the current one.
 */
export function calibrateFlowModel(snapshot: ClusterSnapshot, asOf = snapshot.steps): TwinCalibrationResult {
  const history = new TwinMetricHistory(snapshot, asOf);
  const { inventory } = snapshot;
  const measured = instancesOf(snapshot, history);
  const indexOf = new Map(measured.map(({ id }, index) => [id, index]));
  const groups = inventory.replicaGroups.map(
    (group): TwinReplicaGroup => ({
      id: group.id,
      members: group.members.flatMap((member) => indexOf.get(member.instanceId) ?? []),
      leader: indexOf.get(group.leaderId ?? '') ?? -1,
      quorum: group.quorum,
      failoversMs: queuesOn(group.id, inventory).flatMap((id) => observedFailoverDurations(id, history)),
    }),
  );
  const pools = inventory.queues.map(({ id, kind, partitions }, q) => {
    const workers = measured.filter(({ consumes }) => consumes === q);
    const isUnmeasured =
      !partitions && workers.length > 0 && workers.every(({ healthyPerStep }) => healthyPerStep === 0);
    return kind === 'task-queue' || isUnmeasured ? measureWorkerPool(snapshot, history, id, workers) : undefined;
  });
  const unseenOutagesOf = (workloadId: string) =>
    callPathOf(inventory, workloadId)
      .slice(1)
      .filter((id) => hasJustGoneDown(snapshot, history, id));
  const instances = withPacketLoss(measured, groups, inventory, history).map((instance) =>
    asPoolMember(instance, pools[instance.consumes], measured, unseenOutagesOf),
  );
  const services = modelDownstreamServices(inventory, instances, history);
  const queues: TwinQueue[] = [];
  for (const [q, { id }] of inventory.queues.entries()) {
    const pool = pools[q];
    const queue = pool === null ? null : buildFlowQueue(id, inventory, history, instances, groups, pool);
    if (queue === null) return { ok: false, why: statement('load-unknown', { queue: id }) };
    queues.push(queue);
  }
  const slos = snapshot.slos.flatMap((slo) => sloOf(slo, queues, instances));
  if (slos.length === 0 && (queues.length > 0 || !snapshot.slos.some(isRequestSlo)))
    return { ok: false, why: statement('no-slo-of-queue') };
  const nodes = inventory.nodes.map((node) => nodeOf(node, history));
  return {
    ok: true,
    model: {
      stepMs: snapshot.stepMs,
      inventory,
      instances,
      queues,
      groups,
      services,
      nodes,
      slos,
      autoscalers: [],
      requests: [],
      assumptions: [],
    },
  };
}

function asPoolMember(
  worker: TwinInstance,
  pool: WorkerPool | null | undefined,
  all: readonly TwinInstance[],
  unseenOutagesOf: (workloadId: string) => readonly string[],
): TwinInstance {
  if (!pool) return worker;
  return {
    ...worker,
    isPooled: true,
    holdsMessages: false,
    // The measured speed already shows what a dependency that is down does to it.
    needs: worker.needs.filter((servers) => servers.some((i) => all[i]!.works)),
    mayNeed: unseenOutagesOf(worker.workloadId).map((id) => membersOf(all, id)),
    retriedShare: 0,
    perStep: pool.doneEach,
    healthyPerStep: pool.healthyEach,
  };
}

function sloOf(slo: Slo, queues: readonly TwinQueue[], instances: readonly TwinInstance[]): TwinQueueSlo[] {
  const queue =
    slo.entity.kind === 'workload'
      ? (instances.find(({ workloadId }) => workloadId === slo.entity.id)?.consumes ?? -1)
      : queues.findIndex(({ id }) => slo.entity.kind === 'queue' && slo.entity.id === id);
  if (queue === -1 || slo.direction !== 'below') return [];
  if (slo.metric === 'queue.oldest_age') return [{ slo, queue, of: 'age' }];
  return slo.metric === 'queue.depth' ? [{ slo, queue, of: 'depth' }] : [];
}

function instancesOf({ inventory, shapes, atMs: nowMs }: ClusterSnapshot, history: TwinMetricHistory): TwinInstance[] {
  const workloads = new Map(inventory.workloads.map((workload) => [workload.id, workload]));
  const readyNodes = new Set(inventory.nodes.filter(({ state }) => state === 'ready').map(({ id }) => id));
  const nodeIndex = new Map(inventory.nodes.map(({ id }, index) => [id, index]));
  const reads = queueByWorkload(inventory);
  const needs = neededBy(inventory);
  const own = netCapacities(inventory, reads, history);
  const memory = estimateInstanceMemory(inventory, history);
  const healthy = new Map(inventory.workloads.map(({ id }) => [id, healthyCapacity(id, inventory, own)]));
  return inventory.instances.map((instance): TwinInstance => {
    const role = workloads.get(instance.workloadId)?.role ?? 'worker';
    const consumes = reads.get(instance.workloadId) ?? -1;
    const ofPeers = healthy.get(instance.workloadId) ?? 0;
    const runs =
      instance.state === 'running' &&
      instance.networkAttached &&
      (readyNodes.size === 0 || readyNodes.has(instance.nodeId ?? ''));
    const young = instance.startedAtMs !== null && nowMs - instance.startedAtMs < youngMs;
    const unresponsive = instance.ready === false && !young;
    const stuck =
      runs &&
      consumes !== -1 &&
      (unresponsive ||
        (offersWork(inventory.queues[consumes]!, history) && isStuckConsumer(instance, inventory, history)));
    const works = runs && !stuck && !unresponsive;
    const { perStep, sinceMs, retriedShare } = own.get(instance.id)!;
    return {
      id: instance.id,
      workloadId: instance.workloadId,
      nodeId: instance.nodeId ?? '',
      node: nodeIndex.get(instance.nodeId ?? '') ?? -1,
      role,
      state: instance.state,
      shape: shapes?.get(instance.workloadId) ?? plainShape,
      consumes,
      works,
      holdsMessages: stuck || instance.state === 'paused',
      silentMs: works ? 0 : msWithoutProgress(instance, history),
      needs: needs.get(instance.workloadId) ?? [],
      perStep: Number.isNaN(perStep) ? ofPeers : perStep,
      slowForMs: sinceMs,
      retriedShare,
      healthyPerStep: Math.max(ofPeers, Number.isNaN(perStep) ? 0 : perStep),
      limitBytes: instance.memoryLimitBytes ?? Number.POSITIVE_INFINITY,
      ...memory.get(instance.id)!,
    };
  });
}

/** While no task waits, a worker that finishes nothing may just have had none. */
function offersWork({ id, kind }: Queue, history: TwinMetricHistory): boolean {
  return kind !== 'task-queue' || history.latest({ kind: 'queue', id }, 'queue.depth') > 0;
}

/** Each instance's net throughput capacity: its attempts minus those that fail and are redelivered. */
function netCapacities(
  { instances, queues }: Inventory,
  reads: ReadonlyMap<string, number>,
  history: TwinMetricHistory,
) {
  const consumers = Map.groupBy(instances, ({ workloadId }) => reads.get(workloadId));
  const retrying = queues.map(({ id }, q) => queueRedeliversFailures(id, consumers.get(q) ?? [], history));
  return new Map(
    instances.map((instance) => {
      const { perStep, sinceMs } = estimateInstanceCapacity(instance, history);
      const retries = retrying[reads.get(instance.workloadId) ?? -1] ? consumerRetriesOf(instance, history) : null;
      const retriedShare = retries?.share ?? 0;
      const changedMs = retries?.sinceMs || sinceMs;
      return [instance.id, { perStep: perStep * (1 - retriedShare), sinceMs: changedMs, retriedShare }];
    }),
  );
}

function queuesOn(groupId: string, inventory: Inventory): string[] {
  return inventory.queues.filter(({ id }) => replicaGroupIdsOfQueue(id, inventory).has(groupId)).map(({ id }) => id);
}

/** For each workload, the services that it calls, each as a list of instance indexes. */
function neededBy({ edges, instances }: Inventory): ReadonlyMap<string, readonly (readonly number[])[]> {
  const calls = edges.filter(
    ({ kind, from, to }) => kind === 'depends-on' && from.kind === 'workload' && to.kind === 'workload',
  );
  return new Map(
    [...Map.groupBy(calls, ({ from }) => from.id)].map(([id, own]) => [
      id,
      own.map(({ to }) => membersOf(instances, to.id)),
    ]),
  );
}

/** The median capacity of a workload's instances. */
function healthyCapacity(workloadId: string, inventory: Inventory, own: ReadonlyMap<string, InstanceCapacity>): number {
  const known = inventory.instances
    .filter((peer) => peer.workloadId === workloadId)
    .map(({ id }) => own.get(id)!.perStep)
    .filter((perStep) => !Number.isNaN(perStep));
  return known.length === 0 ? 0 : median(known);
}

/** A node's free disk space and fill rate; free space is infinite if it is not measured. */
function nodeOf({ id, diskBytes }: ClusterNode, history: TwinMetricHistory): TwinNode {
  const values = history.values({ kind: 'node', id }, 'disk.usage');
  const points = [...values.entries()].filter(([, value]) => !Number.isNaN(value));
  const used = points.at(-1)?.[1];
  if (diskBytes === null || used === undefined)
    return { id, freeBytes: Number.POSITIVE_INFINITY, grownBytes: 0, growthPerStep: 0, growthSdPerStep: 0 };
  const grownBytes = Math.max(0, used - points[0]![1]);
  return { id, freeBytes: diskBytes - used, grownBytes, ...estimateByteGrowth(points, diskBytes, values.length) };
}

/** The queue that each workload consumes, from topology edges. Without edges, workers consume the only queue. */
function queueByWorkload({ edges, queues, workloads }: Inventory): ReadonlyMap<string, number> {
  const declared = edges.filter((edge) => edge.kind === 'consumes-from' && edge.from.kind === 'workload');
  const byEdge = declared.map((edge): [string, number] => [
    edge.from.id,
    queues.findIndex(({ id }) => id === edge.to.id),
  ]);
  if (byEdge.length > 0 || queues.length !== 1) return new Map(byEdge);
  return new Map(workloads.filter(({ role }) => role === 'worker').map(({ id }) => [id, 0]));
}
