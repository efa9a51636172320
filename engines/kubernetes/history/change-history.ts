import { isDeepStrictEqual } from 'node:util';
import type { IntegrationStateStore } from '../../../agent/ports.ts';
import { cancelsWithinMs } from '../../../model/changes/recorded-change.ts';
import type { ObjectChange, ObjectRef } from '../../../model/conditions/condition.ts';
import { changeHistoryLimits } from '../../shared/change-sets.ts';
import { type KubernetesObject, objectRefOf } from '../objects.ts';
import { kubeOperatorOf } from '../owners.ts';
import { checksumsOf, inferSecretChange } from './checksums.ts';
import { userDeclaredFieldsOf } from './declared.ts';
import { existenceChangeOf, type KubeObjectEvent, type NewKubeChange, updateOf } from './describe-update.ts';
import { HelmReleases, helmReleaseOf } from './helm-releases.ts';
import { KubeObjectCopies, type KubeObjectCopy, kubeObjectKeyOf } from './object-copies.ts';
import type { RecordedKubeChange } from './recorded.ts';
import { fieldMatchesSideOfChange } from './restore.ts';
import { recordedLengthOf, type SealedKubeHistory, StoredKubeHistory } from './stored-history.ts';
import { isKubeChangeRevertible } from './undo-scope.ts';

/** Kinds whose changes are not recorded: Secrets are never read, and controllers rewrite the others constantly. */
const untracked = /^(Secret|Pod|Event|Lease|Endpoints|EndpointSlice|ReplicaSet|ControllerRevision|Job|StrimziPodSet)$/;

/** `length` is in characters of JSON, for all changes together. */
const limits = { changesPerObject: 10, changes: 2_000, length: 4_000_000 } as const;

/**
 * The recent changes of watched objects. Callers must pass complete objects, as the API server sent them.
 */
export class KubeChangeHistory {
  readonly releases = new HelmReleases();
  readonly #copies = new KubeObjectCopies();
  /** The copies from before a restart whose objects have not been listed again yet. */
  #before = new Map<string, KubeObjectCopy>();
  #previous: Pick<SealedKubeHistory, 'atMs' | 'watched'> = { atMs: 0, watched: [] };
  readonly #watched = new Set<string>();
  /** The recorded changes by change id, oldest first. */
  readonly #entries = new Map<string, RecordedKubeChange>();
  #entriesLength = 0;
  /** The recorded changes of each object, newest first. */
  readonly #byObject = new Map<string, readonly RecordedKubeChange[]>();
  readonly #stored: StoredKubeHistory;
  #server: string | null = null;
  #version = 0;
  readonly #namespaceVersions = new Map<string | null, number>();

  constructor(shared?: IntegrationStateStore, sealed?: IntegrationStateStore) {
    this.#stored = new StoredKubeHistory({ shared, sealed });
  }

  /**
   * Loads what was stored, once the cluster is reached rather than at startup, so that a standby agent that takes over
   * gets the latest changes.
   */
  open(server: string, nowMs: number): void {
    if (this.#server !== null) return;
    this.#server = server;
    const { sealed, entries } = this.#stored.load(server, nowMs);
    this.#before = new Map(sealed?.copies.map((copy) => [kubeObjectKeyOf(copy.ref), copy]));
    this.#previous = { atMs: sealed?.atMs ?? 0, watched: sealed?.watched ?? [] };
    // No change is revertible until its object has been read from the cluster again.
    for (const entry of entries) this.#add({ ...entry, change: { ...entry.change, revertible: false } });
  }

  /** Grows with every change of the history, or of its part in one namespace. */
  versionOf(namespace?: string | null): number {
    return namespace === undefined ? this.#version : (this.#namespaceVersions.get(namespace) ?? 0);
  }

  /** Records an object from the first list. It is a change only if it differs from what was stored. */
  seen(kind: string, object: object, nowMs = 0): void {
    if (!untracked.test(kind)) this.#see(kind, object as KubernetesObject, nowMs);
  }

  /** Says that a first list is complete: what it did not have was deleted while the agent was down. */
  listed(kind: string, namespace: string | null, nowMs: number): void {
    this.#watched.add(`${kind}/${namespace ?? ''}`);
    for (const [key, copy] of this.#before) {
      const { ref, uid } = copy;
      if (ref.kind !== kind || (namespace !== null && ref.namespace !== namespace)) continue;
      this.#before.delete(key);
      this.#copies.set(copy);
      const metadata = { name: ref.name, ...(ref.namespace !== null && { namespace: ref.namespace }), uid };
      this.#record(kind, { metadata } as KubernetesObject, null, nowMs);
    }
  }

  /**
   * Records a creation, an update or a deletion.
   * @param kind as in a manifest, such as ConfigMap
   * @param before may be null for an update of an object that was seen or recorded; for a deletion only its metadata is
   * read
   * @param after null for a deletion
   */
  record(kind: string, before: object | null, after: object | null, atMs: number): void {
    if (!untracked.test(kind))
      this.#record(kind, before as KubernetesObject | null, after as KubernetesObject | null, atMs);
  }

  /** Records that a Secret was written, created or deleted. Its content is not known. */
  recordSecret(
    before: KubernetesObject | null,
    after: KubernetesObject | null,
    atMs: number,
    isFirstList: boolean,
  ): void {
    const secret = after ?? before;
    if (secret === null) return;
    const versionOnly = userDeclaredFieldsOf({ metadata: {}, revision: secret.metadata.resourceVersion });
    if (this.releases.noteSecret(secret, after !== null)) this.#touch(objectRefOf('Secret', secret));
    else if (after === null) this.#record('Secret', before, null, atMs);
    else if (isFirstList) this.#see('Secret', after, atMs, versionOnly);
    else this.#record('Secret', null, after, atMs, versionOnly);
  }

  /** An object's changes, newest first, including deletions. */
  of(object: ObjectRef): readonly ObjectChange[] {
    return this.#entriesOf(object).map(({ change }) => change);
  }

  /** The changes of all objects, newest first. */
  all(): ObjectChange[] {
    return this.entries().map(({ change }) => change);
  }

  /** Newest first. */
  entries(): RecordedKubeChange[] {
    return [...this.#entries.values()].reverse();
  }

  find(id: string): RecordedKubeChange | undefined {
    return this.#entries.get(id);
  }

  tried(): RecordedKubeChange[] {
    return [...this.#entries.values()].filter(({ attempt }) => attempt !== undefined);
  }

  /** Adds to an entry what was learnt after it was recorded. */
  amend(recorded: RecordedKubeChange, more: Pick<RecordedKubeChange, 'attempt' | 'undoAttempt' | 'loads'>): void {
    Object.assign(recorded, more);
    this.#touch(recorded.change.object);
  }

  /** The object's user-set fields (no status or controller metadata) as last seen. */
  copyOf(object: ObjectRef): object {
    return JSON.parse(this.#copies.get(object)?.json || '{"metadata":{}}');
  }

  has(object: ObjectRef): boolean {
    return this.#copies.get(object) !== undefined;
  }

  /** The objects of these kinds in a namespace, or those of them that hold a string anywhere. */
  mentioning(kinds: readonly string[], namespace: string | null, text?: string): ObjectRef[] {
    return this.#copies.mentioning(kinds, namespace, text);
  }

  /** Persists what has changed. The large part waits for its turn, unless the process is about to act or to stop. */
  save(nowMs = 0, urgency: 'in-turn' | 'now' = 'in-turn'): void {
    const server = this.#server;
    if (server === null) return;
    const entries = [...this.#entries.values()];
    this.#stored.saveShared(entries, this.#version);
    const whole = () => ({ server, atMs: nowMs, watched: [...this.#watched], copies: this.#copies.all(), entries });
    const length = urgency === 'now' ? 0 : this.#copies.length + this.#entriesLength;
    if (this.#watched.size > 0) this.#stored.saveSealed(whole, this.#version, length, nowMs);
  }

  #entriesOf(object: ObjectRef): readonly RecordedKubeChange[] {
    return this.#byObject.get(kubeObjectKeyOf(object)) ?? [];
  }

  #see(kind: string, object: KubernetesObject, nowMs: number, declared = userDeclaredFieldsOf(object)): void {
    this.open('', nowMs);
    const ref = objectRefOf(kind, object);
    const before = this.#before.get(kubeObjectKeyOf(ref));
    this.#before.delete(kubeObjectKeyOf(ref));
    const { atMs: savedAtMs, watched } = this.#previous;
    const wasWatched = [`${kind}/`, `${kind}/${ref.namespace}`].some((scope) => watched.includes(scope));
    const isNew = wasWatched && Date.parse(object.metadata.creationTimestamp) > savedAtMs;
    const writtenAtMs = lastWrittenAtMs(object);
    const atMs = writtenAtMs >= savedAtMs - 1_000 ? Math.min(writtenAtMs, nowMs) : nowMs;
    if (before !== undefined || !isNew) this.#copies.set(before ?? copyOf(ref, object, declared));
    this.#record(kind, null, object, atMs, declared);
    this.#refresh(ref, object, declared, atMs);
  }

  #record(
    kind: string,
    before: KubernetesObject | null,
    after: KubernetesObject | null,
    atMs: number,
    declared = after && userDeclaredFieldsOf(after),
  ): void {
    const object = after ?? before;
    if (object === null) return;
    this.open('', atMs);
    const ref = objectRefOf(kind, object);
    const was = this.#copies.get(ref) ?? (before && copyOf(ref, before, userDeclaredFieldsOf(before)));
    const is = declared && copyOf(ref, object, declared);
    if (is === null) this.#copies.delete(ref);
    else this.#copies.set(is);
    if (was?.checksums && is && !isDeepStrictEqual(was.checksums, is.checksums)) {
      const earlier = this.entries().filter(({ uid, checksums }) => checksums && uid === is.uid);
      const inferred = inferSecretChange({ ref, object, atMs }, was.checksums, earlier);
      this.#touch(ref);
      if (inferred !== null) this.#addToSet(inferred, object);
    }
    if (was?.json === is?.json && was?.uid === is?.uid) return;
    const entry = entryOf({ ref, object, atMs, earlier: this.#entriesOf(ref) }, was, declared);
    this.#refresh(ref, object, declared, atMs);
    this.#touch(ref);
    if (entry === null) return;
    const [deletion] = this.#entriesOf(ref);
    if (entry.verb === 'recreated' && deletion?.verb === 'deleted' && !deletion.undoAttempt) this.#drop(deletion);
    this.#addToSet({ ...entry, ...((is ?? was)?.isOwned && { isOwned: true }) }, object);
  }

  #addToSet(given: NewKubeChange, object: KubernetesObject): void {
    const release = helmReleaseOf(object, given.change.by);
    const entry = { ...given, ...(release && { release }) };
    this.#add({ ...entry, setId: this.releases.setIdOf(entry, this.entries()) });
  }

  /** Updates which of an object's changes are in effect. One is only while all its fields keep the values that it set. */
  #refresh(ref: ObjectRef, object: KubernetesObject, declared: object | null, atMs: number): void {
    for (const entry of this.#entriesOf(ref)) {
      const { change, uid, edits, differences, verb } = entry;
      const isSame = declared !== null && uid === object.metadata.uid;
      const isAt = (side: 'before' | 'after') =>
        isSame && edits.every((edit) => fieldMatchesSideOfChange(declared, edit, side));
      const isInEffect = verb === 'deleted' ? declared === null && entry.ended === undefined : isAt('after');
      const isBack = verb === 'deleted' || (verb === 'created' ? declared === null : isAt('before'));
      const how = isBack ? 'taken-back' : 'overwritten';
      if (isInEffect) entry.ended = undefined;
      else if (entry.ended?.how !== how) entry.ended = { how, atMs: entry.ended?.atMs ?? atMs };
      entry.change = {
        ...change,
        revertible: isInEffect && differences.length > 0 && isKubeChangeRevertible(entry, object),
      };
    }
  }

  #touch({ namespace }: ObjectRef): void {
    this.#version += 1;
    this.#namespaceVersions.set(namespace, this.#version);
  }

  #add(entry: RecordedKubeChange): void {
    const { id, object, atMs } = entry.change;
    if (this.#entries.has(id)) return;
    // What is only inferred is not in the history of the object that it names.
    const ofObject = entry.checksums ? [] : [entry, ...this.#entriesOf(object)];
    if (ofObject.length > 0) this.#byObject.set(kubeObjectKeyOf(object), ofObject);
    this.#entries.set(id, entry);
    this.#entriesLength += recordedLengthOf(entry);
    this.#touch(object);
    for (const old of ofObject.slice(limits.changesPerObject)) this.#drop(old);
    for (const old of this.#entries.values()) {
      const isFull = this.#entries.size > limits.changes || this.#entriesLength > limits.length;
      if (!isFull && atMs - old.change.atMs <= changeHistoryLimits.ageMs) break;
      this.#drop(old);
    }
  }

  #drop(entry: RecordedKubeChange): void {
    const { id, object } = entry.change;
    this.#entries.delete(id);
    this.#entriesLength -= recordedLengthOf(entry);
    const rest = this.#entriesOf(object).filter((other) => other !== entry);
    if (rest.length > 0) this.#byObject.set(kubeObjectKeyOf(object), rest);
    else this.#byObject.delete(kubeObjectKeyOf(object));
  }
}

const copyOf = (ref: ObjectRef, object: KubernetesObject, declared: object): KubeObjectCopy => ({
  ref,
  uid: object.metadata.uid,
  json: JSON.stringify(declared),
  isOwned: kubeOperatorOf(object) !== null,
  checksums: checksumsOf(object),
});

/** Controllers write the status, and their own notes, whenever a pod comes or goes. */
function lastWrittenAtMs({ metadata }: KubernetesObject): number {
  const writes = metadata.managedFields?.filter(({ subresource }) => subresource !== 'status') ?? [];
  return Math.max(
    ...[metadata.creationTimestamp, ...writes.map(({ time }) => time)].map((time) => Date.parse(time ?? '') || 0),
  );
}

/** A deletion and a creation under one name are an update, if the object came back different. */
function entryOf(event: KubeObjectEvent, was: KubeObjectCopy | null, is: object | null): NewKubeChange | null {
  const old: object | undefined = was?.json ? JSON.parse(was.json) : undefined;
  if (is === null) return { ...existenceChangeOf(event, 'deleted'), ...(old && { deleted: old }) };
  if (was !== null)
    return old ? updateOf(event, old, is, was.uid === event.object.metadata.uid ? 'updated' : 'recreated') : null;
  const [last] = event.earlier;
  if (last?.verb !== 'deleted') return existenceChangeOf(event, 'created');
  const isReplacement = last.deleted && event.atMs - last.change.atMs <= cancelsWithinMs;
  const update = isReplacement && !last.undoAttempt ? updateOf(event, last.deleted, is, 'recreated') : null;
  return update ?? { ...existenceChangeOf(event, 'created'), takesBack: true };
}
