import type { MetricSample } from '../observation.ts';

export interface HistogramBuckets {
  readonly bounds: readonly number[];
  /** Has one more entry than `bounds`. */
  readonly counts: readonly number[];
  /** The sum of all observed values; NaN if the sender does not report it. */
  readonly sum: number;
}

/** One pushed data point of a series. Converting it to samples needs the preceding points. */
export interface MetricPoint {
  readonly of: Omit<MetricSample, 'type' | 'value'>;
  readonly told: number | HistogramBuckets | readonly (readonly [quantile: number, value: number])[];
  /** The value is a delta since the previous point. */
  readonly isDelta: boolean;
  readonly isCounter: boolean;
}
