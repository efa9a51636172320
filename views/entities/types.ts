import type { EdgeKind } from '../../model/cluster/topology-edge.ts';
import type { EntityKey, EntityRef, IncidentId } from '../../model/entity.ts';
import type { SliState } from '../../model/telemetry/sli.ts';
import type { VerdictEffect } from '../../model/verdict.ts';

export const entityListKinds = ['workloads', 'instances', 'nodes', 'queues', 'jobs', 'namespaces'] as const;
export type EntityListKind = (typeof entityListKinds)[number];

export const entitySortKeys = [
  'health',
  'name',
  'ready',
  'cpu',
  'memory',
  'restarts',
  'age',
  'version',
  'node',
  'depth',
  'oldest',
] as const;
export type EntitySortKey = (typeof entitySortKeys)[number];

/** Worst first. */
export const healthLevels = ['critical', 'warning', 'unknown', 'ok'] as const;
export type EntityHealth = (typeof healthLevels)[number];

export interface EntityListQuery {
  readonly kind: EntityListKind;
  readonly namespace?: string | undefined;
  /** The key of a workload, node, zone, queue or replica group. */
  readonly parent?: string | undefined;
  /** Lists only the entities with these ids. */
  readonly ids?: readonly string[] | undefined;
  /** Terms that must all match: `text`, `a|b`, `label=value` or `!term`. */
  readonly filter?: string | undefined;
  /** Names ascend and amounts descend. Unknown values come last. */
  readonly sort?: EntitySortKey | undefined;
  readonly reverse?: boolean | undefined;
  /** `auto` folds them if some row is unhealthy and the list exceeds a page, unless it is filtered or sorted. */
  readonly healthy?: 'auto' | 'show' | 'fold' | undefined;
  readonly offset?: number | undefined;
  readonly limit?: number | undefined;
}

/** Null means that no source reports the value, or that it is stale. */
export interface EntityRow {
  /** Such as `instance/worker-3` or `namespace/shop`. */
  readonly key: string;
  /** Null for a namespace. */
  readonly entity: EntityRef | null;
  readonly name: string;
  readonly namespace: string | null;
  readonly health: EntityHealth;
  readonly state: string;
  /** The state, or what is wrong, in the reader's language. */
  readonly stateText: string;
  /** Set for a workload of an application. */
  readonly application?: string;
  /** What such a workload gets done, such as `47 of 47 requests good`, or that this is not measured. */
  readonly work?: { readonly state: SliState; readonly text: string };
  readonly ready: { readonly count: number; readonly of: number } | null;
  /** Share of the limit; the mean over several instances. */
  readonly cpuRatio: number | null;
  readonly memoryBytes: number | null;
  readonly memoryRatio: number | null;
  readonly restarts: number | null;
  /** Since the start; of the oldest of several instances. */
  readonly ageMs: number | null;
  readonly version: string | null;
  readonly nodeId: string | null;
  readonly depth: number | null;
  readonly oldestMs: number | null;
  /** Set if `oldestMs` is derived from the queue's depth and rates. */
  readonly isOldestEstimated?: true;
  readonly isHeld: boolean;
  /** Recent CPU usage, or a queue's depth, oldest first. */
  readonly trend: readonly number[];
}

export interface EntityListView {
  readonly kind: EntityListKind;
  readonly rows: readonly EntityRow[];
  readonly offset: number;
  /** Rows on all pages, without the folded ones. */
  readonly total: number;
  readonly unhealthy: number;
  readonly foldedHealthy: number;
  /** All that have rows of this kind. */
  readonly namespaces: readonly string[];
}

export interface EntityChart {
  readonly metric: string;
  readonly title: string;
  /** In UCUM notation. */
  readonly unit: string;
  readonly measured: readonly (readonly [atMs: number, value: number])[];
  /** The usual range; null while it is not known. */
  readonly baseline: { readonly low: number; readonly high: number } | null;
  readonly forecast: readonly (readonly [atMs: number, low: number, median: number, high: number])[];
  readonly limit: number | null;
}

export interface EntityEvent {
  readonly atMs: number;
  readonly kind: 'event' | 'change' | 'action';
  readonly text: string;
}

export interface RelatedEntity {
  readonly key: EntityKey;
  readonly name: string;
  readonly relation: EdgeKind | 'part-of';
  /** Where the dependency is written down. */
  readonly source?: string;
  readonly health: EntityHealth;
  readonly stateText: string;
}

export interface PermittedAction {
  readonly action: string;
  /** The action with the value that was judged. */
  readonly title: string;
  /** The guard's verdict now, supposing a confident diagnosis. */
  readonly effect: VerdictEffect;
  readonly rule: string;
  readonly why: string;
}

/** One entity. Its logs are read separately, because they need another scope. */
export interface EntityView {
  readonly entity: EntityRef;
  readonly row: EntityRow;
  readonly facts: readonly { readonly label: string; readonly value: string }[];
  /** The first page; null if it has no instances. */
  readonly instances: EntityListView | null;
  readonly charts: readonly EntityChart[];
  /** Changes and the agent's actions, newest first. They are also the marks of the charts. */
  readonly changes: readonly EntityEvent[];
  readonly events: readonly EntityEvent[];
  readonly dependsOn: readonly RelatedEntity[];
  readonly dependents: readonly RelatedEntity[];
  /** Open ones first. */
  readonly incidents: readonly {
    readonly id: IncidentId;
    readonly title: string;
    readonly severity: number;
    readonly openedAtMs: number;
    readonly isOpen: boolean;
  }[];
  /** Its own hold, and those on what it is part of. */
  readonly holds: readonly { readonly entity: string; readonly untilMs: number; readonly why: string }[];
  readonly permitted: readonly PermittedAction[];
}
