import { KubeApiError, type KubernetesApi } from '../../shared/kube-api.ts';
import { apiGroupOfVersion, kubeApiPath, kubeCollections } from '../collections.ts';
import { firstValueAtFieldPath } from './field-paths.ts';
import { toCachedCustomResource } from './health/cached-status.ts';
import { hasProgressRule, withObservedWait } from './health/stalled.ts';
import type { KubeCustomResource } from './snapshot.ts';

interface Resource {
  readonly name: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
}

type Kind = Resource & { readonly apiVersion: string };

const limits = { groups: 100, kinds: 150, objectsPerList: 250, pages: 8, atOnce: 4, discoveryMs: 5 * 60_000 } as const;

const builtInGroup =
  /^([^.]+|(admissionregistration|apiextensions|apiregistration|authentication|(rbac\.)?authorization|certificates|coordination|discovery|events|\w+\.apiserver|networking|node|resource|scheduling|storage|storagemigration|(\w+\.)?metrics)\.k8s\.io)$/;
/** Kinds that are skipped because they are large or numerous and have no health status. */
const records = /Report$|Revision$|^Cilium(Endpoint|Identity)|^(CertificateRequest|Order)$/;

/** Discovers the custom resources that may be listed, and caches the status of their objects. */
export class CustomResourceReader {
  readonly #api: KubernetesApi;
  readonly #namespaces: readonly string[];
  #kinds: readonly Kind[] = [];
  #discoveredAtMs = Number.NEGATIVE_INFINITY;
  readonly #byPath = new Map<string, readonly KubeCustomResource[]>();
  readonly #forbidden = new Set<string>();

  constructor(api: KubernetesApi, namespaces: readonly string[]) {
    this.#api = api;
    this.#namespaces = namespaces;
  }

  get objects(): KubeCustomResource[] {
    return [...this.#byPath.values()].flat();
  }

  /** The operators' kinds, as `PLURAL.GROUP`, that have a deadline but may not be listed. */
  get forbidden(): string[] {
    return [...this.#forbidden].sort();
  }

  /**
   * Lists all custom resources. A kind that may not be listed is skipped until the next API discovery. After other
   * errors, its previous objects are kept.
   */
  async read(nowMs: number, signal: AbortSignal): Promise<void> {
    if (nowMs - this.#discoveredAtMs > limits.discoveryMs) {
      this.#kinds = await discoverCustomKinds(this.#api, signal);
      for (const name of this.#forbidden)
        if (!this.#kinds.some((kind) => nameOf(kind) === name)) this.#forbidden.delete(name);
      this.#discoveredAtMs = nowMs;
    }
    const lists = this.#kinds.flatMap((kind) => {
      const within = this.#namespaces.length === 0 ? [null] : kind.namespaced ? this.#namespaces : [];
      return within.map((namespace) => ({ kind, path: kubeApiPath(kind.apiVersion, kind.name, namespace) }));
    });
    for (const path of this.#byPath.keys()) if (!lists.some((one) => one.path === path)) this.#byPath.delete(path);
    const refused = new Map<Kind, number>();
    await forEachConcurrently(lists, async ({ kind, path }) => {
      try {
        const before = new Map(this.#byPath.get(path)?.map((one) => [one.metadata.uid, one]));
        const objects = await this.#list(kind, path, signal);
        this.#byPath.set(
          path,
          objects.map((one) => withObservedWait(one, before.get(one.metadata.uid), nowMs)),
        );
      } catch (error) {
        if (!(error instanceof KubeApiError) || (error.status !== 403 && error.status !== 404)) return;
        this.#byPath.delete(path);
        refused.set(kind, error.status);
      }
    });
    for (const kind of this.#kinds.filter(hasProgressRule))
      if (refused.get(kind) === 403) this.#forbidden.add(nameOf(kind));
      else this.#forbidden.delete(nameOf(kind));
    this.#kinds = this.#kinds.filter(
      (kind) => !refused.has(kind) || lists.some((one) => one.kind === kind && this.#byPath.has(one.path)),
    );
  }

  async #list({ kind, apiVersion }: Kind, path: string, signal: AbortSignal): Promise<KubeCustomResource[]> {
    const objects: KubeCustomResource[] = [];
    const query = new URLSearchParams({ limit: `${limits.objectsPerList}` });
    // Finished runs pile up, and would hide one that waits.
    for (let pages = hasProgressRule({ kind, apiVersion }) ? limits.pages : 1; pages > 0; pages--) {
      const { items, metadata } = (await this.#api.request({ path: `${path}?${query}`, signal })) as {
        items: KubeCustomResource[];
        metadata?: { continue?: string };
      };
      objects.push(...items.map((one) => toCachedCustomResource({ ...one, kind, apiVersion })));
      if (!metadata?.continue) break;
      query.set('continue', metadata.continue);
    }
    return objects;
  }
}

const nameOf = ({ name, apiVersion }: Kind): string => `${name}.${apiGroupOfVersion(apiVersion)}`;

export async function discoverCustomKinds(api: KubernetesApi, signal: AbortSignal): Promise<Kind[]> {
  const { groups } = (await api.request({ path: '/apis', signal })) as {
    groups: { name: string; preferredVersion: { groupVersion: string } }[];
  };
  const isWatched = (group: string, { name }: Resource) =>
    Object.entries(kubeCollections).some(
      ([plural, one]) => plural === name && !one.isCustom && apiGroupOfVersion(one.apiVersion) === group,
    );
  const kinds: Kind[] = [];
  await forEachConcurrently(
    groups.filter(({ name }) => !builtInGroup.test(name)).slice(0, limits.groups),
    async ({ name, preferredVersion }) => {
      const apiVersion = preferredVersion.groupVersion;
      // Skip an API group that does not respond. The outage is reported separately, from its APIService object.
      const answer = await api.request({ path: `/apis/${apiVersion}`, signal }).catch(() => null);
      for (const one of firstValueAtFieldPath<Resource[]>(answer, 'resources') ?? [])
        if (!one.name.includes('/') && one.verbs.includes('list') && !records.test(one.kind) && !isWatched(name, one))
          kinds.push({ ...one, apiVersion });
    },
  );
  return kinds
    .sort(
      (a, b) =>
        Number(hasProgressRule(b)) - Number(hasProgressRule(a)) ||
        `${a.apiVersion}${a.name}`.localeCompare(`${b.apiVersion}${b.name}`),
    )
    .slice(0, limits.kinds);
}

async function forEachConcurrently<Item>(items: readonly Item[], work: (item: Item) => Promise<void>): Promise<void> {
  const rest = items.values();
  const worker = async () => {
    for (const item of rest) await work(item);
  };
  await Promise.all(Array.from({ length: limits.atOnce }, worker));
}
