import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { IntegrationStateStore } from '../../../agent/ports.ts';
import type { Drift } from '../../../model/changes/field-source.ts';
import { isPlainMap } from '../../../model/collections/plain-map.ts';
import type { ActionId } from '../../../model/entity.ts';
import { KubeApiError, type KubernetesApi } from '../../shared/kube-api.ts';
import { kubeDeadline } from '../../shared/kube-latency.ts';
import { hasDriftMark } from '../../shared/kube-managed-fields.ts';
import type { KubeFieldDifference } from '../history/diff.ts';
import type { KubernetesObject } from '../objects.ts';
import { formatKubeFieldPath, type KubeFieldPathStep, valueAtPath } from '../paths.ts';
import { parseQuantity } from '../quantity.ts';
import { type Declaration, declarationOf, declares } from './deployer.ts';

/** The actions that wrote the same fields of one object. Values are stored as digests, because they may be secrets. */
interface TrackedDrift {
  readonly actionIds: readonly ActionId[];
  readonly path: string;
  readonly fields: readonly (readonly KubeFieldPathStep[])[];
  readonly original: readonly string[];
  readonly written: readonly string[];
  readonly state: Drift['state'];
}

const limits = { pending: 200, settled: 50, actionsEach: 20 } as const;

/** Follows the agent's changes until their source declares or overwrites them. They are persisted across restarts. */
export class KubeDriftTracker {
  readonly #store: IntegrationStateStore;
  readonly #writing = new Set<TrackedDrift>();
  #tracked: readonly TrackedDrift[] | undefined;

  constructor(store: IntegrationStateStore) {
    this.#store = store;
  }

  all(): Drift[] {
    return this.#read().flatMap(({ actionIds, state }) => actionIds.map((actionId) => ({ actionId, state })));
  }

  pendingAt(path: string): TrackedDrift[] {
    return this.#read().filter((drift) => drift.path === path && drift.state === 'pending');
  }

  /** Stores a change before `write` makes it, so that a crash cannot lose it. */
  async track<Result>(
    { actionId, sent }: { readonly actionId: ActionId; readonly sent: { readonly isOpen: boolean } },
    path: string,
    differences: readonly KubeFieldDifference[],
    write: () => Promise<Result>,
  ): Promise<Result> {
    const sorted = differences.toSorted((a, b) => formatKubeFieldPath(a.at).localeCompare(formatKubeFieldPath(b.at)));
    const fields = sorted.map(({ at }) => at);
    const found = sorted.map(({ before }) => digestOf(path, before));
    const written = sorted.map(({ after }) => digestOf(path, after));
    const earlier = this.pendingAt(path).find((drift) =>
      isDeepStrictEqual([drift.fields, drift.written], [fields, found]),
    );
    const original = earlier?.original ?? found;
    const actionIds = [...(earlier?.actionIds ?? []), actionId].slice(-limits.actionsEach);
    const state = isDeepStrictEqual(written, original) ? 'overwritten' : 'pending';
    const drift: TrackedDrift = { actionIds, path, fields, original, written, state };
    this.#replace(earlier, drift);
    this.#writing.add(drift);
    try {
      return await write();
    } catch (error) {
      if (!sent.isOpen) this.#replace(drift, earlier);
      throw error;
    } finally {
      this.#writing.delete(drift);
    }
  }

  /** @throws the first failure, after all objects have been tried */
  async follow(api: KubernetesApi): Promise<void> {
    const failures: unknown[] = [];
    for (const drift of this.#read()) {
      if (drift.state !== 'pending' || this.#writing.has(drift)) continue;
      const state = await api.request({ path: drift.path, signal: kubeDeadline(api, 10_000) }).then(
        (object) => stateOf(drift, object as KubernetesObject),
        (error): Drift['state'] => {
          if (error instanceof KubeApiError && error.status === 404) return 'overwritten';
          failures.push(error);
          return 'pending';
        },
      );
      if (state !== 'pending' && this.#read().includes(drift)) this.#replace(drift, { ...drift, state });
    }
    if (failures.length > 0) throw failures[0];
  }

  #read(): readonly TrackedDrift[] {
    this.#tracked ??= (this.#store.read() as TrackedDrift[] | null) ?? [];
    return this.#tracked;
  }

  #replace(old: TrackedDrift | undefined, now: TrackedDrift | undefined): void {
    const all = [...this.#read().filter((drift) => drift !== old), ...(now ? [now] : [])];
    const { pending = [], settled = [] } = Object.groupBy(all, ({ state }) =>
      state === 'pending' ? state : 'settled',
    );
    this.#tracked = [...settled.slice(-limits.settled), ...pending.slice(-limits.pending)];
    this.#store.write(this.#tracked);
  }
}

const withSortedKeys = (_key: string, value: unknown) =>
  isPlainMap(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => a.localeCompare(b))) : value;

const digestOf = (salt: string, value: unknown): string =>
  hash('sha256', JSON.stringify([salt, value], withSortedKeys)).slice(0, 8);

function stateOf({ path, fields, written }: TrackedDrift, object: KubernetesObject): Drift['state'] {
  const inForce = fields.filter((at, index) => digestOf(path, valueAtPath(object, at)) === written[index]);
  if (inForce.length === 0) return 'overwritten';
  const declaration = declarationOf(object, inForce);
  return declaration && inForce.every((at) => sourceHas(declaration, at, valueAtPath(object, at)))
    ? 'declared'
    : 'pending';
}

function sourceHas(declaration: Declaration, at: readonly KubeFieldPathStep[], live: unknown): boolean {
  const { entry, manifest, deployer } = declaration;
  if (entry === undefined) return isStoredAs(valueAtPath(manifest, at), live);
  // Client-side Helm keeps its manifest in a Secret, which the agent never reads.
  return deployer.isServerSide && !hasDriftMark(entry) && (live === undefined || declares(declaration, at));
}

/** The server adds defaults to a declared value, and stores `1024Mi` as `1Gi`. */
function isStoredAs(declared: unknown, live: unknown): boolean {
  if (Array.isArray(declared) && Array.isArray(live))
    return declared.length === live.length && declared.every((item, index) => isStoredAs(item, live[index]));
  if (isPlainMap(declared) && isPlainMap(live))
    return Object.keys(declared).length > 0
      ? Object.entries(declared).every(([key, value]) => isStoredAs(value, live[key]))
      : Object.keys(live).length === 0;
  const amount = typeof live === 'string' ? parseQuantity(live) : null;
  return declared === live || (amount !== null && amount === parseQuantity(String(declared)));
}
