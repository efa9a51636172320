import { constants } from 'node:os';
import type { ContainerInspectInfo } from 'dockerode';
import type { IntegrationStateStore } from '../../agent/ports.ts';
import type { RestartRisk } from '../../model/actions/restart-risk.ts';
import { lazily, memoizeWeak } from '../../model/collections/memoize.ts';
import type { Instance } from '../../model/inventory.ts';
import { ComposeRevisions } from './compose-revisions.ts';
import {
  composeServiceOf,
  containerAddressOf,
  containerInstanceIdOf,
  containerWorkloadIdOf,
  dockerComposeLabels,
  lastingNameOf,
  parseDockerTimeMs,
  requiredContainerNetworkOf,
  stopTimeoutMsOf,
} from './container.ts';
import type { DockerEvent } from './events.ts';
import type { DockerSnapshot } from './inventory.ts';
import {
  type ContainerLifecycle,
  classifyContainerLifecycle,
  composeWaitingStateOf,
  lastRunDurationMs,
} from './one-shot.ts';
import { interimRoleOf } from './replace/interim-names.ts';
import { withPeerNames } from './replace/peers.ts';

/** Facts about a container that `docker inspect` does not keep: the signals it was sent and its last IP address. */
interface Remembered {
  /** When each signal was last sent, by its number. */
  readonly signals?: Readonly<Record<string, number>>;
  readonly address?: string;
  /** Its DNS names on its network. */
  readonly aliases?: readonly string[];
}

/** How long Compose may take, on a busy host, from one step with a container to the next. */
const composeStepMs = 15_000;

/** A container that the agent has stopped to replace it counts as down after this time, as under an emergency stop. */
const replacementMsMax = 120_000;

const unstartedAmong = memoizeWeak((all: readonly ContainerInspectInfo[]) =>
  all.filter(({ State }) => State.Status === 'created'),
);

type LifecycleState = Pick<Instance, 'state' | 'pending' | 'graceEndsAtMs'>;

/** Tracks which containers are long-running services, and which of those are shutting down or waiting to start. */
export class ContainerLifecycles {
  readonly #store: IntegrationStateStore | null;
  readonly #graceMs: number;
  readonly #remembered: Map<string, Remembered>;
  /** By container id, when the agent finished restarting the container; `Infinity` while the restart is in progress. */
  readonly #restartedAtMs = new Map<string, number>();
  /** By container id, when Compose was last seen to keep the container waiting. */
  readonly #waitedAtMs = new Map<string, number>();
  readonly #dependencies = new Map<string, string>();
  readonly #revisions: ComposeRevisions;
  #replacing: ReadonlySet<string> = new Set();
  #written: string;
  #engineUpSinceMs: number | null = null;

  /**
   * @param graceMs minimum time that a container is given to shut down; Docker's events do not report the actual
   * `docker stop` timeout
   */
  constructor(store: IntegrationStateStore | null = null, graceMs = 600_000, revisions = new ComposeRevisions()) {
    this.#revisions = revisions;
    this.#store = store;
    this.#graceMs = graceMs;
    this.#remembered = new Map(store?.read() as [string, Remembered][] | null);
    this.#written = JSON.stringify([...this.#remembered]);
  }

  /** The workloads that had an unfinished replacement in the last snapshot. */
  get replacing(): ReadonlySet<string> {
    return this.#replacing;
  }

  recordEvent({ Type, Action, Actor: { ID, Attributes }, timeNano }: DockerEvent): void {
    if (Type !== 'container' || Action !== 'kill' || Attributes?.signal === undefined) return;
    const before = this.#remembered.get(ID);
    const atMs = Math.max(Math.floor(timeNano / 1e6), before?.signals?.[Attributes.signal] ?? 0);
    this.#remembered.set(ID, { ...before, signals: { ...before?.signals, [Attributes.signal]: atMs } });
  }

  /** Records a snapshot of all containers with the cluster's label, and forgets all others. */
  recordSnapshot({ containers, info }: DockerSnapshot): void {
    this.#engineUpSinceMs = info.upSinceMs;
    this.#replacing = new Set(containers.filter(({ Name }) => interimRoleOf(Name)).map(containerWorkloadIdOf));
    const ids = new Set(containers.map(({ Id }) => Id));
    for (const known of [this.#remembered, this.#restartedAtMs, this.#waitedAtMs])
      for (const id of known.keys()) if (!ids.has(id)) known.delete(id);
    for (const container of containers) {
      const address = containerAddressOf(container);
      if (address === null) continue;
      const aliases = container.NetworkSettings.Networks[requiredContainerNetworkOf(container) ?? '']?.Aliases;
      this.#remembered.set(container.Id, {
        ...this.#remembered.get(container.Id),
        address,
        ...(aliases && { aliases }),
      });
    }
    const holders = new Map(containers.map((container) => [containerAddressOf(container), container.Id]));
    for (const [id, { address, ...rest }] of this.#remembered)
      if (address !== undefined && (holders.get(address) ?? id) !== id) this.#remembered.set(id, rest);
    const text = JSON.stringify([...this.#remembered]);
    if (text !== this.#written) this.#store?.write([...this.#remembered]);
    this.#written = text;
  }

  /**
   * A stopped container's last IP address, or null if another container has it now. Other integrations identify the
   * container by this address.
   */
  lastAddressOf({ Id }: ContainerInspectInfo): string | null {
    return this.#remembered.get(Id)?.address ?? null;
  }

  /** The names under which a disconnected container was reached. If it was never seen connected, its Compose service. */
  lastAliasesOf({ Id, Config }: ContainerInspectInfo): string[] {
    return [this.#remembered.get(Id)?.aliases ?? Config.Labels[dockerComposeLabels.service] ?? []].flat();
  }

  /**
   * The container of each instance. Of one that is being replaced and its replacement, that is the running one, or
   * else the older.
   */
  membersOf(all: readonly ContainerInspectInfo[]): ContainerInspectInfo[] {
    const isUnborn = ({ Name, State }: ContainerInspectInfo) =>
      interimRoleOf(Name) === 'new' && State.Status === 'created';
    const watched = all.filter((container) => !isUnborn(container) && !this.isIgnored(container, all));
    const namesakes = [...Map.groupBy(watched, lastingNameOf).values()];
    const current = new Set(namesakes.map((pair) => pair.find(({ State }) => State.Running) ?? pair[0]));
    return watched
      .filter((container) => current.has(container))
      .map((container) => this.#revisions.versioned(this.#withDependencies(withPeerNames(container, all))));
  }

  /** `compose up --no-deps` leaves `depends_on` out of the new container's labels. */
  #withDependencies(container: ContainerInspectInfo): ContainerInspectInfo {
    const { Config } = container;
    const { dependsOn } = dockerComposeLabels;
    const service = containerWorkloadIdOf(container);
    const [own, known] = [Config.Labels[dependsOn], this.#dependencies.get(service)];
    if (own) this.#dependencies.set(service, own);
    return own || !known
      ? container
      : { ...container, Config: { ...Config, Labels: { ...Config.Labels, [dependsOn]: known } } };
  }

  /** The agent neither watches nor touches one-shot containers and Swarm tasks. */
  isIgnored(container: ContainerInspectInfo, all: readonly ContainerInspectInfo[]): boolean {
    return !['service', 'unsure'].includes(this.#lifecycleOf(container, all));
  }

  risksOf(all: readonly ContainerInspectInfo[]): RestartRisk[] {
    return all
      .filter((container) => this.#lifecycleOf(container, all) === 'unsure')
      .map((container) => ({
        kind: 'may-be-one-shot',
        entity: { kind: 'instance', id: containerInstanceIdOf(container) },
        exitCode: container.State.ExitCode,
        ranMs: lastRunDurationMs(container),
      }));
  }

  /**
   * The container's state if Docker's own status does not show it (terminating, restarting, waiting); otherwise null.
   */
  stateOf(container: ContainerInspectInfo, all: readonly ContainerInspectInfo[], nowMs: number): LifecycleState | null {
    const graceEndsAtMs = this.graceEndsAtMs(container, nowMs);
    if (graceEndsAtMs !== null) return { state: 'terminating', graceEndsAtMs };
    const { Name, State } = container;
    if (interimRoleOf(Name) === 'old' && !State.Running && nowMs - Date.parse(State.FinishedAt) < replacementMsMax)
      return { state: 'starting' };
    const isRestarting = container.State.Status === 'exited' && nowMs <= (this.#restartedAtMs.get(container.Id) ?? 0);
    return isRestarting ? { state: 'starting' } : this.#composeStateOf(container, all, nowMs);
  }

  /**
   * The state of a container that Compose is about to start, replace or remove. Docker does not say who stopped a
   * container, so every requested stop gets the time of one step; a crash or a kill gets none.
   */
  #composeStateOf(
    container: ContainerInspectInfo,
    all: readonly ContainerInspectInfo[],
    nowMs: number,
  ): LifecycleState | null {
    const { Id, Config, State } = container;
    if (State.Running || composeServiceOf(Config.Labels) === null) return null;
    const { project, service, dependsOn } = dockerComposeLabels;
    const isPeer = (other: ContainerInspectInfo) => other.Config.Labels[project] === Config.Labels[project];
    // Compose starts nothing until all the containers that it replaces have shut down.
    const isBusy = lazily(() => all.some((other) => isPeer(other) && this.graceEndsAtMs(other, nowMs) !== null));
    const isWaiting = (other: ContainerInspectInfo) =>
      isBusy() || composeWaitingStateOf(other, all, nowMs)?.state === 'starting';
    const signalAtMs = this.#stopSignalAtMs(container);
    // It stops a container, and those that depend on it, about when it creates the replacement.
    const needed = Config.Labels[dependsOn]?.split(',').map((entry) => entry.split(':')[0]) ?? [];
    const isOfSameRollout = (other: ContainerInspectInfo) =>
      other.Id === Id ||
      (signalAtMs !== null &&
        [Config.Labels[service], ...needed].includes(other.Config.Labels[service]) &&
        Math.abs(Date.parse(other.Created) - signalAtMs) < 2 * composeStepMs);
    if (unstartedAmong(all).some((other) => isPeer(other) && isOfSameRollout(other) && isWaiting(other)))
      this.#waitedAtMs.set(Id, nowMs);
    const endsAtMs = Math.max(this.#waitedAtMs.get(Id) ?? 0, parseDockerTimeMs(State.FinishedAt) ?? 0) + composeStepMs;
    if (State.Status === 'created')
      return composeWaitingStateOf(container, all, nowMs) ?? (nowMs < endsAtMs ? { state: 'starting' } : null);
    return signalAtMs !== null && nowMs < endsAtMs ? { state: 'terminating', graceEndsAtMs: endsAtMs } : null;
  }

  /**
   * End of the grace period; null unless the container is shutting down. A process that ignores its stop signal for the
   * whole period counts as running again.
   */
  graceEndsAtMs(container: ContainerInspectInfo, nowMs: number): number | null {
    const sinceMs = this.#stopSignalAtMs(container);
    if (sinceMs === null || container.State.Status !== 'running') return null;
    const endsAtMs = sinceMs + Math.max(this.#graceMs, stopTimeoutMsOf(container) ?? 0);
    return nowMs < endsAtMs ? endsAtMs : null;
  }

  /** Runs a restart so that the exit during it is not reported as a crash. */
  whileRestarting<Result>({ Id }: ContainerInspectInfo, restart: () => Promise<Result>): Promise<Result> {
    this.#restartedAtMs.set(Id, Number.POSITIVE_INFINITY);
    return restart().finally(() => this.#restartedAtMs.set(Id, Date.now()));
  }

  #lifecycleOf(container: ContainerInspectInfo, all: readonly ContainerInspectInfo[]): ContainerLifecycle {
    const wasStopped = this.#stopSignalAtMs(container) !== null;
    return classifyContainerLifecycle(container, { all, wasStopped, engineUpSinceMs: this.#engineUpSinceMs });
  }

  /** When the container's current or last run last received a stop signal. */
  #stopSignalAtMs({ Id, Config, State }: ContainerInspectInfo): number | null {
    const signals = this.#remembered.get(Id)?.signals;
    if (signals === undefined) return null;
    const { StopSignal = 'TERM' } = Config as { StopSignal?: string };
    const atMs = Math.max(...['TERM', 'INT', StopSignal].map((name) => signals[signalNumber(name)] ?? 0));
    return atMs > (parseDockerTimeMs(State.StartedAt) ?? Number.POSITIVE_INFINITY) ? atMs : null;
  }
}

/** Docker's signal number for `SIGRTMIN`. It is needed for systemd containers, whose stop signal is `SIGRTMIN+3`. */
const realTimeMin = 34;

/** Docker accepts `SIGQUIT`, `quit` and `3` as the same signal. */
function signalNumber(written: string): number {
  const name = written.toUpperCase().replace(/^SIG/, '');
  if (name.startsWith('RTMIN')) return realTimeMin + Number(name.slice('RTMIN'.length));
  return constants.signals[`SIG${name}` as NodeJS.Signals] ?? Number(name);
}
