import type { ResourceReading } from '../../model/observation.ts';
import { resourceType } from '../../model/prediction/resource.ts';
import { sum } from '../../model/statistics.ts';
import type { PodWithReplicaSlot } from './pod-members.ts';
import { parseQuantity } from './quantity.ts';

/** A file system in a kubelet's summary. */
export interface VolumeStats {
  readonly name?: string;
  readonly pvcRef?: { readonly name: string; readonly namespace: string };
  readonly time: string;
  readonly usedBytes?: number;
  readonly availableBytes?: number;
  readonly capacityBytes?: number;
  readonly inodes?: number;
  readonly inodesFree?: number;
}

export interface PodStorageStats {
  readonly volume?: readonly VolumeStats[];
  readonly 'ephemeral-storage'?: VolumeStats;
}

const [disk, inodes] = [resourceType('disk'), resourceType('inodes')];
/** The kubelet evicts a pod that goes beyond such a limit, and its successor begins empty. */
const scratch = resourceType('disk', { isFreedByRestart: true });

/** The space and inodes of a pod's claims, and the scratch space for which it has a limit. */
export function volumeReadingsOf({ id, pod }: PodWithReplicaSlot, stats: PodStorageStats): ResourceReading[] {
  const reading = (from: VolumeStats, more: Pick<ResourceReading, 'type' | 'part' | 'used' | 'limit'>) => {
    const [entity, observedAtMs] = [{ kind: 'instance', id } as const, Date.parse(from.time)];
    const about = { kind: 'resource', source: 'kubernetes', role: 'usage', entity, observedAtMs } as const;
    return Number.isFinite(observedAtMs + more.used + (more.limit ?? 0)) ? [{ ...about, ...more }] : [];
  };
  const limited = (from: VolumeStats | undefined, part: string, limit: number | null) =>
    from && limit ? reading(from, { type: scratch, part, used: from.usedBytes ?? Number.NaN, limit }) : [];
  const ofVolumes = (stats.volume ?? []).flatMap((one) => {
    const { name = '', pvcRef, capacityBytes, availableBytes = Number.NaN, inodesFree = Number.NaN } = one;
    const sizeLimit = pod.spec.volumes?.find((volume) => volume.name === name)?.emptyDir?.sizeLimit;
    if (pvcRef === undefined) return limited(one, name, parseQuantity(sizeLimit));
    const part = pvcRef.name;
    return [
      // The inventory has the size of a claim.
      ...(capacityBytes ? reading(one, { type: disk, part, used: capacityBytes - availableBytes, limit: null }) : []),
      ...(one.inodes ? reading(one, { type: inodes, part, used: one.inodes - inodesFree, limit: one.inodes }) : []),
    ];
  });
  const limits = pod.spec.containers.map(
    ({ resources }) => parseQuantity(resources?.limits?.['ephemeral-storage']) ?? 0,
  );
  return [...ofVolumes, ...limited(stats['ephemeral-storage'], 'ephemeral-storage', sum(limits))];
}
