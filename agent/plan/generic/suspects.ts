import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { CauseKind, RankedCause } from '../../../model/incident.ts';
import { type Instance, isReady } from '../../../model/inventory.ts';
import type { Signal } from '../../../model/signal.ts';
import type { Slo } from '../../../model/slo.ts';
import { lostFailureDomain } from '../../monitor/lost-domain.ts';
import { groupsNeededBy, lackOf, workloadsNeededBy } from '../../monitor/needs.ts';
import { producersOf, type Topology } from '../../monitor/topology.ts';
import { type ConditionFacts, EntityValue, topologyIn } from '../condition-facts.ts';
import { members } from '../workload-functions.ts';
import { costSinceRollout } from './workload-load.ts';

/** A change is a suspect for an SLO that began to suffer within this time after it. */
const changeShowsWithinMs = 15 * 60_000;
/** A version whose items cost less than this many times what they did before has not regressed. */
const regressedFrom = 1.1;
/** Node metrics that say nothing about how well the node serves. */
const harmlessMetrics = new Set(['clock.offset', 'power', 'cpu.utilization', 'memory.usage']);

/**
 * What a generic mitigation could act on for an SLO at risk, in the order in which an on-call engineer would try it.
 * A suspect is no diagnosis: its confidence is 0.
 */
export function suspectsFor(facts: ConditionFacts, slo: Slo, sinceMs: number): RankedCause[] {
  const topology = topologyIn(facts);
  const serving = new EntityValue(slo.entity, topology).workload;
  if (!topology.workloads.has(serving)) return [];
  const producers = slo.entity.kind === 'queue' ? producersOf(topology, slo.entity.id) : [];
  const path = [serving, ...[...workloadsNeededBy(topology, serving), ...producers].map(({ id }) => id)];
  const leaders = groupsNeededBy(topology, serving).flatMap(
    ({ leaderId }) => topology.instances.get(leaderId ?? '') ?? [],
  );
  const instances = path.flatMap((id) => members(facts, id));
  const workload = (id: string): EntityRef => ({ kind: 'workload', id });
  const nodes = nodesOf([...instances, ...leaders]);
  const isUp = ({ id }: EntityRef): boolean => topology.nodes.get(id)?.state === 'ready';
  const lost = lostFailureDomain(topology.inventory);
  return [
    ...suspects('suspected-change', path.filter((id) => mayHaveRegressed(facts, id, sinceMs)).map(workload)),
    ...suspects('suspected-node', nodes.filter(({ id }) => lost.has(id)).slice(0, 1)),
    ...suspects('suspected-capacity', path.filter((id) => hasNoReadyReplica(facts, id)).map(workload)),
    ...suspects(
      'suspected-node',
      nodes.filter((node) => isUp(node) && isOutlierNode(facts, node)),
    ),
    ...suspects('suspected-instance', outliersAmong(facts, instances)),
    // More consumers do not help while what they depend on is down.
    ...suspects('suspected-capacity', isBlocked(topology, serving) ? [] : [workload(serving)]),
    // Where a node carries only one busy instance, nothing but that instance shows that the node is slow.
    ...suspects(
      'suspected-node',
      nodesOf(instances.filter((one) => isSlowAlone(facts, one))).filter(
        (node) => isUp(node) && !isOutlierNode(facts, node),
      ),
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

/** A group without a leader takes no writes, even while enough of its members still count as in sync. */
function isBlocked(topology: Topology, workloadId: string): boolean {
  const isLeaderless = groupsNeededBy(topology, workloadId).some(
    (group) => group.leaderId === null && !group.leaderless,
  );
  return isLeaderless || lackOf(topology, workloadId) !== null;
}

function nodesOf(instances: readonly Instance[]): EntityRef[] {
  return [...new Set(instances.flatMap(({ nodeId }) => nodeId ?? []))].sort().map((id) => ({ kind: 'node', id }));
}

function signalsOn({ signals }: ConditionFacts, entity: EntityRef): Signal[] {
  return signals.filter((signal) => entityKey(signal.entity) === entityKey(entity));
}

/** Rolled out shortly before the SLO began to suffer, and not measured to be as fast and reliable as before. */
function mayHaveRegressed(facts: ConditionFacts, id: string, sinceMs: number): boolean {
  const isRecent = signalsOn(facts, { kind: 'workload', id }).some(
    ({ kind, metric, sinceMs: changedAtMs }) =>
      kind === 'changed' &&
      (metric === 'workload.deployed' || metric === 'config.changed') &&
      changedAtMs >= sinceMs - changeShowsWithinMs,
  );
  if (!isRecent) return false;
  const cost = costSinceRollout(facts, id);
  return cost === null || cost >= regressedFrom;
}

function hasNoReadyReplica(facts: ConditionFacts, id: string): boolean {
  return !members(facts, id).some((one) => isReady(one) || one.state === 'starting');
}

function isSlowerThanPeers(facts: ConditionFacts, { id }: Instance): boolean {
  return signalsOn(facts, { kind: 'instance', id }).some(
    ({ kind, metric }) => kind === 'peer-outlier' && (metric === 'work.duration' || metric === 'work.errors'),
  );
}

/** Slower than it was or than its peers, which are not slow themselves. */
function isSlowAlone(facts: ConditionFacts, { id, workloadId }: Instance): boolean {
  const isSlow = (one: Instance): boolean =>
    signalsOn(facts, { kind: 'instance', id: one.id }).some(
      ({ kind, metric }) => metric === 'work.duration' && kind !== 'level-low',
    );
  const replicas = members(facts, workloadId);
  return replicas.length > 1 && replicas.every((one) => isSlow(one) === (one.id === id));
}

/** It has anomalies of its own, or several of its instances do. */
function isOutlierNode(facts: ConditionFacts, node: EntityRef): boolean {
  const hasAnomaly = signalsOn(facts, node).some(
    ({ severity, metric }) => severity !== 'info' && !harmlessMetrics.has(metric ?? ''),
  );
  const carried = topologyIn(facts).instancesOfNode.get(node.id) ?? [];
  const isSlow = ({ id }: Instance): boolean =>
    signalsOn(facts, { kind: 'instance', id }).some(
      ({ kind, metric }) => metric === 'work.duration' && (kind === 'peer-outlier' || kind === 'level-high'),
    );
  const slow = carried.filter(isSlow);
  // Where a whole workload is slow on every node, the node is not what its replicas share.
  const local = slow.filter(({ workloadId }) => !members(facts, workloadId).every(isSlow));
  return hasAnomaly || (local.length > 0 && slow.length >= 2);
}

/** Instances that differ from their peers on a node that does not. */
function outliersAmong(facts: ConditionFacts, instances: readonly Instance[]): EntityRef[] {
  return instances
    .filter((one) => isSlowerThanPeers(facts, one) && !isOutlierNode(facts, { kind: 'node', id: one.nodeId ?? '' }))
    .map(({ id }) => ({ kind: 'instance', id }));
}
