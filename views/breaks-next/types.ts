import type { EntityRef, IncidentId } from '../../model/entity.ts';
import type { ExhaustionStage } from '../../model/prediction/exhaustion.ts';
import type { ChartPoint, ForecastBandPoint } from '../html/line-chart.ts';

/** A row of "what breaks next". Its texts are ready for display. */
export interface UpcomingFailure {
  /** Stays the same while the failure is predicted. */
  readonly id: string;
  /**
   * - `resource`: something runs out or expires.
   * - `series`: another series, such as the indicator of an SLO, reaches its bound.
   * - `condition`: an engine reports when it is due.
   * - `hardware`: a disk or a node may fail.
   */
  readonly source: 'resource' | 'series' | 'condition' | 'hardware';
  readonly entity: EntityRef;
  readonly metric: string | null;
  /** Without the time. */
  readonly title: string;
  readonly stage: ExhaustionStage;
  /** The expected time left from now, or 0 if it is due. With `isUpperBound`, it may fail at any time until then. */
  readonly inMs: number;
  readonly isUpperBound: boolean;
  /** It grows, and no limit is known. There is no time then, and `inMs` only sorts it last. */
  readonly hasNoLimit?: true;
  /** The 80 % band of the time left, if there is one. `latestMs` is null if it is beyond the forecast's horizon. */
  readonly band: { readonly soonestMs: number; readonly latestMs: number | null } | null;
  /** How often such predictions came true. Null if that is not known, or the time is certain. */
  readonly probability: number | null;
  readonly reasons: readonly string[];
  readonly advice: string;
  readonly incidentId: IncidentId | null;
  /** Null if the prediction does not rest on one series. */
  readonly chart: UpcomingFailureChart | null;
}

export interface UpcomingFailureChart {
  readonly unit: string;
  readonly limit: number | null;
  readonly measured: readonly ChartPoint[];
  readonly ahead: readonly ForecastBandPoint[];
}
