import { okActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionParams } from '../../model/actions.ts';
import { nearlyUsedRatio } from '../../model/prediction/warning.ts';
import { sum } from '../../model/statistics.ts';
import { oldestQueuedMessageAgeMs } from './queues.ts';
import type { SimClusterState, SimQueue } from './state.ts';

export const simRetentionActions = ['queue.extend-retention', 'queue.restore-retention'] as const;

/** Deletes the waiting messages that are older than the queue's retention. */
export function expireMessages({ retention, partitions }: SimQueue, nowMs: number): void {
  if (retention === null) return;
  const count = partitions.takeBornBefore(nowMs - retention.limitMs);
  retention.expired += count;
  if (count > 0) retention.expiredAtMs = nowMs;
}

export const expiredMessageCount = ({ queues }: SimClusterState): number =>
  sum([...queues.values()].map(({ retention }) => retention?.expired ?? 0));

export function extendSimRetention(
  state: SimClusterState,
  id: string,
  { setting, limit }: ActionParams['queue.extend-retention'],
) {
  const queue = state.queues.get(id);
  if (!queue?.retention || setting !== 'retention.ms' || limit < queue.retention.limitMs)
    return refusedActionResponse(`${setting}=${limit} would shorten the retention of ${id}`);
  const { messagesPerS, messageBytes, retentionMs } = queue.spec;
  const bytes = (messagesPerS * messageBytes * (limit - retentionMs!)) / 1_000;
  const full = queue.group?.members
    .flatMap(({ instance }) => state.nodes.get(instance.nodeId) ?? [])
    .find((node) => node.diskUsedBytes + bytes > nearlyUsedRatio * node.spec.diskBytes);
  if (full !== undefined)
    return refusedActionResponse(`the disk of ${full.id} cannot take another ${Math.round(bytes)} bytes`);
  queue.retention.limitMs = limit;
  return okActionResponse('extended');
}

export function restoreSimRetention(state: SimClusterState, id: string) {
  const queue = state.queues.get(id);
  if (!queue?.retention) return refusedActionResponse(`${id} has no retention`);
  const limitMs = queue.spec.retentionMs!;
  if (limitMs < queue.retention.limitMs && oldestQueuedMessageAgeMs(queue, state.kernel.nowMs()) > limitMs / 2)
    return refusedActionResponse(`${id} has unread messages that could expire`);
  queue.retention.limitMs = limitMs;
  return okActionResponse('restored');
}
