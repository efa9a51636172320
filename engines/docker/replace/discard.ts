import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { DockerActionCall } from '../action-call.ts';
import { containerWorkloadIdOf, lastingNameOf } from '../container.ts';
import { nullIfNotFound } from '../inventory.ts';
import { listWrittenFiles } from '../layer-files.ts';
import { keptName } from './interim-names.ts';

/** Asks to keep a container that has written files. The copied ones are in its successor too. */
export interface Keeping {
  readonly copiedPaths: readonly string[];
}

/** The guard asks before any other action deletes such files, but it never holds up a return. */
export const keepingOf = (call: DockerActionCall, container: ContainerInspectInfo): Keeping | undefined =>
  call.isReturn && { copiedPaths: call.copiesOf(containerWorkloadIdOf(container)).paths };

/**
 * Removes a stopped container, or renames it if it is to be kept for its files.
 * @returns a note for the owner if it is kept
 */
export async function discardContainer(
  docker: Docker,
  container: ContainerInspectInfo,
  keeping: Keeping | undefined,
  options: { readonly v?: boolean; readonly abortSignal: AbortSignal },
): Promise<string[]> {
  const { abortSignal } = options;
  const handle = docker.getContainer(container.Id);
  const files = keeping
    ? await listWrittenFiles(docker, container, keeping.copiedPaths, abortSignal)
        .catch(nullIfNotFound)
        .catch(() => ['files that could not be listed'])
    : null;
  if (!files?.length) {
    await handle.remove(options).catch(nullIfNotFound);
    return [];
  }
  const name = keptName(lastingNameOf(container), container.Id);
  // With the policy `always`, a restart of the engine would start it again.
  await handle.update({ RestartPolicy: { Name: 'no' }, abortSignal });
  await handle.rename({ name, abortSignal });
  return [
    `${name} is kept stopped, because it wrote ${files.join(', ')}; copy what you need with docker cp, and remove it`,
  ];
}
