import { existsSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import type { ContainerInspectInfo } from 'dockerode';
import { phrase } from '../../../model/messages/language.ts';
import { holds } from '../../../model/refusals/host-control.ts';
import { fileProblems, isEditableText } from '../../shared/written/file-edit.ts';
import { refusedStep } from '../../shared/written/refused-step.ts';
import type { DockerActionCall } from '../action-call.ts';
import { nullIfNotFound } from '../client.ts';
import { containerInstanceIdOf } from '../container.ts';
import { hasAllBindSources } from '../mounted-configs.ts';
import { readConfigArchive } from '../mounted-files.ts';
import { missingBindSourceOf } from '../replace/copied-files.ts';
import { tarFiles, tarTypes } from '../tar-files.ts';

/* Reads a container's files through the engine, which works also while the container is down. */

type Access = Pick<DockerActionCall, 'docker' | 'signal'>;
export type ContainerMount = ContainerInspectInfo['Mounts'][number];

const problems = {
  missing: phrase('{0} does not exist in {1}. Use a path that the container sees'),
  notMounted: phrase('{0} is not in a mounted file, folder or volume of {1}, so an edit would not last. Use a command'),
  leavesMount: phrase('{0} is a link out of its mount, which is never followed. Name the file itself'),
  lostSource: phrase('A path on the host that {0} mounts no longer exists. A person must restore it first'),
};

/** A read would create a missing source of a bind mount as a folder. An agent in a container cannot see most sources. */
export const isReadable = (container: ContainerInspectInfo): boolean =>
  existsSync('/.dockerenv') ? missingBindSourceOf(container) === undefined : hasAllBindSources(container);

export function assertReadable(container: ContainerInspectInfo): void {
  if (!isReadable(container))
    throw refusedStep('WRITTEN_INVALID', problems.lostSource, containerInstanceIdOf(container));
}

/** Null if the path does not exist. `linkTarget` is empty unless it is a link, and then the engine has resolved it fully. */
async function statOf({ docker, signal }: Access, { Id }: ContainerInspectInfo, path: string) {
  const asked = docker.getContainer(Id).infoArchive({ path, abortSignal: signal }) as Promise<IncomingMessage>;
  const response = await asked.catch(nullIfNotFound);
  if (response === null) return null;
  response.resume();
  const header = String(response.headers['x-docker-container-path-stat']);
  return JSON.parse(Buffer.from(header, 'base64').toString()) as { readonly linkTarget?: string };
}

export const variableOf = ({ Config }: Pick<ContainerInspectInfo, 'Config'>, name: string): string | null =>
  Config.Env?.findLast((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1) ?? null;

export async function hasShell(access: Access, container: ContainerInspectInfo): Promise<boolean> {
  const folders = (variableOf(container, 'PATH') ?? '/bin:/usr/bin:/usr/local/bin').split(':');
  for (const folder of folders.toReversed())
    if (await statOf(access, container, posix.join('/', folder, 'sh'))) return true;
  return false;
}

/** The innermost mount that holds a path. */
const mountOf = ({ Mounts }: ContainerInspectInfo, path: string): ContainerMount | undefined =>
  Mounts.filter(({ Destination }) => holds(Destination, path)).sort(
    (a, b) => b.Destination.length - a.Destination.length,
  )[0];

/** Where a file of a container is kept. `below` is its path within the mount, and empty if it is mounted by itself. */
export function mountedPlaceOf(container: ContainerInspectInfo, path: string) {
  const mount = mountOf(container, path);
  if (mount?.Type !== 'bind' && mount?.Type !== 'volume')
    throw refusedStep('WRITTEN_INVALID', problems.notMounted, path, containerInstanceIdOf(container));
  const below = path.slice(mount.Destination.length);
  return { mount, below, hostPath: mount.Source + below };
}

/** The path without links. A link of the image may lead into a mount, but one in a mount must stay there. */
export async function resolvedPathOf(access: Access, container: ContainerInspectInfo, path: string): Promise<string> {
  let resolved = '/';
  for (const name of path.split('/').filter(Boolean)) {
    const next = posix.join(resolved, name);
    const stat = await statOf(access, container, next);
    if (stat === null) throw refusedStep('WRITTEN_INVALID', problems.missing, path, containerInstanceIdOf(container));
    resolved = stat.linkTarget || next;
    const mount = mountOf(container, next);
    if (mount !== undefined && mount !== mountOf(container, resolved))
      throw refusedStep('WRITTEN_NOT_CONFINED', problems.leavesMount, next);
  }
  return resolved;
}

export async function readTextFile({ docker, signal }: Access, container: ContainerInspectInfo, path: string) {
  const archive = await readConfigArchive(docker.getContainer(container.Id), path, signal).catch(nullIfNotFound);
  if (archive === null) throw refusedStep('WRITTEN_INVALID', problems.missing, path, containerInstanceIdOf(container));
  const [first] = tarFiles(archive, Object.values(tarTypes));
  const [file] = tarFiles(archive);
  if (!file || !isEditableText(file.content) || file.name !== first?.name)
    throw refusedStep('WRITTEN_INVALID', fileProblems.notText, path);
  return { text: file.content.toString(), writtenAtMs: file.writtenAtMs };
}
