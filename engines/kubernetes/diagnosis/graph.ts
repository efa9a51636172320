import { byNearness } from '../../../config/nearest-word.ts';
import type { ObjectRef } from '../../../model/condition.ts';
import { type CollectionName, type Collections, collectionNames, collections } from '../collections.ts';
import { type EngineEvent, type KubernetesObject, type Pod, refOf } from '../objects.ts';
import type { AnyObject, Labels } from './shapes.ts';
import type { Snapshot } from './snapshot.ts';
import { declaredOf, idOfRef, isLive, type Workload, workloadsOf } from './workloads.ts';

const collectionOfKind = new Map(collectionNames.map((name) => [collections[name].kind, name]));

export const lastSeenAtMs = (event: EngineEvent): number =>
  Date.parse(
    event.series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp,
  );

/** A snapshot with the indexes that the rules share. Each index is built when it is first needed. */
export class Graph {
  readonly snapshot: Snapshot;
  readonly nowMs: number;
  readonly workloads: ReadonlyMap<string, Workload>;
  readonly #memo = new Map<string, unknown>();

  constructor(snapshot: Snapshot) {
    this.snapshot = snapshot;
    this.nowMs = snapshot.nowMs;
    this.workloads = workloadsOf(snapshot.objects);
  }

  once<Value>(key: string, make: () => Value): Value {
    if (!this.#memo.has(key)) this.#memo.set(key, make());
    return this.#memo.get(key) as Value;
  }

  /** @param namespace null: of all namespaces, or of none */
  all<Shape = AnyObject>(name: CollectionName, namespace: string | null = null): readonly Shape[] {
    const all = this.once(name, () => this.snapshot.objects.all(name) as Collections[CollectionName][]);
    if (namespace === null || collections[name].ofCluster) return all as Shape[];
    const grouped = this.once(`${name} by namespace`, () => Map.groupBy(all, ({ metadata }) => metadata.namespace));
    return (grouped.get(namespace) ?? []) as Shape[];
  }

  find<Shape = AnyObject>({ kind, namespace, name }: ObjectRef): Shape | undefined {
    const collection = collectionOfKind.get(kind);
    const id = namespace === null ? name : `${namespace}/${name}`;
    return collection && (this.snapshot.objects.get(collection, id) as Shape | undefined);
  }

  /** What cannot be read is unknown, never missing. */
  isMissing(ref: ObjectRef): boolean {
    const collection = collectionOfKind.get(ref.kind);
    return collection !== undefined && this.snapshot.objects.knows(collection, ref.namespace) && !this.find(ref);
  }

  /** The names of its kind in its namespace, the most similar first. */
  namesLike({ kind, namespace, name }: ObjectRef): string[] {
    const collection = collectionOfKind.get(kind);
    const names = collection ? this.all(collection, namespace).map(({ metadata }) => metadata.name) : [];
    return byNearness(name, names.filter((one) => one !== 'kube-root-ca.crt').slice(0, 500));
  }

  namespaceOf(name: string): AnyObject | undefined {
    return this.find({ kind: 'Namespace', namespace: null, name });
  }

  /** Its warning events, the newest first; not those of an earlier object of the same name. */
  events(kind: string, object: KubernetesObject): readonly EngineEvent[] {
    const grouped = this.once('events by object', () =>
      Map.groupBy(
        this.all<EngineEvent>('events').toSorted((a, b) => lastSeenAtMs(b) - lastSeenAtMs(a)),
        ({ involvedObject: { kind, namespace, name } }) => idOfRef({ kind, namespace: namespace || null, name }),
      ),
    );
    const all = grouped.get(idOfRef(refOf(kind, object))) ?? [];
    return all.filter(({ involvedObject: { uid } }) => kind === 'Node' || !uid || uid === object.metadata.uid);
  }

  workloadsIn(namespace: string): readonly Workload[] {
    const grouped = this.once('workloads', () => Map.groupBy(this.workloads.values(), ({ ref }) => ref.namespace));
    return grouped.get(namespace) ?? [];
  }

  /** The workloads whose pods or template a Service's selector matches, each with its matching pods. */
  selected(namespace: string, selector: Labels): { readonly workload: Workload; readonly pods: readonly Pod[] }[] {
    const wanted = Object.entries(selector);
    if (wanted.length === 0) return [];
    const index = this.once(`labels ${namespace}`, () => labelIndex(this.workloadsIn(namespace)));
    const [fewest] = wanted.map(([key, value]) => index.get(key)?.get(value) ?? []).sort((a, b) => a.length - b.length);
    const matches = (labels: Labels = {}) => wanted.every(([key, value]) => labels[key] === value);
    return fewest!.flatMap((workload) => {
      const pods = workload.pods.filter((pod) => isLive(pod) && matches(pod.metadata.labels));
      return pods.length > 0 || matches(declaredOf(workload).metadata?.labels) ? { workload, pods } : [];
    });
  }

  ageMs(time: string | undefined | null): number {
    return this.nowMs - Date.parse(time ?? '') || 0;
  }
}

function labelIndex(workloads: readonly Workload[]): Map<string, Map<string, Workload[]>> {
  const index = new Map<string, Map<string, Workload[]>>();
  for (const workload of workloads)
    for (const labels of new Set([
      declaredOf(workload).metadata?.labels,
      ...workload.pods.map((pod) => pod.metadata.labels),
    ]))
      for (const [key, value] of Object.entries(labels ?? {})) {
        const values = index.get(key) ?? index.set(key, new Map()).get(key)!;
        const having = values.get(value) ?? values.set(value, []).get(value)!;
        if (having.at(-1) !== workload) having.push(workload);
      }
  return index;
}
