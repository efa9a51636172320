import type { MetricSample } from '../../model/observation.ts';
import type { HttpFailure } from '../../net/fetch-text.ts';
import { metricCatalogOf } from './catalog.ts';
import { prometheusSample } from './metric-sample.ts';
import { rateWindowMsOf } from './poll-interval.ts';
import { runPromqlInstantQuery } from './query.ts';
import { cpuThrottledMetric } from './rules.ts';
import { containerEntityOf, podIdOf } from './series-entities.ts';
import type { PrometheusSnapshot } from './snapshot.ts';
import type { PrometheusSource } from './source.ts';

/** At the default CFS period of 100 ms. Counting the periods would read a series for every container. */
const periodsPerS = 10;
/** Most containers with a limit are throttled a little. The server leaves those out. */
const reportedRatioMin = 0.25;

/** Returns a function that polls `cpu.throttled`. A pod has the value of its most throttled container. */
export function createThrottlingReader(source: PrometheusSource) {
  let throttledIds: readonly string[] = [];
  return async (
    { names, scrapes }: PrometheusSnapshot,
    signal: AbortSignal,
    failures: HttpFailure[],
  ): Promise<MetricSample[]> => {
    const atMs = scrapes[0]?.atMs;
    if (!source.watchCounters || atMs === undefined || !metricCatalogOf(source).includes(cpuThrottledMetric)) return [];
    const expression = `rate($[${rateWindowMsOf(source) / 1_000}s]) > ${reportedRatioMin * periodsPerS}`;
    const result = await runPromqlInstantQuery(source, { metric: cpuThrottledMetric, expression }, signal);
    if (!result.ok) {
      failures.push(result);
      return [];
    }
    // A series ends with a zero, so that its last value does not seem to last.
    const ratios = new Map(throttledIds.map((id) => [id, 0]));
    for (const { labels, points } of result.found) {
      const id = podIdOf(labels) ?? containerEntityOf(labels, names)?.entity.id;
      const ratio = Math.min(1, (points[0]?.value ?? 0) / periodsPerS);
      if (id !== undefined) ratios.set(id, Math.max(ratio, ratios.get(id) ?? 0));
    }
    throttledIds = [...ratios].flatMap(([id, ratio]) => (ratio > 0 ? id : []));
    return [...ratios].map(([id, ratio]) => prometheusSample('cpu.throttled', { kind: 'instance', id }, atMs, ratio));
  };
}
