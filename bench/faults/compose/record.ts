import { createHash } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import Docker, { type ContainerInspectInfo, type ContainerStats } from 'dockerode';
import { dockerErrorStatus, nullIfNotFound } from '../../../engines/docker/client.ts';
import { dockerComposeLabels } from '../../../engines/docker/container.ts';
import { type DockerEvent, eventContainerId } from '../../../engines/docker/events.ts';
import { readStreamLines } from '../../../engines/docker/lines.ts';
import { type Columns, toColumns } from '../columns.ts';
import type { StackCopy } from '../stack-copy.ts';
import { noteChange, type Timeline } from '../timeline.ts';

/** A frame of statistics, without what repeats the previous frame. */
export type StatsFrame = Omit<ContainerStats, 'read' | 'preread' | 'precpu_stats'> & { readonly atMs: number };

export interface ContainerEvidence<Stats = Columns> {
  /** Null once it is removed. */
  readonly states: Timeline<ContainerInspectInfo | null>;
  /** Standard output and error, each line after Docker's timestamp. */
  readonly log: string[];
  readonly stats: Stats;
}

export interface ComposeEvidence {
  /** The engine, images, networks and volumes, by their path in the API. */
  readonly objects: Readonly<Record<string, object | null>>;
  readonly containers: Readonly<Record<string, ContainerEvidence>>;
  readonly events: readonly DockerEvent[];
  /** SHA-256 of each mounted file. */
  readonly files: Readonly<Record<string, Timeline<string>>>;
}

/** The other fields describe the machine: its proxies, mirrors and paths. */
const keptInfo =
  /^(NCPU|MemTotal|ServerVersion|OSType|OperatingSystem|Architecture|Swarm|Cgroup\w+|Driver|\w+Limit|LiveRestoreEnabled)$/;
/** Events report nearly every change of a container, but none of a file. */
const sweepIntervalMs = 10_000;

class ComposeRecorder {
  readonly #docker = new Docker();
  readonly #ending = new AbortController();
  readonly #containers = new Map<string, ContainerEvidence<StatsFrame[]>>();
  readonly #inspections = new Map<string, Promise<void>>();
  readonly #objects: Record<string, object | null> = {};
  readonly #events: DockerEvent[] = [];
  readonly #files: Record<string, Timeline<string>> = {};
  readonly #failures: unknown[] = [];
  readonly #copy: StackCopy;

  constructor(copy: StackCopy) {
    this.#copy = copy;
    setMaxListeners(0, this.#ending.signal);
    copy.cleanup.defer(() => this.#ending.abort());
  }

  async start(): Promise<void> {
    const { signal } = this.#ending;
    const info = Object.entries(await this.#docker.info()).filter(([key]) => keptInfo.test(key));
    this.#objects['/info'] = { ...Object.fromEntries(info), ID: 'recorded', Name: 'recorded', Labels: [] };
    const bridge = await this.#docker.getNetwork('bridge').inspect().catch(nullIfNotFound);
    this.#objects['/networks/bridge'] = bridge && { ...bridge, Containers: {} };
    const events = await this.#docker.getEvents({ since: 1, abortSignal: signal });
    void readStreamLines(events, (line) => this.#onEvent(JSON.parse(line))).then((why) => this.#fail(why));
    await this.#sweep();
    const sweeping = setInterval(() => this.#sweep().catch((error) => this.#fail(error)), sweepIntervalMs);
    signal.addEventListener('abort', () => clearInterval(sweeping));
  }

  async end(): Promise<ComposeEvidence> {
    await this.#sweep();
    this.#ending.abort();
    if (this.#failures.length > 0) throw new Error(`the recording has a gap: ${this.#failures[0]}`);
    const containers = [...this.#containers].map(([id, { states, log, stats }]) => [
      id,
      { states, log: [...new Set(log)].sort(), stats: toColumns(stats) },
    ]);
    return {
      objects: this.#objects,
      containers: Object.fromEntries(containers),
      events: this.#events,
      files: this.#files,
    };
  }

  #fail(error: unknown): void {
    const isBeingRemoved = [404, 409].includes(dockerErrorStatus(error) ?? 0);
    if (!this.#ending.signal.aborted && !isBeingRemoved) this.#failures.push(error);
  }

  #onEvent(event: DockerEvent): void {
    const id = eventContainerId(event);
    if (event.Actor.Attributes?.[dockerComposeLabels.project] !== this.#copy.cluster && !this.#containers.has(id))
      return;
    this.#events.push(event);
    // A client that inspects on an event finds the new state, so that state dates from the event.
    if (!event.Action.startsWith('exec_')) void this.#inspectInTurn(id, Math.floor(event.timeNano / 1e6));
  }

  async #sweep(): Promise<void> {
    const filters = { label: [`${dockerComposeLabels.project}=${this.#copy.cluster}`] };
    const listed = await this.#docker.listContainers({ all: true, filters });
    await Promise.all(listed.map(({ Id }) => this.#inspectInTurn(Id)));
  }

  #inspectInTurn(id: string, atMs?: number): Promise<void> {
    const previous = this.#inspections.get(id) ?? Promise.resolve();
    const next = previous.then(() => this.#inspect(id, atMs)).catch((error) => this.#fail(error));
    this.#inspections.set(id, next);
    return next;
  }

  async #inspect(id: string, atMs?: number): Promise<void> {
    const state = await this.#docker.getContainer(id).inspect().catch(nullIfNotFound);
    const evidence = this.#containers.get(id) ?? { states: [], log: [], stats: [] };
    this.#containers.set(id, evidence);
    const [lastAtMs = 0, before] = evidence.states.at(-1) ?? [];
    // Docker lists mounts in random order.
    state?.Mounts.sort((a, b) => a.Destination.localeCompare(b.Destination));
    noteChange(evidence.states, Math.max(lastAtMs, atMs ?? Date.now()), state);
    if (state === null) return;
    if (!before) this.#followStats(id, evidence.stats).catch((error) => this.#fail(error));
    if (state.State.StartedAt !== before?.State.StartedAt)
      this.#followLog(state, evidence.log).catch((error) => this.#fail(error));
    await this.#noteReferences(state);
  }

  async #noteReferences({ Image, Mounts, NetworkSettings }: ContainerInspectInfo): Promise<void> {
    this.#objects[`/images/${Image}/json`] ??= await this.#docker.getImage(Image).inspect();
    for (const name of Object.keys(NetworkSettings.Networks))
      this.#objects[`/networks/${name}`] ??= await this.#docker.getNetwork(name).inspect();
    for (const { Name, Source } of Mounts) {
      if (Name) this.#objects[`/volumes/${Name}`] ??= await this.#docker.getVolume(Name).inspect();
      else if (Source.startsWith(this.#copy.folder)) this.#hash(Source);
    }
  }

  #hash(path: string): void {
    if (statSync(path).isDirectory()) {
      for (const name of readdirSync(path)) this.#hash(join(path, name));
      return;
    }
    this.#files[path] ??= [];
    noteChange(this.#files[path], Date.now(), createHash('sha256').update(readFileSync(path)).digest('hex'));
  }

  /** The stream outlasts restarts, with empty frames in between. */
  async #followStats(id: string, frames: StatsFrame[]): Promise<void> {
    const options = { stream: true, abortSignal: this.#ending.signal } as const;
    await readStreamLines(await this.#docker.getContainer(id).stats(options), (line) => {
      const { read, preread: _read, precpu_stats: _cpu, ...frame }: ContainerStats = JSON.parse(line);
      if (Date.parse(read) > 0) frames.push({ ...frame, atMs: Date.parse(read) });
    });
  }

  /** Reads from the first line at every start; `end` drops the repeats. */
  async #followLog({ Id, Config }: ContainerInspectInfo, log: string[]): Promise<void> {
    const options = {
      follow: true,
      stdout: true,
      stderr: true,
      timestamps: true,
      abortSignal: this.#ending.signal,
    } as const;
    const raw = await this.#docker.getContainer(Id).logs(options);
    const text = new PassThrough();
    raw.on('error', (error) => this.#fail(error)).on('close', () => text.end());
    if (Config.Tty) raw.pipe(text);
    else this.#docker.modem.demuxStream(raw, text, text);
    await readStreamLines(text, (line) => log.push(line));
  }
}

export async function recordCompose(copy: StackCopy): Promise<() => Promise<ComposeEvidence>> {
  const recorder = new ComposeRecorder(copy);
  await recorder.start();
  return () => recorder.end();
}
