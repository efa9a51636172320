import { t } from '../../model/messages/language.ts';
import { createSimCluster } from '../cluster/cluster.ts';
import type { ClusterSpec, QueueSpec, WorkloadSpec } from '../cluster/spec.ts';
import { SimulationKernel } from '../twin/kernel/kernel.ts';
import { RandomStreams } from '../twin/kernel/random.ts';

/**
 * Warns about each part of a cluster that cannot handle its base load even without faults. Checks the throughput of
 * workers and gateways and the CPU of brokers, using the formulas of `cluster/work.ts`.
 */
export function overloadWarnings(cluster: ClusterSpec): string[] {
  if (cluster.model === 'queueing') return overloadedServices(cluster);
  return cluster.queues.flatMap((queue) => (queue.messagesPerS === 0 ? [] : overloadsOf(queue, cluster)));
}

function overloadedServices(cluster: ClusterSpec): string[] {
  const { queueing, queues } = createSimCluster(cluster, new SimulationKernel(0), new RandomStreams(0), {
    event() {},
    log() {},
  });
  const perS = (perMs: number) => Number((1000 * perMs).toPrecision(3));
  const unread = [...queues.values()].filter(
    ({ spec, consumedBy }) => spec.messagesPerS > 0 && consumedBy.length === 0,
  );
  return [
    ...unread.map(({ id }) => t`${id} has no consumer, so its backlog grows`),
    ...[...(queueing?.services ?? [])].flatMap(([id, { base, capacity }]) => {
      const load = base.requests + base.messages;
      return load > capacity ? t`${id} can handle about ${perS(capacity)} of its ${perS(load)} items per second` : [];
    }),
  ];
}

function overloadsOf(queue: QueueSpec, cluster: ClusterSpec): string[] {
  const consumers = cluster.workloads.filter((workload) => workload.consumes === queue.id);
  const producers = cluster.workloads.filter((workload) => workload.produces === queue.id);
  const warnings = [];
  if (consumers.length === 0) warnings.push(t`${queue.id} has no consumer, so its backlog grows`);
  else warnings.push(...tooSlow(queue, consumers, t`read`, cluster));
  if (producers.length > 0) warnings.push(...tooSlow(queue, producers, t`forward`, cluster));
  return [...warnings, ...brokersOf(queue, cluster)];
}

function tooSlow(
  { id, messagesPerS }: QueueSpec,
  workloads: readonly WorkloadSpec[],
  activity: string,
  cluster: ClusterSpec,
): string[] {
  const perS = workloads.reduce((sum, workload) => sum + itemsPerS(workload, cluster), 0);
  if (perS > messagesPerS) return [];
  const names = workloads.map((workload) => workload.id).join(t` and `);
  const why = workloads.map((workload) => `serviceMs ${workload.serviceMs} x ${workload.replicas}`).join(', ');
  return [
    t`${names} can ${activity} about ${Math.floor(perS)} of the ${messagesPerS} messages per second of ${id} (${why})`,
  ];
}

function itemsPerS(workload: WorkloadSpec, cluster: ClusterSpec): number {
  const { replicas, concurrency, cpuCores, serviceMs, dependsOn } = workload;
  const callsMs = dependsOn.reduce((sum, id) => sum + callMs(id, cluster), 0);
  return (replicas * Math.min(concurrency, cpuCores) * 1000) / (serviceMs + callsMs);
}

/** Duration of one call to a service as `work.ts` computes it, with all queue consumers calling at the base load. */
function callMs(id: string, { workloads, queues }: ClusterSpec): number {
  const service = workloads.find((workload) => workload.id === id)!;
  const callers = workloads.filter((workload) => workload.dependsOn.includes(id));
  const called = new Set(callers.map((workload) => workload.consumes));
  const perS = queues.reduce((sum, queue) => sum + (called.has(queue.id) ? queue.messagesPerS : 0), 0);
  const busy = (perS * service.serviceMs) / (1000 * Math.max(1, service.replicas) * service.concurrency);
  return service.serviceMs / (1 - Math.min(0.98, busy));
}

/** Warns if the leading broker has too few cores. It handles every message twice: to store it and to deliver it. */
function brokersOf({ replicaGroup }: QueueSpec, { workloads, replicaGroups, queues }: ClusterSpec): string[] {
  const group = replicaGroups.find(({ id }) => id === replicaGroup);
  const broker = workloads.find(({ id }) => id === group?.members[0]?.replace(/-\d+$/, ''));
  if (group === undefined || broker === undefined) return [];
  const stored = queues.filter((queue) => queue.replicaGroup === group.id);
  const cores = (2 * stored.reduce((sum, queue) => sum + queue.messagesPerS, 0) * broker.serviceMs) / 1000;
  if (cores < broker.cpuCores) return [];
  return [
    t`the leader of ${group.id} needs ${cores.toFixed(1)} cores and has ${broker.cpuCores} (serviceMs ${broker.serviceMs} of ${broker.id})`,
  ];
}
