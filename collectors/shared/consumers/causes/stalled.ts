import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import {
  type ConsumerExplanation,
  type LaggingGroup,
  logObject,
  memberNames,
  ownersOfPartitions,
  partitionNames,
  partitionsOfMembers,
} from '../explanation.ts';
import type { PartitionCommitTracker } from '../partition-progress.ts';

/* Causes that show in which partitions stand still, and who owns them. */

export function differingSubscriptions({ group, affected }: LaggingGroup): ConsumerExplanation | undefined {
  const { members } = group.membership;
  const lacking = (topic: string) => members.filter(({ subscribed }) => subscribed?.includes(topic) === false);
  const topics = [...new Set(affected.map(({ topic }) => topic))];
  if (!topics.every((topic) => lacking(topic).length > 0)) return undefined;
  return {
    type: 'subscriptions-differ',
    summary: templated(
      phrase('The members’ subscriptions differ: {0} of {1} do not subscribe to {2}, where the group is behind'),
      lacking(topics[0]!).length,
      members.length,
      topics[0]!,
    ),
    evidence: [templated(phrase('members to check: {0}'), memberNames(lacking(topics[0]!)))],
    fix: templated(phrase('Give all members the same subscription, or each application its own group.id')),
  };
}

/** The partitions of a group that stops as a whole make their last commits within this time. */
const lastCommitsMs = 30_000;

const movesOn =
  ({ sinceMs }: LaggingGroup) =>
  ({ committedAtMs, stalledSinceMs }: PartitionCommitTracker) =>
    stalledSinceMs === null && (committedAtMs ?? 0) > sinceMs + lastCommitsMs;

export function unassignedPartitions(view: LaggingGroup): ConsumerExplanation | undefined {
  const { assigned, counted, membership } = view.group;
  const isRunning = counted.some(movesOn(view));
  // Some clients assign a topic to members that do not subscribe to it, and those ignore it.
  const isIgnored = (name: string, topic: string) =>
    membership.members.some((one) => one.subscribed?.includes(topic) === false && one.partitions?.includes(name));
  const orphans = view.affected.filter(({ name, topic, hasCommit }) =>
    assigned ? !assigned.has(name) || isIgnored(name, topic) : isRunning && !hasCommit,
  );
  if (orphans.length === 0) return undefined;
  return (
    differingSubscriptions({ ...view, affected: orphans }) ?? {
      type: 'partitions-unassigned',
      summary: templated(
        phrase('Records arrive in {0}, and no consumer of the group is assigned to read them'),
        partitionNames(orphans),
      ),
      fix: templated(
        phrase(
          'If the partitions are new, check metadata.max.age.ms or a job’s partition.discovery.interval.ms, and read them from the earliest offset; otherwise check the assignor',
        ),
      ),
    }
  );
}

export function silentMember(view: LaggingGroup): ConsumerExplanation | undefined {
  const silent = ownersOfPartitions(view, view.affected).filter(
    (one) => !partitionsOfMembers(view, [one]).some(movesOn(view)),
  );
  const held = partitionsOfMembers(view, silent).filter(({ lag }) => lag > 0);
  const othersRead = view.group.counted.some(movesOn(view));
  const instanceId = silent[0]?.instanceId;
  if (instanceId && (othersRead || view.group.membership.members.length === 1))
    return {
      type: 'static-member-absent',
      object: logObject('Member', instanceId),
      summary: templated(
        phrase('Static member {0} ({1}) is gone or hangs, and keeps {2} until its session times out'),
        instanceId,
        memberNames(silent),
        partitionNames(held),
      ),
      fix: templated(
        phrase(
          'Start it again with the same group.instance.id, or remove it from the group; session.timeout.ms sets the wait',
        ),
      ),
    };
  if (held.length === 0 || !othersRead) return undefined;
  return {
    type: 'consumer-member-hung',
    object: logObject('Member', memberNames(silent.slice(0, 1))),
    summary: templated(
      phrase('Member {0} stays in the group and commits nothing in {1}, while the other members do'),
      memberNames(silent),
      partitionNames(held),
    ),
    fix: templated(
      phrase(
        'Take a thread dump of that member and restart it. If it stops again at offset {0} of {1}, that record is the cause',
      ),
      held[0]!.committed,
      held[0]!.name,
    ),
  };
}

export function stuckPartition(view: LaggingGroup): ConsumerExplanation | undefined {
  const { affected, group } = view;
  if (!group.counted.some(movesOn(view)) || group.hasLostMembers(view.nowMs)) return undefined;
  const { name, committed, hasCommit, start } = affected[0]!;
  const owners = memberNames(ownersOfPartitions(view, affected));
  return {
    type: 'partition-stuck',
    object: logObject('Partition', name),
    summary:
      owners === ''
        ? templated(
            phrase(
              '{0} stands at offset {1} while other partitions advance: a record keeps failing, or its consumer hangs',
            ),
            name,
            committed,
          )
        : templated(
            phrase(
              '{0} stands at offset {1} while its member {2} reads other partitions: a record keeps failing, or the partition is paused',
            ),
            name,
            hasCommit ? committed : start,
            owners,
          ),
    fix: templated(
      phrase(
        'Look for that offset in the consumer’s log. Repair the handler, or let it send the record to a dead-letter topic',
      ),
    ),
  };
}
