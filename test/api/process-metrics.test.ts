import { type Gauge, Registry } from 'prom-client';
import { expect, test } from 'vitest';
import { collectProcessMetrics } from '../../api/process-metrics.ts';

test('event loop lag is 0 before the first sample, and excludes the sampling interval', async () => {
  const registry = new Registry();
  collectProcessMetrics(registry);
  expect((await registry.metrics()).match(/^nodejs_eventloop_lag_(min|mean|p99)_seconds 0$/gm)).toHaveLength(3);
  const longest = registry.getSingleMetric('nodejs_eventloop_lag_max_seconds') as Gauge;
  longest.set({}, 0.75);
  expect((await longest.get()).values[0]!.value).toBe(0.25);
});
