import type { EntityRef } from '../../../../model/entity.ts';
import { phrase } from '../../../../model/messages/language.ts';
import { stageEntity } from '../../../../model/pipeline/stage.ts';
import { templated } from '../../../../model/statement.ts';
import { type ConsumerExplanation, firstNames, type GroupView, logObject } from '../explanation.ts';
import { commitsTopic, topicOfPartition } from '../facts.ts';
import type { LogView } from '../group-progress.ts';
import { topicEventKeptMs } from '../topic-history.ts';

/* Faults of the brokers. Each is one condition, however many groups it stops. */

/** A broker that restarts is back sooner, and has its own incident. */
const outageMs = 90_000;

const queueOf = ({ id }: GroupView): EntityRef => ({ kind: 'queue', id });
const topicEntity = (name: string) => stageEntity({ kind: 'topic', name });
const hasStall = ({ group }: GroupView) => group.counted.some(({ stalledSinceMs }) => stalledSinceMs !== null);
const fix = templated(phrase('Bring back the brokers that hold the replicas; restarting clients does not help'));

/** The partition that stores a group's commits, and whose leader coordinates it: Java's hash of the id. */
function commitPartitionOf(id: string, partitions: number): string {
  let hash = 0;
  for (let i = 0; i < id.length; i++) hash = (Math.imul(31, hash) + id.charCodeAt(i)) | 0;
  return `${commitsTopic}-${(Math.abs(hash) % 2 ** 31) % partitions}`;
}

export function unavailableCoordinators(groups: readonly GroupView[], { facts }: LogView): ConsumerExplanation[] {
  const { unavailable, commitPartitions } = facts;
  if (!unavailable?.size || !commitPartitions) return [];
  const hit = groups.filter(
    ({ id, group }) => group.isInUse && unavailable.has(commitPartitionOf(id, commitPartitions)),
  );
  if (hit.length === 0) return [];
  const partitions = firstNames(hit.map(({ id }) => commitPartitionOf(id, commitPartitions)));
  return [
    {
      type: 'coordinator-unavailable',
      key: 'coordinator-unavailable',
      afterMs: hit.some(hasStall) ? outageMs / 2 : outageMs,
      entity: queueOf(hit[0]!),
      explains: hit.slice(1).map(queueOf),
      object: logObject('Topic', commitsTopic),
      summary: templated(
        phrase('{0} cannot commit or rebalance, because {1} has no leader or too few in-sync replicas'),
        firstNames(hit.map(({ id }) => id)),
        partitions,
      ),
      fix,
    },
  ];
}

export function unavailablePartitions(
  groups: readonly GroupView[],
  { facts: { unavailable } }: LogView,
): ConsumerExplanation[] {
  if (!unavailable?.size) return [];
  return (['offline', 'under-min-isr'] as const).flatMap((fault) => {
    const own = ({ group }: GroupView) => group.counted.filter(({ name }) => unavailable.get(name) === fault);
    const hit = groups.filter((one) => one.group.isInUse && own(one).length > 0);
    const partitions = hit.flatMap(own).map(({ name }) => name);
    const [first, ...others] = [...new Set(partitions.map(topicOfPartition))].sort();
    if (first === undefined) return [];
    const names = [firstNames(partitions), firstNames(hit.map(({ id }) => id))];
    return {
      type: `partitions-${fault}` as const,
      key: `partitions-${fault}`,
      afterMs: hit.some(hasStall) ? outageMs / 2 : outageMs,
      entity: topicEntity(first),
      explains: [...others.map(topicEntity), ...hit.map(queueOf)],
      object: logObject('Topic', first),
      summary:
        fault === 'offline'
          ? templated(phrase('No broker leads {0}, so producers cannot write there and {1} cannot read'), ...names)
          : templated(
              phrase(
                'The in-sync replicas of {0} are below min.insync.replicas, so writes with acks=all are rejected and do not reach {1}',
              ),
              ...names,
            ),
      fix,
    };
  });
}

export function truncatedLogs({ topics, nowMs }: LogView): ConsumerExplanation[] {
  return [...topics].flatMap(([name, { truncated }]) => {
    if (truncated === null || nowMs - truncated.atMs > topicEventKeptMs) return [];
    const { atMs, records, indexes } = truncated;
    return {
      type: 'records-lost' as const,
      key: `log-truncated/${name}/${atMs}`,
      entity: topicEntity(name),
      object: logObject('Topic', name),
      loss: { count: records },
      summary: templated(
        phrase('The log of {0} was truncated: at least {1} acknowledged records are lost'),
        firstNames(indexes.map((index) => `${name}-${index}`)),
        records,
      ),
      fix: templated(
        phrase('Look for an unclean leader election or a lost disk, and send the records again from their source'),
      ),
    };
  });
}
