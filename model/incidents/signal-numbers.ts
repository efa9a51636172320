/** What a baseline is computed from: the last few minutes, the same time of day, or the same time of the week. */
export const baselinePeriods = ['recent', 'hour-of-day', 'hour-of-week'] as const;
export type BaselinePeriod = (typeof baselinePeriods)[number];

/**
 * The measured value behind a signal, with its baseline and peers. Values are in the metric's unit; counters are given
 * per second (`By/s`).
 */
export interface SignalNumbers {
  readonly value: number;
  readonly unit: string;
  /** The baseline range, two deviations on either side. Null if the signal was not evaluated against history. */
  readonly usual: { readonly low: number; readonly high: number; readonly of: BaselinePeriod } | null;
  /** The peers' values at that moment; null if there are fewer than two peers. */
  readonly peers: { readonly count: number; readonly median: number } | null;
  /** The relevant limit, such as an SLO bound, a memory limit or a disk size. Absent if none was considered. */
  readonly limit?: number;
}
