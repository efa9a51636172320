import { expect, test } from 'vitest';
import { builtInProfiles } from '../../config/profile-files.ts';
import { draftProfile } from '../../daemon/drafts/profile/draft-profile.ts';
import type { SampledMetric } from '../../model/telemetry/workload-sample.ts';

function metricOf(name: string, labels: Record<string, string>, perScrape: number): SampledMetric {
  const points = [1, 2].map((scrape) => ({ atMs: 15_000 * scrape, value: perScrape * scrape }));
  return {
    name,
    type: name.endsWith('_total') ? 'counter' : 'gauge',
    help: '',
    series: [{ target: 'a', labels, points }],
  };
}

async function keptClaims(...all: SampledMetric[]) {
  const texts = { runs: [], dependsOn: [], alerts: [], lines: [], othersLines: [], slis: [] };
  const metrics = new Map(all.map((metric) => [metric.name, metric]));
  const program = {
    name: 'pay',
    workloads: ['pay'],
    executable: 'pay',
    metrics,
    knownProfiles: builtInProfiles(),
    ...texts,
  };
  return (await draftProfile(program, null)).claims.flatMap(({ kept, kind }) => (kept ? kind : []));
}

test.each([
  ['pay_requests_total', 'Charge', ['requests']],
  ['pay_requests_total', 'PollTaskQueue', []],
  ['temporal_request_total', 'RespondActivityTaskCompleted', []],
])('a draft of %s with the operation %s claims %j', async (name, operation, kinds) => {
  expect(await keptClaims(metricOf(name, { operation, status: 'ok' }, 30))).toEqual(kinds);
});

test('a draft finds the backlog of a task queue', async () => {
  expect(await keptClaims(metricOf('approximate_backlog_count', { taskqueue: 'pay' }, 3))).toEqual(['queue']);
});
