import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { type KubernetesObject, objectRefOf, statusConditionOf } from '../../objects.ts';
import { knativeRevisionNameOf, knativeServiceNameOf } from '../../serverless/knative.ts';
import type { KnativeRevision, ScaledObject } from '../../serverless/resources.ts';
import { formatObjectRef } from '../cause.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { KubeCustomResource } from '../snapshot.ts';
import { kubeObjectCreatedAtMs } from '../workloads.ts';

export function wantsKedaReplicas(object: KubernetesObject): boolean {
  const { spec, status } = object as Partial<ScaledObject>;
  return (
    statusConditionOf(status?.conditions, 'Active')?.status === 'True' ||
    (spec?.idleReplicaCount ?? spec?.minReplicaCount ?? 0) > 0
  );
}

/** The workload that KEDA should be running. It is read from the watch, which is fresher than the listing. */
function wantedTargetOf(graph: DiagnosisGraph, listed: KubeCustomResource) {
  const ref = objectRefOf(listed.kind, listed);
  const watched = graph.find<ScaledObject>(ref);
  const { kind, name = '' } = watched?.spec.scaleTargetRef ?? {};
  return watched && wantsKedaReplicas(watched) ? { ...ref, kind: kind || 'Deployment', name } : null;
}

/** Since when a ScaledObject's target has been at zero; now, if it is not, may be, or is of a kind that is not watched. */
export function kedaProgressedAtMs(graph: DiagnosisGraph, object: KubeCustomResource): number {
  const ref = wantedTargetOf(graph, object);
  const target = ref && graph.find(ref);
  if (!ref || target?.spec?.replicas !== 0) return graph.nowMs;
  const scaled = graph.snapshot
    .changesOf(ref)
    .find(({ fields }) => fields.some(({ path }) => path === 'spec.replicas'));
  return Math.max(kubeObjectCreatedAtMs(target), scaled?.atMs ?? 0);
}

export const kedaStallSummary = (graph: DiagnosisGraph, object: KubeCustomResource) =>
  templated(
    phrase('{0} wants replicas, but {1} has stayed at zero for over {2} min'),
    formatObjectRef(objectRefOf(object.kind, object)),
    formatObjectRef(wantedTargetOf(graph, object)!),
    Math.floor(object.pending!.deadlineMs / 60_000),
  );

/** A Revision may take its `progress-deadline` to start. A Route or Configuration is left to its Service, if that waits too. */
export function knativeProgressedAtMs(graph: DiagnosisGraph, object: KubeCustomResource): number {
  const { namespace = '', ownerReferences = [] } = object.metadata;
  if (graph.snapshot.custom.some((one) => one.pending && ownerReferences.some(({ uid }) => uid === one.metadata.uid)))
    return graph.nowMs;
  const ends = graph.all('deployments', namespace).flatMap((deployment) => {
    const name = knativeRevisionNameOf(deployment);
    if (name === undefined || knativeServiceNameOf(deployment) !== knativeServiceNameOf(object)) return [];
    const revision = graph.find<KnativeRevision>({ kind: 'Revision', namespace, name });
    return statusConditionOf(revision?.status?.conditions, 'Ready')?.status === 'True'
      ? []
      : kubeObjectCreatedAtMs(deployment) + 1_000 * Number(deployment.spec?.progressDeadlineSeconds ?? 0);
  });
  return Math.max(0, ...ends);
}
