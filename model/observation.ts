import type { ExternalAlert, ExternalSilence } from './alerts/external-alert.ts';
import type { ReportedChange } from './changes/reported-change.ts';
import type { EntityRef } from './entity.ts';
import type { InventoryPart } from './inventory.ts';
import type { WorkloadSetup } from './investigation/container-setup.ts';
import type { SeriesDeviation } from './investigation/inspection.ts';
import type { LookName, LookResult } from './investigation/look.ts';
import type { RequestLine } from './logs/access-line.ts';
import type { Measurement, SettingLimit } from './prediction/limit.ts';
import type { ResourceType } from './prediction/resource.ts';
import type { RunEnd } from './prediction/run-ends.ts';
import type { SamplingGap } from './prediction/unwatched.ts';
import type { EventProvenance, SecurityEvent } from './security/event.ts';
import type { RouteCount } from './telemetry/route.ts';
import type { WorkCounts, WorkMeasure } from './telemetry/sli.ts';

export type { TrustLevel, UnverifiedSource } from './telemetry/trust.ts';

/** The source and time of an observation. Telemetry is untrusted input until it is shown to be fresh and complete. */
interface ObservationBase {
  /** Collector name, such as `docker` or `nats`. */
  readonly source: string;
  /** When the source says that it measured, in Unix ms; not when we received it. */
  readonly observedAtMs: number;
}

/** One sample of a metric. Names are those of `model/telemetry/metrics.ts`; the unit is UCUM (`By`, `ms`, `1`, `{message}`). */
export interface MetricSample extends ObservationBase {
  readonly kind: 'metric';
  readonly entity: EntityRef;
  readonly name: string;
  readonly unit: string;
  /** A counter only grows until it resets to a smaller value; a gauge moves freely. */
  readonly type: 'gauge' | 'counter';
  /**
   * Distinguishes series with the same name and entity, following the OpenTelemetry conventions: `state`, `volume`.
   * Collectors sum parts that are only meaningful together, such as time by mode or packets by direction.
   */
  readonly attributes?: Readonly<Record<string, string>>;
  readonly value: number;
}

/** One log line from an entity. The text is untrusted, and is never passed to an LLM unprocessed. */
export interface LogLine extends ObservationBase {
  readonly kind: 'log';
  readonly entity: EntityRef;
  readonly severity: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'unknown';
  readonly text: string;
  /** From a tail that is read now and then. It comes late and with gaps, so it says nothing of a log's volume. */
  readonly isSampled?: true;
  /**
   * Set on a line from before the agent started, which shows only what was usual, to the brief and to the search for
   * stalls. Every line of its log since this time is reported.
   */
  readonly pastFromMs?: number;
  /** If `text` was cut: what the whole line says of a request. */
  readonly request?: RequestLine;
  /** The requests in the lines around this one that a rate limit left out. */
  readonly omittedRequests?: readonly RequestLine[];
  /** The trace span in which the line was written, if the sender reports it. */
  readonly within?: { readonly traceId: string; readonly spanId: string };
}

/**
 * The names of engine events, common to all engines.
 * - The attribute `person` or `controller` names the user or program that caused the event, if known.
 * - An automatic restart by the engine is `instance.started`, not `instance.restarted`.
 * - `instance.removed` needs the engine's confirmation; being unlisted is not enough.
 */
export const eventNames = [
  'instance.started',
  'instance.restarted',
  'instance.died',
  'instance.killed-for-memory',
  'instance.removed',
  'instance.paused',
  'instance.unpaused',
  'instance.health-changed',
  'network.disconnected',
  'network.connected',
  'workload.deployed',
  'workload.scaled',
  'config.changed',
  'leader.elected',
  'node.cordoned',
  'node.uncordoned',
  'person.acted',
] as const;
export type EventName = (typeof eventNames)[number];

/** A point-in-time event reported by an engine. */
export interface ClusterEvent extends ObservationBase {
  readonly kind: 'event';
  readonly entity: EntityRef;
  readonly name: EventName;
  readonly attributes: Readonly<Record<string, string | number | boolean>>;
}

/** One span of a trace of the managed system (not of Homeostat's own traces). */
export interface SpanRecord extends ObservationBase {
  readonly kind: 'span';
  readonly entity: EntityRef;
  readonly name: string;
  readonly durationMs: number;
  readonly failed: boolean;
  /** The entity that the span called, if reported. That entity may send no spans itself. */
  readonly calls: EntityRef | null;
  /** The span's position in its trace; absent if spans are reported individually. */
  readonly place?: TracePosition;
}

export interface TracePosition {
  readonly spanId: string;
  /** The parent span; null for the root span. */
  readonly parentId: string | null;
  /** The span handles a call from outside its process, or is the root span. */
  readonly isEntry: boolean;
  /** The workload that did the work, or the sender's own service name; null if there is none. */
  readonly service: string | null;
}

/**
 * SMART data of one disk of a node. It is not stored as a series, because it changes a few times a year and stays
 * relevant for years.
 */
export interface DiskReading extends ObservationBase {
  readonly kind: 'disk';
  readonly entity: EntityRef;
  readonly device: string;
  readonly serial: string;
  readonly sizeBytes: number | null;
  /** The disk's power-on hours. */
  readonly hour: number;
  /** Raw values by SMART attribute number. */
  readonly raw: Readonly<Record<number, number>>;
}

/** The lowest and highest usage in each step that ends at `fromMs + index * stepMs`; null without a sample. */
export interface PastUsage {
  readonly fromMs: number;
  readonly stepMs: number;
  readonly lows: readonly (number | null)[];
  readonly highs: readonly (number | null)[];
}

/** The usage of something that runs out. It is no series, because its history outlives the instance. */
export interface ResourceReading extends ObservationBase {
  readonly kind: 'resource';
  readonly entity: EntityRef;
  readonly type: ResourceType;
  /** Which one, if the entity has several: a mount point, a pool. */
  readonly part: string | null;
  /**
   * - `usage`: something fails when `used` reaches `limit`.
   * - `ceiling`: a part of that usage, which the program itself keeps below `limit`.
   * - `expiry`: `used` is the time at which it ends, in Unix ms, and `limit` the time at which it is to be renewed.
   * - `load`: `used` is the entity's requests per second.
   */
  readonly role: 'usage' | 'ceiling' | 'expiry' | 'load';
  readonly used: number;
  /** Null if the inventory has the limit, or there is none. */
  readonly limit: number | null;
  /** For an instance that the inventory may no longer list. */
  readonly workloadId?: string;
  readonly version?: string;
  /** The entity is an exporter, and the reading is of the program that it watches. */
  readonly isExported?: true;
  /** Its source cannot tell an entity that is gone from a gap in its scrapes. */
  readonly isScraped?: true;
  /** Backfill that ends at `observedAtMs`. */
  readonly past?: PastUsage;
  /** The restarts, boots and kills of its entity that the source knows of. */
  readonly ends?: readonly RunEnd[];
}

/** The events of a period. The numbers come from rates, so they need not be whole. */
export interface EventCount {
  readonly fromMs: number;
  readonly toMs: number;
  readonly errors: number;
  readonly total: number;
}

/** Current or backfilled events of an SLO. They are no series, because they must add up over weeks. */
export interface SloObservation extends ObservationBase {
  readonly kind: 'slo';
  readonly sloId: string;
  /** Oldest first. */
  readonly counts: readonly EventCount[];
  /** Earlier counts are no longer needed. */
  readonly keepFromMs: number;
  /** Whether all that the source has of the SLO's window has been reported. */
  readonly isComplete: boolean;
}

/** Signs that an instance's process does something, which an engine measures and no series holds. */
export interface ActivityReading extends ObservationBase {
  readonly kind: 'activity';
  readonly entity: EntityRef;
  /** Set if the instance has no `cpu.utilization`, for lack of a limit. */
  readonly cpuCores?: number;
  /** Disk and network traffic since its start. */
  readonly ioBytes?: number;
  /** The page cache that is charged to it. Its growth shows the use of files also where the host counts no disk traffic. */
  readonly cacheBytes?: number;
  /** Its processes and their threads. */
  readonly threads?: number;
  /** Network traffic since its start. */
  readonly network?: { readonly receivedBytes: number; readonly sentBytes: number };
  /**
   * Every line that it logged from `fromMs` until `observedAtMs` is reported, so a lack of lines means that it wrote
   * none. `share` is the part of its containers for which that holds; all if it is absent.
   */
  readonly logRead?: { readonly fromMs: number; readonly share?: number };
}

/** The work that ended between `fromMs` and `observedAtMs`. Zeros say that the source was read and saw none. */
export interface WorkObservation extends ObservationBase, WorkCounts {
  readonly kind: 'work';
  /** The instance that did the work, if that is known, and otherwise its workload. */
  readonly entity: EntityRef;
  /** For an instance that may be in no inventory, such as a worker that has just left. */
  readonly workloadId?: string;
  /** Tells apart several that count for one entity. The periods of one reporter never overlap. */
  readonly reporter?: string;
  readonly measure: WorkMeasure;
  /** Requests that were turned away as the client's mistake, such as with 404. They are in neither count. */
  readonly rejected?: number;
  /** The same requests by route, including those that were turned away. */
  readonly routes?: readonly RouteCount[];
  readonly fromMs: number;
}

/** What a look inside an instance found. Its ids are the agent's. */
export interface LookObservation extends ObservationBase, LookResult {
  readonly kind: 'look';
  readonly entity: EntityRef;
  readonly look: LookName;
  /** An incident, or the caller of a tool. */
  readonly askedBy: string;
}

/** One run of an accepted probe, inspection or gauge. The monitor derives a probe's SLI and a gauge's resource from it. */
export interface CommandObservation extends ObservationBase {
  readonly kind: 'command';
  /** The workload in which it runs. Its id is the agent's. */
  readonly entity: EntityRef;
  readonly instanceId?: string;
  readonly list: 'probes' | 'inspections' | 'gauges';
  readonly name: string;
  readonly purpose: string;
  /** The run ended at `observedAtMs`. */
  readonly startedAtMs: number;
  /**
   * It is `missing` if its program is, and `unknown` if it could not be started. `withdrawn` is no run: the entry is no
   * longer accepted in this form, and all that it has shown is forgotten.
   */
  readonly result: 'passed' | 'failed' | 'missing' | 'unknown' | 'withdrawn';
  /** Redacted and bounded. Only those who may inspect see them. */
  readonly lines: readonly string[];
  /** Why it has not passed. It holds no output. */
  readonly problem?: string;
  /** The CPU time that the run has used in its instance. */
  readonly cpuMs?: number | undefined;
  /** For a probe: the kind of work that it does, and the longest time until its next result. */
  readonly probe?: { readonly work: 'requests' | 'jobs'; readonly nextWithinMs: number };
  /** For an inspection: this output is to be kept as that of the healthy application. */
  readonly isHealthy?: true;
  readonly gauge?: { readonly used: number; readonly limit: number };
}

/** What the sampler has found of the resources that can run out. Its ids are the agent's. */
export interface SampleObservation extends ObservationBase {
  readonly kind: 'sample';
  readonly entity: EntityRef;
  readonly measured?: readonly Measurement[];
  /** These two are of a workload, and each replaces the last. */
  readonly limits?: readonly SettingLimit[];
  readonly gaps?: readonly SamplingGap[];
}

/** The series of a workload that have left their baseline. They are searched for only during an incident. */
export interface DeviationsObservation extends ObservationBase {
  readonly kind: 'deviations';
  /** A workload. Its id, and those of the replicas, are the agent's. */
  readonly entity: EntityRef;
  /** The most abnormal first. */
  readonly found: readonly SeriesDeviation[];
}

/** How a workload's containers are set up. It is read only under `llm.writesRepairs`, and only the brief shows it. */
export interface SetupObservation extends ObservationBase, WorkloadSetup {
  readonly kind: 'setup';
  /** A workload. Its id is the agent's. */
  readonly entity: EntityRef;
}

/** A login, a privilege change or another input of security detection. */
export interface SecurityObservation extends ObservationBase {
  readonly kind: 'security';
  /**
   * The entity that the event concerns: the instance of a monitored systemd unit, otherwise the host. For audit events
   * and alerts, the cluster.
   */
  readonly entity: EntityRef;
  readonly proof: EventProvenance;
  readonly event: SecurityEvent;
}

/** A full snapshot of the entity kinds that one source covers. It replaces that source's previous snapshot. */
export interface InventoryObservation extends ObservationBase {
  readonly kind: 'inventory';
  /** The source's slowest recent request; absent if it answers at once. Deadlines follow it (`model/deadline.ts`). */
  readonly latencyMs?: number;
  readonly part: InventoryPart;
}

/** Alerts from an external alerting system. */
export interface AlertsObservation extends ObservationBase {
  readonly kind: 'alerts';
  readonly alerts: readonly ExternalAlert[];
  /** All active silences. If set, `alerts` lists all alerts too. Null if the source reports only some alerts. */
  readonly silences: readonly ExternalSilence[] | null;
  /** The owner has set `alertsAreSymptoms` for the source. Ignored in pushed data. */
  readonly areSymptoms?: true;
}

/** An externally reported change. */
export interface ChangeObservation extends ObservationBase {
  readonly kind: 'change';
  readonly change: ReportedChange;
}

/** An external alert or change report, as opposed to a measurement or an inventory. */
export type ExternalReport = AlertsObservation | ChangeObservation;

export type Observation =
  | MetricSample
  | LogLine
  | ClusterEvent
  | SpanRecord
  | DiskReading
  | ResourceReading
  | SloObservation
  | WorkObservation
  | ActivityReading
  | LookObservation
  | CommandObservation
  | SampleObservation
  | DeviationsObservation
  | SetupObservation
  | SecurityObservation
  | InventoryObservation
  | ExternalReport;
