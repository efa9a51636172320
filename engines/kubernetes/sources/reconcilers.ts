import { posix } from 'node:path';
import type { FieldSource } from '../../../model/changes/field-source.ts';
import { requestsIn } from '../../../model/deadline.ts';
import type { KubernetesApi } from '../../shared/kube-api.ts';
import { kubeDeadline } from '../../shared/kube-latency.ts';
import type { KubeActionCall } from '../action-call.ts';
import { kubeApiPath } from '../collections.ts';
import { firstValueAtFieldPath } from '../conditions/field-paths.ts';
import type { KubernetesObject } from '../objects.ts';
import { type ReconcilingOwner, reconcilingOwnerOf } from '../owners.ts';

/** What the object of Argo CD or Flux says about the objects that it applies. */
export interface Reconciler {
  /** It reverts a direct change by itself. Otherwise only its next sync does. */
  readonly heals: boolean;
  /** The folders and files in Git that its objects are rendered from. */
  readonly paths: readonly string[];
  /** Set if other applications share those paths: a name that its own files have in their path or text. */
  readonly marker?: string;
  /** The commits that it has synced, oldest first. */
  readonly synced: readonly { readonly commit: string; readonly atMs: number }[];
}

interface ReconcilerRef {
  readonly kind: keyof typeof reconcilerKinds;
  readonly namespace: string | null;
  readonly name: string;
}

export const reconcilerKinds = {
  Application: { apiVersion: 'argoproj.io/v1alpha1', plural: 'applications' },
  Kustomization: { apiVersion: 'kustomize.toolkit.fluxcd.io/v1', plural: 'kustomizations' },
  HelmRelease: { apiVersion: 'helm.toolkit.fluxcd.io/v2', plural: 'helmreleases' },
} as const;

/** These write directly where the reconciler would not revert them. A patch is always proposed at the source. */
export const actionsThatAskReconcilers: readonly string[] = [
  'change.revert',
  'workload.rollback',
  'workload.scale',
  'workload.set-resources',
];

type Access = { readonly api: KubernetesApi; readonly signal: AbortSignal };

function reconcilerRefOf(object: KubernetesObject): ReconcilerRef | null {
  const owner = reconcilingOwnerOf(object);
  if (owner?.kind === 'argo-cd') {
    // An application outside Argo CD's own namespace is tracked as NAMESPACE_NAME.
    const [name = '', namespace = null] = owner.name.split('_').reverse();
    return { kind: 'Application', namespace, name };
  }
  if (owner?.kind !== 'flux') return null;
  const labels = object.metadata.labels ?? {};
  const tool = 'kustomize.toolkit.fluxcd.io/name' in labels ? 'kustomize' : 'helm';
  const namespace = labels[`${tool}.toolkit.fluxcd.io/namespace`] ?? null;
  return { kind: tool === 'helm' ? 'HelmRelease' : 'Kustomization', namespace, name: owner.name };
}

/** Null if it cannot be read, or its name is ambiguous. */
async function readObject(
  { api, signal }: Access,
  { kind, namespace, name }: ReconcilerRef,
): Promise<KubernetesObject | null> {
  const { apiVersion, plural } = reconcilerKinds[kind];
  // A role may grant only Argo CD's usual namespace.
  for (const within of namespace === null && kind === 'Application' ? [null, 'argocd'] : [namespace]) {
    const path = `${kubeApiPath(apiVersion, plural, within)}?fieldSelector=${encodeURIComponent(`metadata.name=${name}`)}`;
    const list = (await api.request({ path, signal }).catch(() => null)) as { items?: KubernetesObject[] } | null;
    if (list?.items) return list.items.length === 1 ? (list.items[0] ?? null) : null;
  }
  return null;
}

/** `main@sha1:abc` and `main/abc` name the commit `abc`. */
const commitOf = (revision: unknown): string[] => /[0-9a-f]{7,64}$/.exec(`${revision}`)?.slice(0, 1) ?? [];
const inRepository = (...parts: string[]): string => posix.join(...parts).replace(/^\.$|^\/|\/$/g, '');

interface ArgoSource {
  readonly path?: string;
  readonly chart?: string;
  readonly helm?: { readonly valueFiles?: readonly string[] };
}

function ofApplication(application: KubernetesObject): Reconciler {
  const at = <Value>(path: string) => firstValueAtFieldPath<Value>(application, path);
  const { spec, status } = application as {
    spec?: { source?: ArgoSource; sources?: ArgoSource[] };
    status?: { history?: { revision?: string; deployedAt?: string }[] };
  };
  const paths = (spec?.sources ?? [spec?.source ?? {}]).flatMap(({ path, helm }) => [
    ...(path === undefined ? [] : [inRepository(path)]),
    // `$values/` stands for the root of another source.
    ...(helm?.valueFiles ?? []).map((file) =>
      /^[$/]/.test(file) ? inRepository(file.replace(/^\$[^/]*/, '')) : inRepository(path ?? '', file),
    ),
  ]);
  const synced = (status?.history ?? []).flatMap(({ revision, deployedAt = '' }) =>
    commitOf(revision).map((commit) => ({ commit, atMs: Date.parse(deployedAt) })),
  );
  const heals = at('spec.syncPolicy.automated.selfHeal') === true && at('spec.syncPolicy.automated.enabled') !== false;
  return { heals, paths, synced };
}

function ofKustomization(kustomization: KubernetesObject): Reconciler {
  const { spec, status } = kustomization as {
    spec?: { suspend?: boolean; path?: string };
    status?: { history?: { metadata?: { revision?: string }; firstReconciled?: string }[] };
  };
  const synced = (status?.history ?? []).flatMap(({ metadata, firstReconciled = '' }) =>
    commitOf(metadata?.revision).map((commit) => ({ commit, atMs: Date.parse(firstReconciled) })),
  );
  return {
    heals: spec?.suspend !== true,
    paths: [inRepository(spec?.path ?? '')],
    synced: synced.sort((a, b) => a.atMs - b.atMs),
  };
}

/** Null if the object has no reconciler whose own object can be read. */
export async function readReconciler(access: Access, object: KubernetesObject): Promise<Reconciler | null> {
  const ref = reconcilerRefOf(object);
  const own = ref && (await readObject(access, ref));
  if (!ref || !own) return null;
  if (ref.kind !== 'HelmRelease') return ref.kind === 'Application' ? ofApplication(own) : ofKustomization(own);
  const at = <Value>(path: string) => firstValueAtFieldPath<Value>(own, path);
  // Its values are in Git, where the reconciler that applies it has them among those of other releases.
  const above = reconcilerRefOf(own)?.kind === 'HelmRelease' ? null : await readReconciler(access, own);
  const heals = at('spec.driftDetection.mode') === 'enabled' && at('spec.suspend') !== true;
  return { heals, paths: above?.paths ?? [], synced: above?.synced ?? [], marker: ref.name };
}

/** The owner that would revert a direct change at once. One whose object cannot be read is assumed to. */
export async function revertingOwnerOf(
  call: KubeActionCall,
  object: KubernetesObject,
): Promise<ReconcilingOwner | null> {
  const owner = reconcilingOwnerOf(object);
  if (owner === null || call.reconcilers === undefined) return owner;
  return (await call.reconcilers.refresh(call, object)) ? owner : null;
}

const keyOf = (object: object): string => JSON.stringify(reconcilerRefOf(object as KubernetesObject));
/** So many reconcilers are read in one round, those that were asked about longest ago first. An action reads its own again. */
const readsMax = 10;

/** Remembers which reconcilers leave a direct change alone, so that a plan can say so before it is approved. */
export class KubeReconcilers {
  readonly #lenient = new Set<string>();
  readonly #asked = new Map<string, KubernetesObject>();
  #version = 0;

  /** Grows whenever an answer has changed. */
  get version(): number {
    return this.#version;
  }

  /** By what was last read. The next `follow` reads the object's reconciler. */
  wouldRevert(object: object): boolean {
    if (reconcilingOwnerOf(object as KubernetesObject) === null) return false;
    if (!this.#asked.has(keyOf(object))) this.#asked.set(keyOf(object), object as KubernetesObject);
    return !this.#lenient.has(keyOf(object));
  }

  /** The source, with its next sync in place of an immediate revert if its reconciler does not heal. */
  corrected<Source extends FieldSource>(source: Source, object: object): Source {
    return source.reverts === 'at-once' && reconcilerRefOf(object as KubernetesObject) && !this.wouldRevert(object)
      ? { ...source, reverts: 'at-deploy' }
      : source;
  }

  /** @returns whether the object's reconciler would revert a direct change */
  async refresh(access: Access, object: KubernetesObject): Promise<boolean> {
    const heals = (await readReconciler(access, object))?.heals ?? true;
    if (heals === this.#lenient.has(keyOf(object))) this.#version += 1;
    if (heals) this.#lenient.delete(keyOf(object));
    else this.#lenient.add(keyOf(object));
    return heals;
  }

  async follow(api: KubernetesApi): Promise<void> {
    for (const [key, object] of [...this.#asked].slice(0, readsMax)) {
      await this.refresh({ api, signal: kubeDeadline(api, 10_000, requestsIn.read) }, object);
      this.#asked.delete(key);
    }
  }
}
