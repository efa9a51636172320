import type { EntityRef } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import type { FlowGroup, FlowInstance } from './flow-model.ts';
import { groupsOf } from './flow-queue.ts';
import { type History, meanOf, medianOf, numbersOf } from './history.ts';

/** A link is lossy from one error a second, if that is several times what the median node has. */
const errorsPerMsMin = 0.001;
const timesPeers = 5;
/** The newest steps that tell what gets through now. */
const newestSteps = 3;

/**
 * Marks the instances that lose packets, and measures what gets through to each consumer behind a lossy link: its own, or
 * that of its queue's leader. Loss shows in neither service time nor CPU, so it can be measured only while messages wait.
 */
export function withPacketLoss(
  instances: readonly FlowInstance[],
  groups: readonly FlowGroup[],
  inventory: Inventory,
  history: History,
): readonly FlowInstance[] {
  const errorsOf = (entity: EntityRef) => numbersOf(history.increments(entity, 'network.errors'));
  const ofNodes = new Map(inventory.nodes.map(({ id }) => [id, errorsOf({ kind: 'node', id })]));
  const newest = [...ofNodes.values()].flatMap((errors) => errors.at(-1) ?? []);
  const usual = newest.length > 2 ? medianOf(newest) : 0;
  const least = Math.max(errorsPerMsMin * history.stepMs, timesPeers * usual);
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
    const keeps = groupsOf(queueId, inventory);
    const ofLeaders = groups.filter(({ id }) => keeps.has(id)).map(({ leader }) => lossyForMs[leader] ?? 0);
    const sinceMs = Math.max(lossyForMs[i]!, ...ofLeaders);
    const share = sinceMs > 0 ? deliveredShare(one, queueId, history) : 1;
    return { ...one, isLossy, ...(share < 1 && { link: { share, sinceMs } }) };
  });
}

/** Done against possible; 1 while no backlog shows that more was wanted. */
function deliveredShare({ id, perStep }: FlowInstance, queueId: string, history: History): number {
  if (!(history.latest({ kind: 'queue', id: queueId }, 'queue.oldest_age') > history.stepMs / 2)) return 1;
  const done = numbersOf(history.increments({ kind: 'instance', id }, 'work.completed')).slice(-newestSteps);
  return done.length === 0 || perStep === 0 ? 1 : Math.min(1, meanOf(done) / perStep);
}
