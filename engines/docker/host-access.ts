import type { ContainerInspectInfo } from 'dockerode';
import { isHostCapability } from '../../model/investigation/container-setup.ts';
import type { HostAccess } from '../../model/refusals/host-control.ts';

/** What a container may do to its host. */
export function hostAccessOf({ HostConfig, Mounts }: ContainerInspectInfo): HostAccess {
  const { Privileged, PidMode, CapAdd, Devices } = HostConfig;
  const devices: { readonly PathOnHost: string }[] = Devices ?? [];
  return {
    privileges: [
      Privileged ? 'privileged' : [],
      PidMode === 'host' ? 'pid: host' : [],
      (CapAdd ?? []).filter(isHostCapability),
    ].flat(),
    hostMounts: [
      ...Mounts.flatMap(({ Type, Source, RW }) => (Type === 'bind' ? { path: Source, isWritable: RW } : [])),
      ...devices.map(({ PathOnHost }) => ({ path: PathOnHost, isWritable: true })),
    ],
  };
}
