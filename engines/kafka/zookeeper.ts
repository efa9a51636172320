import { setTimeout } from 'node:timers/promises';
import type { Clock } from '../../agent/ports.ts';
import { describeConfigs, Unavailable, type Versions } from './apis.ts';
import type { Brokers } from './brokers.ts';
import { topicResource } from './state.ts';

const leaderAndIsrKey = 4;

/** Only brokers in ZooKeeper mode take orders from a controller by LeaderAndIsr. */
export const usesZooKeeper = (versions: Versions): boolean => versions.has(leaderAndIsrKey);

const pollWaitsMs = 2_000;
/** Longer than an election within the ZooKeeper ensemble. */
const downAfterMs = 10_000;
const brokersAsked = 2;

interface Read {
  readonly sinceMs: number;
  /** Whether the broker answered. */
  readonly done: Promise<boolean>;
}

/**
 * Without ZooKeeper the brokers' metadata freezes and looks healthy. A broker reads a topic's configuration from ZooKeeper,
 * so that read shows whether it is there. It also occupies one of the broker's few request threads until ZooKeeper is back,
 * whatever becomes of the connection: so each broker has one read at a time, and one that was cut off is repeated ever later.
 */
export class ZooKeeperWatch {
  readonly #brokers: Brokers;
  readonly #clock: Clock;
  readonly #reads = new Map<string, Read & { retryAtMs: number }>();
  #silentSinceMs: number | null = null;

  constructor(brokers: Brokers, clock: Clock) {
    this.#brokers = brokers;
    this.#clock = clock;
  }

  /** @param addresses of brokers that answer, in a stable order */
  async check(addresses: readonly string[], topic: string): Promise<'up' | 'slow' | 'down'> {
    const reads = addresses.slice(0, brokersAsked).map((address) => this.#readAt(address, topic));
    const first = Promise.any(reads.map(async ({ done }) => (await done) || Promise.reject())).catch(() => false);
    const isKnownSilent =
      this.#silentSinceMs !== null && reads.every(({ sinceMs }) => sinceMs < this.#clock.nowMs() - pollWaitsMs);
    if (await Promise.race([first, setTimeout(isKnownSilent ? 0 : pollWaitsMs, false, { ref: false })])) {
      this.#silentSinceMs = null;
      for (const [address, { retryAtMs }] of this.#reads) if (Number.isFinite(retryAtMs)) this.#reads.delete(address);
      return 'up';
    }
    const waiting = addresses.flatMap((address) => this.#reads.get(address)?.sinceMs ?? []);
    if (waiting.length === 0) return 'slow';
    this.#silentSinceMs ??= Math.max(...waiting);
    return this.#clock.nowMs() - this.#silentSinceMs >= downAfterMs ? 'down' : 'slow';
  }

  #readAt(address: string, resourceName: string): Read {
    const sinceMs = this.#clock.nowMs();
    const earlier = this.#reads.get(address);
    if (earlier !== undefined && sinceMs < earlier.retryAtMs) return earlier;
    const asked = [{ resourceType: topicResource as 2, resourceName, configurationKeys: ['min.insync.replicas'] }];
    const answered = () => {
      this.#reads.delete(address);
      this.#silentSinceMs = null;
      return true;
    };
    const failed = (error: Error) => {
      if (error instanceof Unavailable) return answered();
      const nowMs = this.#clock.nowMs();
      // One that fails at once has not reached a request thread.
      if (nowMs - sinceMs < downAfterMs) this.#reads.delete(address);
      else read.retryAtMs = 2 * nowMs - (this.#silentSinceMs ?? sinceMs);
      return false;
    };
    const sent = this.#brokers.read(address, (c) => describeConfigs.send(c, asked, false, false), 'zooKeeper');
    const read = { sinceMs, done: sent.then(answered, failed), retryAtMs: Number.POSITIVE_INFINITY };
    this.#reads.set(address, read);
    return read;
  }
}
