import type { EntityRef } from '../entity.ts';
import type { Statement } from '../statement.ts';
import type { TrustLevel } from '../telemetry/trust.ts';
import type { Exhaustion } from './exhaustion.ts';

/** A distribution over the future of one series. Index i is `atMs + (i + 1) * stepMs`. */
export interface Forecast {
  readonly type: 'forecast';
  /** The trust in the data behind it, set when it is journaled. Older records lack it. */
  readonly trust?: TrustLevel;
  readonly atMs: number;
  readonly entity: EntityRef;
  readonly metric: string;
  readonly unit: string;
  readonly model: string;
  readonly stepMs: number;
  readonly q10: readonly number[];
  readonly q50: readonly number[];
  readonly q90: readonly number[];
  /**
   * The relevant limit, and when each quantile crosses it, in ms from `atMs`. A time is null if it is beyond the
   * horizon.
   */
  readonly limit: {
    readonly value: number;
    readonly crossMsP10: number | null;
    readonly crossMsP50: number | null;
    readonly crossMsP90: number | null;
  } | null;
  /** The model's own past error on this series (mean absolute error / mean level), null before it has one. */
  readonly pastErrorRatio: number | null;
  /** Share of past values that fell inside q10..q90, null before there are any. */
  readonly pastCoverageRatio: number | null;
  /** How long the forecast stays valid unless it is renewed, in ms. Absent: until its horizon. */
  readonly standsForMs?: number;
  /** The series' recent values, or where its previous forecasts began; oldest first. */
  readonly earlier?: readonly { readonly atMs: number; readonly value: number }[];
  /** Set if the series is a resource that will run out. The times of `limit` are then its 80 % band. */
  readonly exhaustion?: Exhaustion;
}

/** How long a predicted limit breach stays valid, in ms. It is renewed well within this time while it still holds. */
export const limitForecastTtlMs = 4 * 60_000;

/**
 * The probability that an entity fails within a horizon. Operators are shown how often such predictions have come true.
 */
export interface FailurePrediction {
  readonly type: 'failure-prediction';
  /** The trust in the data behind it, set when it is journaled. Older records lack it. */
  readonly trust?: TrustLevel;
  readonly atMs: number;
  readonly entity: EntityRef;
  /** The affected disk, for a disk failure. */
  readonly disk?: { readonly device: string; readonly serial: string };
  readonly how: string;
  /** The metric that will reach its limit, for failures of that kind. */
  readonly metric?: string;
  readonly horizonMs: number;
  readonly probability: number;
  /** The strength of the evidence, by which outcomes are grouped. Absent: they are grouped by `probability`. */
  readonly grade?: string;
  /** Expected time until the failure in ms, with an 80 % interval; null if the model gives none. */
  readonly expectedInMs: readonly [p10: number, p50: number, p90: number] | null;
  readonly model: string;
  readonly reasons: readonly Statement[];
  /**
   * Whether the predicted failure occurred. If set, this record reports the result of an earlier prediction and is not
   * a new one.
   */
  readonly came?: boolean;
  /** In a result that came true: how long after the prediction the failure occurred, in ms. */
  readonly cameInMs?: number;
  /** How long the prediction stays valid unless it is renewed, in ms. Absent: until its horizon. */
  readonly standsForMs?: number;
}
