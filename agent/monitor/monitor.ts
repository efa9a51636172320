import type { Profile } from '../../config/profile.ts';
import { mayAllBeScaledToZero } from '../../model/capacity/serverless.ts';
import { isSameData } from '../../model/collections/same-data.ts';
import type { UserCause } from '../../model/conditions/user-cause.ts';
import { allowedMs, requestsIn, showsEngineDown } from '../../model/deadline.ts';
import type { ClusterId, EntityKey, EntityRef } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type {
  ClusterEvent,
  DeviationsObservation,
  DiskReading,
  ExternalReport,
  ResourceReading,
  SecurityObservation,
} from '../../model/observation.ts';
import { LogRedactor } from '../../model/secrets/log-redactor.ts';
import type { SliSettings, TrustedLogSli } from '../../model/telemetry/sli.ts';
import type { TrustLevel } from '../../model/telemetry/trust.ts';
import { minuteMs } from '../../model/time.ts';
import type { IntegrationCapabilities } from '../integration.ts';
import { Activity } from './activity.ts';
import type { EntityAliases } from './aliases.ts';
import { CallMap } from './calls/call-map.ts';
import type { CommandResults } from './command-results.ts';
import type { DeclaredRoles, RoleSettings } from './declared-roles.ts';
import { FatalLogLines } from './fatal-log-lines.ts';
import { InstanceCountBaseline } from './instance-count-baseline.ts';
import { ListedEntities } from './listed-entities.ts';
import { LogWindow } from './log-window.ts';
import { LogHistory } from './logs/log-history.ts';
import { ProgramLogs } from './logs/program-logs.ts';
import { isInstanceListExpectedEmpty } from './match-members.ts';
import type { SourceInventorySnapshot } from './merge-inventory.ts';
import { owningIntegrationOf, snapshotListsEntity } from './owners.ts';
import { Pipeline } from './pipeline/pipeline.ts';
import { RecentLooks } from './recent-looks.ts';
import { Quantities } from './resources/quantities.ts';
import { createSeriesStore } from './series-store.ts';
import type { AppendSampleResult, SeriesStore } from './series-store-types.ts';
import type { DeclaredDependencies } from './service-edges.ts';
import { AccessLogs } from './slis/access-logs.ts';
import { Routes } from './slis/routes/routes.ts';
import { WorkHistory } from './slis/work-history.ts';
import type { SloEventHistory } from './slo-events.ts';
import { buildSourceIngestionFilters, type SourceIngestionFilters, type SourceStates } from './sources.ts';
import { UserCauses } from './user-causes.ts';
import { WorkloadSetups } from './workload-setups.ts';

export interface MonitorOptions {
  readonly clusterId: ClusterId;
  /** The configured integrations, in configuration order. */
  readonly integrations?: readonly IntegrationCapabilities[];
  readonly causes?: readonly UserCause[] | undefined;
  readonly dependencies?: DeclaredDependencies | undefined;
  readonly applications?: Monitor['applications'] | undefined;
  readonly roles?: DeclaredRoles | undefined;
  readonly guessedRoles?: RoleSettings['guessed'] | undefined;
  readonly sliSettings?: SliSettings | undefined;
  readonly profiles?: readonly Profile[] | undefined;
  readonly waitingCommands?: readonly string[] | undefined;
  readonly maxSeries?: number;
  /** Limit on series that are queried or scraped from servers. Used only if it exceeds `maxSeries`. */
  readonly queriedSeriesMax?: number;
  readonly samplesPerSeries?: number;
  readonly eventRetentionMs?: number;
}

export interface TelemetryStore {
  readonly series: SeriesStore;
  readonly logs: LogWindow;
  readonly programs: ProgramLogs;
  readonly accessLogs: AccessLogs;
  readonly sloEvents: Map<string, SloEventHistory>;
}

export type ObservationRejectionReason =
  | Exclude<AppendSampleResult, 'stored' | 'reordered' | 'duplicate'>
  /** The sample is about an entity that no source lists. */
  | 'unknown-entity'
  /** The timestamp is in the future. */
  | 'ahead-of-time'
  /** More observations than one tick can process. */
  | 'too-much-at-once'
  /** Outside the source's configured scope or limits. */
  | 'out-of-scope'
  | 'too-many-series'
  | 'too-many-bytes';

/**
 * The agent's view of the cluster: all observations, with their age and trust. Only the control loop owns and modifies
 * it.
 */
export interface Monitor extends TelemetryStore {
  readonly clusterId: ClusterId;
  integrations: readonly IntegrationCapabilities[];
  readonly causes: UserCauses;
  readonly dependencies: DeclaredDependencies;
  /** The workloads of each application that the owner names, by any of their names. */
  readonly applications: Readonly<Record<string, readonly string[]>>;
  roles: RoleSettings;
  sliSettings: SliSettings;
  /** The names of the entries of `commands.yaml` that wait for review. */
  waitingCommands: readonly string[];
  /** The period up to which each SLI of log lines has been counted. */
  readonly countedLogPeriods: Map<TrustedLogSli, number>;
  readonly fatalLines: FatalLogLines;
  readonly logRedactor: LogRedactor;
  /** When an instance last wrote a log line or span while its node was not ready, by node id. */
  readonly signsOfLife: Map<string, number>;
  /** The last error that each engine's collector reported. */
  readonly problems: Map<string, { readonly text: string; readonly atMs: number }>;
  /** Until then, an application may be silent only because the emergency stop has ended the agent's requests to it. */
  unaskedUntilMs: number;
  /** Time of the first observation; null before that. */
  beganAtMs: number | null;
  /** What engines report, and nothing else. */
  engineInventory: Inventory | null;
  /** What plans are made on: the engines' entities, with the queues and edges between them that queried servers add. */
  inventory: Inventory | null;
  /**
   * The inventory including entities that only queried servers report. Used for display, detection and notifications.
   */
  observedInventory: Inventory | null;
  readonly observedEntities: ListedEntities;
  /** Pushed telemetry may be forged, so it is kept apart from `series` and `logs`, which hold all the rest. */
  readonly pushed: TelemetryStore;
  /** The SLIs of every source. Each says whether it is trusted. */
  readonly work: WorkHistory;
  readonly routes: Routes;
  /** The recent experiments that have returned. Their rollouts cancel out, and are no changes. */
  returnedExperiments: readonly { workloadIds: readonly string[]; fromMs: number; toMs: number }[];
  readonly activity: Activity;
  /** The call graph from pushed traces. */
  readonly calls: CallMap;
  readonly pipeline: Pipeline;
  /** Number of rejected observations per source and reason. */
  readonly refused: Map<string, Map<ObservationRejectionReason, number>>;
  /** For each source, the workload that it last sent a sample of and that no inventory lists. */
  readonly unknownWorkloads: Map<string, { readonly id: string; readonly atMs: number }>;
  /** Ingestion state and configured limits of each source. */
  readonly sources: SourceStates;
  readonly scopes: SourceIngestionFilters;
  /** Events of the last 30 min, and operator actions of the last day, oldest first. */
  readonly events: ClusterEvent[];
  /** External alerts and changes that the analysis has not yet consumed, with their trust level. */
  readonly reports: { readonly trust: TrustLevel; readonly report: ExternalReport }[];
  /** The newest reading of each disk by serial number, until the analysis consumes it. */
  readonly disks: Map<string, ReceivedDiskReading>;
  readonly looks: RecentLooks;
  /** What the accepted probes, inspections and gauges have shown, by name. */
  readonly commands: Map<string, CommandResults>;
  /** The last search of each workload's series. It is shown in the brief and decides nothing. */
  readonly deviations: Map<EntityKey, DeviationsObservation>;
  readonly setups: WorkloadSetups;
  readonly logHistory: LogHistory;
  /** Readings of resources in the order of their arrival, until the analysis consumes them. */
  readonly resources: { readonly reading: ResourceReading; readonly isQueried: boolean }[];
  readonly quantities: Quantities;
  /** Security events, until the detector consumes them. */
  readonly security: SecurityObservation[];
  /** The last inventory snapshot of each source, with the agent's ids. */
  readonly parts: Map<string, SourceInventorySnapshot>;
  /** The last inventory snapshot of each source, with the source's own ids. */
  readonly rawParts: Map<string, SourceInventorySnapshot>;
  /** Id mappings of the sources whose ids differ from the agent's. */
  aliases: ReadonlyMap<string, EntityAliases>;
  /**
   * Only those id mappings that were found by matching an entity across two sources. `aliases` also has renames that
   * avoid id collisions.
   */
  matches: ReadonlyMap<string, EntityAliases>;
  /** Typical interval between full snapshots per source, in ms. */
  readonly cadenceMs: Map<string, number>;
  /** The latency that each source reported with its last snapshot. */
  readonly latencyMs: Map<string, number>;
  readonly eventRetentionMs: number;
  readonly baseline: InstanceCountBaseline;
  /** The expected number of instances, for detecting an inventory collapse. */
  baselineInstances(nowMs: number): number;
  /**
   * Age in ms of the oldest snapshot that covers these entities, or of all snapshots if none are given. For a snapshot
   * dated in the future, the age is the absolute time difference.
   */
  dataAgeMs(nowMs: number, entities?: readonly EntityRef[]): number;
}

export function createMonitor(options: MonitorOptions): Monitor {
  // 720 samples are one hour at a 5 s interval. 20,000 series then take about 50 MB including hourly history, or three
  // times that for full-precision values.
  const { clusterId, maxSeries = 20_000, samplesPerSeries = 720 } = options;
  const queriedMax = Math.max(maxSeries, options.queriedSeriesMax ?? 0);
  const hasShare = options.integrations?.some(({ isShare }) => isShare);
  const pushedBounds = hasShare ? { maxSeries, silentMs: shareSilentMs } : { maxSeries: pushedSeriesMax };
  const monitor: Monitor = {
    clusterId,
    ...reviewedPartOf(options),
    causes: new UserCauses(options.causes),
    dependencies: options.dependencies ?? {},
    applications: options.applications ?? {},
    countedLogPeriods: new Map(),
    signsOfLife: new Map(),
    problems: new Map(),
    fatalLines: new FatalLogLines(options.integrations),
    logRedactor: new LogRedactor(),
    unaskedUntilMs: -Infinity,
    beganAtMs: null,
    engineInventory: null,
    inventory: null,
    observedInventory: null,
    observedEntities: new ListedEntities(),
    series: createSeriesStore({ maxSeries, queriedMax, samplesPerSeries }),
    sloEvents: new Map(),
    logs: new LogWindow(),
    programs: new ProgramLogs(options.profiles),
    accessLogs: new AccessLogs(),
    pushed: {
      accessLogs: new AccessLogs(),
      programs: new ProgramLogs(options.profiles),
      series: createSeriesStore({ ...pushedBounds, samplesPerSeries }),
      logs: new LogWindow(),
      sloEvents: new Map(),
    },
    refused: new Map(),
    unknownWorkloads: new Map(),
    sources: new Map(),
    scopes: buildSourceIngestionFilters(options.integrations ?? []),
    events: [],
    reports: [],
    disks: new Map(),
    looks: new RecentLooks(),
    commands: new Map(),
    deviations: new Map(),
    setups: new WorkloadSetups(),
    logHistory: new LogHistory(),
    resources: [],
    quantities: new Quantities(),
    security: [],
    parts: new Map(),
    rawParts: new Map(),
    aliases: new Map(),
    matches: new Map(),
    cadenceMs: new Map(),
    latencyMs: new Map(),
    eventRetentionMs: options.eventRetentionMs ?? 30 * minuteMs,
    work: new WorkHistory(),
    routes: new Routes(),
    returnedExperiments: [],
    activity: new Activity(),
    calls: new CallMap(),
    pipeline: new Pipeline(),
    baseline: new InstanceCountBaseline(),
    baselineInstances: (nowMs) => monitor.baseline.expectedCount(monitor.inventory?.workloads ?? [], nowMs),
    dataAgeMs: (nowMs, entities) => dataAgeMs(monitor, nowMs, entities),
  };
  return monitor;
}

const reviewedPartOf = (options: MonitorOptions) => ({
  integrations: options.integrations ?? [],
  roles: { declared: options.roles ?? {}, guessed: options.guessedRoles ?? [] },
  sliSettings: options.sliSettings ?? { disabled: [], probed: [] },
  waitingCommands: options.waitingCommands ?? [],
});

/** New roles and profiles apply from the next inventory on. What has not changed keeps its object, and so its caches. */
export function applyReviewedOptions(monitor: Monitor, options: MonitorOptions): void {
  for (const [key, value] of Object.entries(reviewedPartOf(options)))
    if (!isSameData(value, Reflect.get(monitor, key))) Object.assign(monitor, { [key]: value });
  for (const { programs } of [monitor, monitor.pushed]) programs.replaceProfiles(options.profiles ?? []);
  for (const { id, draft } of monitor.work.list())
    if (draft && !monitor.programs.profiles.some(({ name }) => name === draft)) monitor.work.remove(id);
}

/** Limit on pushed series: at most 70 MB. */
const pushedSeriesMax = 5_000;
/**
 * When several agents share the telemetry, a series without samples for this long may be evicted, because it probably
 * moved to another agent.
 */
const shareSilentMs = 3 * minuteMs;

export function telemetryStoreFor(monitor: Monitor, trust: TrustLevel): TelemetryStore {
  return trust === 'pushed' ? monitor.pushed : monitor;
}

// A snapshot is stale after this many polling intervals, but never before `lateMsMin`.
const lateCadences = 5;
const lateMsMin = 15_000;

/** What has gone wrong with a source since its last snapshot. */
export function lastErrorOf({ problems, rawParts }: Monitor, source: string): string | undefined {
  const problem = problems.get(source);
  return problem && problem.atMs >= (rawParts.get(source)?.observedAtMs ?? 0) ? problem.text : undefined;
}

/** Age in ms at which a source's last snapshot counts as stale. */
export function snapshotStaleAfterMs(monitor: Monitor, source: string): number {
  const isDown = showsEngineDown(lastErrorOf(monitor, source) ?? '');
  const readMs = allowedMs(lateMsMin, isDown ? 0 : latencyOf(monitor, source), requestsIn.read);
  return Math.max(readMs, lateCadences * (monitor.cadenceMs.get(source) ?? 0));
}

/** The measured latency of a source, or of the slowest if none is named; 0 if it answers at once. */
export function latencyOf({ latencyMs }: Monitor, source?: string | null): number {
  return source == null ? Math.max(0, ...latencyMs.values()) : (latencyMs.get(source) ?? 0);
}

/** Whether a source has sent no snapshot yet, or its last one is stale. */
export function isSourceSilent(monitor: Monitor, source: string, nowMs: number): boolean {
  const snapshot = monitor.rawParts.get(source);
  return snapshot === undefined || nowMs - snapshot.observedAtMs > snapshotStaleAfterMs(monitor, source);
}

function dataAgeMs(monitor: Monitor, nowMs: number, entities?: readonly EntityRef[]): number {
  const all = [...monitor.parts.values()];
  if (all.length === 0) return Number.POSITIVE_INFINITY;
  const parts = entities === undefined ? all : entities.flatMap((entity) => snapshotsCovering(monitor, entity));
  return Math.max(0, ...parts.map((part) => Math.abs(nowMs - part.observedAtMs)));
}

/**
 * Returns the snapshot of the integration that manages an entity. If none manages it, returns all snapshots that list
 * it.
 */
function snapshotsCovering(monitor: Monitor, entity: EntityRef): readonly SourceInventorySnapshot[] {
  const owner = entity.kind === 'cluster' ? null : owningIntegrationOf(monitor, entity);
  return [...monitor.parts.values()].filter(({ source, part }) =>
    owner === null ? snapshotListsEntity(part, entity) : source === owner.name,
  );
}

/** Integrations that own no entities, such as pagers, do not count. */
export const hasEngine = (integrations: Monitor['integrations']): boolean =>
  integrations.some(({ trust, owns }) => trust === 'engine' && owns.length > 0);

/** True if the inventory is known and usable. While it is not, an absent entity must not be taken as removed. */
export function hasInventory({ inventory, integrations }: Monitor): boolean {
  return (
    inventory !== null &&
    (inventory.instances.length > 0 ||
      isInstanceListExpectedEmpty(integrations) ||
      mayAllBeScaledToZero(inventory.workloads))
  );
}

export type ReceivedDiskReading = DiskReading & { readonly trust: TrustLevel };
