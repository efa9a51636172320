import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { stageEntity } from '../../../model/pipeline/stage.ts';
import { templated } from '../../../model/statement.ts';
import { formatFirstNames } from '../../../model/strings/first-names.ts';
import { minuteMs } from '../../../model/time.ts';
import { kafkaBrokerGroupEntity } from '../inventory.ts';
import { type KafkaPartition, type KafkaState, outOfSyncReplicas, partitionKeyOf } from '../state.ts';
import { brokerPartFault, clusterFault } from './condition.ts';

const windowMs = 10 * minuteMs;
const flapsMin = 3;
/** In a longer gap between polls, a replica may have caught up and taken over unobserved. */
const pollGapMsMax = 15_000;

interface Degraded {
  readonly partition: KafkaPartition;
  /** The replicas that may have every committed record: the ISR, and Kafka's eligible leader replicas (KIP-966). */
  readonly complete: readonly number[];
}

/** Finds what only successive polls show: replicas that keep leaving the ISR, and unclean leader elections. */
export class IsrHistory {
  #atMs = 0;
  #listed: ReadonlySet<number> = new Set();
  #silent: ReadonlySet<number> = new Set();
  #degraded = new Map<string, Degraded>();
  /** For each broker that is out of sync: whether it has been a member all that time, unlike in a restart. */
  #lagging = new Map<number, boolean>();
  #returns: { readonly id: number; readonly atMs: number }[] = [];
  #elections: { readonly partition: KafkaPartition; readonly complete: readonly number[]; readonly atMs: number }[] =
    [];

  observe(state: KafkaState, nowMs: number): Condition[] {
    // Polls overlap, so an earlier one can finish later.
    const isOvertaken = nowMs < this.#atMs && this.#atMs - nowMs <= pollGapMsMax;
    if (state.quorum !== null && !isOvertaken) {
      const listed = new Set(state.brokers.filter(({ isListed }) => isListed).map(({ id }) => id));
      if (nowMs - this.#atMs > pollGapMsMax) this.#degraded.clear();
      this.#trackReturns(state, listed, nowMs);
      this.#trackLeaders(state, listed, nowMs);
      this.#silent = new Set(state.brokers.filter(({ hasGoneSilent }) => hasGoneSilent).map(({ id }) => id));
      [this.#listed, this.#atMs] = [listed, nowMs];
    }
    this.#returns = this.#returns.filter(({ atMs }) => nowMs - atMs <= windowMs);
    if (this.#elections.every(({ atMs }) => nowMs - atMs > windowMs)) this.#elections = [];
    return [...this.#flapping(state), ...this.#unclean()];
  }

  #trackReturns({ partitions, brokers }: KafkaState, listed: ReadonlySet<number>, atMs: number): void {
    const lagging = new Set(partitions.flatMap(outOfSyncReplicas));
    for (const [id, wasMember] of this.#lagging) if (wasMember && !lagging.has(id)) this.#returns.push({ id, atMs });
    // Any broker's restart can disturb the others' replicas for a moment.
    const isWhole = listed.size === brokers.length;
    this.#lagging = new Map([...lagging].map((id) => [id, isWhole && this.#lagging.get(id) !== false]));
  }

  #trackLeaders({ partitions }: KafkaState, listed: ReadonlySet<number>, atMs: number): void {
    const degraded = new Map<string, Degraded>();
    for (const partition of partitions) {
      const { leader, inSync, replicas, minInSync } = partition;
      if (inSync.length >= replicas.length) continue;
      const key = partitionKeyOf(partition);
      const before = this.#degraded.get(key);
      const complete = before?.partition.replicas.join() === replicas.join() ? before.complete : replicas;
      const hasTakenOver = leader >= 0 && !complete.some((id) => inSync.includes(id) || listed.has(id));
      // A follower may also catch up just before its leader shuts down, but only if both were running.
      if (
        hasTakenOver &&
        before &&
        (before.partition.leader < 0 || !this.#listed.has(leader) || this.#silent.has(before.partition.leader))
      )
        this.#elections.push({ partition, complete, atMs });
      degraded.set(key, {
        partition,
        complete: inSync.length >= minInSync ? inSync : [...new Set([...complete, ...inSync])],
      });
    }
    this.#degraded = degraded;
  }

  #flapping({ brokers }: KafkaState): Condition[] {
    return [...Map.groupBy(this.#returns, ({ id }) => id)]
      .filter(([, { length }]) => length >= flapsMin)
      .map(([id, { length }]) =>
        brokerPartFault('isr-flapping', id, 'replication', {
          summary: templated(
            phrase('replicas on broker {0} fell out of sync and came back {1} times in 10 min, without a restart'),
            id,
            length,
          ),
          explains: brokers.every(({ isListed }) => isListed) ? [kafkaBrokerGroupEntity] : [],
        }),
      );
  }

  #unclean(): Condition[] {
    const [first] = this.#elections;
    if (first === undefined) return [];
    const names = formatFirstNames(this.#elections.map(({ partition }) => partitionKeyOf(partition)));
    // The records that these topics lost are counted under their entities, and so join this incident.
    const topics = new Set(this.#elections.map(({ partition }) => partition.topic));
    const [entity, ...explains] = [...topics].map((name) => stageEntity({ kind: 'topic', name }));
    return [
      clusterFault('unclean-election', 'elections', {
        key: `unclean-election/${first.atMs}`,
        summary: templated(
          phrase('unclean leader election in {0}: whatever was written while the new leader was out of sync is lost'),
          names,
        ),
        evidence: [
          templated(
            phrase('broker {0} leads {1}, but only brokers {2} were in sync'),
            first.partition.leader,
            partitionKeyOf(first.partition),
            first.complete.join(', '),
          ),
        ],
        entity: entity!,
        explains,
        loss: { count: null },
      }),
    ];
  }
}
