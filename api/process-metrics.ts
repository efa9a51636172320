import { collectDefaultMetrics, type Gauge, type Registry } from 'prom-client';

/** At the library's default of 10 ms, waking up to sample the event loop takes most of an idle agent's CPU time. */
const sampleEveryMs = 500;
/** An empty histogram reports a minimum above this. */
const noSampleSeconds = 1e9;

/** Registers the standard `process_` and `nodejs_` metrics. */
export function collectProcessMetrics(registry: Registry): void {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: sampleEveryMs });
  // Node.js measures the time between two samples, so the interval itself would look like lag.
  for (const statistic of ['min', 'max', 'mean', 'p50', 'p90', 'p99']) {
    const gauge = registry.getSingleMetric(`nodejs_eventloop_lag_${statistic}_seconds`) as Gauge;
    const set = gauge.set.bind(gauge);
    gauge.set = (_labels: unknown, seconds: number = 0) =>
      set(seconds < noSampleSeconds ? Math.max(0, seconds - sampleEveryMs / 1_000) : 0);
  }
}
