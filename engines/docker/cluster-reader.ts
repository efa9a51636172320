import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import type { Clock, IntegrationStateStore } from '../../agent/ports.ts';
import type { InventoryPart, Workload } from '../../model/inventory.ts';
import type { ClusterEvent, InventoryObservation } from '../../model/observation.ts';
import type { EngineLatency } from '../shared/engine-latency.ts';
import { storeSection } from '../shared/store-section.ts';
import type { DockerChangeHistory } from './changes/change-history.ts';
import { copiedFileWatch } from './changes/copied-file-watch.ts';
import { dockerErrorMessage, type LazyDockerClient } from './client.ts';
import { ComposeRevisions } from './compose-revisions.ts';
import {
  composeServiceOf,
  containerAddressOf,
  containerInstanceIdOf,
  containerWorkloadIdOf,
  swarmTaskLabel,
} from './container.ts';
import { ContainerInspections } from './container-inspections.ts';
import { readDockerEventHistory } from './event-history.ts';
import { type ContainerHistory, containerHistory } from './history.ts';
import {
  type ContainerMetricsEndpoint,
  type DockerSnapshot,
  readDockerSnapshot,
  toDockerInventory,
  toMetricsEndpoint,
} from './inventory.ts';
import { LayerFiles } from './layer-files.ts';
import { ContainerLifecycles } from './lifecycles.ts';
import { memoryKillConditions } from './memory-kills.ts';
import { MountedConfigs } from './mounted-configs.ts';
import { RemovedContainers } from './removed-containers.ts';
import { composeUpCommand, sourcesOfContainer } from './sources.ts';
import { SwarmServicePoller } from './swarm.ts';
import type { ContainerVersionHistory } from './versions.ts';
import { inferDockerWorkloadChanges } from './workload-changes.ts';

export type DockerReadResult =
  | {
      readonly ok: true;
      readonly inventory: InventoryObservation;
      /**
       * Workload changes since the previous snapshot. On the first read, it holds the container removals from before
       * the agent started.
       */
      readonly changes: readonly ClusterEvent[];
    }
  | { readonly ok: false; readonly why: string };

/** Reads snapshots of one cluster from the engine and caches the last one. */
export interface DockerClusterReader {
  readonly history: ContainerHistory;
  readonly removed: RemovedContainers;
  readonly lifecycles: ContainerLifecycles;
  readonly inspections: ContainerInspections;
  /** What these have read shows in the edges of later snapshots. */
  readonly configs: MountedConfigs;
  readonly layers: LayerFiles;
  /** Set if containers may be replaced. */
  readonly readCopies: ReturnType<typeof copiedFileWatch> | null;
  read(signal: AbortSignal): Promise<DockerReadResult>;
  /** Containers in the last snapshot, oldest first. */
  containers(): readonly ContainerInspectInfo[];
  /** Whether the agent ignores a container despite its cluster label, because it is a run-once task or a Swarm task. */
  isIgnored(containerId: string): boolean;
  endpoints(): readonly ContainerMetricsEndpoint[];
  /** An instance's last known network address since the collector started. */
  lastAddressOf(instanceId: string): string | null;
}

interface ReaderOptions {
  readonly latency?: EngineLatency;
  readonly scrapesWorkers?: boolean | undefined;
  readonly shutdownGraceMs?: number | undefined;
  readonly versions?: ContainerVersionHistory | undefined;
  readonly changes?: DockerChangeHistory;
}

/** How far back to query for events at startup. The engine keeps at most 256 events, so it may return less. */
const signalsSinceMs = 24 * 3_600_000;

/**
 * @param label `key=value` that selects the cluster's containers
 * @param store persists container settings across agent restarts
 */
export function dockerClusterReader(
  docker: LazyDockerClient,
  label: string,
  clock: Clock,
  store: IntegrationStateStore | null,
  { latency, scrapesWorkers, shutdownGraceMs, versions, changes: changeHistory }: ReaderOptions = {},
): DockerClusterReader {
  const revisions = new ComposeRevisions(store && storeSection(store, 'revisions'));
  const memory: ReaderState = {
    history: containerHistory(),
    removed: new RemovedContainers(store),
    lifecycles: new ContainerLifecycles(store && storeSection(store, 'lifecycles'), shutdownGraceMs, revisions),
    configs: new MountedConfigs(docker, clock, (read) => changeHistory?.recordFiles(read)),
    layers: new LayerFiles(docker, clock, changeHistory, versions),
    versions,
    addresses: new Map(),
    members: null,
    ignored: new Set(),
  };
  const { history, removed, lifecycles, configs, layers, addresses } = memory;
  const inspections = new ContainerInspections();
  const swarm = new SwarmServicePoller(label);
  versions?.remember(changeHistory?.replacedContainers(clock.nowMs()) ?? []);
  return {
    readCopies: changeHistory?.mayRecreate ? copiedFileWatch(docker, changeHistory) : null,
    history,
    removed,
    lifecycles,
    inspections,
    configs,
    layers,
    read: inTurn(async (signal) => {
      const observedAtMs = clock.nowMs();
      try {
        // Race the calls below against the abort signal, because some Docker client calls ignore it.
        const client = await docker();
        if (memory.members === null)
          await Promise.race([replayEventHistory(memory, client, observedAtMs, signal), aborted(signal)]);
        const snapshot = await Promise.race([readDockerSnapshot(client, label, inspections, signal), aborted(signal)]);
        const changes = applySnapshot(memory, snapshot, observedAtMs);
        const own = partOf(memory, snapshot, observedAtMs);
        const tasks = snapshot.containers.filter(({ Config }) => swarmTaskLabel in Config.Labels).length;
        const ofSwarm = await swarm.observe(client, snapshot.info.swarmRole ?? null, tasks, clock.nowMs());
        const conditions = [...(own.conditions ?? []), ...(ofSwarm.conditions ?? [])];
        changeHistory?.recordSnapshot(
          memory.members ?? [],
          own.workloads ?? [],
          snapshot.info,
          observedAtMs,
          lifecycles.replacing,
        );
        const recorded = changeHistory && { recordedChanges: changeHistory.list() };
        const part = { ...own, ...ofSwarm, ...recorded, ...(conditions.length > 0 && { conditions }) };
        const inventory = { kind: 'inventory', source: 'docker', observedAtMs, part, ...latency?.reported } as const;
        return { ok: true, inventory, changes };
      } catch (error) {
        return { ok: false, why: dockerErrorMessage(error) };
      }
    }),
    containers: () => memory.members ?? [],
    isIgnored: (containerId) => memory.ignored.has(containerId),
    endpoints: () =>
      (memory.members ?? []).map((container) =>
        toMetricsEndpoint(container, container.State.Running ? containerAddressOf(container) : null, scrapesWorkers),
      ),
    lastAddressOf: (instanceId) => addresses.get(instanceId) ?? null,
  };
}

/**
 * Lets one read run at a time. An older snapshot that arrived after a newer one would look like a change back. Callers that
 * have waited together share the next snapshot, and the first of them gets its changes.
 */
function inTurn(read: DockerClusterReader['read']): DockerClusterReader['read'] {
  let queue: Promise<unknown> = Promise.resolve();
  let begun = 0;
  let last: { readonly number: number; readonly seen: DockerReadResult } | null = null;
  return (signal) => {
    const [earlier, begunBefore] = [queue, begun];
    const readOrShare = async (): Promise<DockerReadResult> => {
      if (last?.seen.ok && last.number > begunBefore) return { ...last.seen, changes: [] };
      last = { number: ++begun, seen: await read(signal) };
      return last.seen;
    };
    const result = Promise.race([aborted(signal), earlier]).then(
      readOrShare,
      (error): DockerReadResult => ({ ok: false, why: dockerErrorMessage(error) }),
    );
    queue = earlier.then(() => result);
    return result;
  };
}

interface ReaderState extends Pick<DockerClusterReader, 'history' | 'removed' | 'lifecycles' | 'configs' | 'layers'> {
  readonly versions: ContainerVersionHistory | undefined;
  readonly addresses: Map<string, string>;
  /** The monitored containers in the last snapshot; null before the first snapshot. */
  members: readonly ContainerInspectInfo[] | null;
  /** Ids of the containers in the last snapshot that are not monitored: run-once tasks and Swarm tasks. */
  ignored: ReadonlySet<string>;
}

/**
 * Replays Docker's event history to learn which containers were removed, signalled or killed while the agent was not
 * running.
 */
async function replayEventHistory(
  { history, removed, lifecycles }: ReaderState,
  client: Docker,
  nowMs: number,
  signal: AbortSignal,
) {
  const ofRuns = { type: ['container'], event: ['kill', 'start', 'die', 'oom', 'update'] };
  for (const event of await readDockerEventHistory(client, ofRuns, nowMs - signalsSinceMs, signal)) {
    lifecycles.recordEvent(event);
    history.recordEvent(event);
  }
  const sinceMs = removed.restore(nowMs);
  if (sinceMs === null) return;
  const filters = { type: ['container'], event: ['start', 'stop', 'destroy'] };
  for (const event of await readDockerEventHistory(client, filters, sinceMs, signal)) removed.recordEvent(event);
}

/** @returns the changes since the previous snapshot */
function applySnapshot(memory: ReaderState, snapshot: DockerSnapshot, observedAtMs: number): ClusterEvent[] {
  const { history, removed, lifecycles, addresses, members: before } = memory;
  lifecycles.recordSnapshot(snapshot);
  const members = lifecycles.membersOf(snapshot.containers);
  const memberIds = new Set(members.map(({ Id }) => Id));
  memory.members = members;
  memory.ignored = new Set(
    snapshot.containers
      .filter((container) => !memberIds.has(container.Id) && lifecycles.isIgnored(container, snapshot.containers))
      .map(({ Id }) => Id),
  );
  const changes = before && inferDockerWorkloadChanges({ before, now: members, removed }, observedAtMs);
  removed.forget(memory.ignored);
  removed.recordSnapshot(members, observedAtMs);
  memory.versions?.record(members, snapshot.info, (id) => removed.of(id).length > 0);
  history.retainOnly(memberIds);
  for (const container of members) {
    const address = containerAddressOf(container);
    if (address !== null) addresses.set(containerInstanceIdOf(container), address);
  }
  // Emit a removal event for each run-once container that has finished. Otherwise several finishing together would look
  // like an unexplained loss of instances.
  const about = { kind: 'event', source: 'docker', observedAtMs, name: 'instance.removed', attributes: {} } as const;
  const finished = (before ?? [])
    .filter(({ Id }) => memory.ignored.has(Id))
    .map(
      (container): ClusterEvent => ({ ...about, entity: { kind: 'instance', id: containerInstanceIdOf(container) } }),
    );
  return [...(changes ?? removed.events()), ...finished];
}

function partOf(memory: ReaderState, snapshot: DockerSnapshot, nowMs: number): InventoryPart {
  const { history, removed, lifecycles, configs, layers, versions, members } = memory;
  const containers = members ?? [];
  const lastAddressOf = (container: ContainerInspectInfo) => lifecycles.lastAddressOf(container);
  const missed = removed.missed(containers);
  configs.retainOnly([...containers, ...missed]);
  const part = toDockerInventory({ ...snapshot, containers }, history, missed, lastAddressOf, (one) =>
    configs.hostDigestsOf(one),
  );
  const layerFactsOf = layers.factsAmong(containers);
  const seen = part.instances!.map((listed, i) => {
    const container = containers[i]!;
    const state = history.keepsExiting(container, nowMs) ? 'crash-looping' : listed.state;
    const instance = {
      ...listed,
      state,
      ...layerFactsOf(container),
      ...lifecycles.stateOf(container, snapshot.containers, nowMs),
    };
    return { instance, killsAtMs: history.survivedKillsAtMs(container, nowMs) };
  });
  const instances = seen.map(({ instance }) => instance);
  const conditions = memoryKillConditions(seen, nowMs);
  // A start by the restart policy follows a crash, and a removed container stays a fault beside a rollout.
  const changing = instances.filter(
    ({ state, restarts, labels }) =>
      composeServiceOf(labels) !== null && (state === 'terminating' || (state === 'starting' && restarts === 0)),
  );
  const rolling = new Set(changing.map(({ workloadId }) => workloadId)).difference(
    new Set(missed.map(containerWorkloadIdOf)),
  );
  return {
    ...part,
    workloads: part.workloads!.map((workload) => ({
      ...workload,
      ...(versions && rollbackFactsOf(workload.id, versions, containers)),
      ...(rolling.has(workload.id) && { rollout: 'rolling' }),
    })),
    instances,
    ...(conditions.length > 0 && { conditions }),
    restartRisks: lifecycles.risksOf(snapshot.containers),
  };
}

function aborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => {
    signal.throwIfAborted();
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
}

function rollbackFactsOf(
  workloadId: string,
  versions: ContainerVersionHistory,
  members: readonly ContainerInspectInfo[],
): Partial<Workload> {
  const [previousVersion, rollbacks] = [versions.previousOf(workloadId), versions.rollbacksOf(workloadId)];
  if (rollbacks === undefined) return { previousVersion };
  const paths = rollbacks.find(({ toVersion }) => toVersion === previousVersion)?.fields.map(({ path }) => path);
  const newest = members.findLast((container) => containerWorkloadIdOf(container) === workloadId);
  const redoCommand = newest && composeUpCommand(newest);
  return {
    previousVersion,
    rollbacks: redoCommand ? rollbacks.map((rollback) => ({ ...rollback, redoCommand })) : rollbacks,
    ...(newest && { sources: sourcesOfContainer(newest, paths) }),
  };
}
