import type { DeclaredContainer, InstanceContainer, Limits } from '../../model/cluster/containers.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { KubeObjects } from './cluster-cache.ts';
import {
  type ContainerStatus,
  type KubeContainer,
  kubeControllerRefOf,
  type Pod,
  type PodTemplate,
} from './objects.ts';
import type { PodWithReplicaSlot } from './pod-members.ts';
import { parseQuantity } from './quantity.ts';

const limitsOf = ({ resources }: KubeContainer): Limits => ({
  cpuLimitCores: parseQuantity(resources?.limits?.cpu),
  memoryLimitBytes: parseQuantity(resources?.limits?.memory),
});

const nativeSidecarsOf = ({ spec }: Pod): KubeContainer[] =>
  spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === 'Always') ?? [];

/** The statuses of a pod's containers and native sidecars, and of an init container that has not succeeded yet. */
export function activeStatusesOf(pod: Pod): ContainerStatus[] {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status;
  const isActive = ({ name, state }: ContainerStatus) =>
    state?.terminated?.exitCode !== 0 || nativeSidecarsOf(pod).some((sidecar) => sidecar.name === name);
  return [...containerStatuses, ...initContainerStatuses.filter(isActive)];
}

/** A pod's containers and native sidecars. */
export const podContainersOf = memoizeWeak((pod: Pod): InstanceContainer[] => {
  const statuses = activeStatusesOf(pod);
  return [...pod.spec.containers, ...nativeSidecarsOf(pod)].map((container) => {
    const startedAt = statuses.find(({ name }) => name === container.name)?.state?.running?.startedAt;
    return { name: container.name, ...limitsOf(container), startedAtMs: Date.parse(startedAt ?? '') || null };
  });
});

export const declaredContainersOf = memoizeWeak(({ spec }: PodTemplate): DeclaredContainer[] => [
  ...spec.containers.map((container) => ({ name: container.name, ...limitsOf(container) })),
  ...(spec.initContainers ?? []).map((container) => ({
    name: container.name,
    ...limitsOf(container),
    isInit: true as const,
  })),
]);

/** The template of a pod's workload; undefined for a bare pod, or one that an operator creates itself. */
export function podTemplateOf(cluster: KubeObjects, { pod, workloadId }: PodWithReplicaSlot): PodTemplate | undefined {
  const owner = kubeControllerRefOf(pod);
  const ownerId = `${pod.metadata.namespace}/${owner?.name}`;
  switch (owner?.kind) {
    case 'ReplicaSet':
      return (cluster.get('deployments', workloadId) ?? cluster.get('replicasets', ownerId))?.spec.template;
    case 'StatefulSet':
      return cluster.get('statefulsets', ownerId)?.spec.template;
    case 'DaemonSet':
      return cluster.get('daemonsets', ownerId)?.spec.template;
    case 'Job':
      return cluster.get('jobs', ownerId)?.spec.template;
    default:
      return undefined;
  }
}
