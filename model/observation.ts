import type { AlertTold, SilenceTold } from './alert-told.ts';
import type { ChangeTold } from './change-told.ts';
import type { EntityRef } from './entity.ts';
import type { InventoryPart } from './inventory.ts';
import type { Proof, SecurityEvent } from './security/event.ts';

export { type Hearsay, hearsay, type Trust } from './trust.ts';

/** Where an observation comes from and when it was true; telemetry is hostile input until proven fresh and complete. */
interface ObservationBase {
  /** Collector name, such as `docker` or `nats`. */
  readonly source: string;
  /** When the source says that it measured, in Unix ms; not when we received it. */
  readonly observedAtMs: number;
}

/** One sample of a metric. Names are those of `model/metrics.ts`; the unit is UCUM (`By`, `ms`, `1`, `{message}`). */
export interface MetricSample extends ObservationBase {
  readonly kind: 'metric';
  readonly entity: EntityRef;
  readonly name: string;
  readonly unit: string;
  /** A counter only grows until it resets to a smaller value; a gauge moves freely. */
  readonly type: 'gauge' | 'counter';
  /**
   * What tells it from others of the same name and entity, after the OpenTelemetry conventions: `state`, `volume`. What a
   * source splits in parts that only mean something together (time by mode, packets by direction) it adds up itself.
   */
  readonly attributes?: Readonly<Record<string, string>>;
  readonly value: number;
}

/** One line of text that an entity logged. Never trusted, never shown to a model as it is. */
export interface LogLine extends ObservationBase {
  readonly kind: 'log';
  readonly entity: EntityRef;
  readonly severity: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'unknown';
  readonly text: string;
  /** The span in which it was written, where its sender says so. */
  readonly within?: { readonly traceId: string; readonly spanId: string };
}

/**
 * Names of events that engines report, mapped to one vocabulary. What somebody ordered says by whom where the engine knows:
 * `person` names a person, `controller` a program at its everyday work, such as an autoscaler. What an engine starts again
 * by its own policy is `instance.started` and never `instance.restarted`. `instance.removed` is the engine's word that it no
 * longer has an instance: what merely is not listed any more may still be there.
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

/** Something that happened at one moment, as the engine tells it. */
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
  /** What it waited for, where it says so: that may send no spans itself. */
  readonly calls: EntityRef | null;
  /** Its place in its trace; absent where spans are told one by one. */
  readonly place?: PlaceInTrace;
}

export interface PlaceInTrace {
  readonly spanId: string;
  /** The span that it is a part of; null for the first of a trace. */
  readonly parentId: string | null;
  /** It is the answer to a call from outside of its process, or the first of its trace. */
  readonly isEntry: boolean;
  /** The workload that did the work, or the name that its sender gives itself; null where it gives none. */
  readonly service: string | null;
}

/** What one disk of a node says of itself (SMART). It is no series: it changes a few times a year, and counts for years. */
export interface DiskReading extends ObservationBase {
  readonly kind: 'disk';
  readonly entity: EntityRef;
  readonly device: string;
  readonly serial: string;
  readonly sizeBytes: number | null;
  /** Hours that it has been powered on. */
  readonly hour: number;
  /** Raw values by the number of their attribute. */
  readonly raw: Readonly<Record<number, number>>;
}

/** A login, a privilege change or another input of security detection. */
export interface SecurityObservation extends ObservationBase {
  readonly kind: 'security';
  /** The host; for a unit that the inventory lists, its instance; the cluster for an audit event or an alert. */
  readonly entity: EntityRef;
  readonly proof: Proof;
  readonly event: SecurityEvent;
}

/** A full picture of the entity kinds that one source knows; it replaces that source's earlier picture. */
export interface InventoryObservation extends ObservationBase {
  readonly kind: 'inventory';
  readonly part: InventoryPart;
}

/** Alerts of somebody else's rules. */
export interface AlertsObservation extends ObservationBase {
  readonly kind: 'alerts';
  readonly alerts: readonly AlertTold[];
  /** All silences in force; then these are all alerts that fire, too. null where only some alerts are told. */
  readonly silences: readonly SilenceTold[] | null;
}

/** Somebody tells what was changed. */
export interface ChangeObservation extends ObservationBase {
  readonly kind: 'change';
  readonly change: ChangeTold;
}

/** What others have to say that is neither measured nor pictured. */
export type Report = AlertsObservation | ChangeObservation;

export type Observation =
  | MetricSample
  | LogLine
  | ClusterEvent
  | SpanRecord
  | DiskReading
  | SecurityObservation
  | InventoryObservation
  | Report;
