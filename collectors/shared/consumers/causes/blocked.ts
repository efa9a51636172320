import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { matchesGlob } from '../../../../model/strings/glob.ts';
import { minuteMs } from '../../../../model/time.ts';
import {
  type ConsumerExplanation,
  type LaggingGroup,
  logObject,
  ownersOfPartitions,
  partitionNames,
  partitionsOfMembers,
  spanOf,
  totalOf,
  writtenPerSTo,
} from '../explanation.ts';
import type { ClientQuota, GroupMember } from '../facts.ts';
import type { PartitionCommitTracker } from '../partition-progress.ts';
import { isAtLastStableOffset } from '../transaction-wait.ts';

/* Causes outside the consumers, which a restart of them does not cure. */

export function openTransaction({
  affected,
  facts,
  nowMs,
  sinceMs,
  group,
}: LaggingGroup): ConsumerExplanation | undefined {
  const blocked = affected.filter((one) => isAtLastStableOffset(one, facts.transactions?.get(one.name)));
  if (blocked.length === 0 || group.hasLostMembers(nowMs)) return undefined;
  const { name, committed } = blocked[0]!;
  const {
    transactionalId,
    producerId,
    startedAtMs = sinceMs,
    timeoutMs,
    offset = committed,
  } = facts.transactions!.get(name)!;
  const [producer, age, where] = [transactionalId ?? producerId, spanOf(nowMs - startedAtMs), partitionNames(blocked)];
  return {
    type: 'transaction-hanging',
    confidence: 0.95,
    object: producer === undefined ? logObject('Partition', name) : logObject('Producer', producer),
    summary:
      producer === undefined
        ? templated(
            phrase('A transaction has been open on {0} for {1}; read_committed consumers cannot read past it'),
            where,
            age,
          )
        : templated(
            phrase(
              'Producer {0} has kept a transaction open on {1} for {2}; read_committed consumers cannot read past it',
            ),
            producer,
            where,
            age,
          ),
    evidence: [templated(phrase('the last stable offset of {0} stays at {1}'), name, offset)],
    ...(timeoutMs !== undefined && { field: { path: 'transaction.timeout.ms', value: `${timeoutMs}` } }),
    fix: templated(
      phrase(
        'Repair or restart the producer, not the consumers. If the transaction outlives its timeout, look it up with the find-hanging command of the transactions tool',
      ),
    ),
  };
}

/** Only the records show whether a transaction was aborted, and the agent reads none. */
export function possiblyAborted({ affected, group }: LaggingGroup): ConsumerExplanation | undefined {
  if (group.membership.state !== 'Stable' || !affected.every(({ commitStyle }) => commitStyle.stopsAtMarkers))
    return undefined;
  return {
    type: 'transactions-possibly-aborted',
    confidence: 0.6,
    summary: templated(
      phrase(
        'The group commits nothing in {0}, which gets transactions. Its consumers may hang, but aborted transactions look the same: they leave a read_committed consumer nothing to read',
      ),
      partitionNames(affected),
    ),
    fix: templated(
      phrase(
        'Check whether the producers abort their transactions. If they commit them, check that the consumers run, and what they wait for',
      ),
    ),
  };
}

/** Brokers do not tell a member's principal, so an ACL is blamed only if it changed about when the client stopped. */
export const coincidesMs = 1.5 * minuteMs;

export function deniedByAcl({ id, affected, facts, sinceMs }: LaggingGroup): ConsumerExplanation | undefined {
  const found = facts.restrictions?.find(
    ({ operation, resource, pattern, atMs }) =>
      operation === 'read' &&
      Math.abs((atMs ?? sinceMs) - sinceMs) <= coincidesMs &&
      (resource === 'group' ? matchesGlob(id, pattern) : affected.some(({ topic }) => matchesGlob(topic, pattern))),
  );
  return (
    found && {
      type: 'consumer-denied',
      summary: templated(phrase('The group stopped reading, and an ACL restricts its access: {0}'), found.detail),
      fix: templated(
        phrase(
          'Look for an authorization error in the consumers’ logs; their principal needs Read on the topic and on the group',
        ),
      ),
    }
  );
}

export function throttledByQuota(view: LaggingGroup): ConsumerExplanation | undefined {
  const { facts, affected, group, id } = view;
  const fix = templated(phrase('Raise or remove the quota; more consumers under the same quota do not help'));
  const owners = ownersOfPartitions(view, affected);
  for (const [clientId = '', members] of Map.groupBy(owners, (one) => one.clientId)) {
    const quota = bindingQuota(view, clientId, members);
    if (quota === undefined) continue;
    return {
      type: 'consumer-throttled',
      object: quota.user ? logObject('User', quota.user) : logObject('Client', clientId),
      field: { path: 'consumer_byte_rate', value: `${quota.bytesPerS}` },
      summary: templated(
        phrase('A quota limits client {0} to {1} bytes a second on each broker, which is too little to catch up'),
        clientId,
        quota.bytesPerS,
      ),
      fix,
    };
  }
  // The Java client's default id is `consumer-GROUP-N`.
  const isOwn = (client: string) =>
    owners.length > 0
      ? owners.some(({ clientId }) => clientId === client)
      : client === id || client.replace(/-\d+$/, '') === `consumer-${id}`;
  const delayed = facts.counters?.throttledMs.entries().find(([client]) => isOwn(client));
  if (delayed === undefined || group.hasLostMembers(view.nowMs)) return undefined;
  const summary = templated(
    phrase('Brokers delay each request of client {0} by {1} ms, because it exceeds its quota'),
    delayed[0],
    Math.round(delayed[1]),
  );
  return { type: 'consumer-throttled', object: logObject('Client', delayed[0]), summary, fix };
}

/** A quota that merely exists explains nothing: the client must read at its rate, or need more than it allows. */
function bindingQuota(view: LaggingGroup, clientId: string, members: readonly GroupMember[]): ClientQuota | undefined {
  const { quotas = [], topics } = view.facts;
  const own = partitionsOfMembers(view, members);
  const brokers = Math.min(own.length, Math.max(...own.map(({ topic }) => topics.get(topic)?.leaders ?? 1)));
  const bytesPerS = (rate: (one: PartitionCommitTracker) => number) =>
    totalOf(own, (one) => rate(one) * (view.topics.get(one.topic)?.bytesPerRecord(one.index) ?? 0)) / brokers;
  const [needed, read] = [bytesPerS((one) => writtenPerSTo(view, one)), bytesPerS(({ trend }) => trend?.readPerS ?? 0)];
  const named = quotas.filter((one) => one.clientId === clientId);
  return (named.length > 0 ? named : quotas.filter((one) => !one.clientId)).find((one) => {
    const mayBeAnothers = named.length === 0 && quotas.some(({ user }) => user);
    return needed >= one.bytesPerS && (!mayBeAnothers || Math.abs(read / one.bytesPerS - 1) <= 0.35);
  });
}

export function recreatedTopic({ affected, topics, sinceMs, nowMs }: LaggingGroup): ConsumerExplanation | undefined {
  const atMsOf = ({ topic }: PartitionCommitTracker) => topics.get(topic)?.recreatedAtMs ?? 0;
  const one = affected.find((each) => Math.abs(atMsOf(each) - sinceMs) <= coincidesMs);
  return (
    one && {
      type: 'topic-recreated',
      object: logObject('Topic', one.topic),
      summary: templated(
        phrase('Topic {0} was deleted and created again {1} ago, and the group has not read it since'),
        one.topic,
        spanOf(nowMs - atMsOf(one)),
      ),
      fix: templated(
        phrase(
          'Restart the consumers with auto.offset.reset=earliest, so that they drop their positions in the old topic',
        ),
      ),
    }
  );
}
