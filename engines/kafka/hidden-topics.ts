import { minuteMs } from '../../model/time.ts';
import type { BrokerConnections } from './brokers.ts';
import { readReplicaSizes } from './log-dirs.ts';
import type { KafkaBroker } from './state.ts';

/** A broker lists every replica in its answer, so it is not asked at each poll. */
const rereadAfterMs = minuteMs;

/** Metadata silently omits the topics on which the user lacks Describe, but the log directories still list them. */
export class HiddenTopics {
  readonly #connections: BrokerConnections;
  readonly #byBroker = new Map<number, readonly string[]>();
  #readAtMs = Number.NEGATIVE_INFINITY;
  #reading: Promise<void> = Promise.resolve();

  constructor(connections: BrokerConnections) {
    this.#connections = connections;
  }

  /** The ids of the brokers that hold a topic which is not visible. One that does not answer keeps its last result. */
  async holders(brokers: readonly KafkaBroker[], visible: ReadonlySet<string>, nowMs: number): Promise<number[]> {
    if (Math.abs(nowMs - this.#readAtMs) >= rereadAfterMs) {
      this.#readAtMs = nowMs;
      this.#reading = this.#read(brokers, visible);
    }
    await this.#reading;
    // A topic that was created just before the read is visible by the next poll.
    return brokers.flatMap(({ id }) => (this.#byBroker.get(id)?.some((topic) => !visible.has(topic)) ? id : []));
  }

  async #read(brokers: readonly KafkaBroker[], visible: ReadonlySet<string>): Promise<void> {
    for (const [id, replicas] of await readReplicaSizes(this.#connections, brokers)) {
      const stored = new Set(replicas.values().map(({ topic }) => topic));
      this.#byBroker.set(
        id,
        [...stored].filter((topic) => !visible.has(topic)),
      );
    }
  }
}
