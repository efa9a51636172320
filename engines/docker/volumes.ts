import { posix } from 'node:path';
import { knownPrograms } from '../../model/cluster/known-programs.ts';
import { isStatelessRole } from '../../model/cluster/stored-data.ts';
import type { WorkloadStateFacts } from '../../model/plans/state-after.ts';
import { isDataPath, volumeContentOf } from '../shared/data-paths.ts';
import { containerImageBaseName } from '../shared/instance-profile.ts';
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

const nameOf = (mount: Mount): string => (isAnonymousVolume(mount) ? mount.Destination : mount.Name || mount.Source);
const namesOf = (mounts: readonly Mount[]): string[] => [...new Set(mounts.map(nameOf))];

/** The folder of a container's start script, unless the program also works there, and the pages that a proxy serves. */
function isSuppliedTo({ Config: { Entrypoint, Cmd, WorkingDir, Image } }: ContainerSettings, path: string): boolean {
  if (knownPrograms.proxies.test(containerImageBaseName(Image))) return /\/(www|html)\/?$/.test(path);
  const scripts = [Entrypoint, Cmd].flatMap((command) => [command ?? []].flat()[0] ?? []);
  return path !== WorkingDir && !path.endsWith('/app') && scripts.some((script) => posix.dirname(script) === path);
}

/** The volumes of these containers, running or not, that a volume plugin does not store elsewhere. */
export const localVolumesOfContainers = (containers: readonly ContainerSettings[]): string[] =>
  namesOf(containers.flatMap(dataMountsOf).filter(({ Driver }) => !Driver || Driver === 'local'));

export function storedDataOfContainers(containers: readonly ContainerSettings[]): WorkloadStateFacts {
  const mounts = containers.flatMap(dataMountsOf);
  const deletedOnScaleIn = namesOf(mounts.filter(isAnonymousVolume));
  const contents = [...Map.groupBy(mounts, nameOf)].flatMap(([name, own]) => {
    const paths = own.map(({ Destination }) => Destination);
    const content = volumeContentOf(name, paths, (path) => containers.every((one) => isSuppliedTo(one, path)));
    return content ? [[name, content] as const] : [];
  });
  return {
    dataVolumes: namesOf(mounts),
    ...(contents.length > 0 && { volumeContents: Object.fromEntries(contents) }),
    ...(deletedOnScaleIn.length > 0 && { deletedOnScaleIn }),
  };
}

/** Docker removes a container that was started with `--rm` when it exits, together with its anonymous volumes. */
export const volumesDeletedOnExit = (container: ContainerSettings): string[] =>
  container.HostConfig.AutoRemove ? namesOf(dataMountsOf(container).filter(isAnonymousVolume)) : [];
