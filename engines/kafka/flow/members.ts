import { decodeConsumerProtocolAssignment, decodeConsumerProtocolSubscription } from '@platformatic/kafka';
import type { consumerGroupDescribeV0, describeGroupsV5 } from '@platformatic/kafka/apis';
import type { ConsumerGroup, GroupMember } from '../../../collectors/shared/consumers/facts.ts';
import { consumerGroupDescribeApi, describeGroups } from '../apis.ts';
import type { BrokerConnections } from '../brokers.ts';
import { partitionKeyOf } from '../state.ts';

type Described = Pick<ConsumerGroup, 'state' | 'assigned' | 'members'>;

const keys = (topic: string, indexes: number[]) => indexes.map((index) => partitionKeyOf({ topic, index }));

/**
 * Reads the state and members of consumer groups. DescribeGroups reports groups that use the new consumer protocol
 * (KIP-848) as dead, so those are read again with ConsumerGroupDescribe.
 */
export async function describeGroupMembers(brokers: BrokerConnections, address: string, ids: string[]) {
  const described = new Map<string, Described>();
  if (ids.length === 0) return described;
  const classic = await brokers.read(address, (c) => describeGroups.send(c, ids, false), 'groups');
  for (const { groupId, groupState: state, protocolType, members } of classic.groups) {
    const isReadable = state === 'Stable' && protocolType === 'consumer';
    if (state !== '' && state !== 'Dead')
      described.set(
        groupId,
        withAssigned(
          state,
          members.map((one) => classicMember(one, isReadable)),
        ),
      );
  }
  const others = classic.groups.filter(({ groupState }) => groupState === 'Dead').map(({ groupId }) => groupId);
  if (others.length === 0) return described;
  const modern = await brokers
    .read(address, (c) => consumerGroupDescribeApi.send(c, others, false), 'groups')
    .catch(() => null);
  for (const { groupId, groupState, members, errorCode } of modern?.groups ?? [])
    if (errorCode === 0) described.set(groupId, withAssigned(groupState, members.map(modernMember)));
  return described;
}

function withAssigned(state: string, members: GroupMember[]): Described {
  const isKnown = state === 'Stable' && members.every(({ partitions }) => partitions !== undefined);
  return { state, members, assigned: isKnown ? new Set(members.flatMap(({ partitions }) => partitions!)) : undefined };
}

function classicMember(one: describeGroupsV5.DescribeGroupsResponseMember, isReadable: boolean): GroupMember {
  const { memberAssignment: assignment, memberMetadata: metadata } = one;
  // Clients write these bytes and the broker does not validate them.
  const decoded = (decode: () => string[]) => {
    try {
      return isReadable ? decode() : undefined;
    } catch {
      return undefined;
    }
  };
  return {
    id: one.memberId,
    clientId: one.clientId,
    host: one.clientHost,
    instanceId: one.groupInstanceId || undefined,
    subscribed: metadata.length === 0 ? undefined : decoded(() => decodeConsumerProtocolSubscription(metadata).topics),
    partitions: decoded(() =>
      assignment.length === 0
        ? []
        : decodeConsumerProtocolAssignment(assignment).assignedPartitions.flatMap(({ topic, partitions }) =>
            keys(topic, partitions),
          ),
    ),
  };
}

function modernMember(one: consumerGroupDescribeV0.ConsumerGroupDescribeResponseMember): GroupMember {
  const namesIn = ({ topicPartitions }: typeof one.assignment) =>
    topicPartitions.flatMap(({ topicName, partitions }) => keys(topicName, partitions));
  const [partitions, target] = [namesIn(one.assignment), new Set(namesIn(one.targetAssignment))];
  return {
    id: one.memberId,
    clientId: one.clientId,
    host: one.clientHost,
    instanceId: one.instanceId || undefined,
    subscribed: one.subscribedTopicRegex ? undefined : one.subscribedTopicNames,
    partitions,
    isRevoking: partitions.some((name) => !target.has(name)),
  };
}
