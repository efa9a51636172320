import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { instanceStates, isInstanceReady } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { keepsLosingLeadership } from '../../analyze/detectors/cluster-state.ts';
import { downsampleByMedian, theilSen } from '../../analyze/detectors/statistics.ts';
import { unresponsiveSinceMs } from '../../analyze/detectors/unresponsive-consumers.ts';
import { isTaskQueue } from '../../analyze/services/service-graph.ts';
import { unansweredSinceMs } from '../../analyze/services/unanswered.ts';
import { inSyncCountOf } from '../../monitor/dependencies.ts';
import { isInInventory } from '../../monitor/inventory-index.ts';
import { startTimeOf } from '../../monitor/start-time.ts';
import { containmentConditionFunctions } from '../candidates/containment.ts';
import { mitigationConditionFunctions } from '../generic/functions.ts';
import { resourceConditionFunctions } from '../prevention/functions.ts';
import { revertConditionFunctions } from '../vetoes/reverts.ts';
import { causeConditionFunctions } from './cause-functions.ts';
import type { ConditionEntity, ConditionFunction, PlaybookConditionFacts } from './condition-facts.ts';
import { NoDataError, requireInstance, requireNode, requireTopology } from './condition-facts.ts';
import {
  isFullyInSync,
  isTrueForEveryReplicaGroup,
  replicaGroupsOfEntity,
  requireEngineReporting,
} from './group-facts.ts';
import { hostConditionFunctions } from './host-functions.ts';
import { jobConditionFunctions } from './job-functions.ts';
import { downNodePlaybookFunctions } from './node-functions.ts';
import { nodeGroupConditionFunctions } from './node-group-functions.ts';
import { overrideConditionFunctions } from './override-functions.ts';
import { metricConditionFunctions, requireMetricWindow, valueOrNoDataError } from './series-functions.ts';
import { isTaskQueueDraining, serviceConditionFunctions } from './service-functions.ts';
import { volumeConditionFunctions } from './volume-functions.ts';
import { workloadConditionFunctions, workloadInstances } from './workload-functions.ts';

const entities: ConditionFunction[] = [
  {
    signature: 'entity.held(Entity): bool',
    means: 'the entity, or its workload, node or cluster, is on hold',
    call: (facts, entity) =>
      facts.holds.some(
        (hold) =>
          hold.untilMs > facts.nowMs &&
          ((hold.entity.kind === entity.kind && hold.entity.id === entity.id) ||
            (hold.entity.kind === 'workload' && hold.entity.id === entity.workload) ||
            (hold.entity.kind === 'node' && hold.entity.id === entity.node) ||
            hold.entity.kind === 'cluster'),
      ),
  },
  {
    signature: 'signal.raised(Entity, string): bool',
    means: 'a signal of this kind is raised for the entity; unknown while its engine does not report the entity',
    call: (facts, entity, kind) => {
      if (facts.signals.some((s) => s.kind === kind && entityKey(s.entity) === entityKey(entity))) return true;
      expectKnown(facts, entity);
      requireEngineReporting(facts, entity);
      return false;
    },
  },
  {
    signature: 'instance.ready(Entity): bool',
    means:
      'the instance is running and attached to its network, passes its health check (if any), and sends heartbeats to its own cluster',
    call: (facts, { id }) => isInstanceReady(requireInstance(facts, id)) && isSendingHeartbeats(facts, id),
  },
  {
    signature: 'instance.drained(Entity): bool',
    means: 'the instance is drained: its own cluster assigns it no work',
    call: (facts, { id }) =>
      replicaGroupsOfEntity(facts, { kind: 'instance', id }).some((group) =>
        group.members.some((one) => one.instanceId === id && one.drained),
      ),
  },
  {
    signature: 'instance.dueForRestart(Entity): bool',
    means: 'the instance has not restarted since an operator requested a rolling restart of its workload',
    call: (facts, { id, workload }) => {
      const asked = facts.signals.find(({ kind, entity }) => kind === 'restart-asked' && entity.id === workload);
      return (requireInstance(facts, id).startedAtMs ?? Number.POSITIVE_INFINITY) < (asked?.sinceMs ?? 0);
    },
  },
  {
    signature: 'group.whole(Entity): bool',
    means:
      'in every replica group that it is in or could be in, all members are in sync and no partition is under-replicated; true for an instance known to be in none',
    call: isFullyInSync,
  },
  {
    signature: 'workload.inSync(string): bool',
    means: 'all replica groups of the workload are fully in sync, and every member sends heartbeats to its engine',
    call: (facts, id) =>
      isFullyInSync(facts, { kind: 'workload', id }) &&
      workloadInstances(facts, id).every((one) => isSendingHeartbeats(facts, one.id)),
  },
  {
    signature: 'instance.answers(Entity): bool',
    means:
      'false if the process has stopped reporting its own work metrics while its engine still measures it; otherwise true',
    call: (facts, entity) =>
      unresponsiveSinceMs(facts.monitor.series, requireInstance(facts, entity.id), facts.nowMs) === null,
  },
  {
    signature: 'instance.state(Entity): string',
    means: `${instanceStates.slice(0, -1).join(', ')} or ${instanceStates.at(-1)}`,
    call: (facts, entity) => requireInstance(facts, entity.id).state,
  },
  {
    signature: 'entity.lastExit(Entity): string',
    means:
      'reason for the last exit of an instance, or of any instance of a workload: exited, out-of-memory, evicted or unknown',
    call: (facts, entity) => {
      const own =
        entity.kind === 'instance' ? [requireInstance(facts, entity.id)] : workloadInstances(facts, entity.workload);
      const exits = own.flatMap((instance) => instance.exits).sort((a, b) => a.atMs - b.atMs);
      const last = exits.at(-1);
      if (last === undefined) throw new NoDataError(statement('no-exit-known', { entity: entity.id }));
      return last.reason;
    },
  },
  {
    signature: 'instance.attached(Entity): bool',
    means: 'the instance is attached to its network',
    call: (facts, entity) => requireInstance(facts, entity.id).networkAttached,
  },
  {
    signature: 'instance.upMs(Entity): double',
    means: 'uptime of the instance, in ms',
    call: (facts, entity) => {
      const startedAtMs = startTimeOf(facts.monitor, requireInstance(facts, entity.id), facts.nowMs);
      return facts.nowMs - valueOrNoDataError(startedAtMs, statement('start-unknown', { entity: entity.id }));
    },
  },
  {
    signature: 'instance.leads(Entity): bool',
    means: 'the instance is the leader of a replica group',
    call: (facts, entity) => replicaGroupsOfEntity(facts, entity).some((group) => group.leaderId === entity.id),
  },
  {
    signature: 'instance.keepsLosingLead(Entity): bool',
    means:
      'the instance has lost leadership more than once in the last 3 min, and no other member of its replica group has',
    call: (facts, entity) =>
      replicaGroupsOfEntity(facts, entity).some(({ id }) =>
        keepsLosingLeadership(facts.analysis.leaders, id, entity.id),
      ),
  },
  {
    signature: 'group.spare(Entity): double',
    means: 'number of online in-sync members beyond the quorum; the minimum over the replica groups of the entity',
    call: groupSpare,
  },
  {
    signature: 'group.writable(Entity): bool',
    means: 'every replica group that it is in or could be in has its quorum; true for an instance known to be in none',
    call: (facts, entity) =>
      isTrueForEveryReplicaGroup(
        facts,
        entity,
        (group) => group.hiddenBy === undefined && inSyncCountOf(group, requireTopology(facts)) >= group.quorum,
      ),
  },
  {
    signature: 'group.ledBy(Entity): string',
    means: 'id of the leader of a replica group',
    call: (facts, { id }) => replicaGroupsOfEntity(facts, { kind: 'replica-group', id })[0]!.leaderId ?? '',
  },
  {
    signature: 'node.ready(Entity): bool',
    means: 'the engine reports the node as ready',
    call: (facts, entity) => requireNode(facts, entity.node).state === 'ready',
  },
  ...downNodePlaybookFunctions,
  {
    signature: 'node.shows(Entity, string): bool',
    means: 'a signal of this kind is raised for the node (or a node of the zone), or for an instance on it',
    call: (facts, entity, kind) => {
      const { nodesOfZone, instancesOfNode } = requireTopology(facts);
      const nodes =
        entity.kind === 'zone'
          ? (nodesOfZone.get(entity.id) ?? []).map(({ id }) => id)
          : [requireNode(facts, entity.node).id];
      const carried = nodes.flatMap((id) => instancesOfNode.get(id) ?? []).map(({ id }) => `instance/${id}`);
      const there = new Set<string>([...nodes.map((id) => `node/${id}`), ...carried]);
      return facts.signals.some((signal) => signal.kind === kind && there.has(entityKey(signal.entity)));
    },
  },
  {
    signature: 'node.cordoned(Entity): bool',
    means: 'the node is cordoned (unschedulable)',
    call: (facts, entity) => requireNode(facts, entity.node).cordoned,
  },
  {
    signature: 'node.carries(Entity): double',
    means: 'number of instances on the node that could run elsewhere',
    call: (facts, { node }) =>
      requireTopology(facts)
        .instancesOfNode.get(requireNode(facts, node).id)
        ?.filter(({ pinned }) => !pinned).length ?? 0,
  },
  {
    signature: 'cluster.illNodes(): double',
    means: 'number of uncordoned nodes that are not ready or are under resource pressure',
    call: (facts) => allNodes(facts).filter((n) => !n.cordoned && (n.state === 'not-ready' || n.shortOf)).length,
  },
  {
    signature: 'cluster.openNodes(): double',
    means: 'number of nodes that are ready and not cordoned',
    call: (facts) => allNodes(facts).filter((n) => n.state === 'ready' && !n.cordoned).length,
  },
  {
    signature: 'queue.paused(Entity): bool',
    means: 'the consumers of the queue are paused',
    call: (facts, { id }) => requireQueue(facts, id).consumerPaused,
  },
  {
    signature: 'queue.stuck(Entity): bool',
    means: 'the engine identifies a poison message that blocks the queue',
    call: (facts, { id }) => requireQueue(facts, id).stuckMessageId !== undefined,
  },
  {
    signature: 'queue.draining(Entity): bool',
    means: 'the queue is nearly empty, or its depth has fallen steadily over the last minute',
    call: (facts, entity) => {
      if (isTaskQueue(requireTopology(facts), entity)) return isTaskQueueDraining(facts, entity);
      const window = requireMetricWindow(facts, entity, 'queue.depth', 60_000);
      const last = window.values.at(-1)!;
      const thinned = downsampleByMedian(window, 40);
      return last <= 20 || (theilSen(thinned.atMs, thinned.values)?.z ?? 0) < -2;
    },
  },
];

function expectKnown(facts: PlaybookConditionFacts, entity: EntityRef): void {
  if (!isInInventory(entity, requireTopology(facts).inventory))
    throw new NoDataError(statement('not-in-inventory', { target: entity.id }));
}

function allNodes(facts: PlaybookConditionFacts) {
  const { nodes } = requireTopology(facts).inventory;
  if (nodes.length === 0) throw new NoDataError(statement('no-inventory'));
  return nodes;
}

function requireQueue(facts: PlaybookConditionFacts, id: string) {
  expectKnown(facts, { kind: 'queue', id });
  requireEngineReporting(facts, { kind: 'queue', id });
  return requireTopology(facts).queues.get(id)!;
}

/**
 * Whether the instance's engine is receiving its heartbeats. False if the engine has not reported since the instance
 * started, or if its scrapes fail.
 */
function isSendingHeartbeats(facts: PlaybookConditionFacts, id: string): boolean {
  if (unansweredSinceMs({ ...facts, topology: requireTopology(facts) }, requireInstance(facts, id)) !== null)
    return false;
  const isIt = ({ entity }: { readonly entity: EntityRef }) => entity.kind === 'instance' && entity.id === id;
  const startedAtMs = startTimeOf(facts.monitor, requireInstance(facts, id), facts.nowMs);
  return [...facts.monitor.parts.values()].every(({ observedAtMs, part: { complaints, identities = [] } }) => {
    if (complaints === undefined || !identities.some(isIt)) return true;
    return observedAtMs > (startedAtMs ?? 0) && !complaints.some((one) => one.kind === 'unheard' && isIt(one));
  });
}

function groupSpare(facts: PlaybookConditionFacts, entity: ConditionEntity): number {
  const groups = replicaGroupsOfEntity(facts, entity);
  if (groups.length === 0) throw new NoDataError(statement('in-no-replica-group', { entity: entity.id }));
  return Math.min(...groups.map((g) => g.members.filter((m) => m.online && m.inSync).length - g.quorum));
}

/** All functions that conditions can call. The reference documentation is generated from this list. */
export const conditionFunctions: readonly ConditionFunction[] = [
  ...metricConditionFunctions,
  ...workloadConditionFunctions,
  ...serviceConditionFunctions,
  ...causeConditionFunctions,
  ...volumeConditionFunctions,
  ...resourceConditionFunctions,
  ...jobConditionFunctions,
  ...hostConditionFunctions,
  ...nodeGroupConditionFunctions,
  ...mitigationConditionFunctions,
  ...entities,
  ...revertConditionFunctions,
  ...overrideConditionFunctions,
  ...containmentConditionFunctions,
];
