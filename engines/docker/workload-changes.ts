import type { ClusterEvent } from '../../model/observation.ts';
import { type ContainerSettings, containerVersionOf, containerWorkloadIdOf, writingActionOf } from './container.ts';
import { desiredReplicasOf } from './inventory.ts';
import type { RemovedContainers } from './removed-containers.ts';

/**
 * A workload whose first container is younger than this is still being set up, so new containers are not reported as
 * scaling.
 */
const setUpMs = 60_000;

interface SnapshotPair {
  /** The cluster's containers in the previous snapshot and in the current one, oldest first. */
  readonly before: readonly ContainerSettings[];
  readonly now: readonly ContainerSettings[];
  readonly removed: Pick<RemovedContainers, 'of'>;
}

/**
 * Infers deployment and scale-out events from newly created containers, because Docker has no workload objects. A new
 * version is a deployment; more containers than were desired is a scale-out. Removals and replacements produce no
 * event, because they may be failures and repairs.
 */
export function inferDockerWorkloadChanges(
  { before, now, removed }: SnapshotPair,
  observedAtMs: number,
): ClusterEvent[] {
  const known = new Set(before.map(({ Id }) => Id));
  const grown = new Set(now.filter(({ Id }) => !known.has(Id)).map(containerWorkloadIdOf));
  return [...grown].flatMap((id): ClusterEvent[] => {
    const isOwn = (container: ContainerSettings) => containerWorkloadIdOf(container) === id;
    const was = [...removed.of(id), ...before.filter(isOwn)];
    const is = now.filter(isOwn);
    const [last, newest] = [was.at(-1), is.at(-1)!];
    const beganAtMs = Math.min(...was.map(({ Created }) => Date.parse(Created)));
    if (last === undefined) return [];
    // The core knows its own action by the time, and a slow engine shows the result long after it.
    const isOwnWork = ![undefined, writingActionOf(last)].includes(writingActionOf(newest));
    const atMs = isOwnWork ? Math.min(observedAtMs, Date.parse(newest.Created)) : observedAtMs;
    const about = { kind: 'event', source: 'docker', observedAtMs: atMs, entity: { kind: 'workload', id } } as const;
    const [previous, version] = [containerVersionOf(last), containerVersionOf(newest)];
    if (version !== previous) return [{ ...about, name: 'workload.deployed', attributes: { version, previous } }];
    const [from, to] = [was, is].map((own) => Math.max(own.length, desiredReplicasOf(own))) as [number, number];
    return to > from && observedAtMs - beganAtMs >= setUpMs
      ? [{ ...about, name: 'workload.scaled', attributes: { from, to } }]
      : [];
  });
}
