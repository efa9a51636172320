import type { ContainerInspectInfo, MountSettings } from 'dockerode';
import type { CommandRun } from '../../../model/investigation/container-command.ts';
import { phrase } from '../../../model/messages/language.ts';
import { secondMs } from '../../../model/time.ts';
import { runInContainer } from '../../shared/run-in-container.ts';
import { refusedStep } from '../../shared/written/refused-step.ts';
import type { DockerActionCall } from '../action-call.ts';
import { containerInstanceIdOf } from '../container.ts';
import { processesOfContainer } from '../container-processes.ts';
import { patiently } from '../replace/swap.ts';
import { type ContainerMount, hasShell, isReadable, variableOf } from './container-files.ts';
import type { TemporaryContainers } from './temporary-containers.ts';

/*
 * The engine's own upload replaces a file, which a mount of that single file would not show, and it refuses a read-only
 * mount. So a temporary container writes in place, which keeps the inode, the owner and the mode.
 */

const mountPoint = '/homeostat-edit';
const timeoutMs = 20 * secondMs;

/** The text is written over the old one before anything is cut off, so that a full disk cannot leave the file empty. */
const writeScript = `[ "$(cat "$1"; echo .)" = "$HOMEOSTAT_OLD." ] || { echo 'it has just been changed'; exit 1; }
printf %s "$HOMEOSTAT_NEW" 1<>"$1" && { truncate -s "$2" "$1" 2>/dev/null || printf %s "$HOMEOSTAT_NEW" >"$1"; } && exit 0
printf %s "$HOMEOSTAT_OLD" 1<>"$1"; truncate -s "$3" "$1"; exit 1`;

const noShell = phrase('No image of the application has sh, which is needed to write a file of {0}');

/** The container whose image writes the file: its own, or else another of the application that has a shell. */
export async function writerFor(
  access: Pick<DockerActionCall, 'docker' | 'signal'>,
  container: ContainerInspectInfo,
  members: readonly ContainerInspectInfo[],
): Promise<ContainerInspectInfo> {
  for (const one of new Set([container, ...members])) if (isReadable(one) && (await hasShell(access, one))) return one;
  throw refusedStep('WRITTEN_UNAVAILABLE', noShell, containerInstanceIdOf(container));
}

interface FileWrite {
  readonly writer: ContainerInspectInfo;
  readonly mount: ContainerMount;
  /** The file's path within the mount. */
  readonly below: string;
  readonly old: string;
  readonly next: string;
}

const attached = ({ Type, Name, Source }: ContainerMount, Target: string, ReadOnly: boolean) =>
  ({ Type, Source: Name || Source, Target, ReadOnly }) as MountSettings;

/** Only the one mount is writable there, so no link can lead the write out of it. */
export function writeMountedFile(
  call: DockerActionCall,
  temporaries: TemporaryContainers,
  { writer, mount, below, old, next }: FileWrite,
): Promise<CommandRun> {
  // An image may get its programs from a mount.
  const programs = writer.Mounts.filter(
    ({ RW, Destination }) => !RW && /^\/(usr|s?bin|lib\w*)(\/|$)/.test(Destination),
  );
  const path = variableOf(writer, 'PATH');
  const options = {
    Image: writer.Image,
    User: '0:0',
    WorkingDir: '/',
    Env: path === null ? [] : [`PATH=${path}`],
    HostConfig: {
      NetworkMode: 'none',
      UsernsMode: writer.HostConfig.UsernsMode,
      // Under SELinux, the mount may be labelled for its own container alone.
      SecurityOpt: ['label=disable', 'no-new-privileges'],
      Mounts: [attached(mount, mountPoint, false), ...programs.map((one) => attached(one, one.Destination, true))],
    },
  };
  const sizes = [next, old].map((text) => String(Buffer.byteLength(text)));
  const exec = ['sh', '-c', writeScript, 'sh', mountPoint + below, ...sizes];
  const command = { exec, env: { HOMEOSTAT_OLD: old, HOMEOSTAT_NEW: next }, timeoutMs, needsShell: true };
  return temporaries.use(call, { options }, async (container) => {
    await container.start(patiently());
    return runInContainer(processesOfContainer(container), command, patiently().abortSignal);
  });
}
