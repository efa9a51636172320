import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { DockerActionCall } from '../action-call.ts';
import { dockerErrorMessage, nullIfNotFound } from '../client.ts';
import { containerWorkloadIdOf, dockerComposeLabels, lastingNameOf } from '../container.ts';
import { listWrittenFiles } from '../layer-files.ts';
import { keptImageRepository, keptName } from './interim-names.ts';

/** Asks to keep a container that has written files. The copied ones are in its successor too. */
export interface Keeping {
  readonly copiedPaths: readonly string[];
}

/** The guard asks before any other action deletes such files, but it never holds up a return. */
export const keepingOf = (call: DockerActionCall, container: ContainerInspectInfo): Keeping | undefined =>
  call.isReturn && { copiedPaths: call.copiesOf(containerWorkloadIdOf(container)).paths };

/**
 * Removes a stopped container, or renames it and saves it as an image if it is to be kept for its files.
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
  const saved = await saveAsImage(handle, abortSignal);
  return [
    `${name} is kept stopped, because it wrote ${files.join(', ')}; ${saved}; copy what you need with docker cp, and then remove what was kept`,
  ];
}

/**
 * The labels of a container cannot be changed, so the next `compose up` takes a kept one for a surplus replica.
 * @returns the outcome, in words
 */
function saveAsImage(handle: Docker.Container, abortSignal: AbortSignal): Promise<string> {
  const [repo, tag] = [keptImageRepository, handle.id.slice(0, 12)];
  // An image inherits the container's labels, and `compose down --rmi` finds a project's images by them.
  const changes = `LABEL ${dockerComposeLabels.project}=""`;
  return handle.commit({ repo, tag, changes, abortSignal }).then(
    () => `its files are also in the image ${repo}:${tag}`,
    (error) => `Compose may remove it, and it could not be saved as an image: ${dockerErrorMessage(error)}`,
  );
}
