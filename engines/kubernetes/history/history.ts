import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { FieldChange, ObjectChange, ObjectRef } from '../../../model/condition.ts';
import { ownName } from '../changes.ts';
import type { KubernetesObject } from '../objects.ts';
import { authorOf, declaredPart, isComplete } from './declared.ts';
import { type Difference, diff, pathText, valueIn } from './diff.ts';
import { toFieldChange } from './redact.ts';
import { revertibleKinds } from './revertible.ts';

/** Secrets are never read. The others are written by controllers, all the time. */
const untracked = /^(Secret|Pod|Event|Lease|Endpoints|EndpointSlice|ReplicaSet|ControllerRevision|Job)$/;

const limits = {
  changesPerObject: 10,
  changes: 2_000,
  ageMs: 24 * 3_600_000,
  /** Characters of JSON: of all changes, and of the copies that the next change is compared with. */
  changesLength: 4_000_000,
  copiesLength: 32_000_000,
  fieldsShown: 20,
} as const;

interface Entry {
  readonly key: string;
  change: ObjectChange;
  /** With their real values, which may be secrets. Empty where the change cannot be reverted. */
  readonly differences: readonly Difference[];
  readonly length: number;
}

/** The recent field-level changes of watched objects. Every object given to it is whole, as the API server sent it. */
export class ChangeHistory {
  /** The declared part of each object as JSON; empty where the budget had no room for it. */
  readonly #copies = new Map<string, string>();
  #copiesLength = 0;
  /** Oldest first. */
  readonly #entries = new Set<Entry>();
  #entriesLength = 0;
  /** Newest first. */
  readonly #byObject = new Map<string, readonly Entry[]>();

  /** Notes an object of the first list, which is not a change. */
  seen(kind: string, object: object): void {
    if (!untracked.test(kind)) this.#keepCopy(keyOf(refOf(kind, object)), JSON.stringify(declaredPart(object)));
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
    const ref = refOf(kind, object);
    const key = keyOf(ref);
    const now = after && JSON.stringify(declaredPart(after));
    const was = this.#copies.get(key) ?? (before && JSON.stringify(declaredPart(before)));
    this.#keepCopy(key, now);
    if (was === now || (was === '' && now !== null)) return;
    const declared = now === null ? null : JSON.parse(now);
    for (const entry of this.#byObject.get(key) ?? []) refresh(entry, declared);
    if (was === null || now === null) {
      const name = { at: ['metadata', 'name'], [now === null ? 'before' : 'after']: ref.name };
      const by = now === null ? null : (object.metadata.managedFields?.[0]?.manager ?? null);
      this.#add({ id: idOf(object), object: ref, atMs, by, fields: [toFieldChange(name)], revertible: false }, []);
    } else this.#addUpdate(ref, object, diff(JSON.parse(was), declared), atMs);
  }

  /** Newest first, deletions too. */
  of(object: ObjectRef): readonly ObjectChange[] {
    return this.#byObject.get(keyOf(object))?.map(({ change }) => change) ?? [];
  }

  #addUpdate(ref: ObjectRef, object: KubernetesObject, differences: readonly Difference[], atMs: number): void {
    if (differences.length === 0) return;
    const by = authorOf(object, differences)?.manager ?? null;
    const isAutoscaling = by === 'kube-controller-manager' && differences.every(isReplicas);
    if (isAutoscaling) return;
    const revertible = revertibleKinds.has(ref.kind) && by !== ownName && differences.every(isComplete);
    const fields = differences.slice(0, limits.fieldsShown).map(toFieldChange);
    this.#add({ id: idOf(object), object: ref, atMs, by, fields, revertible }, revertible ? differences : []);
  }

  #add(change: ObjectChange, differences: readonly Difference[]): void {
    const key = keyOf(change.object);
    const entry = { key, change, differences, length: JSON.stringify([change, differences]).length };
    const ofObject = [entry, ...(this.#byObject.get(key) ?? [])];
    this.#byObject.set(key, ofObject);
    this.#entries.add(entry);
    this.#entriesLength += entry.length;
    for (const old of ofObject.slice(limits.changesPerObject)) this.#drop(old);
    for (const old of this.#entries) {
      const isFull = this.#entries.size > limits.changes || this.#entriesLength > limits.changesLength;
      if (!isFull && change.atMs - old.change.atMs <= limits.ageMs) break;
      this.#drop(old);
    }
  }

  #drop(entry: Entry): void {
    this.#entries.delete(entry);
    this.#entriesLength -= entry.length;
    const rest = this.#byObject.get(entry.key)!.filter((one) => one !== entry);
    if (rest.length > 0) this.#byObject.set(entry.key, rest);
    else this.#byObject.delete(entry.key);
  }

  #keepCopy(key: string, copy: string | null): void {
    this.#copiesLength -= this.#copies.get(key)?.length ?? 0;
    if (copy === null) return void this.#copies.delete(key);
    const kept = this.#copiesLength + copy.length > limits.copiesLength ? '' : copy;
    this.#copies.set(key, kept);
    this.#copiesLength += kept.length;
  }
}

/** A change is revertible only while every field still has the value that it set. */
function refresh(entry: Entry, declared: object | null): void {
  const { differences, change } = entry;
  const holds = ({ at, after }: Difference) => isDeepStrictEqual(valueIn(declared, at), after);
  entry.change = { ...change, revertible: declared !== null && differences.length > 0 && differences.every(holds) };
}

const isReplicas = ({ at }: Difference): boolean => pathText(at) === 'spec.replicas';

function refOf(kind: string, object: object): ObjectRef {
  const { namespace = null, name } = (object as KubernetesObject).metadata;
  return { kind, namespace, name };
}

const keyOf = ({ kind, namespace, name }: ObjectRef): string => `${kind.toLowerCase()}/${namespace ?? ''}/${name}`;

/** The same in every process that sees the change. */
const idOf = ({ metadata }: KubernetesObject): string =>
  `C-${hash('sha256', `${metadata.uid}/${metadata.resourceVersion}`).slice(0, 10)}`;

/** What differs between the pod templates of two whole ReplicaSets or ControllerRevisions, by paths of their workload. */
export function templateDiff(older: object, newer: object): FieldChange[] {
  const [before, after] = [older, newer].map((revision) => {
    const template = valueIn(revision, ['spec', 'template']) ?? valueIn(revision, ['data', 'spec', 'template']);
    return declaredPart({ spec: { template } });
  });
  return diff(before, after).slice(0, limits.fieldsShown).map(toFieldChange);
}
