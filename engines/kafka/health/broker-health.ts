import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { minuteMs } from '../../../model/time.ts';
import type { KafkaCluster } from '../cluster.ts';
import { kafkaNodeIdOf } from '../inventory.ts';
import { type ReplicaSizes, readReplicaSizes } from '../log-dirs.ts';
import { probeController } from '../probe.ts';
import type { KafkaState } from '../state.ts';
import { CatchUpTracker, partitionsBehind } from './catch-up.ts';
import { certificateConditions, type ListenerCertificate, readCertificates } from './certificates.ts';
import { joinedByType } from './condition.ts';
import { DiskTracker } from './disks.ts';
import { IsrHistory } from './isr-history.ts';
import { laggingControllerConditions, listenerConditions } from './listeners.ts';
import {
  type ClusterConfigs,
  leftoverThrottleConditions,
  readClusterConfigs,
  unmetReplicationConditions,
} from './settings.ts';

const readEveryMs = { troubled: 10_000, calm: minuteMs };
/** Longer than the controllers or ZooKeeper take to notice a crash. */
const disagreesForMs = 45_000;

/** Finds the faults of brokers and their replicas. What a poll's state lacks is read in the background. */
export class BrokerHealth {
  readonly #cluster: KafkaCluster;
  readonly #catchUp = new CatchUpTracker();
  readonly #isr = new IsrHistory();
  #disks: DiskTracker | undefined;
  #certificates: readonly ListenerCertificate[] = [];
  #certificatesAtMs = 0;
  #sizes: ReplicaSizes = new Map();
  #configs: ClusterConfigs = { topics: new Map(), brokers: new Map() };
  #answeringControllers: ReadonlySet<number> = new Set();
  #sinceMs = new Map<string, number>();
  #filling: ReadonlySet<string> = new Set();
  #readAtMs: number | null = null;
  #readAllAtMs = Number.NEGATIVE_INFINITY;
  #reading: Promise<unknown> | null = null;

  constructor(cluster: KafkaCluster) {
    this.#cluster = cluster;
  }

  async observe(state: KafkaState, nowMs: number): Promise<Condition[]> {
    // `doctor` polls only once, and needs the certificates.
    if (this.#readAtMs === null) await this.#refresh(state, nowMs);
    else void this.#refresh(state, nowMs);
    const disks = await this.#observeDisks(state, nowMs);
    const certificates = this.#certificateConditions();
    const others = [
      ...this.#lasting(
        [...listenerConditions(state), ...laggingControllerConditions(state, this.#answeringControllers)],
        nowMs,
      ),
      ...this.#catchUp.conditions(state, this.#configs),
    ];
    return [
      ...disks,
      ...joinedByType([
        ...certificates,
        ...onOtherEntities(others, [...certificates, ...disks]),
        ...this.#isr.observe(state, nowMs),
      ]),
      ...unmetReplicationConditions(state, this.#configs),
      ...(this.#cluster.stored.throttled === null ? leftoverThrottleConditions(state, this.#configs) : []),
    ];
  }

  /** For `doctor`: each broker that the agent cannot connect to, now or in the next weeks. */
  findings(state: KafkaState): IntegrationCheckFinding[] {
    const certificates = this.#certificateConditions();
    return [...certificates, ...onOtherEntities(listenerConditions(state), certificates)].map(
      ({ type, summary, fix }) => ({
        result: type === 'broker-certificate-expiring' ? 'WARN' : 'FAIL',
        what: phrase('listener'),
        says: renderStatement(summary),
        fix: renderStatement(fix!.text),
      }),
    );
  }

  async #observeDisks({ brokers }: KafkaState, nowMs: number): Promise<Condition[]> {
    this.#disks ??= new DiskTracker(this.#cluster.stored.nearlyFullDisks);
    const found = this.#disks.observe(brokers, this.#sizes, nowMs);
    if (this.#disks.nearlyFull.length > 0 || this.#cluster.stored.nearlyFullDisks)
      this.#cluster.persist({ nearlyFullDisks: this.#disks.nearlyFull });
    const filling = new Set(found.map(({ object }) => object.name));
    const added = filling.difference(this.#filling);
    this.#filling = filling;
    if (added.size === 0) return found;
    // The first report is the one that pages, so it waits for the current sizes of the topics.
    const sizes = await readReplicaSizes(
      this.#cluster.brokers,
      brokers.filter(({ id }) => added.has(kafkaNodeIdOf(id))),
    );
    this.#sizes = new Map([...this.#sizes, ...sizes]);
    return this.#disks.observe(brokers, this.#sizes, nowMs);
  }

  /** Judged as of their reading, since one may have been renewed in its last minute. */
  #certificateConditions(): Condition[] {
    return this.#certificates.flatMap((one) => certificateConditions(one, this.#certificatesAtMs));
  }

  #lasting(conditions: readonly Condition[], nowMs: number): Condition[] {
    this.#sinceMs = new Map(conditions.map(({ key }) => [key, this.#sinceMs.get(key) ?? nowMs]));
    return conditions.filter(({ key }) => nowMs - this.#sinceMs.get(key)! >= disagreesForMs);
  }

  /** Resolves when the certificates are read. A read that fails is repeated next time. */
  #refresh(state: KafkaState, nowMs: number): Promise<unknown> | null {
    const isBehind = state.brokers.some((one) => partitionsBehind(state, one).length > 0);
    const isTroubled =
      isBehind ||
      state.brokers.some(({ tookMs }) => tookMs === null) ||
      this.#certificates.some(({ error, validToMs }) => error !== null || validToMs <= nowMs);
    const sinceMs = Math.abs(nowMs - (this.#readAtMs ?? Number.NEGATIVE_INFINITY));
    if (this.#reading !== null || sinceMs < readEveryMs[isTroubled ? 'troubled' : 'calm']) return null;
    this.#readAtMs = nowMs;
    // Sizes and settings are large answers, so trouble elsewhere does not make them more frequent.
    const readsAll = Math.abs(nowMs - this.#readAllAtMs) >= readEveryMs.calm;
    if (readsAll) this.#readAllAtMs = nowMs;
    const certificates = this.#readCertificates(state, nowMs);
    this.#reading = Promise.allSettled([
      certificates,
      this.#readSizes(state, isBehind || (readsAll && this.#filling.size > 0), nowMs),
      readsAll && this.#readConfigs(state),
      this.#probeControllers(state),
    ]).finally(() => {
      this.#reading = null;
    });
    return Promise.allSettled([certificates]);
  }

  async #readCertificates({ brokers }: KafkaState, nowMs: number): Promise<void> {
    const read = await readCertificates(this.#cluster.brokers, brokers, nowMs);
    // One failed handshake with a working broker does not mean that its certificate was replaced.
    const isMissed = ({ broker }: ListenerCertificate) =>
      !read.some((one) => one.broker === broker) && brokers.some(({ id, tookMs }) => id === broker && tookMs !== null);
    [this.#certificates, this.#certificatesAtMs] = [[...read, ...this.#certificates.filter(isMissed)], nowMs];
  }

  async #readSizes(state: KafkaState, isNeeded: boolean, nowMs: number): Promise<void> {
    const sizes = await readReplicaSizes(this.#cluster.brokers, isNeeded ? state.brokers : []);
    this.#catchUp.observe(state, sizes, nowMs);
    // The last sizes of a dead broker say what filled its disk.
    this.#sizes = new Map([...this.#sizes, ...sizes]);
  }

  async #readConfigs(state: KafkaState): Promise<void> {
    // Each such request would block a broker's thread while ZooKeeper is down.
    if (state.quorum === null || state.gaps?.quorum?.why === 'failed') return;
    const { topics, brokers } = await readClusterConfigs(this.#cluster.brokers, state);
    this.#configs = {
      topics: topics.size > 0 ? topics : this.#configs.topics,
      brokers: brokers.size > 0 ? brokers : this.#configs.brokers,
    };
  }

  async #probeControllers({ quorum }: KafkaState): Promise<void> {
    const behind = quorum?.voters.filter(({ isCaughtUp }) => !isCaughtUp) ?? [];
    const found = await Promise.all(behind.map(probeController));
    this.#answeringControllers = new Set(behind.filter((_, i) => found[i] === 'answers').map(({ id }) => id));
  }
}

/** Leaves out the symptoms of brokers whose cause is known. */
export const onOtherEntities = (symptoms: readonly Condition[], causes: readonly Condition[]): Condition[] =>
  symptoms.filter(({ entity }) => !causes.some((one) => one.entity.id === entity.id));
