import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { upperMedian } from '../../../../model/statistics.ts';
import { minuteMs } from '../../../../model/time.ts';
import {
  type ConsumerExplanation,
  firstNames,
  type GroupView,
  type LaggingGroup,
  memberNames,
  spanOf,
  totalOf,
} from '../explanation.ts';
import type { Departure } from '../membership.ts';

/** Outlasts the default session timeout of 45 s, for which a rebalance waits after a member is killed. */
const stuckMs = 50_000;
const stormDeparturesMin = 6;
/** Longer than two of the longest usual commit intervals. */
const firstCommitMs = 310_000;

const tenureOf = (churn: readonly Departure[]) =>
  spanOf(upperMedian(churn.map(({ atMs, joinedAtMs }) => atMs - joinedAtMs)));

function leavers(churn: readonly Departure[]) {
  const names = memberNames(churn.map(({ member }) => member));
  return names === '' ? [] : [templated(phrase('members that left: {0}'), names)];
}

const evictionFix = templated(
  phrase(
    'Read the logs of the members that left. After a poll timeout, lower max.poll.records or raise max.poll.interval.ms; after a crash, repair its cause',
  ),
);

function storm(churn: readonly Departure[], nowMs: number): ConsumerExplanation {
  return {
    type: 'rebalance-storm',
    summary: templated(
      phrase('Members joined and left {0} times in {1}, each after about {2}; every change rebalances the group'),
      churn.length,
      spanOf(nowMs - churn[0]!.joinedAtMs),
      tenureOf(churn),
    ),
    evidence: leavers(churn),
    fix: evictionFix,
  };
}

export function churningMembers({ group, sinceMs, nowMs, affected }: LaggingGroup): ConsumerExplanation | undefined {
  const churn = group.membership.churnSince(sinceMs, nowMs);
  if (churn.length === 0) return undefined;
  const { name, committed, stalledSinceMs } = affected[0]!;
  if (stalledSinceMs === null) return churn.length > 2 ? storm(churn, nowMs) : undefined;
  return {
    type: 'consumer-evicted',
    summary: templated(
      phrase(
        'The group keeps rebalancing: members dropped out {0} times, about {1} after joining and without a commit. They exceed max.poll.interval.ms, or crash',
      ),
      churn.length,
      tenureOf(churn),
    ),
    evidence: [...leavers(churn), templated(phrase('each attempt starts again at offset {0} of {1}'), committed, name)],
    fix: evictionFix,
  };
}

/** A storm in a group that still keeps up. Short runs on a schedule are none, as they disturb no lasting member. */
export function harmlessStorm({ group: { membership }, nowMs }: GroupView): ConsumerExplanation | undefined {
  const churn = membership.churnSince(nowMs - 5 * minuteMs, nowMs);
  const rounds = churn.filter((one, i) => i === 0 || one.joinedAtMs >= churn[i - 1]!.atMs).length;
  if (rounds < stormDeparturesMin || !membership.hasMemberSince(churn[0]!.atMs)) return undefined;
  return { ...storm(churn, nowMs), severity: 4, advisory: true };
}

export function stuckRebalance({ group: { membership }, nowMs }: GroupView): ConsumerExplanation | undefined {
  const forMs = nowMs - (membership.rebalancingSinceMs ?? nowMs);
  if (forMs < stuckMs) return undefined;
  const revoking = membership.members.filter(({ isRevoking }) => isRevoking);
  const names = memberNames(revoking.length > 0 ? revoking : membership.members);
  return {
    type: 'rebalance-stuck',
    reason: membership.state,
    summary: templated(
      phrase('The group has been rebalancing for {0}: the coordinator waits for a member that does not poll'),
      spanOf(forMs),
    ),
    evidence: names === '' ? [] : [templated(phrase('members to check: {0}'), names)],
    fix: templated(
      phrase('Restart the member that is blocked; otherwise the group waits for its max.poll.interval.ms'),
    ),
  };
}

export function neverCommitted({ id, group, nowMs }: GroupView): ConsumerExplanation | undefined {
  if (group.hasEverCommitted) return undefined;
  const { counted, membership, firstSeenMs } = group;
  const waiting = totalOf(counted, ({ end = 0, start }) => end - start);
  if (counted.length > 0 && waiting === 0) return undefined;
  const evidence =
    waiting === 0 ? [] : [templated(phrase('{0} records are in {1}'), waiting, firstNames(group.topics))];
  const churn = membership
    .churnSince(0, nowMs)
    .filter(({ atMs, joinedAtMs }) => atMs - Math.max(joinedAtMs, firstSeenMs) < 2 * firstCommitMs);
  if (churn.filter(({ joinedAtMs }) => joinedAtMs > 0).length >= 2 && nowMs - firstSeenMs >= stuckMs)
    return {
      type: 'consumer-never-committed',
      summary: templated(
        phrase('Members left {0} times before the group’s first commit: they crash, or exceed max.poll.interval.ms'),
        churn.length,
      ),
      evidence: [...evidence, ...leavers(churn)],
      fix: evictionFix,
    };
  // Some clients keep their offsets elsewhere, or need none. Those usually make up a group id for each run.
  const limitMs = group.hasLostMembers(nowMs) ? 2 * minuteMs : firstCommitMs;
  if (!group.isNew || /[0-9a-f]{8}/.test(id) || !counted.some((one) => one.waitedMs(nowMs) >= limitMs))
    return undefined;
  return {
    type: 'consumer-never-committed',
    severity: 4,
    advisory: true,
    summary: templated(
      phrase('The group appeared {0} ago and has committed nothing while records arrive; it has {1} members'),
      spanOf(nowMs - firstSeenMs),
      membership.members.length,
    ),
    evidence,
    fix: templated(
      phrase('Read the consumers’ logs. If they keep their offsets elsewhere, add the group to groups.exclude'),
    ),
  };
}
