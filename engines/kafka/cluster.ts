import { isDeepStrictEqual } from 'node:util';
import type { IntegrationContext } from '../../agent/integration.ts';
import type { Clock, IntegrationStateStore } from '../../agent/ports.ts';
import type { SilencedTopic } from '../../collectors/shared/consumers/causes/rejected-writes.ts';
import type { ThrottledTopic } from '../../collectors/shared/consumers/causes/throttled-writes.ts';
import type { StoredConsumerGroup } from '../../collectors/shared/consumers/stored-group.ts';
import { BrokerConnections } from './brokers.ts';
import type { ConfigOverride } from './configs.ts';
import type { NearlyFullDisk } from './health/disks.ts';
import type { ClientLimit } from './quotas.ts';
import { KafkaStateReader } from './read-state.ts';
import { listRunningReassignments, readReplicationThrottles, writeConfigs } from './requests.ts';
import type { KafkaSettings } from './settings.ts';
import type { KafkaState, KraftVoter } from './state.ts';
import {
  missingThrottles,
  replicationThrottleConfigKeys,
  type ThrottleAddition,
  type ThrottleResource,
  withThrottlesAdded,
  withThrottlesRemoved,
} from './throttles.ts';

/**
 * Cluster facts that the agent persists across its restarts, because Kafka may not report them later, such as a dead
 * broker's address.
 */
interface StoredClusterState {
  readonly addresses: Readonly<Record<number, string>>;
  readonly voters: readonly KraftVoter[];
  /** The stored state of `MemberTracker`. */
  readonly members?: unknown;
  /** Consumer groups, by id. */
  readonly groups?: readonly [string, StoredConsumerGroup][];
  readonly throttledTopics?: readonly ThrottledTopic[];
  readonly silencedTopics?: readonly SilencedTopic[];
  readonly nearlyFullDisks?: readonly NearlyFullDisk[];
  readonly overrides?: readonly ConfigOverride[];
  /** Overrides that something else has replaced. */
  readonly replacedOverrides?: readonly ConfigOverride[];
  /** The produce quotas that the agent has set. */
  readonly clientLimits?: readonly ClientLimit[];
  /** By drained broker, the partitions for which it was the preferred leader. */
  readonly drained: Readonly<Record<number, readonly string[]>>;
  /**
   * The replication throttles that the agent added and must remove later. They are listed in `additions`; `brokers` and
   * `topics` are an older storage format.
   */
  readonly throttled: {
    readonly additions?: readonly ThrottleAddition[];
    readonly brokers: readonly number[];
    readonly topics: readonly string[];
    readonly atMs: number;
  } | null;
}

/**
 * A throttle is not removed for at least this long. It is set before its reassignment starts, and must not be cleaned
 * up in between.
 */
const throttledAtLeastMs = 30_000;

export class KafkaCluster {
  readonly brokers: BrokerConnections;
  readonly #reader: KafkaStateReader;
  readonly #store: IntegrationStateStore;
  readonly #clock: Clock;
  readonly #moveBytesPerS: number;
  #throttling: Promise<void> = Promise.resolve();
  #stored: StoredClusterState | null = null;

  constructor(settings: KafkaSettings, context: IntegrationContext) {
    this.brokers = new BrokerConnections(settings, context);
    this.#reader = new KafkaStateReader(this.brokers, settings, context.clock);
    this.#store = context.kept;
    this.#clock = context.clock;
    this.#moveBytesPerS = settings.moveBytesPerS;
  }

  get stored(): StoredClusterState {
    this.#stored ??= (this.#store.read() as StoredClusterState | null) ?? {
      addresses: {},
      voters: [],
      drained: {},
      throttled: null,
    };
    return this.#stored;
  }

  persist(more: Partial<StoredClusterState>): void {
    const next = { ...this.stored, ...more };
    if (!isDeepStrictEqual(next, this.#stored)) this.#store.write(next);
    this.#stored = next;
  }

  /**
   * Reads the cluster state.
   * @param isFresh if false, topic configurations cached by a recent poll may be used
   */
  async read(isFresh = true): Promise<KafkaState> {
    const { state, voters } = await this.#reader.read(this.stored, isFresh);
    const addresses = Object.fromEntries(
      state.brokers.flatMap(({ id, address }) => (address === '' ? [] : [[id, address]])),
    );
    // Keep the previously known broker addresses while the controllers have no quorum. A broker that starts during that
    // time cannot list the other brokers.
    this.persist({ addresses: { ...(state.quorum === null && this.stored.addresses), ...addresses }, voters });
    return state;
  }

  /**
   * Adds the wanted replication throttles, except those already set in Kafka. Each is persisted before it is sent, so
   * that it can be removed after an agent restart.
   */
  addThrottles(state: KafkaState, wanted: readonly ThrottleAddition[]): Promise<void> {
    return this.#exclusively(async () => {
      for (const [resource, own] of Map.groupBy(wanted, (one) => one.resource)) {
        const address = addressFor(state, resource);
        const current = await this.brokers.change(address, readReplicationThrottles(resource));
        const additions = own.flatMap((one) => missingThrottles(one, current));
        this.#persistThrottles([...this.#added(), ...additions], this.#clock.nowMs());
        if (additions.length > 0)
          await this.brokers.change(address, writeConfigs(resource, withThrottlesAdded(additions, current)));
      }
    });
  }

  /**
   * Removes the agent's throttles once no reassignment is running, whether it completed, was cancelled or never
   * started. A leftover throttle would slow the next broker that has to catch up. Failures are retried on a later call.
   */
  async restoreThrottles(state: KafkaState): Promise<void> {
    if (this.stored.throttled === null || state.quorum === null || state.gaps?.quorum?.why === 'failed') return;
    await this.#exclusively(async () => {
      const { throttled } = this.stored;
      if (throttled === null || this.#clock.nowMs() - throttled.atMs < throttledAtLeastMs) return;
      if ((await this.brokers.change(state.through, listRunningReassignments)).length > 0) return;
      const all = [...Map.groupBy(this.#added(), (one) => one.resource)];
      const results = await Promise.allSettled(all.map(([resource, own]) => this.#restore(state, resource, own)));
      const left = all.flatMap(([, own], i) => (results[i]!.status === 'rejected' ? own : []));
      this.#persistThrottles(left, throttled.atMs);
    });
  }

  async #restore(state: KafkaState, resource: ThrottleResource, additions: readonly ThrottleAddition[]): Promise<void> {
    if (typeof resource === 'string' && !state.partitions.some(({ topic }) => topic === resource)) return;
    const address = addressFor(state, resource);
    const restored = withThrottlesRemoved(
      additions,
      await this.brokers.change(address, readReplicationThrottles(resource)),
    );
    if (Object.keys(restored).length > 0) await this.brokers.change(address, writeConfigs(resource, restored));
  }

  #added(): readonly ThrottleAddition[] {
    const { additions = [], brokers = [], topics = [] } = this.stored.throttled ?? {};
    const whole = [...brokers, ...topics].flatMap((resource) => {
      const entries = [typeof resource === 'number' ? String(this.#moveBytesPerS) : '*'];
      return replicationThrottleConfigKeys(resource).map((key) => ({ resource, key, entries }));
    });
    return [...whole, ...additions];
  }

  #persistThrottles(additions: readonly ThrottleAddition[], atMs: number): void {
    this.persist({ throttled: additions.length === 0 ? null : { brokers: [], topics: [], additions, atMs } });
  }

  /**
   * Serializes throttle updates, which are read-modify-write: a restore must not interleave with the start of the next
   * reassignment.
   */
  #exclusively(work: () => Promise<void>): Promise<void> {
    const done = this.#throttling.then(work);
    this.#throttling = done.catch(() => {});
    return done;
  }
}

/** @throws Error if the broker is down */
export function addressFor({ brokers, through }: KafkaState, resource: ThrottleResource): string {
  if (typeof resource === 'string') return through;
  const broker = brokers.find(({ id, isListed }) => id === resource && isListed);
  if (broker === undefined) throw new Error(`broker ${resource} is down`);
  return broker.address;
}
