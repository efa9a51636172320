import type { Condition } from '../../../model/conditions/condition.ts';
import type { EngineCondition } from '../../../model/conditions/engine-condition.ts';
import type { Queue } from '../../../model/inventory.ts';
import type { MetricSample } from '../../../model/observation.ts';
import type { Stage } from '../../../model/pipeline/stage.ts';
import { globsToRegExp, matchesGlob } from '../../../model/strings/glob.ts';
import { type MetricName, wellKnownMetrics } from '../../../model/telemetry/metrics.ts';
import { RejectedWrites, type SilencedTopic } from './causes/rejected-writes.ts';
import { type ThrottledTopic, ThrottledWrites } from './causes/throttled-writes.ts';
import { ConsumerDiagnosis, stallReports } from './diagnosis.ts';
import type { ConsumerGroup, ConsumerGroupQuery, LogFacts } from './facts.ts';
import { ConsumerGroupProgress, type LogView } from './group-progress.ts';
import type { PartitionCommitTracker } from './partition-progress.ts';
import { replacedGroupIds } from './replaced-groups.ts';
import type { ConsumerGroupSelection } from './selection.ts';
import { consumerGroupStage, topicStages } from './stages.ts';
import type { StoredConsumerGroup } from './stored-group.ts';
import { TopicHistory, topicEventKeptMs } from './topic-history.ts';

/**
 * A consumer group without members counts as in use if it consumed records written within this time. Otherwise it
 * counts as abandoned, and is not monitored.
 */
const recentMs = 3_600_000;
/**
 * A consumer group counts as deleted after it is missing from this many polls. It can disappear briefly while its
 * coordinator moves.
 */
const deletedAfterPolls = 3;

export interface ConsumerReport {
  readonly queues: Queue[];
  readonly samples: Omit<MetricSample, 'kind' | 'source' | 'observedAtMs'>[];
  readonly complaints: EngineCondition[];
  readonly conditions: Condition[];
  readonly stages: Stage[];
}

/** The consumer analysis, for any source of offsets: each group's lag, why it is behind, and what it loses. */
export class ConsumerLagTracker {
  readonly #groups = new Map<string, ConsumerGroupProgress>();
  readonly #topics = new Map<string, TopicHistory>();
  readonly #writes: RejectedWrites;
  readonly #throttled: ThrottledWrites;
  readonly #diagnosis: ConsumerDiagnosis;
  #last: ConsumerReport | undefined;
  readonly #missedPolls = new Map<string, number>();
  /** Consumer groups whose past use has already been checked, or that were created after the agent started. */
  readonly #classified = new Set<string>();
  /** Groups that a redeployment left behind. They are reported no more, as if they had been deleted. */
  readonly #replaced = new Set<string>();
  readonly #selection: ConsumerGroupSelection;
  readonly #isWatched: (id: string) => boolean;
  /** Set once all groups have been listed; any group that appears later is new. */
  #hasListedAll = false;

  /** @param stored the result of `toStored()` from before the agent restarted */
  constructor(
    selection: ConsumerGroupSelection = { include: ['*'], exclude: [] },
    stored: readonly [string, StoredConsumerGroup][] = [],
    silencedTopics: readonly SilencedTopic[] = [],
    throttledTopics: readonly ThrottledTopic[] = [],
  ) {
    this.#throttled = new ThrottledWrites(throttledTopics);
    this.#writes = new RejectedWrites(silencedTopics);
    this.#diagnosis = new ConsumerDiagnosis([this.#writes, this.#throttled]);
    const [included, excluded] = [globsToRegExp(selection.include), globsToRegExp(selection.exclude)];
    this.#selection = selection;
    this.#isWatched = (id) => included.test(id) && !excluded.test(id);
    for (const [id, group] of stored.filter(([id]) => this.#isWatched(id))) {
      this.#groups.set(id, new ConsumerGroupProgress(0, group));
      this.#classified.add(id);
    }
  }

  query(nowMs: number): ConsumerGroupQuery {
    const isNeeded = ({ id, state }: Pick<ConsumerGroup, 'id' | 'state'>) =>
      state === 'Empty' && this.#isUnclassified(id);
    return { isWatched: this.#isWatched, history: { sinceMs: nowMs - recentMs, isNeeded } };
  }

  /** The partitions for which a source should read the costlier facts. */
  suspects(nowMs: number): PartitionCommitTracker[] {
    return [...this.#groups.values()].flatMap((group) =>
      group.isInUse && group.hasEverCommitted ? group.counted.filter((one) => group.isSuspect(one, nowMs)) : [],
    );
  }

  /** The last report without its samples, for a poll that does not read the groups. */
  remembered(nowMs: number): ConsumerReport {
    return { ...(this.#last ?? this.observe([], nowMs)), samples: [] };
  }

  /** @param isComplete whether `groups` lists every group; if not, missing groups retain their state */
  observe(
    groups: readonly ConsumerGroup[],
    nowMs: number,
    isComplete = false,
    facts: LogFacts = { topics: new Map() },
  ): ConsumerReport {
    this.#followTopics(facts, nowMs);
    const view = { facts, topics: this.#topics, nowMs };
    const values = new Map(groups.map((group) => [group.id, this.#follow(group, view)]));
    if (isComplete) this.#forgetDeleted(new Set(values.keys()));
    this.#hasListedAll ||= isComplete;
    this.#retireReplaced();
    for (const id of this.#replaced) values.delete(id);
    const all = [...this.#groups].filter(([id]) => !this.#replaced.has(id));
    this.#last = {
      samples: [],
      queues: all.map(([id, { partitionCount: partitions }]) => ({
        id,
        kind: 'consumer-group',
        consumerPaused: false,
        ...(partitions > 0 && { partitions }),
      })),
      conditions: this.#diagnosis.conditions(new Map(all), view),
      complaints: all.flatMap(([id, group]) => stallReports(id, group, this.#diagnosis.explains(id))),
      stages: [...topicStages(view), ...all.map(([id, group]) => consumerGroupStage(id, group, values.get(id), nowMs))],
    };
    const samples = [...values].flatMap(([id, own]) =>
      Object.entries(own).map(([name, value]) => {
        const { unit, type } = wellKnownMetrics[name as MetricName];
        return { entity: { kind: 'queue', id } as const, name, unit, type, value };
      }),
    );
    return { ...this.#last, samples };
  }

  get silencedTopics(): readonly SilencedTopic[] {
    return this.#writes.silenced;
  }

  get throttledTopics(): readonly ThrottledTopic[] {
    return this.#throttled.topics;
  }

  toStored(): [string, StoredConsumerGroup][] {
    return [...this.#groups]
      .filter(([id, group]) => group.hasEverCommitted && !this.#isUnclassified(id))
      .map(([id, group]) => [id, group.toStored()]);
  }

  #followTopics({ topics, unavailable }: LogFacts, nowMs: number): void {
    for (const [name, facts] of topics) {
      if (!this.#topics.has(name)) this.#topics.set(name, new TopicHistory(facts, nowMs));
      this.#topics.get(name)!.observe(facts, nowMs, (index) => unavailable?.has(`${name}-${index}`) ?? false);
    }
    for (const [name, topic] of this.#topics) {
      if (topics.has(name)) continue;
      topic.missingSinceMs ??= nowMs;
      const isWanted = () => this.#groups.values().some(({ membership }) => membership.subscribed.has(name));
      if (nowMs - topic.missingSinceMs > topicEventKeptMs && !isWanted()) this.#topics.delete(name);
    }
  }

  /** @returns the group's metrics by name */
  #follow(group: ConsumerGroup, view: LogView): Record<string, number> {
    const { id } = group;
    const progress = this.#groups.get(id) ?? new ConsumerGroupProgress(view.nowMs);
    progress.isNew ||= this.#hasListedAll && !this.#groups.has(id);
    if (progress.isNew) this.#classified.add(id);
    this.#groups.set(id, progress);
    this.#missedPolls.delete(id);
    progress.isInUse ||= this.#selection.include.includes(id) || this.#wasInUse(group);
    const declared = Object.entries(this.#selection.commitsEvery ?? {}).find(([pattern]) => matchesGlob(id, pattern));
    progress.declaredIntervalMs = declared?.[1] ?? 0;
    progress.observe(group, view);
    return progress.isInUse && progress.hasEverCommitted ? progress.values(group, view.nowMs) : {};
  }

  #retireReplaced(): void {
    for (const id of this.#replaced) if (this.#groups.get(id)?.isInUse) this.#replaced.delete(id);
    for (const id of replacedGroupIds(this.#groups)) {
      if (this.#selection.include.includes(id)) continue;
      this.#groups.get(id)?.retire();
      this.#classified.add(id);
      this.#replaced.add(id);
    }
  }

  #isUnclassified(id: string): boolean {
    const known = this.#groups.get(id);
    return known === undefined ? !this.#hasListedAll : !known.isInUse && !this.#classified.has(id);
  }

  /**
   * True if a consumer group that existed before the agent started is in use: it has members, or has consumed recent
   * records.
   */
  #wasInUse({ id, state, offsets, wasActive }: ConsumerGroup): boolean {
    if (!this.#isUnclassified(id)) return false;
    if (wasActive !== undefined || offsets.every(({ firstRecent }) => firstRecent !== undefined))
      this.#classified.add(id);
    return (
      state !== 'Empty' ||
      wasActive ||
      offsets.some(({ committed, firstRecent = -1 }) => firstRecent >= 0 && committed > firstRecent)
    );
  }

  #forgetDeleted(listed: ReadonlySet<string>): void {
    for (const id of this.#groups.keys()) {
      if (listed.has(id)) continue;
      const missed = (this.#missedPolls.get(id) ?? 0) + 1;
      this.#missedPolls.set(id, missed);
      if (missed >= deletedAfterPolls)
        for (const byGroup of [this.#groups, this.#missedPolls, this.#classified, this.#replaced]) byGroup.delete(id);
    }
  }
}
