import type { EntityRef } from '../entity.ts';
import type { Inventory, InventoryEntities } from '../inventory.ts';
import type { Slo } from '../telemetry/slo.ts';
import type { EngineTiming } from './cluster-snapshot.ts';

/** The recent level of one series. */
export interface MeasuredLevel {
  readonly entity: EntityRef;
  readonly metric: string;
  /** For a counter, these are of its growth per second. */
  readonly mean: number;
  readonly median: number;
  readonly max: number;
}

/** How the instances of a workload are run. */
export interface WorkloadRuntime {
  readonly workloadId: string;
  /** Items that one instance takes at a time, if a profile says how to tell. */
  readonly concurrency?: { readonly count: number; readonly isDefault: boolean };
  readonly timing?: EngineTiming;
  /** Whether the engine starts a failed process again; absent if it does not say. */
  readonly restartsOnFailure?: boolean;
  readonly restartsHungAfterMs?: number;
  readonly startTookMs?: number;
  /** It monitors the others, and takes no part in their work. */
  readonly isMonitoring?: true;
}

/** An SLO without its queries. If it counts events, their recent rate and bad share are added once they are known. */
export interface MeasuredSlo extends Omit<Slo, 'events'> {
  readonly eventsPerS?: number;
  readonly errorRatio?: number;
  /** Set if its bad events are the requests beyond a bucket of a latency histogram. */
  readonly slowAboveMs?: number;
}

/** What the agent has measured of its cluster: all that a scenario is written from. */
export interface MeasuredCluster {
  readonly atMs: number;
  /** How long the agent has been watching. */
  readonly watchedMs: number;
  readonly inventory: InventoryEntities & Pick<Inventory, 'clusterId' | 'aliases'>;
  readonly slos: readonly MeasuredSlo[];
  readonly levels: readonly MeasuredLevel[];
  /** The load is read from a server such as Prometheus, and so is later and less trusted than an engine's. */
  readonly isQueried: boolean;
  readonly runtimes: readonly WorkloadRuntime[];
  /** What a queue's present consumers finished per second while they had a backlog. */
  readonly saturated: readonly { readonly queueId: string; readonly perS: number }[];
  /** The incidents that were open during the measurement. */
  readonly incidentIds: readonly string[];
  /** What the integrations can carry out. */
  readonly actions?: readonly string[];
  readonly silentSources: readonly string[];
  readonly nodeGroupIds: readonly string[];
  /** The namespaces that a team's own policy governs. */
  readonly teamDomainIds: readonly string[];
}
