import type Docker from 'dockerode';
import type { ContainerInfo, ContainerInspectInfo } from 'dockerode';
import type { EntityRef } from '../../model/entity.ts';
import { nullIfNotFound } from './client.ts';
import { containerInstanceIdOf, containerWorkloadIdOf } from './container.ts';
import { learnContainerSecrets } from './container-secrets.ts';
import { isKeptAside, isTemporaryName } from './replace/interim-names.ts';
import { withGuests } from './replace/peers.ts';

/** Requests that are open at a time. Thousands at once would overflow the backlog of the engine's socket. */
const parallelMax = 64;

/** What the list of containers shows of one. It reveals most changes whose event was missed. */
interface Listing {
  readonly facts: string;
  /** Infinite after the first minute, since the list then rounds it. */
  readonly upS: number;
}

interface Inspection {
  listing: Listing;
  container: ContainerInspectInfo | undefined;
  state: 'reading' | 'current' | 'stale';
}

/**
 * Keeps the last inspection of each container, so that a read costs one list and one request for each container that has
 * changed. A new instance knows nothing, and so inspects all.
 */
export class ContainerInspections {
  /** By container id, the least recently inspected first. */
  readonly #known = new Map<string, Inspection>();

  /** Has the next read inspect a container again, also if an inspection is under way. */
  expire(containerId: string): void {
    const known = this.#known.get(containerId);
    if (known !== undefined) known.state = 'stale';
  }

  expireOldest(count: number): void {
    for (const id of this.#known.keys().take(count)) this.expire(id);
  }

  /** Expires the containers of instances and workloads, and those that share their namespaces. */
  expireEntities(entities: readonly EntityRef[]): void {
    const idsOf = (kind: EntityRef['kind']) => new Set(entities.flatMap((one) => (one.kind === kind ? one.id : [])));
    const [instances, workloads] = [idsOf('instance'), idsOf('workload')];
    const all = [...this.#known.values()].flatMap(({ container }) => container ?? []);
    const own = all.filter(
      (one) => instances.has(containerInstanceIdOf(one)) || workloads.has(containerWorkloadIdOf(one)),
    );
    for (const { Id } of withGuests(own, all)) this.expire(Id);
  }

  clear(): void {
    this.#known.clear();
  }

  /**
   * All containers with the cluster's label (`key=value`), running or not, oldest first. Containers removed during the read
   * are omitted. Client errors propagate, and what was inspected until then is kept.
   */
  async read(docker: Docker, clusterLabel: string, signal: AbortSignal): Promise<ContainerInspectInfo[]> {
    const first = await this.#readListed(docker, clusterLabel, signal);
    // A container that is gone may have a successor that the list lacked. Without it, a deploy would look like a removal.
    const inspected = first.includes(null) ? await this.#readListed(docker, clusterLabel, signal) : first;
    const containers = inspected
      .filter((container) => container !== null)
      .filter((one) => !isKeptAside(one) && !isTemporaryName(one.Name));
    for (const container of containers) learnContainerSecrets(container);
    return containers
      .map((container) => ({ container, atMs: Date.parse(container.Created) }))
      .sort((a, b) => a.atMs - b.atMs || (a.container.Name < b.container.Name ? -1 : 1))
      .map(({ container }) => container);
  }

  async #readListed(docker: Docker, clusterLabel: string, abortSignal: AbortSignal) {
    const listed = await docker.listContainers({ all: true, filters: { label: [clusterLabel] }, abortSignal });
    const ids = new Set(listed.map(({ Id }) => Id));
    for (const id of this.#known.keys()) if (!ids.has(id)) this.#known.delete(id);
    const found = listed.map((one) => this.#currentOf(one));
    const due = listed.entries().filter(([index]) => found[index] === null);
    // The workers share the iterator. One that fails closes it, which ends the others.
    const work = async () => {
      for (const [index, one] of due) found[index] = await this.#inspect(docker, one, abortSignal);
    };
    await Promise.all(Array.from({ length: parallelMax }, work));
    return found;
  }

  #currentOf(listed: ContainerInfo): ContainerInspectInfo | null {
    const known = this.#known.get(listed.Id);
    if (known?.state !== 'current') return null;
    const listing = listingOf(listed);
    if (listing.facts !== known.listing.facts || listing.upS < known.listing.upS) return null;
    known.listing = listing;
    return known.container ?? null;
  }

  async #inspect(
    docker: Docker,
    listed: ContainerInfo,
    abortSignal: AbortSignal,
  ): Promise<ContainerInspectInfo | null> {
    const { Id } = listed;
    const inspection: Inspection = {
      listing: listingOf(listed),
      container: this.#known.get(Id)?.container,
      state: 'reading',
    };
    this.#known.delete(Id);
    this.#known.set(Id, inspection);
    const container = await docker.getContainer(Id).inspect({ abortSignal }).catch(nullIfNotFound);
    inspection.container = container ?? undefined;
    if (inspection.state === 'reading') inspection.state = 'current';
    return container;
  }
}

/** @param Status a text such as `Up 5 seconds (health: starting)` or `Exited (137) 2 minutes ago` */
function listingOf({ State, Status = '', Names, NetworkSettings }: ContainerInfo): Listing {
  const networks = Object.entries(NetworkSettings?.Networks ?? {}).map(
    ([name, { IPAddress }]) => `${name} ${IPAddress}`,
  );
  const [, seconds, isNew] = /^Up (?:(\d+) second|(Less than))/.exec(Status) ?? [];
  return {
    facts: [State, /\(.*\)/.exec(Status)?.[0], Names?.toSorted(), networks.sort()].join(';'),
    upS: isNew ? 0 : Number(seconds ?? Number.POSITIVE_INFINITY),
  };
}
