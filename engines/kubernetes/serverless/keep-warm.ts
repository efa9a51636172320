import {
  ActionRefusedError,
  type FetchedKubeObject,
  fetchKubeObject,
  hasHttpStatus,
  type KubeActionCall,
  type KubeActionCallOf,
  listKubeObjects,
} from '../action-call.ts';
import { kubeCollectionPath } from '../collections.ts';
import { kubeIdOf, type WorkloadController } from '../objects.ts';
import { isScaledObjectTarget, kedaMinReplicasOf } from './keda.ts';
import { type KnativeDefaults, knativeDefaultsRef, knativeMinReplicasOf, knativeRevisionNameOf } from './knative.ts';
import type { KnativeRevision, ScaledObject, ServerlessMinReplicas } from './resources.ts';

type Scaler = FetchedKubeObject & { readonly minimum: ServerlessMinReplicas };

const undefinedIfUnreadable = (error: unknown) =>
  hasHttpStatus(error, 404) || hasHttpStatus(error, 403) ? undefined : Promise.reject(error);

/** Reads the Revision or ScaledObject that scales a workload to zero; null if there is none. */
export async function readServerlessScaler(
  call: KubeActionCall,
  { object: controller }: FetchedKubeObject,
): Promise<Scaler | null> {
  const { namespace = '', name } = controller.metadata;
  const revisionName = knativeRevisionNameOf(controller);
  if (revisionName !== undefined) {
    const found = await fetchKubeObject<KnativeRevision>(
      call,
      kubeCollectionPath('revisions', namespace, revisionName),
    );
    const defaults = await fetchKubeObject<KnativeDefaults>(
      call,
      kubeCollectionPath('configmaps', knativeDefaultsRef.namespace, knativeDefaultsRef.name),
    ).catch(undefinedIfUnreadable);
    return { ...found, minimum: knativeMinReplicasOf(found.object, defaults?.object) };
  }
  const all = await listKubeObjects<ScaledObject>(call, kubeCollectionPath('scaledobjects', namespace)).catch(
    undefinedIfUnreadable,
  );
  const one = all?.find((object) => isScaledObjectTarget(object, controller.kind, name));
  const minimum = one && kedaMinReplicasOf(one);
  if (!minimum) return null;
  const object = { ...one, kind: 'ScaledObject', apiVersion: 'keda.sh/v1alpha1' };
  return { path: kubeCollectionPath('scaledobjects', namespace, one.metadata.name), object, minimum };
}

/**
 * Builds the edit that raises a serverless workload's minimum replicas, or restores it if `to` is 0. Restoring is never
 * refused, because it only undoes the agent's own change.
 */
export async function buildServerlessMinReplicasEdit(
  call: KubeActionCallOf<'workload.keep-warm'>,
  workload: FetchedKubeObject<WorkloadController>,
) {
  const { to } = call.spec.params;
  const scaler = await readServerlessScaler(call, workload);
  if (scaler === null && to === 0)
    return { ...workload, fields: [], words: 'End the warm-up', isDirect: true } as const;
  if (scaler === null) throw new ActionRefusedError(`neither Knative nor KEDA scales ${call.spec.target.id} to zero`);
  const { minimum, ...found } = scaler;
  const refusal = to === 0 ? null : refusalReason(to, minimum, workload.object.spec.replicas ?? 1);
  if (refusal !== null) throw new ActionRefusedError(`${found.object.kind} ${kubeIdOf(found.object)} ${refusal}`);
  const description =
    to === 0
      ? `End the warm-up, with a minimum of ${minimum.ownerMin}`
      : `Raise the minimum from ${minimum.ownerMin} to ${to}`;
  return { ...found, fields: minimum.fieldsFor(to), words: description, isDirect: true } as const;
}

const blocks = {
  paused: 'is paused',
  'idle-count': 'has an idleReplicaCount, which applies regardless of the minimum',
  managed: 'is owned by GitOps or an operator, which would revert the minimum',
  unreadable: 'cannot be read',
  'not-ready': 'is not ready',
  invalid: 'has scale bounds that are not numbers, or that config-autoscaler forbids',
  outdated: 'would restart its pods and ignore the minimum: Knative is older than 1.21',
} as const;

function refusalReason(
  to: number,
  { blocked, isOverridden, isMinUnknown, isUnreachable, ownerMin, max }: ServerlessMinReplicas,
  replicas: number,
): string | null {
  if (blocked !== undefined) return blocks[blocked];
  if (isOverridden) return 'had its minimum changed during the warm-up';
  if (isUnreachable) return 'is in no Route, so Knative ignores its minimum';
  if (to <= ownerMin) return `already has a minimum of ${ownerMin}`;
  // The default is at most what runs now.
  if (isMinUnknown && to < replicas)
    return `may have a minimum of ${replicas} from the ConfigMap ${knativeDefaultsRef.name}, which cannot be read`;
  return max !== null && to > max ? `allows at most ${max} replicas, not ${to}` : null;
}
