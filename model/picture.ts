import type { EntityRef } from './entity.ts';
import type { Inventory } from './inventory.ts';
import type { Slo } from './slo.ts';

/** The recent past of one series on the grid of its picture. */
export interface PicturedSeries {
  readonly entity: EntityRef;
  readonly metric: string;
  readonly type: 'gauge' | 'counter';
  /** Last sample of each step (counters are interpolated to even distances), oldest first, in the metric's unit; NaN where none was measured. */
  readonly values: Float64Array;
}

/** What a twin must know of an engine, and cannot see in twenty minutes of its past. */
export interface EngineShape {
  /** From the call until an instance works, at least and at most, ms. */
  readonly startMs: readonly [number, number];
  /** After how long the engine itself starts a process that has died, ms; null where it never does. */
  readonly restartsAfterMs: number | null;
}

/** What the agent knows of the cluster at one moment: all that a twin is built from. Plain data, bounded in size. */
export interface ClusterPicture {
  readonly atMs: number;
  readonly stepMs: number;
  /** Length of every series; step `i` ends `(steps - 1 - i) * stepMs` before `atMs`. */
  readonly steps: number;
  readonly inventory: Inventory;
  /** By workload, where its engine has one. */
  readonly shapes?: ReadonlyMap<string, EngineShape>;
  readonly slos: readonly Slo[];
  readonly series: readonly PicturedSeries[];
  /** Series that found no room in the picture. */
  readonly leftOut: number;
}
