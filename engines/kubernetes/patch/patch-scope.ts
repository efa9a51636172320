import { isDeepStrictEqual } from 'node:util';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { PatchDemands } from '../../../model/patches/prepared-patch.ts';
import type { WiderPatch } from '../../../model/patches/wider-repairs.ts';
import { diagnoseKubernetes } from '../conditions/diagnose.ts';
import { firstValueAtFieldPath } from '../conditions/field-paths.ts';
import type { DiagnosisGraph } from '../conditions/graph.ts';
import { objectReferencesOf } from '../conditions/references.ts';
import { DiagnosisSubject } from '../conditions/subject.ts';
import { type DiagnosedWorkload, idOfObjectRef } from '../conditions/workloads.ts';
import { kubeWorkloadKinds } from '../history/change-traits.ts';
import type { KubeFieldDifference } from '../history/diff.ts';
import { changesPodTemplate } from '../history/undo-scope.ts';
import { kubeIdOf, type WorkloadController } from '../objects.ts';
import { valueAtPath } from '../paths.ts';
import { parseQuantity } from '../quantity.ts';
import { setsStrategy, strategyPaceOf } from '../rollout/strategy.ts';
import { cacheIdOf } from '../state/resolve.ts';
import { podSpecStepsOf } from './set-fields.ts';

export interface PatchedObject {
  readonly ref: ObjectRef;
  readonly before: object;
  readonly after: object;
  readonly differences: readonly KubeFieldDifference[];
  readonly wider?: readonly WiderPatch[];
}

const idsOf = (workloads: readonly DiagnosedWorkload[]): string[] =>
  [...new Set(workloads.flatMap(({ ref }) => (kubeWorkloadKinds.includes(ref.kind) ? cacheIdOf(ref) : [])))].sort();

/** The workloads that a patch concerns, and those whose pods must be replaced for it to take effect. */
export function workloadsOfPatch(
  graph: DiagnosisGraph,
  patched: PatchedObject,
): { workloadIds: string[]; rolledIds: string[] } {
  const { ref, before, after } = patched;
  const namespace = ref.namespace!;
  // Another strategy lets a held or blocked rollout go on, at the new pace.
  const podsOf = (field: string) => Number(valueAtPath(before, ['status', field]) ?? 0);
  const mayHaveOldPods = ref.kind !== 'Deployment' || podsOf('updatedReplicas') < podsOf('replicas');
  const rolls = changesPodTemplate(patched) || (setsStrategy(patched.differences) && mayHaveOldPods);
  if (kubeWorkloadKinds.includes(ref.kind))
    return { workloadIds: [cacheIdOf(ref)], rolledIds: rolls ? [cacheIdOf(ref)] : [] };
  if (ref.kind === 'ConfigMap') return readersOfConfigMap(graph, patched);
  const routed = (route: object) =>
    objectReferencesOf(ref, route).flatMap(({ to }) => (to.kind === 'Service' && graph.find(to)) || []);
  const backends = [before, after]
    .flatMap((one): object[] => (ref.kind === 'Service' ? [one] : routed(one)))
    .flatMap((one) => graph.selected(namespace, firstValueAtFieldPath(one, 'spec.selector') ?? {}));
  const scaled = graph
    .workloadsIn(namespace)
    .filter((one) => one.ref.name === valueAtPath(after, ['spec', 'scaleTargetRef', 'name']));
  return { workloadIds: idsOf([...scaled, ...backends.map(({ workload }) => workload)]), rolledIds: [] };
}

/** Few programs reload their settings. If some readers fail, the healthy ones are spared the restart. */
function readersOfConfigMap(graph: DiagnosisGraph, { ref, differences }: PatchedObject) {
  const isChanged = (key: string) => differences.some(({ at }) => (at[1] ?? key) === key);
  const referencesOf = (one: DiagnosedWorkload) =>
    new DiagnosisSubject(graph, one).references.filter(({ to }) => idOfObjectRef(to) === idOfObjectRef(ref));
  const readers = graph.workloadsIn(ref.namespace!).filter((one) => referencesOf(one).length > 0);
  const concerned = idsOf(
    readers.filter((one) => referencesOf(one).some(({ keys }) => keys.length === 0 || keys.some(isChanged))),
  );
  const faulty = diagnoseKubernetes(graph).flatMap(({ entity, explains }) => [entity, ...explains].map(({ id }) => id));
  const failing = concerned.filter((id) => faulty.includes(id));
  return { workloadIds: idsOf(readers), rolledIds: failing.length > 0 ? failing : concerned };
}

/** Of the given objects, the Deployments whose `maxUnavailable` comes to no pod. */
export const surgingAmong = (objects: readonly object[]): string[] =>
  (objects as WorkloadController[])
    .filter((object) => object.spec?.strategy && strategyPaceOf('Deployment', object).atOnce === 0)
    .map(kubeIdOf);

export function demandsOfPatch({ ref, before, after, wider = [] }: PatchedObject): PatchDemands {
  const pod = podSpecStepsOf(ref.kind);
  const listOf = (object: object, name: string) =>
    (valueAtPath(object, [...pod, name]) ?? []) as { readonly name: string; readonly key?: string }[];
  const places = ['containers', 'initContainers'].flatMap((list) =>
    listOf(after, list).flatMap(({ name }) =>
      ['requests', 'limits'].map((side) => [...pod, list, { name }, 'resources', side]),
    ),
  );
  const raised = (resource: string) =>
    places.reduce((most, at) => {
      const [was = 0, is = 0] = [before, after].map(
        (one) => parseQuantity(valueAtPath(one, [...at, resource]) as string | undefined) ?? 0,
      );
      return is > was ? Math.max(most, is) : most;
    }, 0);
  const bound = (name: string, object = after) => Number(valueAtPath(object, ['spec', name]) ?? 1);
  const raisedBounds = ['minReplicas', 'maxReplicas'].map((name) =>
    bound(name) > bound(name, before) ? bound(name) : 0,
  );
  return {
    ...(wider.length > 0 && { wider }),
    cpuCores: raised('cpu'),
    memoryBytes: raised('memory'),
    storageBytes: raised('ephemeral-storage'),
    taints: listOf(after, 'tolerations')
      .filter((one) => !listOf(before, 'tolerations').some((old) => isDeepStrictEqual(old, one)))
      .map(({ key }) => key || '*'),
    ...(ref.kind === 'HorizontalPodAutoscaler' && {
      autoscaler: { raisedTo: Math.max(...raisedBounds), ceiling: bound('maxReplicas') },
    }),
  };
}
