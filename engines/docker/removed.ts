import type { Kept } from '../../agent/ports.ts';
import type { ClusterEvent } from '../../model/observation.ts';
import {
  type ContainerSettings,
  composeLabel,
  composeServiceOf,
  instanceIdOf,
  label,
  workloadIdOf,
} from './container.ts';
import type { EngineEvent } from './events.ts';
import { type Gone, keptMembers, settingsOf } from './kept-members.ts';

/** How long a container that is gone is remembered, ms. */
const rememberedMs = 3_600_000;
/** The same where it is missed: who is asked at night may answer in the morning. */
const missedForMs = 24 * 3_600_000;
/** What goes within this of something that was stopped first is taken away together with it, ms: a stop takes its grace. */
const togetherMs = 60_000;

/**
 * Containers that were there and are not any more, as they were last seen. The engine forgets them at once, and with the
 * last one of a workload everything that said how many there should be and how to make one.
 */
export class RemovedContainers {
  readonly #kept;
  #present: readonly ContainerSettings[] = [];
  #gone: readonly Gone[] = [];
  readonly #stopped = new Set<string>();
  readonly #removedAtMs = new Map<string, number>();

  /** @param kept where it is kept for the next process; nowhere unless given */
  constructor(kept: Kept | null = null) {
    this.#kept = kept === null ? null : keptMembers(kept);
  }

  /**
   * Takes up what a process before this one has kept.
   * @returns until when that one has watched; null where there was none of late
   */
  recall(nowMs: number): number | null {
    const known = this.#kept?.recall(nowMs, missedForMs) ?? null;
    if (known === null) return null;
    this.#present = known.present;
    this.#gone = known.gone;
    for (const id of known.stopped) this.#stopped.add(id);
    for (const [id, atMs] of known.removedAtMs) this.#removedAtMs.set(id, atMs);
    return known.atMs;
  }

  /** Events tell what no picture shows: whether somebody stopped a container before it went. */
  hear({ Type, Action, Actor: { ID }, timeNano }: EngineEvent): void {
    if (Type !== 'container') return;
    if (Action === 'stop') this.#stopped.add(ID);
    if (Action === 'start') this.#stopped.delete(ID);
    if (Action === 'destroy') this.#removedAtMs.set(ID, Math.floor(timeNano / 1e6));
  }

  /** A container that is still there and is no member, such as a finished one-shot, is never missed. */
  forget(containerIds: ReadonlySet<string>): void {
    this.#present = this.#present.filter(({ Id }) => !containerIds.has(Id));
  }

  /** @param now every container of the cluster, oldest first */
  note(now: readonly ContainerSettings[], nowMs: number): void {
    const isThere = among(now);
    const left = this.#present.filter((container) => !isThere(container)).toReversed();
    const isAsBefore = among([...now, ...left]);
    const missed = new Set(this.missed(now));
    const older = this.#gone.filter(
      ({ container, atMs }) =>
        nowMs - atMs < (missed.has(container) ? missedForMs : rememberedMs) && !isAsBefore(container),
    );
    this.#gone = [...left.map((container) => ({ container: settingsOf(container), atMs: nowMs })), ...older];
    this.#present = now;
    const known = new Set([...now, ...this.#gone.map(({ container }) => container)].map(({ Id }) => Id));
    for (const ids of [this.#stopped, this.#removedAtMs])
      for (const id of ids.keys()) if (!known.has(id)) ids.delete(id);
    const [stopped, removedAtMs] = [[...this.#stopped], [...this.#removedAtMs]];
    this.#kept?.keep({ present: now, gone: this.#gone, stopped, removedAtMs }, nowMs);
  }

  /** What the engine has said of those that are gone. */
  events(): ClusterEvent[] {
    return this.#gone.flatMap(({ container }) => {
      const observedAtMs = this.#removedAtMs.get(container.Id);
      const entity = { kind: 'instance', id: instanceIdOf(container) } as const;
      const event = { kind: 'event', source: 'docker', entity, name: 'instance.removed', attributes: {} } as const;
      return observedAtMs === undefined ? [] : [{ ...event, observedAtMs }];
    });
  }

  /** All that a workload had. The last to go comes first. */
  of(workloadId: string): readonly ContainerSettings[] {
    return this.#gone.map(({ container }) => container).filter((container) => workloadIdOf(container) === workloadId);
  }

  /**
   * Those that should be there: of a workload of which fewer are left than it declares, none perhaps, and of a service of
   * Docker Compose. What was stopped before it was removed, and what went together with that, is not missed:
   * so do `docker compose down` and `up --scale`, and whoever means it.
   * @param now every container of the cluster
   */
  missed(now: readonly ContainerSettings[]): readonly ContainerSettings[] {
    const isThere = among(now);
    const takenAway = this.#gone.filter(({ container }) => this.#stopped.has(container.Id));
    const isTakenAway = (one: Gone) =>
      takenAway.some(
        (other) =>
          ownerOf(other.container) === ownerOf(one.container) &&
          Math.abs(this.#wentAtMs(other) - this.#wentAtMs(one)) <= togetherMs,
      );
    return this.#gone
      .filter((one) => !isThere(one.container) && this.#isDeclared(one.container, now) && !isTakenAway(one))
      .map(({ container }) => container);
  }

  #isDeclared(container: ContainerSettings, now: readonly ContainerSettings[]): boolean {
    const own = now.filter((one) => workloadIdOf(one) === workloadIdOf(container));
    const { [label.desired]: desired } = (own.at(-1) ?? container).Config.Labels;
    if (desired !== undefined) return own.length < Number(desired);
    const atMs = this.#removedAtMs.get(container.Id);
    if (composeServiceOf(container.Config.Labels) === null || atMs === undefined) return false;
    // Whoever has asked Compose since has had as many made as there should be.
    return !own.some(({ Created, Config }) => !(label.createdBy in Config.Labels) && Date.parse(Created) > atMs);
  }

  #wentAtMs({ container, atMs }: Gone): number {
    return this.#removedAtMs.get(container.Id) ?? atMs;
  }
}

/** Whether a container is among those given, under its name or another. */
function among(containers: readonly ContainerSettings[]): (container: ContainerSettings) => boolean {
  const known = new Set(containers.flatMap((container) => [container.Id, instanceIdOf(container)]));
  return (container) => known.has(container.Id) || known.has(instanceIdOf(container));
}

/** What is taken away as a whole: a project of Docker Compose, or a workload. */
function ownerOf(container: ContainerSettings): string {
  return container.Config.Labels[composeLabel.project] ?? workloadIdOf(container);
}
