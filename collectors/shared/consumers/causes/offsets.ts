import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { minuteMs } from '../../../../model/time.ts';
import { type ConsumerExplanation, firstNames, type GroupView, logObject, totalOf } from '../explanation.ts';
import { isInternalTopic, topicOfPartition } from '../facts.ts';
import { topicEventKeptMs } from '../topic-history.ts';

/* Faults that need not show as a growing lag. */

const replayMs = 20_000;
const rewindsMin = 3;

export function offsetBeyondEnd({ group, nowMs }: GroupView): ConsumerExplanation | undefined {
  // Longer than a scrape interval of 1 min, during which an exporter's values stand still.
  const one = group.counted.find(({ beyondEndSinceMs }) => nowMs - (beyondEndSinceMs ?? nowMs) > 1.25 * minuteMs);
  if (one === undefined || !group.isInUse) return undefined;
  return {
    type: 'offset-beyond-end',
    object: logObject('Partition', one.name),
    summary: templated(
      phrase('The group committed offset {0} in {1}, whose log ends at {2}; it will skip records, and its lag reads 0'),
      one.committed,
      one.name,
      one.end!,
    ),
    fix: templated(
      phrase(
        'Find out whether the log was truncated or recreated, or the offsets came from another cluster. Then stop the group and reset its offsets to the last record that it processed',
      ),
    ),
  };
}

export function rewoundOffsets({ group, nowMs }: GroupView): ConsumerExplanation | undefined {
  if (!group.isInUse) return undefined;
  const times = group.rewindsAtMs.filter((atMs) => nowMs - atMs < 5 * minuteMs);
  if (times.length >= rewindsMin && times.at(-1)! - times[0]! >= replayMs)
    return {
      type: 'offsets-rewound',
      summary: templated(phrase('The group’s offsets moved backwards {0} times in 5 min'), times.length),
      fix: templated(
        phrase(
          'Look for two applications that commit under this group.id, or one that keeps restarting from an old position',
        ),
      ),
    };
  const replaying = group.counted.filter(({ rewound, lag }) => rewound && lag > 0 && nowMs - rewound.atMs >= replayMs);
  if (replaying.length === 0) return undefined;
  const { name, rewound } = replaying[0]!;
  return {
    type: 'offsets-rewound',
    summary: templated(
      phrase('The group’s offsets were rewound by {0} records, in {1} from {2} to {3}; it reads them again'),
      totalOf(replaying, (one) => one.rewound!.from - one.rewound!.to),
      name,
      rewound!.from,
      rewound!.to,
    ),
    fix: templated(
      phrase(
        'If no replay was planned, look for an offset reset in the consumers’ logs, and check their output for duplicates',
      ),
    ),
  };
}

export function missingTopic({
  group: { membership, assigned },
  facts,
  topics,
}: GroupView): ConsumerExplanation | undefined {
  if (assigned === undefined) return undefined;
  const missing = [...membership.subscribed].filter((name) => {
    if (facts.topics.has(name) || isInternalTopic(name)) return false;
    // A topic with assigned partitions exists, and is only hidden from the agent.
    if (assigned.values().some((one) => topicOfPartition(one) === name)) return false;
    // A group that has other work may name a topic that is created on demand, or was retired.
    const { writtenAtMs, missingSinceMs } = topics.get(name) ?? {};
    return assigned.size === 0 || (writtenAtMs != null && missingSinceMs! - writtenAtMs < topicEventKeptMs);
  });
  if (missing.length === 0) return undefined;
  return {
    type: 'topic-missing',
    afterMs: minuteMs,
    object: logObject('Topic', missing[0]!),
    summary: templated(phrase('The members subscribe to {0}, which the brokers do not list'), firstNames(missing)),
    fix: templated(
      phrase('Correct the name in the consumers, or create the topic. If it exists, check its Describe ACL'),
    ),
  };
}

/** Advisory, because a one-off read, or offsets that a tool has prepared, look the same as a job that failed. */
export function stoppedEarly({ group }: GroupView): ConsumerExplanation | undefined {
  if (!group.hasStoppedEarly) return undefined;
  return {
    type: 'consumer-stopped-early',
    severity: 4,
    advisory: true,
    summary: templated(
      phrase(
        'The group’s client assigns itself partitions. It committed only when it began, and records keep arriving',
      ),
    ),
    fix: templated(
      phrase(
        'Check that its job runs and completes checkpoints. To be paged for this group, name it in groups.include; if it was a one-off read, accept this incident',
      ),
    ),
  };
}
