import { phrase } from '../../../../model/messages/language.ts';
import { stageEntity } from '../../../../model/pipeline/stage.ts';
import { templated } from '../../../../model/statement.ts';
import { matchesGlob } from '../../../../model/strings/glob.ts';
import { minuteMs } from '../../../../model/time.ts';
import { type ConsumerExplanation, firstNames, logObject, spanOf } from '../explanation.ts';
import type { LogView } from '../group-progress.ts';
import { coincidesMs } from './blocked.ts';

const risesMin = 3;
const quietMs = 1.5 * minuteMs;

/** Finds the counters that keep rising. One refused batch is not a fault. */
class RisingCounters {
  #known = new Map<string, { value: number; rises: number; atMs: number }>();

  observe(values: ReadonlyMap<string, number> = new Map(), nowMs: number): string[] {
    this.#known = new Map(
      values.entries().map(([name, value]) => {
        const { value: before = value, rises = 0, atMs = nowMs } = this.#known.get(name) ?? {};
        const recent = nowMs - atMs > quietMs ? 0 : rises;
        return [name, value > before ? { value, rises: recent + 1, atMs: nowMs } : { value, rises: recent, atMs }];
      }),
    );
    return [...this.#known].filter(([, { rises }]) => rises >= risesMin).map(([name]) => name);
  }
}

const about = (name: string) =>
  ({
    type: 'produce-rejected',
    key: `produce-rejected/${name}`,
    entity: stageEntity({ kind: 'topic', name }),
    object: logObject('Topic', name),
    fix: templated(
      phrase(
        'Read the error in the producers’ logs, and check the topic’s max.message.bytes, cleanup.policy and Write ACL. Rejected records must be sent again',
      ),
    ),
  }) as const;

/** It is stored, because a restarted agent sees neither the change nor the writes before it. */
export interface SilencedTopic {
  readonly name: string;
  readonly writtenAtMs: number;
  readonly change: string;
  /** The sum of its end offsets. */
  readonly total: number | null;
}

/** Finds refused writes in the brokers' counters, or in a topic that fell silent when it was restricted. */
export class RejectedWrites {
  readonly #topics = new RisingCounters();
  readonly #errors = new RisingCounters();
  #restored: readonly SilencedTopic[];
  silenced: readonly SilencedTopic[];

  constructor(stored: readonly SilencedTopic[]) {
    this.#restored = stored;
    this.silenced = stored;
  }

  observe(view: LogView): ConsumerExplanation[] {
    const { facts, nowMs } = view;
    const reason = firstNames(this.#errors.observe(facts.counters?.rejectedByError, nowMs)) || null;
    const counted = this.#topics.observe(facts.counters?.rejectedByTopic, nowMs);
    this.#restored = this.#restored.filter(({ name, total }) =>
      facts.topics.has(name) ? (view.topics.get(name)!.total ?? total) === total : facts.topics.size === 0,
    );
    this.silenced = [...this.#restored, ...silencedTopics(view)];
    const silenced = this.silenced.map(({ name, writtenAtMs, change }) => ({
      ...about(name),
      summary: templated(
        phrase('Writes to {0} stopped {1} ago, with this change: {2}'),
        name,
        spanOf(nowMs - writtenAtMs),
        change,
      ),
    }));
    // Writes to unavailable partitions fail too, and have their own condition.
    const isAvailable = (name: string) => !facts.unavailable?.keys().some((one) => one.startsWith(`${name}-`));
    const named = counted.filter((name) => isAvailable(name) && !silenced.some(({ object }) => object.name === name));
    const all = [
      ...silenced,
      ...named.map((name) => ({
        ...about(name),
        reason,
        summary: templated(phrase('Brokers keep rejecting produce requests for {0}'), name),
      })),
    ];
    if (all.length > 0 || reason === null) return all;
    const summary = templated(
      phrase('Brokers keep rejecting produce requests with {0}; their metrics do not name the topic'),
      reason,
    );
    return [{ ...about('*'), entity: { kind: 'resource', id: 'topics' }, reason, summary, afterMs: 20_000 }];
  }
}

function silencedTopics({ facts, topics, nowMs }: LogView): SilencedTopic[] {
  const restrictions = facts.restrictions?.filter(
    ({ operation, resource }) => operation === 'write' && resource === 'topic',
  );
  if (!restrictions?.length) return [];
  return [...topics].flatMap(([name, { writtenAtMs, longestPauseMs, missingSinceMs }]) => {
    if (writtenAtMs === null || missingSinceMs !== null || longestPauseMs === 0) return [];
    if (nowMs - writtenAtMs < Math.max(45_000, 3 * longestPauseMs)) return [];
    const found = restrictions.find(({ pattern, atMs }) => {
      const seenAfterMs = (atMs ?? writtenAtMs) - writtenAtMs;
      return matchesGlob(name, pattern) && seenAfterMs >= -5_000 && seenAfterMs <= coincidesMs;
    });
    return found ? { name, writtenAtMs, change: found.detail, total: topics.get(name)!.total ?? null } : [];
  });
}
