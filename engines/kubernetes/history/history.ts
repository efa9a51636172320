import { hash } from 'node:crypto';
import type { Kept } from '../../../agent/ports.ts';
import type { FieldChange, ObjectChange, ObjectRef } from '../../../model/condition.ts';
import { remembered } from '../../../model/remembered.ts';
import type { RevertScope } from '../../../model/revertible-change.ts';
import { ownName } from '../managers.ts';
import { type KubernetesObject, refOf } from '../objects.ts';
import { pathText, valueIn } from '../paths.ts';
import { authorOf, declaredPart, isComplete } from './declared.ts';
import { type Difference, diff } from './diff.ts';
import { holdsSecret, toFieldChange } from './redact.ts';
import { holds } from './restore.ts';
import { isRevertible } from './revertible.ts';

/** Secrets are never read. The others are written by controllers, all the time. */
const untracked = /^(Secret|Pod|Event|Lease|Endpoints|EndpointSlice|ReplicaSet|ControllerRevision|Job|StrimziPodSet)$/;

const limits = {
  changesPerObject: 10,
  changes: 2_000,
  ageMs: 24 * 3_600_000,
  /** Characters of JSON: of all changes, and of the copies that the next change is compared with. */
  changesLength: 4_000_000,
  copiesLength: 32_000_000,
  fieldsShown: 20,
  /** Characters of JSON that outlast the process. */
  savedLength: 256_000,
} as const;

/** The API server names no author for a removal. This soon after an attempt to revert, it is the agent's own. */
const ownWithinMs = 30_000;

/** The conditions that a change is blamed for, and what its revert reaches. */
export interface Blame {
  readonly conditionKeys: readonly string[];
  /** Workloads to restart, because they read the object only when they start. */
  readonly restarts: readonly ObjectRef[];
  readonly scope: RevertScope;
}

export interface Recorded {
  change: ObjectChange;
  readonly uid: string;
  /** With their real values, which may be secrets. Empty where the change can never be reverted. */
  readonly differences: readonly Difference[];
  /** The agent's last attempt to revert it. */
  attempt?: { readonly atMs: number; readonly blame: Blame };
}

/** The recent field-level changes of watched objects. Every object given to it is whole, as the API server sent it. */
export class ChangeHistory {
  /** The declared part of each object as JSON; empty where the budget had no room for it. */
  readonly #copies = new Map<string, string>();
  #copiesLength = 0;
  /** By id, oldest first. */
  readonly #entries = new Map<string, Recorded>();
  #entriesLength = 0;
  /** Newest first. */
  readonly #byObject = new Map<string, readonly Recorded[]>();
  readonly #kept: Kept | undefined;
  #isLoaded = false;
  #isSaved = true;

  constructor(kept?: Kept) {
    this.#kept = kept;
  }

  /** Notes an object of the first list, which is not a change. */
  seen(kind: string, object: object): void {
    if (untracked.test(kind)) return;
    this.#load();
    const [key, declared] = [keyOf(refOf(kind, object as KubernetesObject)), declaredPart(object)];
    this.#keepCopy(key, JSON.stringify(declared));
    this.#refresh(key, object as KubernetesObject, declared);
  }

  /**
   * Records a creation, an update or a deletion. A creation or deletion has the one field `metadata.name`.
   * @param kind as in a manifest: `ConfigMap`
   * @param before may be null for an update of an object that was seen or recorded; for a deletion only its metadata is read
   * @param after null for a deletion
   */
  record(kind: string, before: object | null, after: object | null, atMs: number): void {
    const object = (after ?? before) as KubernetesObject | null;
    if (object === null || untracked.test(kind)) return;
    this.#load();
    const ref = refOf(kind, object);
    const key = keyOf(ref);
    const now = after && JSON.stringify(declaredPart(after));
    const was = this.#copies.get(key) ?? (before && JSON.stringify(declaredPart(before)));
    this.#keepCopy(key, now);
    if (was === now) return;
    const declared = now === null ? null : JSON.parse(now);
    this.#refresh(key, object, declared);
    if (was === null || now === null) {
      const name = { at: ['metadata', 'name'], [now === null ? 'before' : 'after']: ref.name };
      const by = now === null ? null : (object.metadata.managedFields?.[0]?.manager ?? null);
      const id = idOf(object, now === null ? 'deleted' : '');
      const change = { id, object: ref, atMs, by, fields: [toFieldChange(name)], revertible: false };
      this.#add({ change, uid: object.metadata.uid, differences: [] });
    } else if (was !== '') this.#addUpdate(ref, object, diff(JSON.parse(was), declared), atMs);
  }

  /** Newest first, deletions too. */
  of(object: ObjectRef): readonly ObjectChange[] {
    return this.#byObject.get(keyOf(object))?.map(({ change }) => change) ?? [];
  }

  find(id: string): Recorded | undefined {
    this.#load();
    return this.#entries.get(id);
  }

  tried(): Recorded[] {
    return [...this.#entries.values()].filter(({ attempt }) => attempt !== undefined);
  }

  noteAttempt(recorded: Recorded, attempt: NonNullable<Recorded['attempt']>): void {
    recorded.attempt = attempt;
    this.#isSaved = false;
    this.save();
  }

  /** The declared part of an object as it was last seen. */
  copyOf(object: ObjectRef): object {
    return JSON.parse(this.#copies.get(keyOf(object)) || '{"metadata":{}}');
  }

  /** The objects of a kind and namespace that hold this string anywhere. */
  mentioning(kind: string, namespace: string | null, text: string): ObjectRef[] {
    const [prefix, json] = [keyOf({ kind, namespace, name: '' }), JSON.stringify(text)];
    const found = this.#copies.entries().filter(([key, copy]) => key.startsWith(prefix) && copy.includes(json));
    return found.map(([key]) => ({ kind, namespace, name: key.slice(prefix.length) })).toArray();
  }

  /** Stores the tried and the newest changes for the next process. One that holds a secret loses its values. */
  save(): void {
    if (this.#isSaved || this.#kept === undefined) return;
    this.#isSaved = true;
    const chosen = new Set<Recorded>();
    let length = 0;
    for (const entry of new Set([...this.tried(), ...[...this.#entries.values()].reverse()])) {
      if (length + lengthOf(entry) > limits.savedLength) continue;
      length += lengthOf(entry);
      chosen.add(entry);
    }
    this.#kept.write([...this.#entries.values()].filter((entry) => chosen.has(entry)).map(withoutSecrets));
  }

  /** Not before it is needed: a standby takes up what the leader has stored since. */
  #load(): void {
    if (this.#isLoaded) return;
    this.#isLoaded = true;
    // Nothing is revertible until its object has been seen again.
    for (const one of (this.#kept?.read() as Recorded[] | null) ?? [])
      this.#add({ ...one, change: { ...one.change, revertible: false } });
    this.#isSaved = true;
  }

  /** A change is revertible only while every field still has the value that it set. */
  #refresh(key: string, object: KubernetesObject, declared: object | null): void {
    for (const entry of this.#byObject.get(key) ?? []) {
      const { change, uid, differences } = entry;
      const stands = uid === object.metadata.uid && differences.every((one) => holds(declared, one, 'after'));
      entry.change = { ...change, revertible: stands && isRevertible(change.object.kind, object, differences) };
    }
  }

  #addUpdate(ref: ObjectRef, object: KubernetesObject, differences: readonly Difference[], atMs: number): void {
    if (differences.length === 0) return;
    const earlier = this.#byObject.get(keyOf(ref)) ?? [];
    const wasTried = earlier.some(({ attempt }) => attempt !== undefined && atMs - attempt.atMs < ownWithinMs);
    const by = authorOf(object, differences)?.manager ?? (wasTried ? ownName : null);
    const isAutoscaling = by === 'kube-controller-manager' && differences.every(isReplicas);
    if (isAutoscaling) return;
    // An approver must be shown every field that is restored.
    const isWhole = differences.length <= limits.fieldsShown && differences.every(isComplete);
    const revertible = by !== ownName && isWhole && isRevertible(ref.kind, object, differences);
    const fields = differences.slice(0, limits.fieldsShown).map(toFieldChange);
    const change = { id: idOf(object), object: ref, atMs, by, fields, revertible };
    this.#add({ change, uid: object.metadata.uid, differences: revertible ? differences : [] });
  }

  #add(entry: Recorded): void {
    const { id, object, atMs } = entry.change;
    if (this.#entries.has(id)) return;
    const ofObject = [entry, ...(this.#byObject.get(keyOf(object)) ?? [])];
    this.#byObject.set(keyOf(object), ofObject);
    this.#entries.set(id, entry);
    this.#entriesLength += lengthOf(entry);
    this.#isSaved = false;
    for (const old of ofObject.slice(limits.changesPerObject)) this.#drop(old);
    for (const old of this.#entries.values()) {
      const isFull = this.#entries.size > limits.changes || this.#entriesLength > limits.changesLength;
      if (!isFull && atMs - old.change.atMs <= limits.ageMs) break;
      this.#drop(old);
    }
  }

  #drop(entry: Recorded): void {
    const key = keyOf(entry.change.object);
    this.#entries.delete(entry.change.id);
    this.#entriesLength -= lengthOf(entry);
    const rest = this.#byObject.get(key)!.filter((one) => one !== entry);
    if (rest.length > 0) this.#byObject.set(key, rest);
    else this.#byObject.delete(key);
  }

  #keepCopy(key: string, copy: string | null): void {
    this.#copiesLength -= this.#copies.get(key)?.length ?? 0;
    if (copy === null) return void this.#copies.delete(key);
    const kept = this.#copiesLength + copy.length > limits.copiesLength ? '' : copy;
    this.#copies.set(key, kept);
    this.#copiesLength += kept.length;
  }
}

const lengthOf = remembered(({ change, differences }: Recorded) => JSON.stringify([change, differences]).length);

const isSecret = remembered(({ differences }: Recorded) => differences.some(holdsSecret));

const withoutSecrets = (entry: Recorded): Recorded => (isSecret(entry) ? { ...entry, differences: [] } : entry);

const isReplicas = ({ at }: Difference): boolean => pathText(at) === 'spec.replicas';

const keyOf = ({ kind, namespace, name }: ObjectRef): string => `${kind.toLowerCase()}/${namespace ?? ''}/${name}`;

/** The same in every process that sees the change. */
const idOf = ({ metadata }: KubernetesObject, what = ''): string =>
  `C-${hash('sha256', `${metadata.uid}/${metadata.resourceVersion}${what}`).slice(0, 10)}`;

/** What differs between the pod templates of two whole ReplicaSets or ControllerRevisions, by paths of their workload. */
export function templateDiff(older: object, newer: object): FieldChange[] {
  const [before, after] = [older, newer].map((revision) => {
    const template = valueIn(revision, ['spec', 'template']) ?? valueIn(revision, ['data', 'spec', 'template']);
    return declaredPart({ spec: { template } });
  });
  return diff(before, after).slice(0, limits.fieldsShown).map(toFieldChange);
}
