import { scaledValueOf } from '../../../model/actions/workload.ts';
import type { Limits } from '../../../model/cluster/containers.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { workloadsNeededBy } from '../../monitor/dependencies.ts';
import { findSeries, lastSampleValue } from '../../monitor/series-store.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import { limitOf } from '../playbooks/limited-container.ts';
import {
  ConditionEntity,
  type ConditionFunction,
  NoDataError,
  type PlaybookConditionFacts,
  requireTopology,
} from './condition-facts.ts';
import { consumersKeepUp, hotKeyShedRatio, isConsumedEvenly, replicasToIsolateHotKey } from './consumer-load.ts';
import { keepsUpWithQueues, neededConsumerReplicas } from './needed-instances.ts';

export function workloadInstances(facts: PlaybookConditionFacts, workloadId: string) {
  const { instancesOfWorkload } = requireTopology(facts);
  // Throws for an unknown workload rather than returning no instances.
  return instancesOfWorkload.get(workloadId) ?? (requireWorkload(facts, workloadId) && []);
}

function requireWorkload(facts: PlaybookConditionFacts, id: string) {
  const workload = requireTopology(facts).workloads.get(id);
  if (workload === undefined) throw new NoDataError(statement('entity-unknown', { kind: 'workload', id }));
  return workload;
}

export const workloadConditionFunctions: ConditionFunction[] = [
  {
    signature: 'workload.desired(string): double',
    means: 'desired replica count',
    call: (facts, id) => requireWorkload(facts, id).desired,
  },
  {
    signature: 'workload.scaledTo(string): double',
    means: 'what `workload.scale` sets: the minimum of the workload’s autoscaler, or else the desired replica count',
    call: (facts, id) => scaledValueOf(requireWorkload(facts, id)),
  },
  {
    signature: 'workload.ready(string): double',
    means: 'number of ready instances',
    call: (facts, id) => workloadInstances(facts, id).filter(isInstanceReady).length,
  },
  {
    signature: 'workload.readyOnOpenNodes(string): double',
    means: 'number of ready instances on nodes that are ready and not cordoned',
    call: (facts, id) =>
      workloadInstances(facts, id).filter((instance) => {
        const node = requireTopology(facts).nodes.get(instance.nodeId ?? '');
        return isInstanceReady(instance) && node?.state === 'ready' && !node.cordoned;
      }).length,
  },
  {
    signature: 'workload.members(string): double',
    means: 'number of instances, in any state',
    call: (facts, id) => workloadInstances(facts, id).length,
  },
  {
    signature: 'workload.memoryLimit(string): double',
    means:
      'the largest memory limit of an instance, in bytes; of several containers, that of the one which is short of memory, or else of the first',
    call: (facts, id) => memoryLimitOf(facts, id),
  },
  {
    signature: 'workload.memoryLimit(string, string): double',
    means: 'the same for the container of this name',
    call: memoryLimitOf,
  },
  {
    signature: 'workload.cpuLimit(string): double',
    means:
      'the largest CPU limit of an instance, in cores, or 0 if none has one; of several containers, that of the throttled one, or else of the first',
    call: (facts, id) => cpuLimitOf(facts, id),
  },
  {
    signature: 'workload.cpuLimit(string, string): double',
    means: 'the same for the container of this name',
    call: cpuLimitOf,
  },
  {
    signature: 'workload.healthyShare(string): double',
    means: 'ready instances as a share of the desired replica count',
    call: (facts, id) =>
      workloadInstances(facts, id).filter(isInstanceReady).length / Math.max(1, requireWorkload(facts, id).desired),
  },
  {
    signature: 'workload.needed(string): double',
    means:
      'number of consumers needed to keep up with the arrival rate and clear the backlog in 5 min, at 85 % utilization',
    call: neededConsumerReplicas,
  },
  {
    signature: 'workload.keepsUp(string): bool',
    means: 'the backlog of the queue that the workload consumes is less than 5 s of work',
    call: keepsUpWithQueues,
  },
  {
    signature: 'workload.fallsBehind(string): bool',
    means: 'a queue that the workload consumes has a growing backlog or burns its SLO, if only in one partition',
    call: (facts, id) =>
      queuesReadBy(requireTopology(facts), id).some((queue) =>
        facts.signals.some(
          ({ kind, entity }) =>
            (kind === 'backlog-growing' || kind === 'slo-burn') && entity.kind === 'queue' && entity.id === queue.id,
        ),
      ),
  },
  {
    signature: 'workload.sentIsRead(string): bool',
    means: 'the backlog of the queues that the workload produces to is less than 5 s of work',
    call: consumersKeepUp,
  },
  {
    signature: 'workload.isReadEvenly(string): bool',
    means: 'no consumer of the workload’s messages has 50 % more load than the others',
    call: isConsumedEvenly,
  },
  {
    signature: 'workload.beyondOneReader(string): double',
    means:
      'share of the workload’s messages, in steps of 0.1, to shed so that the busiest consumer keeps up; 0 if it already does, or without a hot key',
    call: hotKeyShedRatio,
  },
  {
    signature: 'workload.isolatingHotKey(string): double',
    means:
      'replica count at which the busiest consumer has few enough partitions to keep up; the current count if no count would help',
    call: replicasToIsolateHotKey,
  },
  {
    signature: 'workload.healthyShareOnLiveNodes(string): double',
    means: 'ready replicas as a share of the desired ones, not counting those on nodes that are down',
    call: (facts, id) => {
      const { nodes } = requireTopology(facts);
      const all = workloadInstances(facts, id);
      const live = all.filter(({ nodeId }) => nodes.get(nodeId ?? '')?.state !== 'not-ready');
      const { desired } = requireWorkload(facts, id);
      // A lost replica that the engine has replaced elsewhere excuses nothing.
      const expected = Math.max(1, desired - (all.length - live.length), Math.min(desired, live.length));
      return live.filter(isInstanceReady).length / expected;
    },
  },
  {
    signature: 'workload.canRollback(string): bool',
    means: 'the previous version of the workload is known',
    call: (facts, id) => (requireWorkload(facts, id).previousVersion ?? '') !== '',
  },
  {
    signature: 'workload.rollout(string): string',
    means: 'rollout state: rolling, paused, stuck or done; also done if the engine reports no state',
    call: (facts, id) => requireWorkload(facts, id).rollout ?? 'done',
  },
  {
    signature: 'workload.floor(string): double',
    means: 'minimum replica count of the workload’s autoscaler',
    call: (facts, id) => requireAutoscaler(facts, id).floor,
  },
  {
    signature: 'workload.ceiling(string): double',
    means: 'maximum replica count of the workload’s autoscaler',
    call: (facts, id) => requireAutoscaler(facts, id).ceiling,
  },
  {
    signature: 'workload.warm(string): double',
    means: 'the minimum that the agent has set for a serverless workload; 0 where it has set none',
    call: (facts, id) => requireWorkload(facts, id).serverless?.warm ?? 0,
  },
  {
    signature: 'workload.dependenciesWell(string): bool',
    means: 'no signal is raised for any dependency of the workload, or for their instances',
    call: (facts, id) => {
      const needed = new Set(
        workloadsNeededBy(requireTopology(facts), requireWorkload(facts, id).id).map((workload) => workload.id),
      );
      const faults = facts.signals.filter(({ severity }) => severity !== 'info');
      return !faults.some(({ entity }) => needed.has(new ConditionEntity(entity, facts.topology).workload));
    },
  },
  {
    signature: 'workload.nodesHaveRoom(string, double): bool',
    means: 'each instance of the workload can get this many more bytes of memory on its node; true if unknown',
    call: (facts, id, bytes) => nodesHaveMemoryHeadroom(facts, id, Number(bytes)),
  },
];

function memoryLimitOf(facts: PlaybookConditionFacts, id: string, container?: string): number {
  const bytes = limitOf(facts, requireWorkload(facts, id).id, 'memory', container);
  if (bytes === 0) throw new NoDataError(statement('no-memory-limit', { workload: id }));
  return bytes;
}

function cpuLimitOf(facts: PlaybookConditionFacts, id: string, container?: string): number {
  return limitOf(facts, requireWorkload(facts, id).id, 'cpu', container);
}

function requireAutoscaler(facts: PlaybookConditionFacts, workload: string) {
  const { autoscaler } = requireWorkload(facts, workload);
  if (autoscaler === undefined) throw new NoDataError(statement('no-autoscaler', { workload }));
  return autoscaler;
}

function nodesHaveMemoryHeadroom(facts: PlaybookConditionFacts, workloadId: string, moreBytes: number): boolean {
  const { series } = facts.monitor;
  return [...Map.groupBy(workloadInstances(facts, workloadId), ({ nodeId }) => nodeId ?? '')].every(([id, carried]) => {
    const node = requireTopology(facts).nodes.get(id);
    if (node === undefined || node.memoryBytes === 0) return true;
    const measured = findSeries(series, { kind: 'node', id }, 'memory.usage');
    const ownBytes = carried
      .flatMap((instance): readonly Limits[] => instance.containers ?? [instance])
      .reduce((sum, { memoryLimitBytes }) => sum + (memoryLimitBytes ?? 0), 0);
    const usedBytes = Math.max(ownBytes, (measured === null ? null : lastSampleValue(series, measured)) ?? 0);
    return !node.shortOf?.includes('memory') && usedBytes + carried.length * moreBytes <= node.memoryBytes;
  });
}
