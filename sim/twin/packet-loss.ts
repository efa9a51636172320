import type { EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { mean, median } from '../../model/statistics.ts';
import type { TwinInstance, TwinReplicaGroup } from './flow-model.ts';
import { replicaGroupIdsOfQueue } from './flow-queue.ts';
import { measuredValues, type TwinMetricHistory } from './history.ts';

/**
 * Packet loss is assumed at one network error per second or more, if that is also `timesPeers` times the median node's
 * rate.
 */
const errorsPerMsMin = 0.001;
const timesPeers = 5;
/** Number of newest steps used to measure the current throughput. */
const newestSteps = 3;

/**
 * Marks the instances that lose packets, and measures how much that slows each consumer. The slowdown can be measured
 * only during a backlog, because it does not show in service time or CPU.
 */
export function withPacketLoss(
  instances: readonly TwinInstance[],
  groups: readonly TwinReplicaGroup[],
  inventory: Inventory,
  history: TwinMetricHistory,
): readonly TwinInstance[] {
  const errorsOf = (entity: EntityRef) => measuredValues(history.increments(entity, 'network.errors'));
  const ofNodes = new Map(inventory.nodes.map(({ id }) => [id, errorsOf({ kind: 'node', id })]));
  const newest = [...ofNodes.values()].flatMap((errors) => errors.at(-1) ?? []);
  const baseline = newest.length > 2 ? median(newest) : 0;
  const least = Math.max(errorsPerMsMin * history.stepMs, timesPeers * baseline);
  const lossyMs = (errors: readonly number[] = []) =>
    (errors.length - 1 - errors.findLastIndex((count) => count < least)) * history.stepMs;
  const lossyForMs = instances.map(({ id, nodeId }) =>
    Math.max(lossyMs(ofNodes.get(nodeId)), lossyMs(errorsOf({ kind: 'instance', id }))),
  );
  if (lossyForMs.every((ms) => ms === 0)) return instances;
  return instances.map((one, i) => {
    const queueId = inventory.queues[one.consumes]?.id;
    const isLossy = lossyForMs[i]! > 0;
    if (queueId === undefined || !one.works) return { ...one, isLossy };
    const keeps = replicaGroupIdsOfQueue(queueId, inventory);
    const ofLeaders = groups.filter(({ id }) => keeps.has(id)).map(({ leader }) => lossyForMs[leader] ?? 0);
    const sinceMs = Math.max(lossyForMs[i]!, ...ofLeaders);
    const share = sinceMs > 0 ? deliveredShare(one, queueId, history) : 1;
    return { ...one, isLossy, ...(share < 1 && { link: { share, sinceMs } }) };
  });
}

/**
 * A consumer's actual throughput as a fraction of its capacity. Returns 1 without a backlog, because low throughput
 * then only reflects low demand.
 */
function deliveredShare({ id, perStep }: TwinInstance, queueId: string, history: TwinMetricHistory): number {
  if (!(history.latest({ kind: 'queue', id: queueId }, 'queue.oldest_age') > history.stepMs / 2)) return 1;
  const done = measuredValues(history.increments({ kind: 'instance', id }, 'work.completed')).slice(-newestSteps);
  return done.length === 0 || perStep === 0 ? 1 : Math.min(1, mean(done) / perStep);
}
