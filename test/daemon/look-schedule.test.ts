import { expect, test } from 'vitest';
import { createMonitor } from '../../agent/monitor/monitor.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { instancesToInspect, isDue } from '../../daemon/looks/look-schedule.ts';
import type { Incident } from '../../model/incident.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Signal } from '../../model/signal.ts';
import { recordedCaseAgent } from '../investigations/fixture.ts';

const recorded = recordedCaseAgent('sim-memory-leak').queryContext().inventory as Inventory;

/** An incident of `shop/api`, in a cluster whose workloads have two replicas each and no known edges. */
function reviewOf(workloadIds: readonly string[]) {
  const workloads = workloadIds.map((id) => ({
    ...recorded.workloads[0]!,
    id,
    ...(id.endsWith('db') && { isDataStore: true as const }),
  }));
  const instances = workloadIds.flatMap((workloadId) =>
    [1, 2].map((n) => ({ ...recorded.instances[0]!, id: `${workloadId}-${n}`, workloadId, state: 'running' as const })),
  );
  return {
    monitor: createMonitor({ clusterId: 'a', integrations: [] }),
    topology: topologyOf({ ...recorded, workloads, instances, edges: [] }),
    incident: { entity: { kind: 'workload', id: 'shop/api' }, openedAtMs: 1_000 } as Incident,
    diagnosis: { causes: [], atMs: 1_000 },
    signals: [],
  };
}

test('the whole application is inspected after the suspect, without its monitoring or another application', () =>
  expect(instancesToInspect(reviewOf(['bank/web', 'shop/prometheus', 'shop/billing', 'shop/db', 'shop/api']))).toEqual(
    ['api-1', 'api-2', 'db-1', 'billing-1', 'db-2', 'billing-2'].map((name) => `shop/${name}`),
  ));

test.each([
  [false, ['shop/api-1', 'shop/api-2']],
  [true, ['shop/api-1', 'shop/api-2', 'shop/db-1', 'shop/db-2']],
])('if a resource is full (%s), these are inspected: %j', (isFull, ids) => {
  const review = reviewOf(['shop/db', 'shop/api']);
  const signal = { entity: review.incident.entity, explanation: { code: 'runs-out', values: { isFull } } } as Signal;
  expect(instancesToInspect({ ...review, signals: [signal] })).toEqual(ids);
});

test('at most 16 instances of a large application are inspected', () => {
  const ids = instancesToInspect(
    reviewOf([...Array.from({ length: 500 }, (_, n) => `shop/w${n}`), 'shop/db', 'shop/api']),
  );
  expect([ids.length, ids[0], ids[2]]).toEqual([16, 'shop/api-1', 'shop/db-1']);
});

test.each([
  ['volume /data: 31 % used, 7 GiB of 10 GiB free', false],
  ['volume /data: 95 % used, 512 MiB of 10 GiB free, nearly full', true],
])('after "%s", the search for files is due: %s', (line, expected) => {
  const review = reviewOf(['shop/api']);
  const entity = { kind: 'instance', id: 'shop/api-1' } as const;
  const seen = { kind: 'look', source: 'a', observedAtMs: 2_000, entity, askedBy: 'a', findings: [] } as const;
  review.monitor.looks.add({ ...seen, look: 'space', lines: [line] }, 2_000);
  expect(isDue('growth', entity.id, review, 3_000)).toBe(expected);
  expect([3_000, 32_000].map((nowMs) => isDue('space', entity.id, review, nowMs))).toEqual([false, true]);
});
