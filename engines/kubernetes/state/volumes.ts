import { type LabelRule, matchesNodeChoice, type NodeChoice } from '../../../model/cluster/placement.ts';
import { isStatelessRole } from '../../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Workload } from '../../../model/inventory.ts';
import type { WorkloadStateFacts } from '../../../model/plans/state-after.ts';
import { isDataPath, volumeContentOf } from '../../shared/data-paths.ts';
import type { KubeObjects } from '../cluster-cache.ts';
import {
  homeostatAnnotationOf,
  type KubeNode,
  type KubernetesObject,
  kubeControllerRefOf,
  type Pod,
} from '../objects.ts';
import { selectableLabelsOf } from './pod-placement.ts';
import {
  allContainersOf,
  cachedTemplateOf,
  type NodeSelector,
  type PlacedPodSpec,
  type PodVolume,
  toNodeChoice,
} from './specs.ts';

interface ClaimingSpec {
  readonly volumeClaimTemplates?: readonly KubernetesObject[];
  readonly persistentVolumeClaimRetentionPolicy?: { readonly whenScaled?: string };
}

interface VolumeSpec {
  readonly local?: object;
  readonly hostPath?: object;
  readonly claimRef?: { readonly namespace: string; readonly name: string };
  readonly nodeAffinity?: { readonly required?: NodeSelector };
}

const specOf = <Spec>(object: KubernetesObject): Partial<Spec> => (object as { readonly spec?: Spec }).spec ?? {};

export const claimTemplatesOf = (owner: KubernetesObject): string[] =>
  specOf<ClaimingSpec>(owner).volumeClaimTemplates?.map(({ metadata }) => metadata.name) ?? [];

/** Volume sources that keep nothing beyond the pod's life. Any other source, such as `nfs`, is persistent. */
const transient = ['emptyDir', 'ephemeral', 'configMap', 'secret', 'projected', 'downwardAPI', 'image', 'gitRepo'];

const writableVolumesOf = memoizeWeak((spec: PlacedPodSpec) => {
  const mountsOf = ({ name }: PodVolume) =>
    allContainersOf(spec).flatMap(({ volumeMounts = [] }) => volumeMounts.filter((mount) => mount.name === name));
  const isReadOnly = (one: PodVolume) =>
    Object.values(one).some((source) => source?.readOnly) ||
    (mountsOf(one).length > 0 && mountsOf(one).every(({ readOnly }) => readOnly));
  const writable = (spec.volumes ?? []).filter((one) => !isReadOnly(one));
  const atDataPaths = writable.filter((one) => mountsOf(one).some(({ mountPath }) => isDataPath(mountPath)));
  const nameOf = (one: PodVolume) => one.persistentVolumeClaim?.claimName ?? one.hostPath?.path ?? one.name;
  const pathsOf = (one: PodVolume) => mountsOf(one).map(({ mountPath }) => mountPath);
  const contentOf = (one: PodVolume) => volumeContentOf(nameOf(one), pathsOf(one));
  // What only an init container writes is written again in the next pod.
  const isWrittenLater = ({ name }: PodVolume) =>
    spec.containers.some(({ volumeMounts }) => volumeMounts?.some((mount) => mount.name === name && !mount.readOnly));
  return {
    persistent: writable.filter((one) => !one.hostPath && !transient.some((source) => source in one)).map(nameOf),
    hostPaths: atDataPaths.flatMap(({ hostPath }) =>
      hostPath && !/Socket|CharDevice/.test(hostPath.type ?? '') ? hostPath.path : [],
    ),
    ephemeral: atDataPaths
      .filter((one) => (one.emptyDir ?? one.ephemeral) && isWrittenLater(one) && contentOf(one) !== 'replaceable')
      .map(nameOf),
    contents: writable.flatMap((one) =>
      [contentOf(one) ?? []].flat().map((content) => [nameOf(one), content] as const),
    ),
  };
});

/** The host directories in which a pod or template keeps data, unless its owner declares a stateless role. */
export function hostDataPathsOf(object: KubernetesObject, owner = object): readonly string[] {
  const { hostPaths } = writableVolumesOf(cachedTemplateOf(object).spec);
  return hostPaths.length > 0 && isStatelessRole(homeostatAnnotationOf(owner, 'role')) ? [] : hostPaths;
}

/** What a controller's pods or a single pod store. It follows from the spec, so it also holds at zero replicas. */
export function storedDataOf(
  owner: KubernetesObject,
  kind: string,
): WorkloadStateFacts & Pick<Workload, 'isDeclaredStateless'> {
  const { persistent, ephemeral, contents } = writableVolumesOf(cachedTemplateOf(owner).spec);
  const claims = claimTemplatesOf(owner);
  const dataVolumes = [...claims, ...persistent, ...hostDataPathsOf(owner)];
  const known = contents.filter(([name]) => dataVolumes.includes(name));
  const role = homeostatAnnotationOf(owner, 'role');
  const isStore = role === undefined ? kind === 'StatefulSet' : !isStatelessRole(role);
  // A store with a persistent volume keeps its data there.
  const losesData = ephemeral.length > 0 && (isStore ? dataVolumes.length === 0 : role === undefined);
  const deletes = specOf<ClaimingSpec>(owner).persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete';
  return {
    dataVolumes,
    ...(known.length > 0 && { volumeContents: Object.fromEntries(known) }),
    ...(deletes && claims.length > 0 && { deletedOnScaleIn: claims }),
    ...(losesData && { ephemeralData: ephemeral }),
    ...(isStatelessRole(role) && { isDeclaredStateless: true }),
  };
}

export const claimIdsOf = ({ metadata, spec }: Pod): string[] =>
  (spec.volumes ?? []).flatMap(({ persistentVolumeClaim: claim }) =>
    claim ? `${metadata.namespace}/${claim.claimName}` : [],
  );

/** A PersistentVolume that is or was bound. A released one still holds its data. */
export interface ClaimedVolume {
  readonly name: string;
  readonly claimId: string;
  readonly isBound: boolean;
  readonly attachableOn: NodeChoice | undefined;
  /** The nodes whose disks hold the data, or may hold it. Empty for network storage. */
  readonly storedOn: readonly string[];
}

/** Finds nodes through an index by label, because a cluster may have several local volumes on each of its nodes. */
function nodeLookup(nodes: readonly KubeNode[]): (choice: NodeChoice) => string[] {
  const indexes = new Map<string, Map<string | undefined, KubeNode[]>>();
  const candidatesOf = (rules: readonly LabelRule[]) => {
    const { key, values = [] } = rules.find(({ operator }) => operator === 'In') ?? {};
    if (key === undefined) return nodes;
    if (!indexes.has(key))
      indexes.set(
        key,
        Map.groupBy(nodes, (node) => selectableLabelsOf(node)[key]),
      );
    return values.flatMap((value) => indexes.get(key)!.get(value) ?? []);
  };
  return (choice) =>
    choice
      .flatMap(candidatesOf)
      .filter((node) => matchesNodeChoice(choice, selectableLabelsOf(node)))
      .map(({ metadata }) => metadata.name);
}

export function claimedVolumesOf(cluster: KubeObjects, pods: readonly Pod[]): ClaimedVolume[] {
  const nodes = cluster.all('nodes');
  const names = new Set(nodes.map(({ metadata }) => metadata.name));
  const nodesMatching = nodeLookup(nodes);
  const mounts = pods.flatMap((pod) => claimIdsOf(pod).map((id) => ({ id, node: pod.spec.nodeName })));
  const mountsOf = Map.groupBy(
    mounts.filter(({ node }) => node !== undefined),
    ({ id }) => id,
  );
  // CSI drivers for local disks each have a topology key of their own, such as `topology.topolvm.io/node`.
  const namesNode = ({ key, operator, values = [] }: LabelRule) =>
    operator === 'In' && (/(host|node)[-_]?(name|id)?$/i.test(key) || values.some((one) => names.has(one)));
  return cluster.all('persistentvolumes').flatMap((volume) => {
    const { claimRef, local, hostPath, nodeAffinity } = specOf<VolumeSpec>(volume);
    if (claimRef === undefined) return [];
    const claimId = `${claimRef.namespace}/${claimRef.name}`;
    const claim = cluster.get('persistentvolumeclaims', claimId);
    const attachableOn = nodeAffinity?.required && toNodeChoice(nodeAffinity.required);
    const isNamed = attachableOn?.every((rules) => rules.some(namesNode));
    // A directory without a named node is where it is mounted. While nothing mounts it, it may be on any of them.
    const mountedOn = isNamed ? undefined : mountsOf.get(claimId)?.map(({ node }) => node!);
    const storedOn = isNamed || local || hostPath ? [...new Set(mountedOn ?? nodesMatching(attachableOn ?? [[]]))] : [];
    // The claim of a generic ephemeral volume belongs to its pod, and a replacement gets a new one.
    const isEphemeral = claim !== undefined && kubeControllerRefOf(claim)?.kind === 'Pod';
    const isBound = !['Released', 'Failed'].includes(volume.status.phase ?? '');
    return { name: volume.metadata.name, claimId, isBound, attachableOn, storedOn: isEphemeral ? [] : storedOn };
  });
}
