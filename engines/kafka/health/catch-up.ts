import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { formatFirstNames } from '../../../model/strings/first-names.ts';
import { minuteMs } from '../../../model/time.ts';
import { isBrokerUp, kafkaBrokerGroupEntity } from '../inventory.ts';
import type { ReplicaSizes } from '../log-dirs.ts';
import { type KafkaBroker, type KafkaPartition, type KafkaState, partitionKeyOf } from '../state.ts';
import { brokerFault, clusterFault, formatBytes } from './condition.ts';
import { type ClusterConfigs, throttlesOn } from './settings.ts';

/** Three times the default of `replica.lag.time.max.ms`. */
const stuckAfterMs = 90_000;
/** Without sizes, only a replica that joins the ISR shows progress, and a large one takes long. */
const stuckWithoutSizesAfterMs = 30 * minuteMs;

interface Reading {
  readonly atMs: number;
  readonly keys: ReadonlySet<string>;
  /** NaN if unknown. */
  readonly copiedBytes: number;
  readonly behindBytes: number;
}

/** The partitions that a broker has yet to copy. Those on a failed disk or without a leader have another fault. */
export function partitionsBehind({ partitions }: KafkaState, broker: KafkaBroker): KafkaPartition[] {
  const { id } = broker;
  return partitions.filter(({ replicas, inSync, leader, offline, adding, observers }) => {
    if (inSync.length >= replicas.length || leader < 0 || !replicas.includes(id) || inSync.includes(id)) return false;
    return adding?.includes(id) || (isBrokerUp(broker) && !offline?.includes(id) && !observers?.includes(id));
  });
}

/** Tells a broker that is catching up, however long that takes, from one that is not getting closer. */
export class CatchUpTracker {
  #readings = new Map<number, Reading[]>();

  /** @param sizes just read */
  observe(state: KafkaState, sizes: ReplicaSizes, atMs: number): void {
    const next = new Map<number, Reading[]>();
    for (const broker of state.quorum === null ? [] : state.brokers) {
      const behind = partitionsBehind(state, broker);
      if (behind.length === 0) continue;
      const bytesOn = (id: number, one: KafkaPartition) => {
        if (id === broker.id && !broker.isListed) return 0;
        return sizes.has(id) ? (sizes.get(id)!.get(partitionKeyOf(one))?.bytes ?? 0) : Number.NaN;
      };
      const copiedBytes = sum(behind.map((one) => bytesOn(broker.id, one)));
      const behindBytes = sum(behind.map((one) => Math.max(0, bytesOn(one.leader, one) - bytesOn(broker.id, one))));
      const reading = { atMs, keys: new Set(behind.map(partitionKeyOf)), copiedBytes, behindBytes };
      const all = [...(this.#readings.get(broker.id) ?? []), reading];
      while (all.length > 1 && atMs - all[1]!.atMs >= windowMsOf(reading)) all.shift();
      next.set(broker.id, all);
    }
    this.#readings = next;
  }

  conditions(state: KafkaState, configs: ClusterConfigs): Condition[] {
    return state.brokers.flatMap((broker) => {
      const all = this.#readings.get(broker.id);
      if (all === undefined || state.quorum === null || !isStuck(all[0]!, all.at(-1)!)) return [];
      const behind = partitionsBehind(state, broker).filter((one) =>
        all.every(({ keys }) => keys.has(partitionKeyOf(one))),
      );
      return behind.length === 0 ? [] : stuckCondition(broker, behind, all.at(-1)!, configs);
    });
  }
}

const windowMsOf = ({ behindBytes }: Reading) => (Number.isNaN(behindBytes) ? stuckWithoutSizesAfterMs : stuckAfterMs);

function isStuck(first: Reading, last: Reading): boolean {
  if (last.atMs - first.atMs < Math.max(windowMsOf(first), windowMsOf(last)) || !first.keys.isSubsetOf(last.keys))
    return false;
  if (!(Math.abs(last.copiedBytes - first.copiedBytes) > 0)) return true;
  // Sizes say nothing about a follower that is larger than its compacted leader, or after more partitions were added.
  return (
    last.keys.size === first.keys.size &&
    last.copiedBytes > first.copiedBytes &&
    first.behindBytes > 0 &&
    last.behindBytes >= first.behindBytes
  );
}

function stuckCondition(
  broker: KafkaBroker,
  behind: readonly KafkaPartition[],
  { behindBytes }: Reading,
  configs: ClusterConfigs,
): Condition {
  const { id } = broker;
  const names = formatFirstNames(behind.map(partitionKeyOf));
  const evidence = [
    templated(phrase('their leaders are on brokers {0}'), formatFirstNames(behind.map(({ leader }) => leader))),
    ...(behindBytes > 0 ? [templated(phrase('{0} remain to be copied'), formatBytes(behindBytes))] : []),
  ];
  const [throttle] = behind.flatMap((one) => throttlesOn(one, id, configs)).sort((a, b) => a.bytesPerS - b.bytesPerS);
  // A throttle that would let the whole gap through in a tenth of the time observed is not what holds the replica back.
  if (throttle !== undefined && isBrokerUp(broker) && !(behindBytes < (throttle.bytesPerS * stuckAfterMs) / 10_000))
    return brokerFault('replication-throttled', id, {
      entity: kafkaBrokerGroupEntity,
      explains: [],
      summary: templated(
        phrase('broker {0} is not catching up on {1}: broker {2} throttles replication to {3} a second'),
        id,
        names,
        throttle.broker,
        formatBytes(throttle.bytesPerS),
      ),
      evidence,
      field: { path: throttle.key, value: String(throttle.bytesPerS) },
      fix: {
        text: templated(phrase('Raise {0} above the rate at which producers write, or delete it.'), throttle.key),
      },
    });
  if (behind.some(({ adding }) => !adding?.includes(id))) {
    const summary = templated(
      phrase('broker {0} is running, but its replicas of {1} are out of sync and not catching up'),
      id,
      names,
    );
    return brokerFault('replica-out-of-sync', id, { summary, evidence, explains: [kafkaBrokerGroupEntity] });
  }
  const text = broker.isListed
    ? phrase('the reassignment of {0} to broker {1} is making no progress')
    : phrase('the reassignment of {0} waits for broker {1}, which is down');
  return clusterFault('reassignment-stuck', 'reassignment', {
    summary: templated(text, names, id),
    evidence,
    fix: {
      text: templated(
        phrase('Check that broker and its log, or cancel the move with kafka-reassign-partitions.sh --cancel.'),
      ),
    },
  });
}
