import { expect, test } from 'vitest';
import { parsePrometheusExposition } from '../../../collectors/prometheus/exposition.ts';
import { seriesToSamples } from '../../../collectors/prometheus/samples.ts';
import { latestSeriesSnapshot } from '../../../collectors/prometheus/series-snapshot.ts';
import { buildPrometheusSnapshot } from '../../../collectors/prometheus/snapshot.ts';

/** Lines as a Spark driver serves them at `/metrics/executors/prometheus`, with a space after each comma. */
const linesOf = (executor: string, failed: number) =>
  Object.entries({ maxTasks: 1, diskUsed_bytes: 100, failedTasks_total: failed }).map(
    ([name, value]) =>
      `metrics_executor_${name}{application_id="app-1", application_name="nightly", executor_id="${executor}"} ${value}`,
  );

test('a Spark driver yields one job, with failed tasks and disk use summed over its executors', () => {
  const page = ['up 1', ...linesOf('driver', 0), ...linesOf('1', 2), ...linesOf('2', 3)].join('\n');
  const series = parsePrometheusExposition(page, { isOpenMetrics: false, wanted: () => true, most: 100 }).map(
    ({ labels, value }) => ({
      labels: { ...labels, job: 'spark', instance: 'driver:4040' },
      points: [{ atMs: 1_000, value }],
    }),
  );
  const { part, names } = buildPrometheusSnapshot(latestSeriesSnapshot(series));
  expect(part.jobs).toEqual([{ id: 'nightly', workloadId: 'spark', state: 'running', attempts: 1 }]);
  expect(seriesToSamples(series, names).map(({ name, value }) => `${name} ${value}`)).toEqual([
    'disk.usage 300',
    'work.errors 5',
  ]);
});
