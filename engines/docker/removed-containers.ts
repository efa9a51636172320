import type { IntegrationStateStore } from '../../agent/ports.ts';
import type { ClusterEvent } from '../../model/observation.ts';
import {
  type ContainerSettings,
  composeServiceOf,
  containerInstanceIdOf,
  containerWorkloadIdOf,
  declaredReplicasOf,
  dockerComposeLabels,
  homeostatContainerLabels,
} from './container.ts';
import { containerSettingsOf, containerStore, type RemovedContainer } from './container-store.ts';
import type { DockerEvent } from './events.ts';

/** How long a removed container is remembered. */
const retentionMs = 3_600_000;
/**
 * How long to remember a removed container that should still exist. It is a full day because approval to recreate the
 * container may not come until the next morning.
 */
const missingRetentionMs = 24 * 3_600_000;
/**
 * Containers removed within this time of a stopped container count as part of the same teardown. The window allows for
 * each container's stop grace period.
 */
const teardownWindowMs = 60_000;

/**
 * Keeps the last known settings of removed containers, so that they can be recreated. Docker forgets a container's
 * settings as soon as it is removed.
 */
export class RemovedContainers {
  readonly #store;
  #present: readonly ContainerSettings[] = [];
  #gone: readonly RemovedContainer[] = [];
  readonly #stopped = new Set<string>();
  readonly #removedAtMs = new Map<string, number>();

  /** @param store persists the state across agent restarts; nothing is persisted if null */
  constructor(store: IntegrationStateStore | null = null) {
    this.#store = store === null ? null : containerStore(store);
  }

  /**
   * Restores the state that an earlier process stored.
   * @returns when that state was saved; null if there is no recent state
   */
  restore(nowMs: number): number | null {
    const known = this.#store?.load(nowMs, missingRetentionMs) ?? null;
    if (known === null) return null;
    this.#present = known.present;
    this.#gone = known.gone;
    for (const id of known.stopped) this.#stopped.add(id);
    for (const [id, atMs] of known.removedAtMs) this.#removedAtMs.set(id, atMs);
    return known.atMs;
  }

  /**
   * Records a Docker event. Only events show whether a container was stopped before it was removed; snapshots do not.
   */
  recordEvent({ Type, Action, Actor: { ID }, timeNano }: DockerEvent): void {
    if (Type !== 'container') return;
    if (Action === 'stop') this.#stopped.add(ID);
    if (Action === 'start') this.#stopped.delete(ID);
    if (Action === 'destroy') this.#removedAtMs.set(ID, Math.floor(timeNano / 1e6));
  }

  /**
   * Stops tracking the given containers, such as finished run-once tasks, so that they are never reported as missing.
   */
  forget(containerIds: ReadonlySet<string>): void {
    this.#present = this.#present.filter(({ Id }) => !containerIds.has(Id));
  }

  /** @param now every container of the cluster, oldest first */
  recordSnapshot(now: readonly ContainerSettings[], nowMs: number): void {
    const isThere = among(now);
    const left = this.#present.filter((container) => !isThere(container)).toReversed();
    const isAsBefore = among([...now, ...left]);
    const missed = new Set(this.missed(now));
    const older = this.#gone.filter(
      ({ container, atMs }) =>
        nowMs - atMs < (missed.has(container) ? missingRetentionMs : retentionMs) && !isAsBefore(container),
    );
    this.#gone = [...left.map((container) => ({ container: containerSettingsOf(container), atMs: nowMs })), ...older];
    this.#present = now;
    const known = new Set([...now, ...this.#gone.map(({ container }) => container)].map(({ Id }) => Id));
    for (const ids of [this.#stopped, this.#removedAtMs])
      for (const id of ids.keys()) if (!known.has(id)) ids.delete(id);
    const [stopped, removedAtMs] = [[...this.#stopped], [...this.#removedAtMs]];
    this.#store?.save({ present: now, gone: this.#gone, stopped, removedAtMs }, nowMs);
  }

  /** An `instance.removed` event for each remembered container whose removal time is known. */
  events(): ClusterEvent[] {
    return this.#gone.flatMap(({ container }) => {
      const observedAtMs = this.#removedAtMs.get(container.Id);
      const entity = { kind: 'instance', id: containerInstanceIdOf(container) } as const;
      const event = { kind: 'event', source: 'docker', entity, name: 'instance.removed', attributes: {} } as const;
      return observedAtMs === undefined ? [] : [{ ...event, observedAtMs }];
    });
  }

  /** A workload's removed containers, most recently removed first. */
  of(workloadId: string): readonly ContainerSettings[] {
    return this.#gone
      .map(({ container }) => container)
      .filter((container) => containerWorkloadIdOf(container) === workloadId);
  }

  /**
   * Removed containers that should still exist: their workload is below its declared replica count, or they belong to a
   * Compose service. A container is excluded if it was stopped before removal, or was removed together with a stopped
   * one. That indicates an intentional removal, such as `docker compose down`.
   * @param now every container of the cluster
   */
  missed(now: readonly ContainerSettings[]): readonly ContainerSettings[] {
    const isThere = among(now);
    const tornDown = this.#gone.filter(({ container }) => this.#stopped.has(container.Id));
    const isTornDown = (one: RemovedContainer) =>
      tornDown.some(
        (other) =>
          ownerOf(other.container) === ownerOf(one.container) &&
          Math.abs(this.#removalTimeMs(other) - this.#removalTimeMs(one)) <= teardownWindowMs,
      );
    return this.#gone
      .filter((one) => !isThere(one.container) && this.#isDeclared(one.container, now) && !isTornDown(one))
      .map(({ container }) => container);
  }

  #isDeclared(container: ContainerSettings, now: readonly ContainerSettings[]): boolean {
    const own = now.filter((one) => containerWorkloadIdOf(one) === containerWorkloadIdOf(container));
    const desired = declaredReplicasOf(own.length > 0 ? own : [container]);
    if (!Number.isNaN(desired)) return own.length < desired;
    const atMs = this.#removedAtMs.get(container.Id);
    if (composeServiceOf(container.Config.Labels) === null || atMs === undefined) return false;
    // The container is not missing if Compose has created another one for the service since the removal.
    return !own.some(
      ({ Created, Config }) => !(homeostatContainerLabels.createdBy in Config.Labels) && Date.parse(Created) > atMs,
    );
  }

  #removalTimeMs({ container, atMs }: RemovedContainer): number {
    return this.#removedAtMs.get(container.Id) ?? atMs;
  }
}

/** Returns a test for whether a container is in the given list, by container id or by instance id. */
function among(containers: readonly ContainerSettings[]): (container: ContainerSettings) => boolean {
  const known = new Set(containers.flatMap((container) => [container.Id, containerInstanceIdOf(container)]));
  return (container) => known.has(container.Id) || known.has(containerInstanceIdOf(container));
}

/** The unit that is torn down as a whole: a Compose project or a workload. */
function ownerOf(container: ContainerSettings): string {
  return container.Config.Labels[dockerComposeLabels.project] ?? containerWorkloadIdOf(container);
}
