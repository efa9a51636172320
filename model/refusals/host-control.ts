import type { ContainerSetup } from '../investigation/container-setup.ts';
import { t } from '../messages/language.ts';

/** A container runtime's socket, or a folder that holds one. A socket works also if it is mounted read-only. */
const runtimeSocket = /(docker|containerd|podman|crio)\.sock$|^\/(var\/?)?(run(\/(containerd|podman|crio))?)?$/;
const systemFolder =
  /^\/(etc|root|home|usr|s?bin|lib|boot|dev|var\/spool)?$|^\/(proc|sys|var\/lib\/(docker|kubelet))(\/|$)/;
const systemFile =
  /^\/etc\/(cron|sudoers|systemd|passwd|shadow|ld\.so|profile|pam\.d|ssh\/|docker\/)|^\/(usr\/(local\/)?)?s?bin\/|\/\.ssh(\/|$)|^\/dev\/([shv]d|xvd|nvme|mapper|mem$)/;

/** Whether an absolute path is this folder or lies below it. */
export const holds = (folder: string, path: string): boolean => `${path}/`.startsWith(`${folder.replace(/\/+$/, '')}/`);

/** Where the agent keeps what controls it, as absolute paths. */
export interface AgentPaths {
  /** It holds the tokens of the API, so reading it is enough. */
  readonly stateDir: string;
  readonly files: readonly string[];
}

export type HostAccess = Pick<ContainerSetup, 'privileges' | 'hostMounts'>;

/** The setting through which a container can control its host or the agent, if any. */
export function controlOf({ privileges, hostMounts }: HostAccess, agent: AgentPaths | undefined): string | undefined {
  const mount = hostMounts.find(
    ({ path, isWritable }) =>
      runtimeSocket.test(path) ||
      (agent && (holds(path, agent.stateDir) || holds(agent.stateDir, path))) ||
      (isWritable &&
        (systemFolder.test(path) || systemFile.test(path) || agent?.files.some((own) => holds(path, own)))),
  );
  return privileges[0] ?? (mount && t`it mounts ${mount.path}`);
}
