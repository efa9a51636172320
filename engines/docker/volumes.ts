import { isStatelessRole } from '../../model/cluster/stored-data.ts';
import type { WorkloadStateFacts } from '../../model/plans/state-after.ts';
import { isDataPath } from '../shared/data-paths.ts';
import { type ContainerSettings, homeostatContainerLabels } from './container.ts';

type Mount = ContainerSettings['Mounts'][number];

export const isAnonymousVolume = ({ Type, Name }: Mount): boolean =>
  Type === 'volume' && /^[0-9a-f]{64}$/.test(Name ?? '');

/** A writable named volume always holds data. Bind mounts and anonymous volumes do unless the role label says otherwise. */
function dataMountsOf({ Mounts, Config }: ContainerSettings): Mount[] {
  const isStateless = isStatelessRole(Config.Labels[homeostatContainerLabels.role]);
  return (Mounts ?? []).filter((mount) => {
    if (!mount.RW) return false;
    if (mount.Type === 'bind' || isAnonymousVolume(mount)) return !isStateless && isDataPath(mount.Destination);
    return mount.Type === 'volume';
  });
}

const namesOf = (mounts: readonly Mount[]): string[] => [
  ...new Set(mounts.map((mount) => (isAnonymousVolume(mount) ? mount.Destination : mount.Name || mount.Source))),
];

/** The volumes of these containers, running or not, that a volume plugin does not store elsewhere. */
export const localVolumesOfContainers = (containers: readonly ContainerSettings[]): string[] =>
  namesOf(containers.flatMap(dataMountsOf).filter(({ Driver }) => !Driver || Driver === 'local'));

export function storedDataOfContainers(containers: readonly ContainerSettings[]): WorkloadStateFacts {
  const mounts = containers.flatMap(dataMountsOf);
  const deletedOnScaleIn = namesOf(mounts.filter(isAnonymousVolume));
  return { dataVolumes: namesOf(mounts), ...(deletedOnScaleIn.length > 0 && { deletedOnScaleIn }) };
}

/** Docker removes a container that was started with `--rm` when it exits, together with its anonymous volumes. */
export const volumesDeletedOnExit = (container: ContainerSettings): string[] =>
  container.HostConfig.AutoRemove ? namesOf(dataMountsOf(container).filter(isAnonymousVolume)) : [];
