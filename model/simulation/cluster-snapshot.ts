import type { EntityRef } from '../entity.ts';
import type { Inventory } from '../inventory.ts';
import type { Slo } from '../telemetry/slo.ts';

/** The recent history of one series, on the snapshot's time grid. */
export interface SnapshotSeries {
  readonly entity: EntityRef;
  readonly metric: string;
  readonly type: 'gauge' | 'counter';
  /**
   * One value per time step, oldest first, in the metric's unit; NaN if nothing was measured. Gauges use the step's
   * last sample, and counters are interpolated.
   */
  readonly values: Float64Array;
}

/** An engine's start and restart timing, which the twin cannot infer from 20 minutes of history. */
export interface EngineTiming {
  /** Minimum and maximum time from a start call until the instance works, in ms. */
  readonly startMs: readonly [number, number];
  /** Delay before the engine restarts a dead process by itself, in ms; null if it never does. */
  readonly restartsAfterMs: number | null;
}

/** A rollout or a scaling that an engine reported. */
export interface SnapshotChange {
  readonly kind: 'deployed' | 'scaled';
  readonly workloadId: string;
  readonly step: number;
  /** Null if the engine does not say. */
  readonly replicas: { readonly from: number; readonly to: number } | null;
}

/** The name of the series that holds an SLO's indicator in a snapshot. */
export const snapshotMetricOf = ({ id, metric, events }: Slo): string => (events ? `${metric}{slo=${id}}` : metric);

/** The agent's view of the cluster at one moment, as plain data of bounded size. A twin is built from this alone. */
export interface ClusterSnapshot {
  readonly atMs: number;
  readonly stepMs: number;
  /** Length of every series; step `i` ends `(steps - 1 - i) * stepMs` before `atMs`. */
  readonly steps: number;
  readonly inventory: Inventory;
  /** Engine timing by workload, for engines that declare it. */
  readonly shapes?: ReadonlyMap<string, EngineTiming>;
  readonly slos: readonly Slo[];
  readonly series: readonly SnapshotSeries[];
  /** Oldest first. */
  readonly changes?: readonly SnapshotChange[];
  /** Number of series omitted because of the snapshot's size limit. */
  readonly leftOut: number;
  /** Set if it holds only a part of a large cluster. */
  readonly workloadsLeftOut?: number;
}
