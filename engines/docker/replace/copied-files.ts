import { existsSync, statSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { secondMs } from '../../../model/time.ts';
import { type DockerActionCall, hasTimeForContainer } from '../action-call.ts';
import { nullIfNotFound } from '../client.ts';
import { type ContainerSettings, containerInstanceIdOf, dockerComposeLabels } from '../container.ts';
import { type TarFile, tarFiles, tarTypes } from '../tar-files.ts';

/*
 * Compose copies inline configs and secrets into a container, and `inspect` does not list them. They came in a tar
 * archive, so their times are whole seconds. That tells them from the PID files and caches of the program, which its
 * successor must not inherit.
 */

/** Each costs a request of a few ms, and together they must fit a step's timeout. */
const examinedMax = 50_000;
const examinedAtOnce = 100;
const bytesMax = 32 * 2 ** 20;
/**
 * Each takes a request to read. A file that is older than its container came from `docker cp`, or from an archive that the
 * program has unpacked, and nothing tells which.
 */
const olderFilesMax = 256;
export const changeKinds = { added: 1, deleted: 2 };
/** Go's `fs.ModeType`: none of these bits is set for a regular file. */
const typeBits = 0x8f28_0000;
/** Those of devices, pipes and sockets. */
const specialBits = 0x0728_0000;
const isFile = ({ mode }: PathStat): boolean => (mode & typeBits) === 0;

const isSecretPath = (path: string): boolean => path.startsWith('/run/secrets/');

export const isOfLifetime = (writtenAtMs: number, { Created }: ContainerSettings): boolean =>
  writtenAtMs >= Date.parse(Created) - secondMs;

interface PathStat {
  readonly path: string;
  readonly size: number;
  readonly mode: number;
  readonly mtime: string;
}

interface CopyRead {
  readonly docker: Docker;
  readonly signal: AbortSignal;
  /** Include what `docker cp` brought. Under another image, such a file could be a part of the earlier release. */
  readonly withOlder: boolean;
  /** Include links and folders, which hold the owners and modes on the way to each file. */
  readonly withFolders?: true;
  /** Look at no more paths than this. A replacement must not set it. */
  readonly pathsMax?: number;
  /** What `surveyWrittenFiles` has found. */
  readonly known?: KnownStats | undefined;
}

type KnownStats = Map<string, PathStat[]>;

/** The paths examined so far of the container that each running plan replaces next. */
const surveys = new Map<string, KnownStats>();
const surveysMax = 4;

export function surveyOf({ actionId }: DockerActionCall, { Id }: ContainerSettings): KnownStats {
  const key = `${actionId.split('.')[0]} ${Id}`;
  const known = surveys.get(key) ?? new Map();
  surveys.set(key, known);
  for (const oldest of [...surveys.keys()].slice(0, -surveysMax)) surveys.delete(oldest);
  return known;
}

/**
 * Examines a container's written files ahead of its replacement, because a large cache takes longer than one call.
 * @returns false if the next call must go on
 */
export async function surveyWrittenFiles(call: DockerActionCall, container: ContainerSettings): Promise<boolean> {
  if (call.preflight || container.HostConfig.ReadonlyRootfs || missingBindSourceOf(container)) return true;
  const known = surveyOf(call, container);
  const { handle, paths } = await writtenPathsOf(container, call);
  const left = paths.filter((path) => !known.has(path));
  while (left.length > examinedAtOnce) {
    await examine(handle, left.splice(0, examinedAtOnce), known, call.signal);
    if (!hasTimeForContainer(call)) return false;
  }
  return true;
}

async function examine(handle: Docker.Container, paths: readonly string[], known: KnownStats, signal: AbortSignal) {
  const left = paths.filter((path) => !known.has(path));
  while (left.length > 0)
    await Promise.all(
      left.splice(0, examinedAtOnce).map(async (path) => known.set(path, await statOf(handle, path, signal))),
    );
}

/** By call. The engine walks the whole image for each answer, so a survey and its replacement share one. */
const lastChanges = new WeakMap<AbortSignal, { readonly id: string; readonly answer: unknown }>();

async function writtenPathsOf(container: ContainerSettings, read: Pick<CopyRead, 'docker' | 'signal' | 'pathsMax'>) {
  const handle = read.docker.getContainer(container.Id);
  const { signal } = read;
  const last = lastChanges.get(signal);
  const answer = last?.id === container.Id ? last.answer : await handle.changes({ abortSignal: signal });
  lastChanges.set(signal, { id: container.Id, answer });
  // If nothing was written, the engine answers `null`, which the client returns as bytes.
  const changes: { Path: string; Kind: number }[] = Array.isArray(answer) ? answer : [];
  const written = changes.filter(({ Kind }) => Kind !== changeKinds.deleted).map(({ Path }) => Path);
  const paths = candidatePaths(written, container).slice(0, read.pathsMax);
  if (paths.length > examinedMax)
    throw new Error(
      `${containerInstanceIdOf(container)} has written ${paths.length} files, and the agent looks for copied ones among ` +
        `at most ${examinedMax}; deploy it yourself, and give its cache a volume or tmpfs`,
    );
  return { handle, changes, paths };
}

/**
 * The files that were copied into a container, named by their whole paths.
 * @throws if one cannot be read
 */
export async function readCopiedFiles(container: ContainerSettings, read: CopyRead): Promise<TarFile[]> {
  if (container.HostConfig.ReadonlyRootfs) return [];
  const { signal: abortSignal, known = new Map<string, PathStat[]>() } = read;
  const { handle, changes, paths } = await writtenPathsOf(container, read);
  await examine(handle, paths, known, abortSignal);
  const archived = paths
    .flatMap((path) => known.get(path) ?? [])
    .filter((stat) => isFile(stat) || (read.withFolders && (stat.mode & specialBits) === 0))
    .filter(({ path, mtime }) => isSecretPath(path) || !mtime.includes('.'));
  const { copied = [], older = [] } = Object.groupBy(archived, ({ path, mtime }) =>
    isSecretPath(path) || isOfLifetime(Date.parse(mtime), container) ? 'copied' : 'older',
  );
  const id = containerInstanceIdOf(container);
  if (read.withOlder && older.length > olderFilesMax)
    throw new Error(
      `${id} has ${older.length} files that were copied or unpacked into it, and the agent carries over at most ` +
        `${olderFilesMax}; deploy it yourself, and give those files a volume or tmpfs`,
    );
  if (read.withOlder) copied.push(...older);
  if (copied.reduce((sum, { size }) => sum + size, 0) > bytesMax)
    throw new Error(`the files copied into ${id} exceed ${bytesMax / 2 ** 20} MiB; deploy it yourself`);
  const holdsCopy = (folder: string) => copied.some(({ path }) => !isSecretPath(path) && path.startsWith(`${folder}/`));
  const folders = changes.filter(({ Path, Kind }) => read.withFolders && Kind === changeKinds.added && holdsCopy(Path));
  const filePaths = new Set(copied.filter(isFile).map(({ path }) => path));
  return Promise.all(
    [...folders.map(({ Path }) => Path), ...copied.map(({ path }) => path)].sort().map(async (path) => {
      const archive = await handle.getArchive({ path, abortSignal });
      const [entry] = filePaths.has(path) ? tarFiles(await buffer(archive)) : await linkOrFolderIn(archive);
      if (entry === undefined) throw new Error(`the copied file ${path} of ${id} cannot be read`);
      return { ...entry, name: path };
    }),
  );
}

/** Stops before a folder's content. Empty for a link whose target does not fit its header. */
async function linkOrFolderIn(archive: NodeJS.ReadableStream): Promise<TarFile[]> {
  let start = Buffer.alloc(0);
  for await (const chunk of archive) {
    start = Buffer.concat([start, Buffer.from(chunk)]);
    const [entry] = tarFiles(start, [tarTypes.link, tarTypes.folder]);
    if (entry) return start.subarray(0, start.indexOf(entry.header)).includes(' linkpath=') ? [] : [entry];
  }
  return [];
}

/** Whether a path is known to be a folder, a link, a socket or an empty file. */
export const hasNoContent = async (handle: Docker.Container, path: string, signal: AbortSignal): Promise<boolean> =>
  (await statOf(handle, path, signal).catch(() => [])).some((stat) => !isFile(stat) || stat.size === 0);

/** Empty if the program has deleted the file meanwhile. */
async function statOf(handle: Docker.Container, path: string, abortSignal: AbortSignal): Promise<PathStat[]> {
  const response: IncomingMessage | null = await handle.infoArchive({ path, abortSignal }).catch(nullIfNotFound);
  if (response === null) return [];
  const encoded = String(response.resume().headers['x-docker-container-path-stat']);
  return [{ ...JSON.parse(Buffer.from(encoded, 'base64').toString()), path }];
}

/** The written paths that may be copied files. Folders take turns, so that a large cache crowds out no other file. */
export function candidatePaths(written: readonly string[], { Mounts, HostConfig }: ContainerSettings): string[] {
  const mounted = new Set([...Mounts.map(({ Destination }) => Destination), ...Object.keys(HostConfig.Tmpfs ?? {})]);
  const children = Map.groupBy(written.toSorted(), (path) => posix.dirname(path));
  const leavesOf = (path: string): string[] => {
    if (mounted.has(path) || /\/(__pycache__|docker-init)$/.test(path)) return [];
    const inside = children.get(path)?.filter((child) => child !== path);
    if (inside === undefined) return path === '/' ? [] : [path];
    return inside
      .flatMap((child) => leavesOf(child).map((leaf, turn) => ({ leaf, turn })))
      .sort((a, b) => a.turn - b.turn)
      .map(({ leaf }) => leaf);
  };
  return leavesOf('/').sort((a, b) => Number(isSecretPath(b)) - Number(isSecretPath(a)));
}

/**
 * A mounted path that is gone from the host, as far as the agent sees the host's files. Docker would put an empty folder
 * there at a start, and even at a read of the container's files.
 */
export function missingBindSourceOf({ Mounts, Config }: ContainerSettings): string | undefined {
  const project = Config.Labels[`${dockerComposeLabels.project}.working_dir`];
  const file = Config.Labels[`${dockerComposeLabels.project}.config_files`]?.split(',')[0];
  if (!project || !file || !existsSync(file)) return undefined;
  return Mounts.find(({ Type, Source }) => Type === 'bind' && Source.startsWith(`${project}/`) && isGone(Source))
    ?.Source;
}

function isGone(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) === undefined;
  } catch {
    // The engine may see what the agent's user may not.
    return false;
  }
}
