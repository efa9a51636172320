import { hash } from 'node:crypto';
import type { Clock, IntegrationStateStore } from '../../agent/ports.ts';
import type { PullRequest } from '../../model/changes/field-source.ts';
import type { KubernetesApi } from '../shared/kube-api.ts';
import { kubeDeadline } from '../shared/kube-latency.ts';
import { fetchKubeObject, type KubeActionCall } from './action-call.ts';
import type { KubeObjectEdit } from './edits.ts';
import { type DesiredField, fieldsNotAtDesiredValue } from './fields.ts';
import {
  type GitHost,
  GitHostRejected,
  type GitRepository,
  gitHostOf,
  type PullRequestStatus,
  type RepositoryFile,
} from './git-hosts.ts';
import { applyEditToManifest } from './manifests.ts';
import { kubeIdOf } from './objects.ts';
import type { ReconcilingOwner } from './owners.ts';
import { readReconciler } from './sources/reconcilers.ts';
import { revertedCommitsOf } from './sources/revert-commits.ts';

/** A pull request, with the fields that show when its change has reached the cluster. */
interface TrackedPullRequest extends PullRequest {
  readonly owner: string;
  readonly branch: string;
  readonly path: string;
  readonly fields: readonly DesiredField[];
  readonly atMs: number;
}

/**
 * How long to wait for a pull request's change to reach the cluster. After that the request counts as closed, and after
 * twice this time it is forgotten.
 */
const mergeTimeoutMs = 86_400_000;
const filesMax = 200;
const filesAtOnce = 10;

/** Opens and tracks pull requests for edits to GitOps-owned objects. They are persisted across agent restarts. */
export class PullRequestTracker {
  readonly #repositories: readonly GitRepository[];
  readonly #ports: { readonly store: IntegrationStateStore; readonly clock: Clock };

  #awaited: readonly TrackedPullRequest[] | null = null;

  constructor(
    repositories: readonly GitRepository[],
    ports: { readonly store: IntegrationStateStore; readonly clock: Clock },
  ) {
    this.#repositories = repositories;
    this.#ports = ports;
  }

  all(): PullRequest[] {
    return this.#read().map(({ actionId, url, state }) => ({ actionId, url, state }));
  }

  /**
   * Proposes an edit once; a closed pull request is not reopened.
   * @returns the pull request's URL
   * @throws Error with the reason why it cannot be proposed
   */
  async open(call: KubeActionCall, edit: KubeObjectEdit, owner: ReconcilingOwner): Promise<string> {
    const gitHost = this.#requiredForgeOf(owner, call);
    const known = await this.find(call, edit, owner);
    if (known !== null) return known;
    const { files, origin } = await proposedFilesOf(call, gitHost, edit);
    const title = `${kubeIdOf(edit.object)}: ${edit.words}`;
    const text = describe(call, origin);
    for (const file of files) await gitHost.commit(branchOf(edit), file, `${title}\n\n${text}`);
    call.sent.isOpen = true;
    const request = await gitHost.request(branchOf(edit), title, text).catch((error) => {
      call.sent.isOpen = !(error instanceof GitHostRejected);
      throw error;
    });
    return this.#await(call, edit, owner, request);
  }

  /** Why an edit could not be proposed; null if it could. It only reads the repository. */
  async whyNotProposable(edit: ManifestEdit, owner: ReconcilingOwner, signal: AbortSignal): Promise<string | null> {
    try {
      await editedFile(this.#requiredForgeOf(owner, { signal }), edit);
      return null;
    } catch (error) {
      return (error as Error).message;
    }
  }

  /** The URL of the pull request for this edit, if there is one. */
  async find(call: KubeActionCall, edit: KubeObjectEdit, owner: ReconcilingOwner): Promise<string | null> {
    const request = await this.#forgeOf(owner.name, call)?.requestOf(branchOf(edit));
    if (request === undefined) return null;
    return call.preflight ? request.url : this.#await(call, edit, owner, request);
  }

  /**
   * Refreshes the state of every tracked pull request.
   * @throws the first failure, after all have been tried
   */
  async follow(api: KubernetesApi): Promise<void> {
    const results = await Promise.allSettled(this.#read().map((one) => this.#refresh(one, api)));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  async #refresh(one: TrackedPullRequest, api: KubernetesApi): Promise<void> {
    const ageMs = this.#ports.clock.nowMs() - one.atMs;
    if (ageMs > 2 * mergeTimeoutMs) return this.#replace(one.actionId, null);
    if (one.state === 'closed') return;
    if (ageMs > mergeTimeoutMs) return this.#replace(one.actionId, { ...one, state: 'closed' });
    const signal = kubeDeadline(api, 10_000);
    const { object } = await fetchKubeObject({ api, signal }, one.path);
    if (fieldsNotAtDesiredValue(object, one.fields).length === 0) return this.#replace(one.actionId, null);
    const { state = 'closed' } = (await this.#forgeOf(one.owner, { signal })?.requestOf(one.branch)) ?? {};
    if (state !== one.state) this.#replace(one.actionId, { ...one, state });
  }

  #await(
    { actionId }: KubeActionCall,
    edit: KubeObjectEdit,
    { name: owner }: ReconcilingOwner,
    request: PullRequestStatus,
  ): string {
    const { path, fields } = edit;
    this.#replace(actionId, {
      ...request,
      actionId,
      owner,
      branch: branchOf(edit),
      path,
      fields,
      atMs: this.#ports.clock.nowMs(),
    });
    return request.url;
  }

  /**
   * Loads the stored pull requests on first use rather than at startup, so that a standby agent that takes over gets
   * the latest ones.
   */
  #read(): readonly TrackedPullRequest[] {
    this.#awaited ??= (this.#ports.store.read() as TrackedPullRequest[] | null) ?? [];
    return this.#awaited;
  }

  #replace(actionId: string, now: TrackedPullRequest | null): void {
    this.#awaited = [...this.#read().filter((one) => one.actionId !== actionId), ...(now === null ? [] : [now])];
    this.#ports.store.write(this.#awaited);
  }

  #requiredForgeOf({ kind, name }: ReconcilingOwner, access: GitAccess): GitHost {
    if (kind === 'operator') throw new Error('the matching field of its custom resource is unknown');
    const gitHost = this.#forgeOf(name, access);
    if (gitHost === null) throw new Error('no repository is configured for it');
    return gitHost;
  }

  #forgeOf(owner: string, { signal, preflight }: GitAccess): GitHost | null {
    const repository = this.#repositories.find(({ owns }) => owns.includes(owner));
    return repository === undefined ? null : gitHostOf(repository, signal, preflight);
  }
}

/** A deterministic branch name: the same edit of the same object version always gives the same name. */
function branchOf({ object: { metadata, spec }, fields }: KubeObjectEdit): string {
  // Fall back on the resourceVersion for a ConfigMap, which has no generation or spec. Its resourceVersion is stable,
  // because it has no status.
  const what = JSON.stringify([metadata.uid, metadata.generation ?? spec ?? metadata.resourceVersion, fields]);
  return `homeostat/${metadata.name}-${hash('sha256', what).slice(0, 10)}`;
}

type GitAccess = Pick<KubeActionCall, 'signal' | 'preflight'>;
type ManifestEdit = Pick<KubeObjectEdit, 'object' | 'fields'>;

async function editedFile(gitHost: GitHost, edit: ManifestEdit): Promise<RepositoryFile> {
  const paths = (await gitHost.paths()).filter((path) => /\.ya?ml$/.test(path));
  if (paths.length > filesMax) throw new Error(`its repository has more than ${filesMax} manifests: narrow \`path\``);
  const edited: RepositoryFile[] = [];
  while (paths.length > 0) {
    for (const file of await Promise.all(paths.splice(0, filesAtOnce).map((path) => gitHost.read(path)))) {
      const text = applyEditToManifest(file.text, edit);
      if (text !== null) edited.push({ ...file, text });
    }
  }
  if (edited.length === 0)
    throw new Error(
      'no plain manifest in its repository matches the live object (a Helm template or an overlay may set the value)',
    );
  if (edited.length > 1)
    throw new Error(`${edited.map(({ path }) => path).join(' and ')} both declare it: narrow \`path\``);
  return edited[0]!;
}

/** Edits a plain manifest. Where a template or an overlay sets the values, going back reverts the commits that changed them. */
async function proposedFilesOf(call: KubeActionCall, gitHost: GitHost, edit: KubeObjectEdit) {
  const { goesBackBeforeMs } = edit;
  try {
    const file = await editedFile(gitHost, edit);
    const [commit = 'an unknown commit'] = await gitHost.commitsOf(file.path, 1);
    const origin =
      goesBackBeforeMs === undefined
        ? `${file.path} was last changed by ${commit}.`
        : `The failure began after the last change of ${file.path}: ${commit}.`;
    return { files: [file], origin };
  } catch (error) {
    if (goesBackBeforeMs === undefined) throw error;
    const reconciler = await readReconciler(call, edit.object);
    if (reconciler === null)
      throw new Error(
        `${(error as Error).message}, and the object of its reconciler cannot be read to find the commit`,
      );
    const { files, good, bad } = await revertedCommitsOf(gitHost, { ...edit, goesBackBeforeMs }, reconciler);
    const paths = files.map(({ path }) => path).join(', ');
    return { files, origin: `The failure began after ${bad} was synced. This takes ${paths} back to ${good}.` };
  }
}

function describe({ actionId, incidentId }: KubeActionCall, origin: string): string {
  const why = `\`homeostat why ${actionId.split('.')[0]}\` shows the evidence`;
  return `Homeostat proposes this for ${incidentId}; ${why}.\n\n${origin}\n\nAfter the merge is synced to the cluster, Homeostat verifies the recovery.`;
}
