import { posix } from 'node:path';
import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { Clock } from '../../agent/ports.ts';
import { isDataFile } from '../../model/cluster/scratch-space.ts';
import type { Instance } from '../../model/inventory.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import type { DockerChangeHistory } from './changes/change-history.ts';
import type { LazyDockerClient } from './client.ts';
import { containerWorkloadIdOf, isAddedByAgent } from './container.ts';
import { hasAllBindSources } from './mounted-configs.ts';
import { changeKinds, hasNoContent } from './replace/copied-files.ts';
import { withGuests } from './replace/peers.ts';
import type { ContainerVersionHistory } from './versions.ts';

const reportedMax = 3;
/** Each costs a request. Any further path is taken for a file with content. */
const examinedMax = 32;
const listingsPerRound = 4;
/** A listing is repeated after this share of the container's age, and again before each action on its workload. */
const repeat = { ageRatio: 0.25, minMs: 5 * secondMs, afterFailureMs: minuteMs };
/** A listing this recent still counts if the next one does not end in time. */
const recentMs = minuteMs;

type Containers = readonly ContainerInspectInfo[];
type Changes = Pick<DockerChangeHistory, 'mayRecreate' | 'list' | 'copiedPathsOf'>;

interface Listing {
  readonly atMs: number;
  readonly files: readonly string[] | null;
}

/**
 * Lists the files that containers have written to their own layers, apart from scratch space. That is costly for the engine,
 * so only the containers are listed that an undo, a rollback or a scale-in could remove.
 */
export class LayerFiles {
  readonly #docker: LazyDockerClient;
  readonly #clock: Clock;
  readonly #changes: Changes | undefined;
  readonly #versions: Pick<ContainerVersionHistory, 'previousOf'> | undefined;
  readonly #listings = new Map<string, Listing>();

  constructor(
    docker: LazyDockerClient,
    clock: Clock,
    changes?: Changes,
    versions?: Pick<ContainerVersionHistory, 'previousOf'>,
  ) {
    this.#docker = docker;
    this.#clock = clock;
    this.#changes = changes;
    this.#versions = versions;
  }

  /** Returns a function that gives the inventory's fact about each of these containers. */
  factsAmong(all: Containers): (container: ContainerInspectInfo) => Pick<Instance, 'layerFiles'> {
    const mayReplace = this.#changes?.mayRecreate || this.#versions !== undefined;
    const ids = new Set(all.map(({ Id }) => Id));
    for (const id of this.#listings.keys()) if (!ids.has(id)) this.#listings.delete(id);
    return (container) => {
      if (!mayReplace && !isAddedByAgent(container)) return {};
      const copied = this.#changes?.copiedPathsOf(containerWorkloadIdOf(container)) ?? [];
      return { layerFiles: this.#listings.get(container.Id)?.files?.filter((path) => !copied.includes(path)) ?? null };
    };
  }

  async listDue(all: Containers, signal: AbortSignal): Promise<void> {
    const nowMs = this.#clock.nowMs();
    const listedAtMs = ({ Id }: ContainerInspectInfo) => this.#listings.get(Id)?.atMs ?? 0;
    const isDue = (container: ContainerInspectInfo) => {
      const pauseMs = Math.max(repeat.minMs, repeat.ageRatio * (nowMs - Date.parse(container.Created)));
      const hasFailed = !this.#listings.get(container.Id)?.files;
      return nowMs - listedAtMs(container) >= (hasFailed ? Math.min(pauseMs, repeat.afterFailureMs) : pauseMs);
    };
    const due = this.#removableAmong(all).filter(isDue).reverse();
    for (const container of due.sort((a, b) => listedAtMs(a) - listedAtMs(b)).slice(0, listingsPerRound))
      if (!signal.aborted) await this.#list(container, signal);
  }

  /** Lists the containers of these workloads again, and those that share their namespaces. */
  async listNow(all: Containers, workloadIds: readonly string[], signal: AbortSignal): Promise<void> {
    const own = this.#removableAmong(all).filter((container) => workloadIds.includes(containerWorkloadIdOf(container)));
    await Promise.all(withGuests(own, all).map((container) => this.#list(container, signal)));
  }

  #removableAmong(all: Containers): ContainerInspectInfo[] {
    const changed = this.#changes?.mayRecreate ? this.#changes.list().map(({ entity }) => entity.id) : [];
    const ids = new Set([...changed, ...all.filter(isAddedByAgent).map(containerWorkloadIdOf)]);
    const isRemovable = (id: string) => ids.has(id) || Boolean(this.#versions?.previousOf(id));
    return withGuests(
      all.filter((container) => isRemovable(containerWorkloadIdOf(container))),
      all,
    );
  }

  async #list(container: ContainerInspectInfo, signal: AbortSignal): Promise<void> {
    const atMs = this.#clock.nowMs();
    const copied = this.#changes?.copiedPathsOf(containerWorkloadIdOf(container)) ?? [];
    const files = await this.#docker()
      .then((docker) => listWrittenFiles(docker, container, copied, signal))
      .catch(() => null);
    const last = this.#listings.get(container.Id);
    const keepsLast = last && (last.atMs > atMs || (files === null && signal.aborted && atMs - last.atMs < recentMs));
    if (!keepsLast) this.#listings.set(container.Id, { atMs, files });
  }
}

/** A few of the files that a container has written to its own layer, apart from scratch space and what was copied into it. */
export async function listWrittenFiles(
  docker: Docker,
  container: ContainerInspectInfo,
  copiedPaths: readonly string[],
  signal: AbortSignal,
): Promise<string[]> {
  const { Id, Mounts, HostConfig } = container;
  if (HostConfig.ReadonlyRootfs) return [];
  const handle = docker.getContainer(Id);
  const answer: unknown = await handle.changes({ abortSignal: signal });
  // If nothing was written, the engine answers `null`, which the client returns as bytes.
  const changes: { Path: string; Kind: number }[] = Array.isArray(answer) ? answer : [];
  const skipped = new Set([
    ...changes.map(({ Path }) => posix.dirname(Path)),
    ...(Mounts ?? []).map(({ Destination }) => Destination),
    ...Object.keys(HostConfig.Tmpfs ?? {}),
    ...copiedPaths,
  ]);
  const paths = changes.flatMap(({ Path, Kind }) =>
    Kind === changeKinds.deleted || skipped.has(Path) || !isDataFile(Path) ? [] : Path,
  );
  const mayExamine = hasAllBindSources(container);
  const files: string[] = [];
  for (const [index, path] of paths.entries()) {
    if (files.length === reportedMax) break;
    if (!(mayExamine && index < examinedMax && (await hasNoContent(handle, path, signal)))) files.push(path);
  }
  return files.map((path) => escapeForDisplay(withoutSecrets(path), 200));
}
