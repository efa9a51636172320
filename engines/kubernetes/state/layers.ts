import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Instance } from '../../../model/inventory.ts';
import type { Pod } from '../objects.ts';
import { allContainersOf, cachedTemplateOf } from './specs.ts';

/** A container's own layer in the kubelet's summary. */
export interface LayerUsage {
  readonly usedBytes?: number;
  readonly inodesUsed?: number;
}

/** The runtime creates some folders for the mounts, and a program adds a socket or a pid file. Each takes at most one block. */
const bare = { inodesMax: 32, blockBytes: 4_096 };

export const isLayerBare = ({ usedBytes = Infinity, inodesUsed = 0 }: LayerUsage = {}): boolean =>
  inodesUsed > 0 && inodesUsed <= bare.inodesMax && usedBytes <= inodesUsed * bare.blockBytes;

export const layerKey = (podUid: string, container: string | undefined): string => `${podUid} ${container}`;

/** The same instance gives the same result, so that caches keyed by identity keep working. */
const asBare = memoizeWeak((instance: Instance): Instance => ({ ...instance, hasBareLayer: true }));

/**
 * Marks a pod that keeps no files in its layers. A container that does not run keeps none, since each run gets a new layer.
 * @param bareLayers the keys of the containers whose layers a kubelet has last reported as bare
 */
export function withLayerFact(instance: Instance, pod: Pod, bareLayers: ReadonlySet<string> | undefined): Instance {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status;
  const specs = allContainersOf(cachedTemplateOf(pod).spec);
  const isBare = [...containerStatuses, ...initContainerStatuses].every(
    ({ name, state }) =>
      !state?.running ||
      specs.find((spec) => spec.name === name)?.securityContext?.readOnlyRootFilesystem ||
      bareLayers?.has(layerKey(pod.metadata.uid, name)),
  );
  return isBare ? asBare(instance) : instance;
}
