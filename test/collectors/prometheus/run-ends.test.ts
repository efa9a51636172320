import { expect, test } from 'vitest';
import { withRunEnds } from '../../../collectors/prometheus/resources/run-ends.ts';
import type { SeriesSteps, UsageRow } from '../../../collectors/prometheus/resources/usage-rows.ts';
import { buildPrometheusSnapshot } from '../../../collectors/prometheus/snapshot.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { resourceType } from '../../../model/prediction/resource.ts';

const host = { job: 'node', instance: 'web-1:9100' };
const pod = { namespace: 'shop', pod: 'api-0', container: 'main' };
const uname = { labels: { __name__: 'node_uname_info', ...host, nodename: 'web-1' }, value: 1, atMs: 0 };
const { names } = buildPrometheusSnapshot(new Map([['node_uname_info', [uname]]]));
const steps = (labels: SeriesSteps['labels'], ...highs: number[]) => [{ labels, lows: highs, highs }];
const series: Readonly<Record<string, SeriesSteps[]>> = {
  node_boot_time_seconds: steps(host, 5, 5, 130),
  node_vmstat_oom_kill: steps(host, Number.NaN, 1, Number.NaN),
  kube_pod_container_state_started: steps(pod, 10, 50, 50),
  kube_pod_container_status_last_terminated_reason: steps(pod, Number.NaN, 1, 1),
};

function endsOf(entity: EntityRef, name: string, part: string | null = null) {
  const row: UsageRow = {
    entity,
    part,
    type: resourceType(name),
    role: 'usage',
    key: '',
    lows: [],
    highs: [],
    limits: null,
  };
  const [found] = withRunEnds([row], (metric) => series[metric] ?? [], names, { fromMs: 0, stepMs: 60_000 });
  return found?.ends?.map(({ atMs, wasKilled }) => [atMs / 1_000, wasKilled]);
}

test('the restarts and kills of a container end only its own runs', () => {
  const entity = { kind: 'instance', id: 'shop/api-0' } as const;
  expect(endsOf(entity, 'memory')).toEqual([
    [10, false],
    [50, true],
  ]);
  expect(endsOf(entity, 'memory', 'sidecar')).toBeUndefined();
});

test("boots and the kernel's kills end the runs of a host's memory, but not of its disks", () => {
  const entity = { kind: 'node', id: 'web-1' } as const;
  expect(endsOf(entity, 'memory')).toEqual([
    [30, false],
    [5, false],
    [130, false],
  ]);
  expect(endsOf(entity, 'disk')).toBeUndefined();
});
