import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { upperMedian } from '../../../../model/statistics.ts';
import {
  type ConsumerExplanation,
  type LaggingGroup,
  logObject,
  memberNames,
  ownersOfPartitions,
  partitionsOfMembers,
  roundedRate,
  totalOf,
  writtenPerSTo,
} from '../explanation.ts';
import type { PartitionCommitTracker } from '../partition-progress.ts';

/* Why a group that still commits falls behind. */

const hotFactor = 3;
const roseFactor = 1.5;
const slowerRatio = 0.75;

type Partitions = readonly PartitionCommitTracker[];

const written = (view: LaggingGroup, all: Partitions) => totalOf(all, (one) => writtenPerSTo(view, one));
const read = (view: LaggingGroup, all: Partitions) =>
  totalOf(all, (one) => one.trend?.readPerS ?? (one.waitedMs(view.nowMs) < 30_000 ? writtenPerSTo(view, one) : 0));

export function hotPartition(view: LaggingGroup): ConsumerExplanation | undefined {
  const hottest = view.affected.reduce((a, b) => (writtenPerSTo(view, b) > writtenPerSTo(view, a) ? b : a));
  const rates = view.topics.get(hottest.topic)?.writtenPerS ?? [];
  const [own = 0, others] = [rates[hottest.index], rates.filter((_, index) => index !== hottest.index)];
  if (others.length === 0 || own <= hotFactor * upperMedian(others)) return undefined;
  return {
    type: 'partition-hot',
    object: logObject('Partition', hottest.name),
    summary: templated(
      phrase('{0} gets {1} records a second and a typical other partition {2}; its one consumer reads {3}'),
      hottest.name,
      roundedRate(own),
      roundedRate(upperMedian(others)),
      roundedRate(read(view, [hottest])),
    ),
    fix: templated(
      phrase('Spread the producers’ keys or change their partitioner; more consumers cannot share one partition'),
    ),
  };
}

export function laggingMember(view: LaggingGroup): ConsumerExplanation | undefined {
  const behind = ownersOfPartitions(view, view.affected);
  const peers = view.group.membership.members
    .map((one) => partitionsOfMembers(view, [one]))
    .filter((own) => own.every(({ trend }) => trend === null));
  if (behind.length === 0 || peers.length === 0) return undefined;
  const own = partitionsOfMembers(view, behind.slice(0, 1));
  const alike = peers.filter((theirs) => theirs.some(({ topic }) => own.some((one) => one.topic === topic)));
  const [ownPerS, peerPerS] = [read(view, own), Math.max(0, ...alike.map((theirs) => read(view, theirs)))];
  const name = memberNames(behind.slice(0, 1));
  if (ownPerS < slowerRatio * peerPerS)
    return {
      type: 'consumer-member-slow',
      object: logObject('Member', name),
      summary: templated(
        phrase('Member {0} reads {1} records a second and falls behind, while another keeps up with {2}'),
        name,
        roundedRate(ownPerS),
        roundedRate(peerPerS),
      ),
      fix: templated(phrase('Check that member’s CPU, garbage collection and network, or replace it')),
    };
  const fewest = Math.min(...peers.map(({ length }) => length));
  if (own.length < fewest + 2) return undefined;
  return {
    type: 'assignment-uneven',
    summary: templated(
      phrase('Member {0} has {1} partitions and falls behind, while another has {2}'),
      name,
      own.length,
      fewest,
    ),
    fix: templated(phrase('Use an assignor that balances across topics, such as the cooperative sticky one')),
  };
}

export function idleMembers({ group: { membership, counted } }: LaggingGroup): ConsumerExplanation | undefined {
  const { length } = membership.members;
  if (length <= counted.length || membership.state !== 'Stable') return undefined;
  return {
    type: 'partitions-too-few',
    summary: templated(
      phrase('The group falls behind with {0} members for {1} partitions, so {2} members are idle'),
      length,
      counted.length,
      length - counted.length,
    ),
    fix: templated(
      phrase('More consumers do not help. Make each faster, or add partitions, which changes where keys go'),
    ),
  };
}

export function lackOfCapacity(view: LaggingGroup): ConsumerExplanation {
  const { group, sinceMs } = view;
  const { counted, membership } = group;
  const [inPerS, outPerS] = [roundedRate(written(view, counted)), roundedRate(read(view, counted))];
  // An overloaded member serves its partitions in turn, so the one that now waits need not have been the first to lag.
  const firstMs = Math.min(sinceMs, ...counted.map(({ trend }) => trend?.sinceMs ?? sinceMs));
  const usualPerS = group.inputPerSBefore(firstMs - 10_000) ?? group.inputPerSBefore(sinceMs - 10_000);
  const fix =
    membership.members.length < counted.length
      ? templated(
          phrase('Check what the consumers wait for; if they are busy, add consumers, up to {0} in all'),
          counted.length,
        )
      : templated(
          phrase('More consumers do not help. Make each faster, or add partitions, which changes where keys go'),
        );
  if (usualPerS !== undefined && inPerS > roseFactor * usualPerS) {
    const summary = templated(
      phrase('Input rose from {0} to {1} records a second, and the group reads {2}'),
      roundedRate(usualPerS),
      inPerS,
      outPerS,
    );
    // A batch into a topic that is otherwise idle is meant to queue up.
    return {
      type: 'consumer-input-rose',
      summary,
      fix,
      ...(usualPerS < inPerS / 100 && { severity: 4, advisory: true }),
    };
  }
  const [before, now] = [membership.countAt(sinceMs - 60_000), membership.members.length];
  if (now < before) {
    const summary = templated(
      phrase('The group shrank from {0} to {1} members, which read {2} of {3} records a second'),
      before,
      now,
      outPerS,
      inPerS,
    );
    return { type: 'consumer-members-left', summary, fix };
  }
  return {
    type: 'consumer-too-slow',
    confidence: 0.8,
    summary: templated(
      phrase(
        'The group reads {0} of the {1} records that arrive each second. The cause is unknown: the brokers show none',
      ),
      outPerS,
      inPerS,
    ),
    evidence:
      usualPerS === undefined
        ? []
        : [templated(phrase('before, it kept up with {0} records a second'), roundedRate(usualPerS))],
    fix,
  };
}
