import type { ContainerInspectInfo } from 'dockerode';
import type { ContainerSetup, HostMount } from '../../../model/investigation/container-setup.ts';
import type { AgentPaths } from '../../../model/refusals/host-control.ts';
import { assertConfined, assertKnownHosts } from '../../shared/written/refused-step.ts';
import type { DockerActionCall } from '../action-call.ts';
import type { DockerChangeHistory } from '../changes/change-history.ts';
import { containerInstanceIdOf, containerWorkloadIdOf } from '../container.ts';
import { hostAccessOf } from '../host-access.ts';
import { toContainerProfile } from '../profile.ts';

export interface WrittenStepOptions {
  readonly agentPaths?: AgentPaths | undefined;
  /** Reads a container's configuration files, in which the application may name a host. */
  readonly readSetup?: (name: string, signal: AbortSignal) => Promise<ContainerSetup>;
  readonly changes?: DockerChangeHistory;
}

/** What a preview reads with. */
export interface DockerPreview extends WrittenStepOptions, Pick<DockerActionCall, 'docker' | 'signal'> {
  readonly members: readonly ContainerInspectInfo[];
}

/** @param written the paths on the host that the step writes to, also through a read-only mount */
export function assertContainerConfined(
  container: ContainerInspectInfo,
  { agentPaths }: WrittenStepOptions,
  written: readonly string[] = [],
): void {
  const { privileges, hostMounts } = hostAccessOf(container);
  const more = written.map((path): HostMount => ({ path, isWritable: true }));
  const { programs } = toContainerProfile(container, []);
  assertConfined(
    containerInstanceIdOf(container),
    { privileges, hostMounts: [...hostMounts, ...more], programs },
    agentPaths,
  );
}

export const commandLinesOf = ({ Config }: ContainerInspectInfo): string[] =>
  [Config.Entrypoint ?? [], Config.Cmd ?? [], Config.Healthcheck?.Test ?? []].flat();

/** @param more further text of the application, such as the file that is edited */
export function assertHostsOfApplication({ members, readSetup, signal }: DockerPreview, text: string, more = '') {
  const atHand = members.flatMap((member) => [
    ...toContainerProfile(member, []).hostNames,
    ...(member.Config.Env ?? []),
    ...(member.HostConfig.ExtraHosts ?? []),
    ...commandLinesOf(member),
  ]);
  return assertKnownHosts(text, [...atHand, more], async () => {
    const oneOfEach = new Map(members.map((member) => [containerWorkloadIdOf(member), member.Id]));
    const setups = await Promise.all([...oneOfEach.values()].map((id) => readSetup?.(id, signal).catch(() => null)));
    return setups.flatMap((setup) => setup?.files.map((file) => file.text) ?? []);
  });
}
