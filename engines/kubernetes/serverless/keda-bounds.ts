import { ActionRefusedError, type FetchedKubeObject, fetchKubeObject, type KubeActionCall } from '../action-call.ts';
import { kubeCollectionPath } from '../collections.ts';
import { homeostatAnnotationOf, type KubernetesObject, kubeControllerRefOf, kubeIdOf } from '../objects.ts';
import { reconcilingOwnerOf } from '../owners.ts';
import { kedaDefaults } from './keda.ts';
import { readServerlessWarmUpState, type ScaledObject } from './resources.ts';

type Found = FetchedKubeObject<ScaledObject>;

/**
 * The ScaledObject behind an HPA, unless GitOps or an operator owns it in turn. The HPA lags behind it, and does not
 * show which bounds are defaults.
 */
export async function readOwningScaledObject(
  call: KubeActionCall,
  autoscaler: KubernetesObject,
): Promise<Found | null> {
  const owner = kubeControllerRefOf(autoscaler);
  if (owner?.kind !== 'ScaledObject' || !owner.apiVersion.startsWith('keda.sh/')) return null;
  const path = kubeCollectionPath('scaledobjects', autoscaler.metadata.namespace ?? '', owner.name);
  const found = await fetchKubeObject<ScaledObject>(call, path);
  return found.object.metadata.uid === owner.uid && reconcilingOwnerOf(found.object) === null ? found : null;
}

/** Scaling out raises the minimum. Scaling in restores the owner's, and leaves the count to the HPA. */
export function scaledObjectFloorEdit(found: Found, count: number) {
  const { minReplicaCount: min, maxReplicaCount: max = kedaDefaults.maxReplicaCount } = found.object.spec;
  if (count > max)
    throw new ActionRefusedError(
      `${count} replicas exceed maxReplicaCount ${max} of ScaledObject ${kubeIdOf(found.object)}`,
    );
  const { declared, fieldsFor } = readServerlessWarmUpState(found.object, {
    noteKey: 'homeostat.dev/floor-raised',
    current: { from: min ?? null },
    write: (to) => ({ at: ['spec', 'minReplicaCount'], to: to ?? undefined }),
  });
  const raises = count >= (min ?? 0) && count !== declared;
  const words = `Change minReplicaCount from ${min} to ${raises ? count : declared}`;
  return { ...found, fields: fieldsFor(raises ? count : 0), words };
}

/**
 * A maximum that was unset is removed again when it returns to KEDA's default.
 * @param floor null leaves the minimum alone
 */
export function scaledObjectBoundsEdit(found: Found, floor: number | null, ceiling: number) {
  const { minReplicaCount: min = 0, maxReplicaCount: max } = found.object.spec;
  if (ceiling < (floor ?? min))
    throw new ActionRefusedError(`ScaledObject ${kubeIdOf(found.object)} has a minimum of ${min}, above ${ceiling}`);
  const wasUnset = max === undefined || homeostatAnnotationOf(found.object, 'ceiling-unset') === String(max);
  const to = wasUnset && ceiling === kedaDefaults.maxReplicaCount ? undefined : ceiling;
  const fields = [
    ...(floor === null ? [] : [{ at: ['spec', 'minReplicaCount'], to: floor }]),
    { at: ['spec', 'maxReplicaCount'], to },
    { at: ['metadata', 'annotations', 'homeostat.dev/ceiling-unset'], to: wasUnset ? to?.toString() : undefined },
  ];
  const words = `Change minReplicaCount..maxReplicaCount from ${min}..${max ?? kedaDefaults.maxReplicaCount} to ${floor ?? min}..${ceiling}`;
  return { ...found, fields, words };
}
