import type { ContainerInspectInfo } from 'dockerode';
import type {
  ApiCallBudget,
  Clock,
  Collector,
  FreshFactsRequest,
  FreshFactsResponse,
  IntegrationStateStore,
  Timer,
} from '../../agent/ports.ts';
import { requestsIn } from '../../model/deadline.ts';
import type { Observation } from '../../model/observation.ts';
import { shareOfCalls } from '../../net/call-budget.ts';
import { type RepeatingTask, startRepeatingTask } from '../../net/repeat.ts';
import { EngineLatency } from '../shared/engine-latency.ts';
import type { DockerChangeHistory } from './changes/change-history.ts';
import { createLazyDockerClient, type DockerAddress } from './client.ts';
import { type DockerClusterReader, dockerClusterReader } from './cluster-reader.ts';
import { containerCpuLimitOf, containerInstanceIdOf, matchesDockerLabel, swarmTaskLabel } from './container.ts';
import type { ContainerInspections } from './container-inspections.ts';
import { followDockerEvents } from './event-stream.ts';
import { type DockerEvent, dockerEventToClusterEvent, eventContainerId } from './events.ts';
import type { ContainerLifecycles } from './lifecycles.ts';
import { type ContainerLogCursors, type ContainerLogStreams, containerLogStreams } from './log-streams.ts';
import type { RemovedContainers } from './removed-containers.ts';
import { type ContainerStatsStreams, type ContainerStatsTarget, createContainerStatsStreams } from './stats-streams.ts';
import type { ContainerVersionHistory } from './versions.ts';
import { createWorkerScraper, readWorkerMetrics } from './worker-metrics.ts';

export interface DockerCollectorOptions {
  /** Label that the cluster's containers carry, such as `homeostat.cluster=orders-local`. */
  readonly label: string;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly address?: DockerAddress;
  /** Limit on the rate of Docker API calls; unlimited if absent. */
  readonly calls?: ApiCallBudget | undefined;
  /** Persists container settings across agent restarts; nothing is persisted if absent. */
  readonly store?: IntegrationStateStore;
  /** Inventory poll interval, default 2,000 ms. An event triggers a poll before that. */
  readonly intervalMs?: number;
  /** Minimum time for which a container counts as terminating after its stop signal. */
  readonly shutdownGraceMs?: number | undefined;
  /** Records earlier versions; without it no workload can be rolled back. */
  readonly versions?: ContainerVersionHistory | undefined;
  /** Records what was changed; without it the inventory lists no changes. */
  readonly changes?: DockerChangeHistory;
  /** If false, only a container that names its metrics port is asked for metrics. */
  readonly scrapesWorkers?: boolean | undefined;
  /** While this is true, no worker is asked for its metrics. */
  readonly isStopped?: (() => boolean) | undefined;
}

export interface DockerCollector extends Collector {
  /** An instance's last known network address, for the reconnect action; null if it was never seen. */
  lastAddressOf(instanceId: string): string | null;
  /** Containers removed while the collector was running, so that a scale action can recreate them. */
  readonly removed: Pick<RemovedContainers, 'of' | 'missed'>;
  readonly lifecycles: ContainerLifecycles;
  readonly inspections: ContainerInspections;
}

/** Timeout of background requests to an engine that answers at once. */
const snapshotTimeoutMs = 5_000;
/** Spreads the reads of mounted files, so that they leave the API call budget to the inventory. */
const configReadsPerPoll = 4;
/** The engine walks a container's whole image to list what it has written. */
const layerTimeoutMs = 30_000;
/** Streams and rechecks get this share of the call budget. The rest is kept for the list and for what has changed. */
const spareCallsRatio = 0.9;
/** Containers are also inspected again in turn, for the changes that neither an event nor the list has shown. */
const rechecks = { everyMs: 100, perPollMax: 20 };
/** A read stops this long before the caller's timeout, so that its result still arrives in time. */
const answerMarginMs = 100;

/** The readers, streams and callbacks that the collector uses while it runs. */
interface Watch {
  readonly options: DockerCollectorOptions;
  readonly reader: DockerClusterReader;
  readonly latency: EngineLatency;
  readonly stats: ContainerStatsStreams;
  readonly logs: ContainerLogStreams;
  readonly emit: (batch: readonly Observation[]) => void;
  readonly report: (problem: string) => void;
  /** Aborted when the collector stops, so that requests in flight open no further streams. */
  readonly signal: AbortSignal;
}

/**
 * Watches the containers of one cluster on one Docker Engine: inventory, events, statistics, log lines, and the work
 * metrics that workers serve themselves.
 */
export function dockerCollector(options: DockerCollectorOptions): DockerCollector {
  const latency = new EngineLatency(options.clock);
  const docker = createLazyDockerClient(options.address, options.calls ?? null, latency);
  const spare = options.calls ? shareOfCalls(options.calls, spareCallsRatio) : null;
  const streaming = createLazyDockerClient(options.address, spare, latency);
  const reader = dockerClusterReader(docker, options.label, options.clock, options.store ?? null, {
    ...options,
    latency,
  });
  let sink: ((batch: readonly Observation[]) => void) | null = null;
  let stopWatching = (): void => {};
  const emit = (batch: readonly Observation[]): void => {
    if (batch.length > 0) sink?.(batch);
  };
  const stats = createContainerStatsStreams(streaming, emit);
  const logs = containerLogStreams(streaming, options, emit, loadLogCursors(options));

  return {
    name: 'docker',
    latencyMs: () => latency.ms,
    lastAddressOf: reader.lastAddressOf,
    removed: reader.removed,
    lifecycles: reader.lifecycles,
    inspections: reader.inspections,
    start(emitBatch, report) {
      sink = emitBatch;
      const ending = new AbortController();
      const { signal } = ending;
      const reportWhileOn = (why: string) => sink && report(why);
      const watch: Watch = { options, reader, latency, stats, logs, emit, report: reportWhileOn, signal };
      const snapshots = startPolls(watch, spare);
      const scrapeWorkers = createWorkerScraper();
      const metrics = startRepeatingTask(pollSchedule(options), async () => {
        if (options.isStopped?.()) return;
        const deadline = AbortSignal.any([signal, AbortSignal.timeout(snapshotTimeoutMs)]);
        emit(await scrapeWorkers(reader.endpoints(), options.clock.nowMs(), deadline));
      });
      const configs = startRepeatingTask(pollSchedule(options), () => readConfigs(watch));
      const layers = startRepeatingTask(pollSchedule(options), () => listLayers(watch));
      const onEvent = (event: DockerEvent): void => {
        if (handleEvent(watch, event)) snapshots.now();
      };
      const { clock, timer } = options;
      const endEvents = followDockerEvents({ docker, clock, timer, onEvent, onBreak: watch.report });
      stopWatching = () => {
        ending.abort();
        endEvents();
        reader.inspections.clear();
        for (const part of [snapshots, metrics, configs, layers, stats]) part.end();
        saveLogCursors(options, logs.end());
      };
    },
    stop() {
      sink = null;
      stopWatching();
    },
    readFacts(request, done) {
      void readFreshFacts(options, reader, stats, request).then((answer) => {
        // If the collector is not running, close the streams that were opened only for this request.
        if (sink === null) stats.end();
        done(answer);
      });
    },
  };
}

/** Stored log cursors older than this are discarded, because the lines since then are stale. */
const logCursorMaxAgeMs = 10 * 60_000;

interface StoredLogCursors {
  readonly heard?: { readonly atMs: number; readonly until: ContainerLogCursors };
}

/** Loads how far each container's log had been read at the agent's last clean shutdown. */
function loadLogCursors({ store, clock }: DockerCollectorOptions): ContainerLogCursors {
  const { heard } = (store?.read() ?? {}) as StoredLogCursors;
  return heard !== undefined && Math.abs(clock.nowMs() - heard.atMs) < logCursorMaxAgeMs ? heard.until : {};
}

/**
 * Saves how far each container's log has been read, so that a restarted agent can resume there. The next save of the
 * container settings deletes these positions.
 */
function saveLogCursors({ store, clock }: DockerCollectorOptions, until: ContainerLogCursors): void {
  const members = (store?.read() ?? {}) as object;
  store?.write({ ...members, heard: { atMs: clock.nowMs(), until } } satisfies StoredLogCursors);
}

const pollSchedule = ({ clock, timer, intervalMs = 2_000 }: DockerCollectorOptions) => ({ clock, timer, intervalMs });

/** @param spare the budget for the rechecks */
function startPolls(watch: Watch, spare: ApiCallBudget | null): RepeatingTask {
  const { options, reader } = watch;
  const recheck = rechecker(reader.inspections, options.clock, spare);
  return startRepeatingTask({ ...pollSchedule(options), pauseMs: () => pollPauseMs(reader) }, () => {
    recheck();
    return pollOnce(watch);
  });
}

/** A poll lists all containers, so in a large cluster the events of a while share one: 1 ms for each container beyond 50. */
const pollPauseMs = (reader: DockerClusterReader): number => Math.max(0, reader.containers().length - 50);

/** Returns a function that expires as many of the oldest inspections as are due since its last call. */
function rechecker(inspections: ContainerInspections, clock: Clock, calls: ApiCallBudget | null): () => void {
  let lastAtMs = clock.nowMs();
  return () => {
    const count = Math.min(rechecks.perPollMax, Math.floor(Math.abs(clock.nowMs() - lastAtMs) / rechecks.everyMs));
    if (count === 0 || (calls !== null && calls.used() + count > calls.perMinute)) return;
    lastAtMs = clock.nowMs();
    inspections.expireOldest(count);
  };
}

/**
 * Reads one inventory snapshot and emits it. An unchanged snapshot is emitted too, so that the inventory does not go
 * stale.
 */
async function pollOnce({ reader, latency, stats, logs, emit, report, signal }: Watch): Promise<void> {
  const seen = await reader.read(AbortSignal.any([signal, latency.deadline(snapshotTimeoutMs, requestsIn.read)]));
  if (signal.aborted) return;
  if (!seen.ok) return report(`inventory: ${seen.why}`);
  emit([...seen.changes, seen.inventory]);
  const running = reader.containers().filter(({ State }) => State.Running);
  stats.follow(running.map(toStatsTarget));
  const failed = reader.containers().filter(({ State }) => !State.Running && State.ExitCode !== 0);
  logs.follow(
    [...running, ...failed].map((container) => ({
      ...toStatsTarget(container),
      tty: container.Config.Tty,
      ...(!container.State.Running && { exitedAt: container.State.FinishedAt }),
    })),
  );
}

/** Runs apart from the poll, so that a slow file delays no snapshot. */
async function readConfigs({ options, reader, latency, signal }: Watch): Promise<void> {
  const deadline = AbortSignal.any([signal, latency.deadline(snapshotTimeoutMs, configReadsPerPoll)]);
  await Promise.all([
    reader.configs.read(reader.containers(), configReadsPerPoll, deadline),
    reader.readCopies?.(reader.containers(), options.clock.nowMs(), deadline),
  ]);
}

const listLayers = ({ reader, signal }: Watch): Promise<void> =>
  reader.layers.listDue(reader.containers(), AbortSignal.any([signal, AbortSignal.timeout(layerTimeoutMs)]));

/**
 * Records one Docker event and emits the matching cluster event.
 * @returns true if the event concerns this cluster, so that the inventory may have changed
 */
function handleEvent({ options, reader, emit }: Watch, event: DockerEvent): boolean {
  reader.inspections.expire(eventContainerId(event));
  // Ignore events of Swarm tasks. Check the label, because a short-lived task may end before any snapshot lists it.
  if (swarmTaskLabel in (event.Actor.Attributes ?? {})) return false;
  reader.removed.recordEvent(event);
  reader.lifecycles.recordEvent(event);
  const known = reader.containers().find(({ Id }) => Id === eventContainerId(event));
  const isImplied = reader.history.recordEvent(event) === 'implied';
  const clusterEvent = dockerEventToClusterEvent(event, options.label, known && containerInstanceIdOf(known));
  if (clusterEvent && !isImplied && !reader.isIgnored(eventContainerId(event))) emit([clusterEvent]);
  return known !== undefined || matchesDockerLabel(event.Actor.Attributes ?? {}, options.label);
}

/**
 * Reads a fresh snapshot, then the next metric samples of the requested running instances. An unresponsive instance is
 * just omitted.
 */
async function readFreshFacts(
  { clock, isStopped }: DockerCollectorOptions,
  reader: DockerClusterReader,
  stats: ContainerStatsStreams,
  request: FreshFactsRequest,
): Promise<FreshFactsResponse> {
  const signal = AbortSignal.timeout(Math.max(1, request.timeoutMs - answerMarginMs));
  const workloadIds = request.entities.flatMap(({ kind, id }) => (kind === 'workload' ? id : []));
  await reader.layers.listNow(reader.containers(), workloadIds, AbortSignal.timeout(Math.ceil(request.timeoutMs / 2)));
  reader.inspections.expireEntities(request.entities);
  const seen = await reader.read(signal);
  if (!seen.ok) return { ok: false, code: 'DOCKER_UNREACHABLE', message: seen.why };
  const named = new Set(request.entities.filter(({ kind }) => kind === 'instance').map(({ id }) => id));
  const running = reader.containers().filter((one) => one.State.Running && named.has(containerInstanceIdOf(one)));
  const reachable = reader.endpoints().filter(({ instanceId }) => named.has(instanceId) && !isStopped?.());
  // The snapshot ages while a sample is awaited.
  const sampling = AbortSignal.any([signal, AbortSignal.timeout(snapshotTimeoutMs)]);
  const [frames, work] = await Promise.all([
    Promise.all(running.map((container) => stats.next(toStatsTarget(container), sampling))),
    Promise.all(reachable.map((endpoint) => readWorkerMetrics(endpoint, clock.nowMs(), signal))),
  ]);
  return { ok: true, observations: [...seen.changes, seen.inventory, ...frames.flat(), ...work.flat()] };
}

function toStatsTarget(container: ContainerInspectInfo): ContainerStatsTarget {
  return {
    containerId: container.Id,
    instanceId: containerInstanceIdOf(container),
    cpuLimitCores: containerCpuLimitOf(container),
  };
}
