import { type Stage, stageEntity } from '../../../model/pipeline/stage.ts';
import type { ConsumerGroupProgress, LogView } from './group-progress.ts';

export function topicStages({ facts, topics, nowMs }: LogView): Stage[] {
  return [...facts.topics].map(([name, { retention }]) => {
    const { total } = topics.get(name)!;
    return {
      kind: 'topic',
      name,
      entity: stageEntity({ kind: 'topic', name }),
      state: 'running',
      measuredAtMs: nowMs,
      ...(total !== undefined && { in: { total } }),
      ...(retention?.deletes && Number.isFinite(retention.ms) && { horizonMs: retention.ms! }),
    };
  });
}

/** @param values the group's metrics, if this poll measured them */
export function consumerGroupStage(
  id: string,
  group: ConsumerGroupProgress,
  values: Readonly<Record<string, number>> | undefined,
  nowMs: number,
): Stage {
  const { 'queue.enqueued': arrived, 'queue.dequeued': total, 'queue.depth': backlog } = values ?? {};
  const isRetired = !group.isInUse && group.membership.state === 'Empty';
  return {
    kind: 'consumer-group',
    name: id,
    entity: { kind: 'queue', id },
    state: isRetired ? 'stopped' : group.hasLostMembers(nowMs) ? 'down' : 'running',
    reads: group.topics.map((name) => ({ kind: 'topic', name })),
    reportsStalls: true,
    measuredAtMs: nowMs,
    ...(arrived !== undefined && { in: { total: arrived } }),
    ...(total !== undefined && { out: { total } }),
    ...(backlog !== undefined && { backlog }),
  };
}
