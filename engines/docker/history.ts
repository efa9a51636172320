import type { ContainerInspectInfo } from 'dockerode';
import { isBetweenCrashes } from '../shared/between-crashes.ts';
import { type ContainerRunHistory, loopRestarts } from './container.ts';
import { ContainerRuns } from './container-runs.ts';
import { type DockerEvent, eventContainerId } from './events.ts';

/** Remembers what Docker does not: how each container's earlier runs ended, and when its processes were OOM-killed. */
export interface ContainerHistory {
  /** Records one inspection and returns the container's run history. */
  observe(container: ContainerInspectInfo): ContainerRunHistory;
  /** Whether a container runs at the moment, but keeps exiting. */
  keepsExiting(container: ContainerInspectInfo, nowMs: number): boolean;
  readonly survivedKillsAtMs: ContainerRuns['survivedKillsAtMs'];
  /**
   * Records one Docker event.
   * @returns `implied` if it is a network event that merely results from the container stopping or starting, and should
   * not be reported; otherwise `told`
   */
  recordEvent(event: DockerEvent): 'told' | 'implied';
  /** Forgets every container that is not among those given. */
  retainOnly(containerIds: ReadonlySet<string>): void;
}

export function containerHistory(): ContainerHistory {
  const runs = new Map<string, ContainerRuns>();
  const runsOf = (id: string) => {
    const known = runs.get(id) ?? new ContainerRuns();
    runs.set(id, known);
    return known;
  };
  const up = new Set<string>();
  return {
    observe(container) {
      if (container.State.Running) up.add(container.Id);
      else up.delete(container.Id);
      const own = runsOf(container.Id);
      own.recordInspection(container);
      return { exits: own.exits() };
    },
    keepsExiting: ({ Id, State, RestartCount }, nowMs) =>
      State.Status === 'running' &&
      RestartCount >= loopRestarts &&
      // On a slow engine, the run may have started long after the read began.
      isBetweenCrashes(runsOf(Id).previousRunMs(), Math.max(0, nowMs - Date.parse(State.StartedAt))),
    survivedKillsAtMs: (container, nowMs) => runsOf(container.Id).survivedKillsAtMs(container, nowMs),
    recordEvent(event) {
      const containerId = eventContainerId(event);
      if (event.Type === 'network') return up.has(containerId) ? 'told' : 'implied';
      if (event.Action === 'start') up.add(containerId);
      if (event.Action === 'die') up.delete(containerId);
      runsOf(containerId).recordEvent(event);
      return 'told';
    },
    retainOnly(containerIds) {
      for (const id of runs.keys()) if (!containerIds.has(id)) runs.delete(id);
      for (const id of up) if (!containerIds.has(id)) up.delete(id);
    },
  };
}
