import { isDeepStrictEqual } from 'node:util';
import type { IntegrationContext } from '../../agent/integration.ts';
import type { Clock, Kept } from '../../agent/ports.ts';
import { Brokers } from './brokers.ts';
import type { KeptGroup } from './group-progress.ts';
import { StateReader } from './read-state.ts';
import { listMoves, readThrottles, writeThrottles } from './requests.ts';
import type { Settings } from './settings.ts';
import type { State, Voter } from './state.ts';
import { type Addition, missing, type Resource, throttleKeys, withAdded, withoutAdded } from './throttles.ts';

/** What Kafka no longer tells when it is needed. It outlasts a restart of the agent. */
interface Memory {
  readonly addresses: Readonly<Record<number, string>>;
  readonly voters: readonly Voter[];
  /** What `Members` keeps. */
  readonly members?: unknown;
  /** Consumer groups, by id. */
  readonly groups?: readonly [string, KeptGroup][];
  /** By broker: the partitions whose first replica it was. */
  readonly drained: Readonly<Record<number, readonly string[]>>;
  /** What the agent has added to the throttles. `brokers` and `topics` are those that an earlier release throttled whole. */
  readonly throttled: {
    readonly additions?: readonly Addition[];
    readonly brokers: readonly number[];
    readonly topics: readonly string[];
    readonly atMs: number;
  } | null;
}

/** A throttle is set before its move begins. */
const throttledAtLeastMs = 30_000;

export class Cluster {
  readonly brokers: Brokers;
  readonly #reader: StateReader;
  readonly #kept: Kept;
  readonly #clock: Clock;
  readonly #moveBytesPerS: number;
  #throttling: Promise<void> = Promise.resolve();
  #memory: Memory | null = null;

  constructor(settings: Settings, context: IntegrationContext) {
    this.brokers = new Brokers(settings, context);
    this.#reader = new StateReader(this.brokers, settings, context.clock);
    this.#kept = context.kept;
    this.#clock = context.clock;
    this.#moveBytesPerS = settings.moveBytesPerS;
  }

  get memory(): Memory {
    this.#memory ??= (this.#kept.read() as Memory | null) ?? {
      addresses: {},
      voters: [],
      drained: {},
      throttled: null,
    };
    return this.#memory;
  }

  remember(more: Partial<Memory>): void {
    const next = { ...this.memory, ...more };
    if (!isDeepStrictEqual(next, this.#memory)) this.#kept.write(next);
    this.#memory = next;
  }

  /** @param isFresh false allows topic configurations from a recent poll */
  async read(isFresh = true): Promise<State> {
    const { state, voters } = await this.#reader.read(this.memory, isFresh);
    const addresses = Object.fromEntries(
      state.brokers.flatMap(({ id, address }) => (address === '' ? [] : [[id, address]])),
    );
    // A broker that has just started without a quorum knows of no other.
    this.remember({ addresses: { ...(state.quorum === null && this.memory.addresses), ...addresses }, voters });
    return state;
  }

  /** Adds what the operator's throttles lack of the wanted ones. Each addition is remembered before it is sent. */
  addThrottles(state: State, wanted: readonly Addition[]): Promise<void> {
    return this.#exclusively(async () => {
      for (const [resource, own] of Map.groupBy(wanted, (one) => one.resource)) {
        const address = addressFor(state, resource);
        const current = await this.brokers.change(address, readThrottles(resource));
        const additions = own.flatMap((one) => missing(one, current));
        this.#rememberThrottles([...this.#added(), ...additions], this.#clock.nowMs());
        if (additions.length > 0)
          await this.brokers.change(address, writeThrottles(resource, withAdded(additions, current)));
      }
    });
  }

  /**
   * Takes the agent's additions out once no move runs, whether it completed, was cancelled or never began. A throttle that
   * stayed would hold back the next broker that has to catch up. What fails is tried again in a later call.
   */
  async restoreThrottles(state: State): Promise<void> {
    if (this.memory.throttled === null || state.quorum === null || state.gaps?.quorum?.why === 'failed') return;
    await this.#exclusively(async () => {
      const { throttled } = this.memory;
      if (throttled === null || this.#clock.nowMs() - throttled.atMs < throttledAtLeastMs) return;
      if ((await this.brokers.change(state.through, listMoves)).length > 0) return;
      const all = [...Map.groupBy(this.#added(), (one) => one.resource)];
      const results = await Promise.allSettled(all.map(([resource, own]) => this.#restore(state, resource, own)));
      const left = all.flatMap(([, own], i) => (results[i]!.status === 'rejected' ? own : []));
      this.#rememberThrottles(left, throttled.atMs);
    });
  }

  async #restore(state: State, resource: Resource, additions: readonly Addition[]): Promise<void> {
    if (typeof resource === 'string' && !state.partitions.some(({ topic }) => topic === resource)) return;
    const address = addressFor(state, resource);
    const restored = withoutAdded(additions, await this.brokers.change(address, readThrottles(resource)));
    if (Object.keys(restored).length > 0) await this.brokers.change(address, writeThrottles(resource, restored));
  }

  #added(): readonly Addition[] {
    const { additions = [], brokers = [], topics = [] } = this.memory.throttled ?? {};
    const whole = [...brokers, ...topics].flatMap((resource) => {
      const entries = [typeof resource === 'number' ? String(this.#moveBytesPerS) : '*'];
      return throttleKeys(resource).map((key) => ({ resource, key, entries }));
    });
    return [...whole, ...additions];
  }

  #rememberThrottles(additions: readonly Addition[], atMs: number): void {
    this.remember({ throttled: additions.length === 0 ? null : { brokers: [], topics: [], additions, atMs } });
  }

  /** Throttles are read and then written: a restore must not run in the middle of the next move's start. */
  #exclusively(work: () => Promise<void>): Promise<void> {
    const done = this.#throttling.then(work);
    this.#throttling = done.catch(() => {});
    return done;
  }
}

/** @throws Error for a broker that is down */
function addressFor({ brokers, through }: State, resource: Resource): string {
  if (typeof resource === 'string') return through;
  const broker = brokers.find(({ id, isListed }) => id === resource && isListed);
  if (broker === undefined) throw new Error(`broker ${resource} is down`);
  return broker.address;
}
