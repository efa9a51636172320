import { type EntityRef, isSameEntity } from '../../../model/entity.ts';
import type { CauseKind, RankedCause } from '../../../model/incident.ts';
import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { isMemoryUsage } from '../../../model/prediction/resource.ts';
import type { Signal } from '../../../model/signal.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import { suspectChangesOf } from '../../analyze/diagnose/suspect-changes.ts';
import { findMissingDependency, replicaGroupsNeededBy, workloadsNeededBy } from '../../monitor/dependencies.ts';
import { nodesOfLostFailureDomain } from '../../monitor/lost-domain.ts';
import { measureThroughput } from '../../monitor/throughput.ts';
import { producersOf, queuesReadBy, type Topology } from '../../monitor/topology.ts';
import { ConditionEntity, type PlaybookConditionFacts, requireTopology } from '../conditions/condition-facts.ts';
import { hasOneBusyConsumer } from '../conditions/consumer-load.ts';
import { wasImpairedBeforeRollout } from '../conditions/service-functions.ts';
import { workloadInstances } from '../conditions/workload-functions.ts';
import {
  cpuSaturationRatio,
  isOverloadedAtHalfShare,
  isReplicaSaturated,
  itemCostRatioSinceRollout,
  replicaCpuRatios,
} from './workload-load.ts';

/** A new version has regressed if its time per item has grown by at least this factor. */
const regressedFrom = 1.1;
/** Node metrics that do not indicate degraded service. */
const harmlessMetrics = new Set(['clock.offset', 'power', 'cpu.utilization']);

/**
 * Guesses where to mitigate an at-risk SLO without a diagnosis, in the order that an on-call engineer would try. Each
 * guess is returned as a cause with confidence 0.
 */
export function mitigationSuspects(facts: PlaybookConditionFacts, slo: Slo, sinceMs: number): RankedCause[] {
  const topology = requireTopology(facts);
  const serving = new ConditionEntity(slo.entity, topology).workload;
  if (!topology.workloads.has(serving)) return [];
  const producers = slo.entity.kind === 'queue' ? producersOf(topology, slo.entity.id) : [];
  const path = [serving, ...[...workloadsNeededBy(topology, serving), ...producers].map(({ id }) => id)];
  const leaders = replicaGroupsNeededBy(topology, serving).flatMap(
    ({ leaderId }) => topology.instances.get(leaderId ?? '') ?? [],
  );
  const instances = path.flatMap((id) => workloadInstances(facts, id));
  const workload = (id: string): EntityRef => ({ kind: 'workload', id });
  const nodes = nodesOf([...instances, ...leaders]);
  const isUp = ({ id }: EntityRef): boolean => topology.nodes.get(id)?.state === 'ready';
  const lost = nodesOfLostFailureDomain(topology.inventory);
  const leftBehind = new Set(
    [...instances, ...leaders].filter((one) => isSaturatedOnCordonedNode(facts, one)).map(({ nodeId }) => nodeId),
  );
  const isFailing = (node: EntityRef): boolean => leftBehind.has(node.id) || isOutlierNode(facts, node);
  const changed = path.filter((id) => suspectChangesOf(facts, id, { sinceMs, of: 'slo' }).length > 0);
  const bottlenecks = producers.map(({ id }) => id).filter((id) => starvesConsumers(facts, id, serving));
  return [
    ...suspects('suspected-change', changed.filter((id) => !isRolloutCleared(facts, id)).map(workload)),
    ...suspects('suspected-node', nodes.filter(({ id }) => lost.has(id)).slice(0, 1)),
    ...suspects('suspected-capacity', path.filter((id) => hasNoReadyReplica(facts, id)).map(workload)),
    ...suspects(
      'suspected-node',
      nodes.filter((node) => isUp(node) && isFailing(node)),
    ),
    ...suspects('suspected-instance', outliersAmong(facts, instances)),
    // More replicas help neither while a dependency is down, nor against a hot key or a far slower replica.
    ...suspects(
      'suspected-capacity',
      isBlocked(topology, serving) || hasHotKey(facts, serving) || hasStraggler(facts, serving)
        ? []
        : [...bottlenecks, serving].map(workload),
    ),
    // Also suspect the node of a workload's only slow replica, since that replica may be the only sign of a slow node.
    ...suspects(
      'suspected-node',
      nodesOf(instances.filter((one) => isSlowAlone(facts, one))).filter((node) => isUp(node) && !isFailing(node)),
    ),
    ...suspects(
      'suspected-node',
      nodes.filter((node) => !isUp(node) && !lost.has(node.id)),
    ),
    ...suspects('suspected-overload', slo.entity.kind === 'queue' ? [slo.entity] : []),
  ];
}

function suspects(kind: CauseKind, entities: readonly EntityRef[]): RankedCause[] {
  return entities.map((entity) => ({ kind, entity, confidence: 0, evidenceFor: [], evidenceAgainst: [] }));
}

/** Whether a workload cannot work because it is paused, a dependency is down, or a replica group has no leader. */
function isBlocked(topology: Topology, workloadId: string): boolean {
  const isLeaderless = replicaGroupsNeededBy(topology, workloadId).some(
    (group) => group.leaderId === null && !group.leaderless,
  );
  const queues = queuesReadBy(topology, workloadId);
  const isPaused = queues.length > 0 && queues.every(({ consumerPaused }) => consumerPaused);
  return isPaused || isLeaderless || findMissingDependency(topology, workloadId) !== null;
}

/** Peers that do little because they are slow would be saturated too. */
function hasHotKey(facts: PlaybookConditionFacts, workloadId: string): boolean {
  return hasOneBusyConsumer(facts, workloadId) && (replicaCpuRatios(facts, workloadId)[1] ?? 1) < cpuSaturationRatio;
}

/** A slow consumer keeps its share of the partitions, which a generic scale-out at best halves. */
export function hasStraggler(facts: PlaybookConditionFacts, workloadId: string): boolean {
  return (
    queuesReadBy(requireTopology(facts), workloadId).some(({ partitions }) => (partitions ?? 0) > 1) &&
    workloadInstances(facts, workloadId).some(
      (one) => isSlowerThanPeers(facts, one) && isOverloadedAtHalfShare(facts, one),
    )
  );
}

/** Once its slow workers are replaced, a cordoned node looks healthy: what remains on it may have no peers to differ from. */
function isSaturatedOnCordonedNode(facts: PlaybookConditionFacts, instance: Instance): boolean {
  const node = requireTopology(facts).nodes.get(instance.nodeId ?? '');
  return node?.cordoned === true && !node.cordonedByOperator && hasBecomeSaturated(facts, instance);
}

/** A replica that always runs at its limit explains no new trouble. */
function hasBecomeSaturated(facts: PlaybookConditionFacts, instance: Instance): boolean {
  const signals = signalsOn(facts, { kind: 'instance', id: instance.id });
  return signals.some(({ metric }) => metric === 'cpu.utilization') && isReplicaSaturated(facts, instance);
}

/** Whether messages wait in a saturated producer, while its consumers keep up with what reaches them. */
function starvesConsumers(facts: PlaybookConditionFacts, producerId: string, consumerId: string): boolean {
  const ready = workloadInstances(facts, producerId).filter(isInstanceReady);
  if (ready.length === 0 || !ready.every((one) => hasBecomeSaturated(facts, one))) return false;
  const hasHeadroom = (replicaCpuRatios(facts, consumerId)[0] ?? 1) < cpuSaturationRatio;
  return hasHeadroom && measureThroughput(facts, { target: { kind: 'workload', id: consumerId } })?.keepsUp === true;
}

function nodesOf(instances: readonly Instance[]): EntityRef[] {
  return [...new Set(instances.flatMap(({ nodeId }) => nodeId ?? []))].sort().map((id) => ({ kind: 'node', id }));
}

function signalsOn({ signals }: PlaybookConditionFacts, entity: EntityRef): Signal[] {
  return signals.filter((signal) => isSameEntity(signal.entity, entity));
}

/** Whether measurements clear a workload's last rollout: it was impaired before, or its time per item has not grown. */
export const isRolloutCleared = (facts: PlaybookConditionFacts, id: string): boolean =>
  wasImpairedBeforeRollout(facts, id) || (itemCostRatioSinceRollout(facts, id) ?? Infinity) < regressedFrom;

function hasNoReadyReplica(facts: PlaybookConditionFacts, id: string): boolean {
  return !workloadInstances(facts, id).some((one) => isInstanceReady(one) || one.state === 'starting');
}

function isSlowerThanPeers(facts: PlaybookConditionFacts, { id }: Instance): boolean {
  return signalsOn(facts, { kind: 'instance', id }).some(
    ({ kind, metric }) => kind === 'peer-outlier' && (metric === 'work.duration' || metric === 'work.errors'),
  );
}

/** Whether this is the only slow replica of its workload, compared with its baseline or its peers. */
function isSlowAlone(facts: PlaybookConditionFacts, { id, workloadId }: Instance): boolean {
  const isSlow = (one: Instance): boolean =>
    signalsOn(facts, { kind: 'instance', id: one.id }).some(
      ({ kind, metric }) => metric === 'work.duration' && kind !== 'level-low',
    );
  const replicas = workloadInstances(facts, workloadId);
  return replicas.length > 1 && replicas.every((one) => isSlow(one) === (one.id === id));
}

/** Whether the node has anomalies itself, or several of its instances do. */
function isOutlierNode(facts: PlaybookConditionFacts, node: EntityRef): boolean {
  const hasAnomaly = signalsOn(facts, node).some(
    ({ severity, metric }) => severity !== 'info' && !isMemoryUsage(metric) && !harmlessMetrics.has(metric ?? ''),
  );
  const carried = requireTopology(facts).instancesOfNode.get(node.id) ?? [];
  const isSlow = ({ id }: Instance): boolean =>
    signalsOn(facts, { kind: 'instance', id }).some(
      ({ kind, metric }) => metric === 'work.duration' && (kind === 'peer-outlier' || kind === 'level-high'),
    );
  const slow = carried.filter(isSlow);
  // If a workload is slow on every node, this node is not the cause.
  const local = slow.filter(({ workloadId }) => !workloadInstances(facts, workloadId).every(isSlow));
  return hasAnomaly || (local.length > 0 && slow.length >= 2);
}

/** Instances that are slower than their peers, on a node that is not an outlier. */
function outliersAmong(facts: PlaybookConditionFacts, instances: readonly Instance[]): EntityRef[] {
  return instances
    .filter((one) => isSlowerThanPeers(facts, one) && !isOutlierNode(facts, { kind: 'node', id: one.nodeId ?? '' }))
    .map(({ id }) => ({ kind: 'instance', id }));
}
