import type { Stats } from 'node:fs';
import { lstat, opendir, stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { addAbortSignal, type Readable } from 'node:stream';
import type { Container } from 'dockerode';
import { configLengthMax } from '../shared/setting-hosts.ts';
import { dockerErrorStatus } from './client.ts';
import { type ConfigPlace, isWatchedFile, mayBeWatchedFile, sourceOfPath } from './config-paths.ts';
import type { ContainerSettings } from './container.ts';
import { tarFiles } from './tar-files.ts';

/*
 * The host's file system says cheaply which files a bind mount has, and whether they have been written. Their content is
 * always read through the engine, which shows what the container sees, and follows no link out of it.
 */

const filesMax = 24;
/** A folder with more entries holds data. */
const entriesMax = 200;
const subfolderLevels = 2;

export interface HostListing {
  /** What to ask the engine for, by the container's paths. */
  readonly paths: readonly string[];
  /** Differs after any of them has been written, added or removed. */
  readonly stamp: string;
  readonly isFolder: boolean;
}

export interface MountedFile {
  /** As the container sees it. */
  readonly path: string;
  readonly content: Buffer;
  readonly writtenAtMs: number;
}

const stampOf = ({ ino, size, mtimeMs, ctimeMs }: Stats): string => `${ino} ${size} ${mtimeMs} ${ctimeMs}`;

/** Null for a volume, and for a bind mount that the agent cannot see. */
export async function listOnHost(container: ContainerSettings, place: ConfigPlace): Promise<HostListing | null> {
  const { mount, source } = sourceOfPath(container, place.path);
  if (mount?.Type !== 'bind') return null;
  try {
    const stats = await stat(source);
    if (!stats.isDirectory())
      return { paths: mayBeWatchedFile(place) ? [place.path] : [], stamp: stampOf(stats), isFolder: false };
    const names = (await namesIn(source, place.kind === 'other' ? 0 : subfolderLevels, { entries: entriesMax }))
      .filter((name) => isWatchedFile(place, name))
      .sort((a, b) => a.split('/').length - b.split('/').length || (a < b ? -1 : 1))
      .slice(0, filesMax);
    const stamps = await Promise.all(names.map((name) => lstat(`${source}/${name}`).then(stampOf, () => '')));
    return { paths: names.map((name) => `${place.path}/${name}`), stamp: [...names, ...stamps].join(), isFolder: true };
  } catch {
    return null;
  }
}

/** The regular files in a folder. None if it has more entries than are left to look at. */
async function namesIn(folder: string, levels: number, left: { entries: number }): Promise<string[]> {
  const [names, subfolders]: [string[], string[]] = [[], []];
  for await (const entry of await opendir(folder)) {
    if (--left.entries < 0) return [];
    if (entry.isFile()) names.push(entry.name);
    else if (entry.isDirectory() && levels > 0 && !entry.name.startsWith('.')) subfolders.push(entry.name);
  }
  for (const name of subfolders.sort()) {
    const inner = await namesIn(`${folder}/${name}`, levels - 1, left).catch(() => []);
    names.push(...inner.map((one) => `${name}/${one}`));
  }
  return names;
}

/** What to ask the engine for. Without a listing, a folder is read from its start, unless it may hold data. */
export function pathsToRead(place: ConfigPlace, listing: HostListing | null): readonly string[] {
  if (listing !== null) return listing.paths;
  const mayBeFolder = place.kind === 'config' && /^(\.d)?$/.test(posix.extname(place.path));
  return mayBeFolder || mayBeWatchedFile(place) ? [place.path] : [];
}

/** The text files of a place that count as configuration. A file over the limit is left out. */
export async function readMountedFiles(
  container: Container,
  place: ConfigPlace,
  listing: HostListing | null,
  signal: AbortSignal,
): Promise<MountedFile[]> {
  const files: MountedFile[] = [];
  for (const path of pathsToRead(place, listing)) {
    const archive = await readConfigArchive(container, path, signal).catch((error) => {
      // Another mount may cover a part of the folder.
      if (listing?.isFolder && dockerErrorStatus(error) === 404) return Buffer.alloc(0);
      throw error;
    });
    for (const { name, content, writtenAtMs } of tarFiles(archive))
      if (isWatchedFile(place, name) && !content.includes(0))
        files.push({ path: posix.join(posix.dirname(path), name), content, writtenAtMs });
  }
  return files.slice(0, filesMax);
}

/** The start of a file or folder, as a tar archive. */
export async function readConfigArchive(container: Container, path: string, signal: AbortSignal): Promise<Buffer> {
  const options = { path, abortSignal: signal };
  const stream = (await container.getArchive(options)) as Readable;
  const chunks: Buffer[] = [];
  let bytes = 0;
  // Leaving the loop closes the connection.
  for await (const chunk of addAbortSignal(signal, stream) as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes >= configLengthMax) break;
  }
  return Buffer.concat(chunks, Math.min(bytes, configLengthMax));
}
