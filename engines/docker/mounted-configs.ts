import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { addAbortSignal, type Readable } from 'node:stream';
import { parseEnv } from 'node:util';
import type { Container, ContainerInspectInfo } from 'dockerode';
import type { Clock } from '../../agent/ports.ts';
import { learnSettingSecrets } from '../../model/secrets/learn-secrets.ts';
import { minuteMs } from '../../model/time.ts';
import { configLengthMax, hostDigest, hostsInConfigFile, hostsPerConfigMax } from '../shared/setting-hosts.ts';
import { dockerErrorStatus, type LazyDockerClient } from './client.ts';
import { isConfigFilePath, isEnvFilePath, mountedConfigPaths } from './config-paths.ts';
import type { ContainerSettings } from './container.ts';
import { tarFiles } from './tar-files.ts';

/** For a read without an answer, as after a timeout. A refusal is final. */
const attemptsMax = 3;

interface MountedConfig {
  readonly path: string;
  attemptsLeft: number;
  hosts: readonly string[];
  /** The start of the container after which it was read, and when that was. */
  lastRead?: { readonly startedAt: string; readonly atMs: number };
}

/** A mounted file or directory, as a container found it when it started. */
export interface MountedFileRead {
  readonly container: ContainerSettings;
  /** Its path on the host. */
  readonly source: string;
  readonly digest: string;
  readonly writtenAtMs: number;
  readonly startedAtMs: number;
}

/** A container in a crash loop starts every few seconds. */
const rereadAfterMs = 15_000;

/** Reads each container's mounted configuration after every start, and keeps only digests of it, its hosts and its secrets. */
export class MountedConfigs {
  readonly #docker: LazyDockerClient;
  readonly #clock: Clock;
  readonly #onRead: (file: MountedFileRead) => void;
  readonly #byContainer = new Map<string, readonly MountedConfig[]>();

  constructor(docker: LazyDockerClient, clock: Clock, onRead: (file: MountedFileRead) => void = () => {}) {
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

  /** Never rejects: a file that cannot be read only gives no edges. */
  async read(containers: readonly ContainerInspectInfo[], readsMax: number, signal: AbortSignal): Promise<void> {
    const unread = containers
      .flatMap((container) => this.#configsOf(container).map((config) => ({ container, config })))
      .filter(({ container, config }) => this.#isDue(container, config) && hasAllBindSources(container));
    for (const { container, config } of unread.slice(0, readsMax)) {
      if (signal.aborted) return;
      config.lastRead = { startedAt: container.State.StartedAt, atMs: this.#clock.nowMs() };
      try {
        const archive = await readConfigArchive((await this.#docker()).getContainer(container.Id), config.path, signal);
        config.attemptsLeft = 0;
        if (isEnvFilePath(config.path) && !isConfigFilePath(config.path)) {
          learnEnvFileSecrets(archive);
          continue;
        }
        const files = configFilesIn(archive);
        for (const { name, text } of files) learnSettingSecrets(name, text);
        config.hosts = hostDigestsIn(files);
        this.#onRead(fileReadOf(container, config.path, archive));
      } catch (error) {
        config.attemptsLeft = dockerErrorStatus(error) === null ? Math.max(0, config.attemptsLeft - 1) : 0;
      }
    }
  }

  /** The engine must mount the file system of a stopped container, so one is read only if a start has just failed. */
  #isDue({ State }: ContainerInspectInfo, { attemptsLeft, lastRead }: MountedConfig): boolean {
    const nowMs = this.#clock.nowMs();
    const hasJustFailed = State.ExitCode === 1 && Math.abs(nowMs - Date.parse(State.StartedAt)) < minuteMs;
    if (State.Status !== 'running' && !hasJustFailed) return false;
    if (attemptsLeft > 0 || lastRead === undefined) return attemptsLeft > 0;
    return lastRead.startedAt !== State.StartedAt && nowMs - lastRead.atMs >= rereadAfterMs;
  }

  #configsOf(container: ContainerSettings): readonly MountedConfig[] {
    const configs =
      this.#byContainer.get(container.Id) ??
      mountedConfigPaths(container).map((path) => ({ path, attemptsLeft: attemptsMax, hosts: [] }));
    this.#byContainer.set(container.Id, configs);
    return configs;
  }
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

function fileReadOf(container: ContainerInspectInfo, path: string, archive: Buffer): MountedFileRead {
  const files = [...tarFiles(archive)];
  const digest = files
    .reduce((sum, { name, content }) => sum.update(name).update(content), createHash('sha256'))
    .digest('hex');
  const [mount] = container.Mounts.filter(({ Destination }) => `${path}/`.startsWith(`${Destination}/`)).sort(
    (a, b) => b.Destination.length - a.Destination.length,
  );
  return {
    container,
    source: mount ? mount.Source + path.slice(mount.Destination.length) : path,
    digest,
    writtenAtMs: Math.max(0, ...files.map(({ writtenAtMs }) => writtenAtMs)),
    startedAtMs: Date.parse(container.State.StartedAt),
  };
}

export const configFilesIn = (archive: Buffer) =>
  [...tarFiles(archive)]
    .filter(({ name, content }) => isConfigFilePath(name) && !content.includes(0))
    .map(({ name, content }) => ({ name, text: content.toString() }));

function learnEnvFileSecrets(archive: Buffer): void {
  for (const { content } of tarFiles(archive))
    for (const [name, value = ''] of Object.entries(parseEnv(content.toString()))) learnSettingSecrets(name, value);
}

function hostDigestsIn(files: readonly { readonly text: string }[]): string[] {
  const hosts = files.flatMap(({ text }) => hostsInConfigFile(text));
  return [...new Set(hosts)].slice(0, hostsPerConfigMax).map(hostDigest);
}
