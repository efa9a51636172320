import { createHash, hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { parseEnv } from 'node:util';
import type { ContainerInspectInfo } from 'dockerode';
import type { Clock } from '../../agent/ports.ts';
import { learnSettingSecrets } from '../../model/secrets/learn-secrets.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { hostDigest, hostsInConfigFile, hostsPerConfigMax } from '../shared/setting-hosts.ts';
import { isEditableFile } from '../shared/written/file-edit.ts';
import { dockerErrorStatus, type LazyDockerClient } from './client.ts';
import { type ConfigPlace, configPlacesOf, isConfigFilePath, isEnvFilePath, sourceOfPath } from './config-paths.ts';
import type { ContainerSettings } from './container.ts';
import {
  type HostListing,
  listOnHost,
  type MountedFile,
  pathsToRead,
  readConfigArchive,
  readMountedFiles,
} from './mounted-files.ts';
import { tarFiles } from './tar-files.ts';

/** For a read without an answer, as after a timeout. A refusal is final. */
const attemptsMax = 3;
/** A container in a crash loop starts every few seconds. */
const rereadAfterMs = 15 * secondMs;
/** How often the host is asked whether a place has been written. One without configuration is asked about less often. */
const listAfterMs = { withFiles: 5 * secondMs, empty: minuteMs };
/** A file that the host does not show, such as one in a volume, is read again through the engine. */
const rereadUnlistedAfterMs = 2 * minuteMs;

interface FileDigests {
  /** Its path on the host. */
  readonly source: string;
  /** Of its name and its content. */
  readonly digest: string;
  readonly contentDigest: string;
  /** Absent if a written repair could not edit it. */
  readonly text?: string | undefined;
  readonly writtenAtMs: number;
}

/** The files of one place, as they were found in a container. */
export interface MountedPlaceRead {
  readonly container: ContainerSettings;
  readonly startedAtMs: number;
  readonly files: readonly FileDigests[];
  /** Its path on the host, if it is a folder of which all files are known. */
  readonly folder: string | null;
  readonly nowMs: number;
}

interface WatchedPlace extends ConfigPlace {
  attemptsLeft: number;
  hosts: readonly string[];
  files: readonly FileDigests[];
  listed?: { readonly listing: HostListing | null; readonly atMs: number };
  /** The start of the container after which it was read, and when that was. */
  lastRead?: { readonly startedAt: string; readonly atMs: number };
  /** The stamp of the listing to which `files` belongs, and the last time at which they were known to be current. */
  known?: { readonly stamp: string | undefined; readonly atMs: number };
}

/**
 * Reads each container's mounted configuration at first, and again when it has been written. Of their hosts and secrets, it
 * keeps only digests.
 */
export class MountedConfigs {
  readonly #docker: LazyDockerClient;
  readonly #clock: Clock;
  readonly #onRead: (read: MountedPlaceRead) => void;
  readonly #byContainer = new Map<string, readonly WatchedPlace[]>();

  constructor(docker: LazyDockerClient, clock: Clock, onRead: (read: MountedPlaceRead) => void = () => {}) {
    this.#docker = docker;
    this.#clock = clock;
    this.#onRead = onRead;
  }

  hostDigestsOf({ Id }: ContainerSettings): string[] {
    return this.#byContainer.get(Id)?.flatMap(({ hosts }) => hosts) ?? [];
  }

  retainOnly(containers: readonly ContainerSettings[]): void {
    const ids = new Set(containers.map(({ Id }) => Id));
    for (const id of this.#byContainer.keys()) if (!ids.has(id)) this.#byContainer.delete(id);
  }

  /** Never rejects: a file that cannot be read only gives no edges and no changes. */
  async read(containers: readonly ContainerInspectInfo[], readsMax: number, signal: AbortSignal): Promise<void> {
    const all = containers
      .flatMap((container) => this.#placesOf(container).map((place) => ({ container, place })))
      // The files that a container uses give the edges, so they come first.
      .sort((a, b) => Number(a.place.kind !== 'named') - Number(b.place.kind !== 'named'));
    const listings = new Map<string, Promise<HostListing | null>>();
    let reads = 0;
    for (const { container, place } of all) {
      if (signal.aborted || reads >= readsMax) return;
      const listing = await this.#listingOf(container, place, listings);
      if (!this.#isDue(container, place, listing) || !hasAllBindSources(container)) continue;
      const isKnown = listing?.isFolder && listing.stamp === place.known?.stamp;
      place.lastRead = { startedAt: container.State.StartedAt, atMs: this.#clock.nowMs() };
      try {
        if (!isKnown) {
          reads += pathsToRead(place, listing).length;
          await this.#readPlace(container, place, listing, signal);
        }
        place.attemptsLeft = 0;
        this.#report(container, place, containers);
      } catch (error) {
        const isRefused = dockerErrorStatus(error) !== null;
        place.attemptsLeft = isRefused ? 0 : Math.max(0, place.attemptsLeft - 1);
        if (!isRefused) continue;
      }
      place.known = { stamp: listing?.stamp, atMs: place.lastRead.atMs };
    }
  }

  /** @param listings those of this round, which the containers that mount the same source share */
  async #listingOf(
    container: ContainerSettings,
    place: WatchedPlace,
    listings: Map<string, Promise<HostListing | null>>,
  ): Promise<HostListing | null> {
    const { listed, known, kind, path } = place;
    const nowMs = this.#clock.nowMs();
    const pauseMs = kind === 'other' && !listed?.listing?.paths.length ? listAfterMs.empty : listAfterMs.withFiles;
    if (listed && Math.abs(nowMs - listed.atMs) < pauseMs) return listed.listing;
    const key = `${kind} ${path} ${sourceOfPath(container, path).source}`;
    const listing = await listings.getOrInsertComputed(key, () => listOnHost(container, place));
    place.listed = { listing, atMs: nowMs };
    if (listing !== null && listing.stamp === known?.stamp) place.known = { ...known, atMs: nowMs };
    return listing;
  }

  /** The engine must mount the file system of a stopped container, so one is read only after a failed start or an edit. */
  #isDue({ State }: ContainerInspectInfo, place: WatchedPlace, listing: HostListing | null): boolean {
    const { attemptsLeft, lastRead, known, files } = place;
    const nowMs = this.#clock.nowMs();
    if (known !== undefined && listing !== null && listing.stamp !== known.stamp) return true;
    const hasJustFailed = State.ExitCode === 1 && Math.abs(nowMs - Date.parse(State.StartedAt)) < minuteMs;
    if (State.Status !== 'running' && !hasJustFailed) return false;
    if (attemptsLeft > 0 || lastRead === undefined) return attemptsLeft > 0;
    const ageMs = nowMs - lastRead.atMs;
    if (lastRead.startedAt !== State.StartedAt) return ageMs >= rereadAfterMs;
    return listing === null && files.length > 0 && ageMs >= rereadUnlistedAfterMs;
  }

  async #readPlace(info: ContainerInspectInfo, place: WatchedPlace, listing: HostListing | null, signal: AbortSignal) {
    const container = (await this.#docker()).getContainer(info.Id);
    if (place.kind === 'named' && isEnvFilePath(place.path) && !isConfigFilePath(place.path))
      return learnEnvFileSecrets(await readConfigArchive(container, place.path, signal));
    const files = await readMountedFiles(container, place, listing, signal);
    for (const { path, content } of files) learnSettingSecrets(posix.basename(path), content.toString());
    // The other files of a mounted folder may be those of other services.
    if (place.kind === 'named') place.hosts = hostDigestsIn(files);
    const nowMs = this.#clock.nowMs();
    const [unchangedAtMs, startedAtMs] = [place.known?.atMs ?? 0, Date.parse(info.State.StartedAt)];
    place.files = files.map(({ path, content, writtenAtMs }) => {
      // A file that was copied or moved into place may have any time. An archive holds whole seconds.
      const isPlausible = writtenAtMs <= nowMs + secondMs && writtenAtMs > unchangedAtMs - 2 * secondMs;
      return {
        source: sourceOfPath(info, path).source,
        digest: createHash('sha256').update(posix.basename(path)).update(content).digest('hex'),
        contentDigest: hash('sha256', content),
        text: isEditableFile(path, content) ? content.toString() : undefined,
        writtenAtMs: isPlausible ? Math.min(writtenAtMs, nowMs) : startedAtMs > unchangedAtMs ? startedAtMs : nowMs,
      };
    });
  }

  /** In a folder of which several containers each name a file, a file belongs only to those that name it. */
  #report(container: ContainerInspectInfo, place: WatchedPlace, all: readonly ContainerInspectInfo[]): void {
    const namedBy = (one: ContainerSettings) =>
      this.#placesOf(one).flatMap(({ kind, path }) => (kind === 'named' ? sourceOfPath(one, path).source : []));
    const { source: folder } = sourceOfPath(container, place.path);
    const namesOwn = place.kind !== 'named' && namedBy(container).some((source) => source.startsWith(`${folder}/`));
    const ofOthers = new Set(namesOwn ? all.flatMap(namedBy) : []).difference(new Set(namedBy(container)));
    this.#onRead({
      container,
      files: place.files.filter(({ source }) => !ofOthers.has(source)),
      folder: place.listed?.listing?.isFolder && ofOthers.size === 0 ? folder : null,
      startedAtMs: Date.parse(container.State.StartedAt),
      nowMs: this.#clock.nowMs(),
    });
  }

  #placesOf(container: ContainerSettings): readonly WatchedPlace[] {
    return this.#byContainer.getOrInsertComputed(container.Id, () =>
      configPlacesOf(container).map((place) => ({ ...place, attemptsLeft: attemptsMax, hosts: [], files: [] })),
    );
  }
}

/**
 * A read makes Docker create each missing source of a bind mount as a directory on the host, as a start does. For a bind
 * that was declared with `--mount`, it fails instead.
 */
export function hasAllBindSources({ Mounts, HostConfig }: ContainerInspectInfo): boolean {
  const isNeverCreated = (target: string) =>
    HostConfig.Mounts?.some(
      ({ Target, BindOptions = {} }) =>
        Target === target && !('CreateMountpoint' in BindOptions && BindOptions.CreateMountpoint),
    );
  return Mounts.every(
    ({ Type, Source, Destination }) => Type !== 'bind' || isNeverCreated(Destination) || existsSync(Source),
  );
}

function learnEnvFileSecrets(archive: Buffer): void {
  for (const { content } of tarFiles(archive))
    for (const [name, value = ''] of Object.entries(parseEnv(content.toString()))) learnSettingSecrets(name, value);
}

function hostDigestsIn(files: readonly MountedFile[]): string[] {
  const hosts = files.flatMap(({ content }) => hostsInConfigFile(content.toString()));
  return [...new Set(hosts)].slice(0, hostsPerConfigMax).map(hostDigest);
}
