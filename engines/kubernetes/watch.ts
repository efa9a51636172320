import { isDeepStrictEqual } from 'node:util';
import type { Clock, FactsRequest, Timer } from '../../agent/ports.ts';
import type { Condition } from '../../model/condition.ts';
import type { InventoryPart, PullRequest } from '../../model/inventory.ts';
import type { Observation } from '../../model/observation.ts';
import { containmentConditions } from '../../model/security/containment.ts';
import type { Warning } from '../../model/warning.ts';
import { rolloutBefore, toEvents } from './changes.ts';
import { Cluster } from './cluster.ts';
import { isOnlyDiagnosed } from './collections.ts';
import { Diagnostician, type DiagnosticianOptions } from './diagnosis/diagnostician.ts';
import type { ChangeHistory } from './history/history.ts';
import type { Reverts } from './history/reverts.ts';
import { toInventory } from './inventory.ts';
import { isolations } from './isolation.ts';
import { type Member, membersOf, type Places, versionOf } from './members.ts';
import { conditionOf, type KubernetesObject, type Pod } from './objects.ts';
import { Usage, type UsageOptions } from './usage.ts';
import { revisionsOf } from './workloads.ts';

export interface WatchOptions extends UsageOptions, Pick<DiagnosticianOptions, 'statusCauses' | 'logCauses'> {
  readonly history: ChangeHistory;
  readonly reverts: Reverts;
  /** Only the context's namespace is watched, because the others are forbidden. */
  readonly isNarrowed: boolean;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly emit: (batch: readonly Observation[]) => void;
  readonly pullRequests: () => readonly PullRequest[];
}

/** Longest wait for a server that should answer at once. */
const aliveWithinMs = 5_000;
/** Time alone makes a start too long and a lease overdue: a picture is drawn anew this often though nothing has changed. */
const drawEveryMs = 60_000;
/** Between two drawings, so that a large cluster in motion costs no more than a small one. */
const restMsPerPod = 1;
const restMaxMs = 10_000;
/** Once the control plane is back it takes every node for lost that it has not heard yet. Kubelets need this long to be heard. */
const settleMs = 45_000;
const certificatesEveryMs = 3_600_000;

/** For each round of the diagnosis. */
const logBudget = { reads: 20, atOnce: 4 } as const;
const logsWithinMs = 8_000;
const customWithinMs = 45_000;

const source = 'kubernetes';

/** One cluster while it is watched. */
export class Watch {
  readonly #options: WatchOptions;
  readonly #cluster: Cluster;
  readonly #usage: Usage;
  readonly #diagnostician: Diagnostician;
  #diagnosisError: string | null = null;
  #conditions: readonly Condition[] = [];
  #members: readonly Member[] = [];
  #places: Places = new Map();
  #placeByUid = new Map<string, string>();
  #drawn: { readonly part: InventoryPart; readonly atMs: number } | null = null;
  readonly #ending = new AbortController();
  #hasChanged = false;
  /** When the server was last seen to be well, and to be away. */
  #wellAtMs = Number.POSITIVE_INFINITY;
  #awayAtMs = Number.NEGATIVE_INFINITY;
  #certificates = { atMs: Number.NEGATIVE_INFINITY, ends: new Map() as ReadonlyMap<string, number> };

  constructor(options: WatchOptions) {
    const { clock, emit } = options;
    this.#options = options;
    this.#usage = new Usage(options);
    this.#cluster = new Cluster({
      ...options,
      onChange: (name, change) => {
        if (
          name === 'leases' ||
          (isOnlyDiagnosed(name) && name !== 'networkpolicies') ||
          isDeepStrictEqual(content(change.before), content(change.after))
        )
          return;
        this.#hasChanged = true;
        // As of the last look: to deal out all places anew for every new pod would take the square of their number.
        const told = toEvents(name, change, (pod) => this.#placeByUid.get(pod.metadata.uid) ?? null);
        if (told.length > 0)
          emit(told.map((event) => ({ kind: 'event', source, observedAtMs: clock.nowMs(), ...event })));
      },
    });
    this.#diagnostician = new Diagnostician(this.#cluster, options);
  }

  podIn(place: string): Pod | null {
    return this.#members.find(({ id }) => id === place)?.pod ?? null;
  }

  /**
   * Tells the picture as it is now: the same object where nothing has changed.
   * @throws why there is none; the last one ages meanwhile
   */
  async look(): Promise<void> {
    const { clock, emit, pullRequests } = this.#options;
    await this.#ensureAlive();
    if (!this.#cluster.isListed()) return;
    const nowMs = clock.nowMs();
    const drawn = this.#drawn;
    const ageMs = Math.abs(nowMs - (drawn?.atMs ?? 0));
    const isSame = !this.#hasChanged && isDeepStrictEqual(drawn?.part.pullRequests, pullRequests());
    if (!isSame && ageMs < Math.min(restMaxMs, restMsPerPod * this.#members.length)) return;
    const part = drawn !== null && isSame && ageMs < drawEveryMs ? drawn.part : this.#draw(nowMs);
    emit([{ kind: 'inventory', source, observedAtMs: nowMs, part }, ...(drawn === null ? this.#rolloutsBefore() : [])]);
  }

  async measure(): Promise<void> {
    const { api, clock, emit } = this.#options;
    const nowMs = clock.nowMs();
    if (nowMs - this.#certificates.atMs > certificatesEveryMs) {
      this.#certificates = { atMs: nowMs, ends: await api.certificates(AbortSignal.timeout(aliveWithinMs)) };
      this.#hasChanged = true;
    }
    const sizes = () => [...this.#usage.volumes].map(([id, { capacityBytes }]) => `${id} ${capacityBytes}`).join();
    const before = sizes();
    emit(await this.#usage.read(this.#cluster.all('nodes'), this.#members, nowMs));
    this.#hasChanged ||= sizes() !== before;
  }

  /** Reads the logs that are due, and finds the conditions that the next inventory reports. */
  async diagnose(): Promise<void> {
    if (this.#drawn === null || this.#cluster.trouble(this.#options.clock.nowMs()) !== null) return;
    await this.#diagnostician.readLogs(
      logBudget,
      AbortSignal.any([this.#ending.signal, AbortSignal.timeout(logsWithinMs)]),
    );
    // A redraw is due after a change, and diagnoses the cluster itself.
    if (!this.#hasChanged && this.#rediagnose())
      this.#drawn = { ...this.#drawn, part: { ...this.#drawn.part, ...this.#diagnosed() } };
    if (this.#diagnosisError !== null) throw new Error(`the diagnosis failed: ${this.#diagnosisError}`);
  }

  /** Where discovery fails, the API server is in trouble, which `look` reports. */
  readCustomResources(): Promise<void> {
    const signal = AbortSignal.any([this.#ending.signal, AbortSignal.timeout(customWithinMs)]);
    return this.#diagnostician.readCustomResources(signal).catch(() => {});
  }

  async readFacts({ entities, timeoutMs }: FactsRequest): Promise<Observation> {
    const observedAtMs = this.#options.clock.nowMs();
    const namespaces = new Set(entities.flatMap(({ id }) => /^([a-z0-9-]+)\//.exec(id)?.[1] ?? []));
    const nodes = entities.flatMap(({ kind, id }) => (kind === 'node' ? id : []));
    await this.#cluster.reread([...namespaces], nodes, AbortSignal.timeout(timeoutMs));
    await this.#ensureAlive();
    return { kind: 'inventory', source, observedAtMs, part: this.#draw(observedAtMs) };
  }

  end(): void {
    this.#ending.abort();
    this.#cluster.end();
  }

  async #ensureAlive(): Promise<void> {
    const { api, clock } = this.#options;
    const trouble = await api.text({ path: '/readyz', signal: AbortSignal.timeout(aliveWithinMs) }).then(
      () => this.#cluster.trouble(clock.nowMs()),
      (error: Error) => `the API server is not ready: ${error.message}`,
    );
    const nowMs = clock.nowMs();
    if (trouble !== null) {
      this.#awayAtMs = nowMs;
      throw new Error(trouble);
    }
    if (nowMs - this.#awayAtMs > settleMs) this.#wellAtMs = nowMs;
    else if (this.#hasLostSince(this.#wellAtMs))
      throw new Error('the API server is back; waiting for the kubelets to report before node status is trusted');
  }

  #hasLostSince(atMs: number): boolean {
    return [...this.#cluster.all('nodes'), ...this.#cluster.all('pods')].some(({ status }) => {
      const ready = conditionOf(status.conditions, 'Ready');
      return ready?.status !== 'True' && Date.parse(ready?.lastTransitionTime ?? '') > atMs;
    });
  }

  /** An object that a rule cannot digest must not cost the inventory. @returns whether the conditions have changed */
  #rediagnose(): boolean {
    try {
      const conditions = this.#diagnostician.conditions();
      this.#diagnosisError = null;
      if (isDeepStrictEqual(conditions, this.#conditions)) return false;
      this.#conditions = conditions;
      return true;
    } catch (error) {
      this.#diagnosisError = (error as Error).message;
      return false;
    }
  }

  #diagnosed(): Pick<InventoryPart, 'conditions' | 'revertibleChanges' | 'containments'> {
    const containments = isolations(this.#cluster, this.#members);
    return {
      conditions: [...this.#conditions, ...containmentConditions(containments)],
      revertibleChanges: this.#options.reverts.offer(this.#conditions),
      containments,
    };
  }

  #draw(atMs: number): InventoryPart {
    const { volumes, trouble } = this.#usage;
    // Or a new run of a failing CronJob would be in the inventory before the condition that explains it.
    this.#rediagnose();
    ({ members: this.#members, places: this.#places } = membersOf(this.#cluster, this.#places));
    this.#placeByUid = new Map(this.#members.map(({ id, pod }) => [pod.metadata.uid, id]));
    const seen = toInventory(this.#cluster, this.#members, { volumes, certificates: this.#certificates.ends }, atMs);
    const unheard = trouble === null ? [] : [{ kind: 'unusable', about: 'kubelet metrics', detail: trouble } as const];
    const warnings = [
      ...seen.warnings!,
      ...unheard,
      ...(this.#options.isNarrowed ? [narrowedTo(this.#options.namespaces)] : []),
    ];
    const part = { ...seen, warnings, ...this.#diagnosed(), pullRequests: this.#options.pullRequests() };
    this.#drawn = { part, atMs };
    this.#hasChanged = false;
    return part;
  }

  /** Rollouts of before the first look that have not ended well: who comes to see what is wrong comes after the change. */
  #rolloutsBefore(): Observation[] {
    const revisions = revisionsOf(this.#cluster);
    return this.#cluster.all('deployments').flatMap((keeper) => {
      const [newest, previous] = revisions.get(keeper.metadata.uid) ?? [];
      if (newest === undefined || previous === undefined || keeper.status.readyReplicas === keeper.status.replicas)
        return [];
      const observedAtMs = Date.parse(newest.metadata.creationTimestamp);
      return { kind: 'event', source, observedAtMs, ...rolloutBefore(keeper, versionOf(previous)) } as const;
    });
  }
}

const narrowedTo = ([namespace]: readonly string[]): Warning => ({
  kind: 'unusable',
  about: 'the list of all namespaces',
  detail: `forbidden, so only the context's namespace ${namespace} is watched; set \`namespaces\` to choose`,
});

/** A heartbeat moves nothing but the version. */
const content = (object: KubernetesObject | null) =>
  object && { ...object, metadata: { ...object.metadata, resourceVersion: '' } };
