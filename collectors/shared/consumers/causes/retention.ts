import { phrase } from '../../../../model/messages/language.ts';
import { commitOverdueMs } from '../../../../model/pipeline/commit-interval.ts';
import { type Statement, templated } from '../../../../model/statement.ts';
import { dayMs, hourMs } from '../../../../model/time.ts';
import {
  type ConsumerExplanation,
  firstNames,
  type GroupView,
  logObject,
  spanOf,
  totalOf,
  writtenPerSTo,
} from '../explanation.ts';
import { canLoseRecords, deletedUnread, type TopicLoss } from '../loss-ledger.ts';
import { assumedCommitIntervalMs, notableRecords, type PartitionCommitTracker } from '../partition-progress.ts';
import type { TopicHistory } from '../topic-history.ts';
import { coincidesMs } from './blocked.ts';

/** A longer retention helps only if retention was too short. */
function fixOfLoss(topic: TopicHistory | undefined, sinceMs: number, pending: number): Statement {
  const isRecent = (atMs: number | null = null) => atMs !== null && atMs >= sinceMs - coincidesMs;
  if (isRecent(topic?.recreatedAtMs))
    return templated(
      phrase('The topic was deleted and created again. Send the unread records again from their source'),
    );
  if (isRecent(topic?.deletedEarlyAtMs))
    return templated(
      phrase(
        'Records were deleted long before retention.ms: their timestamps are old or in seconds, or a client deletes records. Correct that client, or set message.timestamp.type=LogAppendTime. Send the deleted records again from their source',
      ),
    );
  return pending > 0
    ? templated(
        phrase(
          'Extend the topic’s retention, and set auto.offset.reset=earliest before the consumers resume, or they skip the rest too. Send the deleted records again from their source',
        ),
      )
    : templated(
        phrase(
          'Extend the topic’s retention, and send the deleted records again from their source. Skipped records can be read again until they expire',
        ),
      );
}

export function lostRecords(view: GroupView): ConsumerExplanation[] {
  const { group, nowMs } = view;
  return [...group.losses.byTopic].flatMap(([topic, loss]) => {
    const hasCount = loss.expired + loss.pending + loss.skipped > 0;
    const isProven = deletedUnread(loss) + loss.skipped > 0 && (loss.isWitnessed || !group.isStandalone);
    if (isProven) return provenLoss(view, topic, loss);
    return hasCount || (loss.jumped && group.hasLostMembers(nowMs)) ? suspectedLoss(view, topic, loss) : [];
  });
}

function suspectedLoss({ id }: GroupView, topic: string, loss: TopicLoss): ConsumerExplanation {
  const deleted = loss.expired + loss.pending;
  const count = deleted || (loss.jumped ?? 0);
  const summary =
    deleted > 0
      ? phrase(
          '{0} records of {1} may be lost: they were deleted before the group committed them, but its client may have read them',
        )
      : phrase(
          '{0} records of {1} may have been skipped: the offsets moved forward while the group had no members. A job or a mirror commits that way too',
        );
  return {
    type: 'records-lost',
    key: `records-lost/${id}/${topic}/${loss.sinceMs}/suspected`,
    object: logObject('Topic', topic),
    suspected: true,
    confidence: 0.5,
    loss: { count },
    summary: templated(summary, count, topic),
    evidence: [templated(phrase('affected partitions: {0}'), firstNames(loss.partitions))],
    fix: templated(
      phrase(
        'Find out what commits under this group id, and whether its output has a gap. Until then, send nothing again: that could duplicate records',
      ),
    ),
  };
}

/** @param count the records that are certainly lost, and `countMax` those that may be */
function summaryOfLoss(topic: string, loss: TopicLoss, count: number, countMax: number): Statement {
  if (deletedUnread(loss) === 0)
    return templated(
      phrase('{0} records of {1} were skipped: the offsets were moved forward while the group had no members'),
      count,
      topic,
    );
  if (countMax > count && !loss.isLowerBound)
    return templated(
      phrase('At least {0} and up to {2} records of {1} are lost: they were deleted before the group read them'),
      count,
      topic,
      countMax,
    );
  return templated(
    loss.isLowerBound
      ? phrase('At least {0} records of {1} are lost: they were deleted faster than the group read them')
      : phrase('{0} records of {1} are lost: they were deleted before the group committed them'),
    count,
    topic,
  );
}

function provenLoss({ id, facts, topics }: GroupView, topic: string, loss: TopicLoss): ConsumerExplanation {
  const { sinceMs, expired, pending, skipped, passed = 0, partitions } = loss;
  const deleted = deletedUnread(loss);
  const [count, inDoubt] = [deleted + skipped, expired + pending - deleted];
  const countMax = count + inDoubt + passed;
  const isSparse = facts.topics.get(topic)?.retention?.compacts;
  return {
    type: 'records-lost',
    key: `records-lost/${id}/${topic}/${sinceMs}`,
    object: logObject('Topic', topic),
    confidence: 1,
    loss: { count, ...((loss.isLowerBound || countMax > count) && { isLowerBound: true }) },
    summary: summaryOfLoss(topic, loss, count, countMax),
    evidence: [
      templated(phrase('affected partitions: {0}'), firstNames(partitions)),
      inDoubt > 0 &&
        templated(
          phrase(
            '{0} more were deleted uncommitted, but a consumer may have read them: check before sending those again',
          ),
          inDoubt,
        ),
      passed > 0 &&
        templated(
          phrase(
            'the offset then jumped over {0} more to the log end; those were skipped unless auto.offset.reset is earliest',
          ),
          passed,
        ),
      Boolean(isSparse) && templated(phrase('the topic is also compacted, so the count includes superseded records')),
    ].filter((line) => line !== false),
    fix:
      deleted > 0
        ? fixOfLoss(topics.get(topic), sinceMs, pending)
        : templated(
            phrase(
              'The records are still in the topic. If the reset was not intended, read them from there before they expire',
            ),
          ),
  };
}

interface Expiry {
  readonly one: PartitionCommitTracker;
  readonly leftMs: number;
  readonly field?: { readonly path: string; readonly value: string };
}

/** The warning comes a quarter of the log's span ahead, but at least an hour and at most a day. */
const noticeMs = (spanMs: number) => Math.max(hourMs, Math.min(dayMs, spanMs / 4));

/** The limits that will soon delete a partition's oldest unread record. Brokers delete whole segments, so never earlier. */
function expiriesOf(view: GroupView, one: PartitionCommitTracker): Expiry[] {
  const { group, topics, facts, nowMs } = view;
  const topic = topics.get(one.topic);
  if (topic === undefined || !canLoseRecords(one.topic, topic.facts)) return [];
  const { ms, bytes } = topic.facts.retention ?? {};
  // A short retention leaves no time to wait until a stall is certain.
  const urgentMs = Math.max(commitOverdueMs(one.intervalMs ?? assumedCommitIntervalMs), (ms ?? dayMs) / 2);
  const stands =
    one.stalledSinceMs !== null ||
    group.hasLostMembers(nowMs) ||
    (one.waitedMs(nowMs) >= urgentMs && one.lag >= notableRecords);
  if (!stands && !one.isFallingBehind(nowMs)) return [];
  const writtenPerS = writtenPerSTo(view, one);
  const losingRatio = stands ? 1 : 1 - one.trend!.readPerS / writtenPerS;
  const within = (spanMs: number, usedMs: number, path?: string, value?: number): Expiry[] => {
    const leftMs = Math.max(0, spanMs - usedMs) / losingRatio;
    return leftMs <= noticeMs(spanMs) ? [{ one, leftMs, ...(path && { field: { path, value: `${value}` } }) }] : [];
  };
  // A record that is gone cannot be dated: the time index finds a later offset for any time.
  const writtenAtMs = one.committed < one.start ? undefined : facts.writtenAtMs?.get(`${one.name}@${one.committed}`);
  const ageMs = Math.max(one.ageMs(nowMs), nowMs - (writtenAtMs ?? nowMs));
  const toWriteMs = (records = Number.NaN) => (1_000 * records) / writtenPerS;
  if (ms === undefined) return within(toWriteMs(topic.retained[one.index]), toWriteMs(one.lag));
  const recordBytes = topic.bytesPerRecord(one.index);
  // Without a size, what the last deletion left shows how much the limit holds, unless age may have caused it.
  const retained = Number.isFinite(bytes) && !Number.isFinite(ms) ? topic.retained[one.index] : undefined;
  const capacity = recordBytes === undefined ? retained : (bytes ?? Number.NaN) / recordBytes;
  return [
    ...within(ms, ageMs, 'retention.ms', ms),
    ...within(toWriteMs(capacity), toWriteMs(one.lag), 'retention.bytes', bytes),
  ];
}

export function expiringRecords(view: GroupView): ConsumerExplanation[] {
  const { id, group, nowMs } = view;
  if (!group.isInUse) return [];
  const unread = group.counted.filter(
    (one) => one.hasCommit && one.wasInLog && one.lag > 0 && one.ageMs(nowMs) >= 15_000,
  );
  const expiries = unread.flatMap((one) => expiriesOf(view, one));
  return [...Map.groupBy(expiries, ({ one }) => one.topic)].map(([topic, own]) => {
    const { leftMs, field } = own.reduce((a, b) => (b.leftMs < a.leftMs ? b : a));
    const records = totalOf(unread, (one) => (one.topic === topic ? one.lag : 0));
    return {
      type: 'records-expiring',
      key: `records-expiring/${id}/${topic}`,
      object: logObject('Topic', topic),
      confidence: 0.85,
      dueAtMs: Math.round(nowMs + leftMs),
      ...(field && { field }),
      summary:
        leftMs < 1_000
          ? templated(
              phrase('The oldest of {0} unread records of {1} are past retention, and can be deleted at any moment'),
              records,
              topic,
            )
          : templated(
              phrase('The oldest of {0} unread records of {1} expire in about {2}'),
              records,
              topic,
              spanOf(leftMs),
            ),
      fix: templated(
        phrase('Extend the topic’s retention until the group has caught up, if the brokers have the disk space'),
      ),
    };
  });
}
