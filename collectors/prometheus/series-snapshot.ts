import type { PrometheusLabels, PrometheusSeries, SeriesPoint } from './series.ts';

/** The value of one series at one time. */
export interface LabeledPoint extends SeriesPoint {
  readonly labels: PrometheusLabels;
}

/** The values of all series at one time, by metric name. */
export type SeriesSnapshot = ReadonlyMap<string, readonly LabeledPoint[]>;

/**
 * Name given to the query that checks for samples from 2 min ago. A server that has just restarted and lost its data
 * returns no such series.
 */
export const recentHistoryMarkerName = 'remembered';

/** Name given to the unchanged `up` series, while `up` itself tolerates failed scrapes. */
export const lastScrapeName = 'up:last';

/** Takes the latest sample of each series. */
export function latestSeriesSnapshot(series: readonly PrometheusSeries[]): SeriesSnapshot {
  const byName = new Map<string, LabeledPoint[]>();
  for (const { labels, points } of series) {
    const last = points.at(-1);
    if (last === undefined) continue;
    const name = labels.__name__ ?? '';
    (byName.get(name) ?? byName.set(name, []).get(name)!).push({ labels, atMs: last.atMs, value: last.value });
  }
  return byName;
}
