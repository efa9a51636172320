import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { SyncedKubeObjects } from '../cluster-cache.ts';
import type { DiagnosisGraph } from '../conditions/graph.ts';
import type { CachedKubeObject, DeclaredPodSpec } from '../conditions/shapes.ts';
import type { DiagnosisSnapshot } from '../conditions/snapshot.ts';
import { type DiagnosedWorkload, declaredPodSpecOf, isPodLive } from '../conditions/workloads.ts';
import type { KubernetesObject, Pod } from '../objects.ts';

/**
 * The cluster with one object changed. The pods of the `restarted` workloads are assumed to start from their template,
 * so the statuses, events and logs of the old ones no longer count.
 */
export function changedSnapshotOf(
  graph: DiagnosisGraph,
  ref: ObjectRef,
  after: CachedKubeObject,
  restarted: readonly DiagnosedWorkload[],
): DiagnosisSnapshot {
  const { snapshot } = graph;
  const replaced = new Map<unknown, KubernetesObject>([[graph.find(ref), after]]);
  for (const workload of restarted) {
    const was = declaredPodSpecOf(workload);
    for (const pod of workload.pods.filter(isPodLive))
      replaced.set(pod, startedPod(pod, was, after.declared ?? was, graph.nowMs));
  }
  const swap = (object: unknown) => replaced.get(object) ?? object;
  const objects = {
    all: (name) => graph.all(name).map(swap),
    get: (name, id) => swap(snapshot.objects.get(name, id)),
    isSynced: (name, namespace) => snapshot.objects.isSynced(name, namespace),
  } as SyncedKubeObjects;
  const logsOf = (owner: string) => (restarted.some(({ id }) => id === owner) ? [] : snapshot.logsOf(owner));
  return { ...snapshot, objects, logsOf };
}

function startedPod(
  pod: Pod & Pick<CachedKubeObject, 'declared'>,
  was: DeclaredPodSpec,
  is: DeclaredPodSpec,
  nowMs: number,
): Pod {
  const now = new Date(nowMs).toISOString();
  // Controllers and webhooks will add their labels and sidecars to the new pod too.
  const added = Object.entries(pod.metadata.labels ?? {}).filter(([key]) => was.metadata?.labels?.[key] === undefined);
  const containersOf = (list: 'containers' | 'initContainers') => [
    ...(is.spec[list] ?? []),
    ...(pod.declared?.spec[list] ?? []).filter(
      ({ name }) => ![was, is].some(({ spec }) => spec[list]?.some((one) => one.name === name)),
    ),
  ];
  const spec = { ...is.spec, containers: containersOf('containers'), initContainers: containersOf('initContainers') };
  const labels = { ...Object.fromEntries(added), ...is.metadata?.labels };
  return {
    ...pod,
    declared: { ...is, spec },
    metadata: { ...pod.metadata, uid: `${pod.metadata.uid}-next`, creationTimestamp: now, labels },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: now }] },
  } as Pod;
}

/** Lists only one namespace and the cluster's own objects, which makes a diagnosis of a large cluster cheap. */
export function snapshotOfNamespace(snapshot: DiagnosisSnapshot, namespace: string | null): DiagnosisSnapshot {
  const objects: SyncedKubeObjects = {
    all: (name) => snapshot.objects.all(name).filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace),
    get: (name, id) => snapshot.objects.get(name, id),
    isSynced: (name, within) => snapshot.objects.isSynced(name, within),
  };
  return { ...snapshot, objects, custom: [] };
}
