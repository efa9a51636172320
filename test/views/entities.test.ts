import { beforeAll, expect, test } from 'vitest';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import type { Instance, Workload } from '../../model/inventory.ts';
import { entityListView } from '../../views/entities/list.ts';
import type { EntitySources } from '../../views/entities/sources.ts';
import type { EntityListQuery } from '../../views/entities/types.ts';
import { type Night, playNight } from './bad-night.ts';

let night: Night;
beforeAll(async () => {
  night = await playNight('two-faults', 9);
});

/** Workloads of ten instances each, in two namespaces and without metrics. */
function clusterOf(
  count: number,
  change: (index: number) => Partial<Instance>,
  ofWorkload: Partial<Workload> = {},
): EntitySources {
  const base = night.api.inventory()!;
  const workloads = Array.from({ length: count / 10 }, (_, i) => ({
    ...base.workloads[0]!,
    id: `${i % 2 ? 'data' : 'shop'}/w${i}`,
    desired: 10,
    ...ofWorkload,
  }));
  const instances = Array.from({ length: count }, (_, i) => ({
    ...base.instances[0]!,
    id: `i${i}`,
    workloadId: workloads[Math.floor(i / 10)]!.id,
    ...change(i),
  }));
  const inventory = { ...base, workloads, instances, replicaGroups: [], edges: [] };
  return { knowledge: createKnowledge(), inventory, nowMs: night.nowMs(), stores: [], stale: new Set() };
}

test('a hung broker comes first although its process runs, and rows carry live usage', () => {
  const { rows } = night.api.entities({ kind: 'instances' })!;
  expect(rows[0]).toMatchObject({ name: 'broker-2', health: 'critical' });
  expect(rows.find(({ name }) => name === 'worker-1')).toMatchObject({
    version: 'v2',
    cpuRatio: expect.closeTo(0.99, 1),
    memoryRatio: expect.closeTo(0.35, 1),
  });
  expect(night.api.entities({ kind: 'workloads', filter: 'broker' })!.rows).toMatchObject([
    { health: 'warning', ready: { count: 2, of: 3 } },
  ]);
});

test('of 5,000 instances the healthy are folded, and can still be filtered, sorted and paged', () => {
  const sources = clusterOf(5_000, (i) =>
    i === 4_321 ? { state: 'crash-looping', restarts: 7 } : i === 2 ? { labels: { app: 'x' }, startedAtMs: null } : {},
  );
  const list = (query: Partial<EntityListQuery>) => entityListView(sources, { kind: 'instances', limit: 2, ...query });
  const names = (query: Partial<EntityListQuery>) => list(query).rows.map(({ name }) => name);
  expect(list({})).toMatchObject({
    total: 1,
    foldedHealthy: 4_999,
    rows: [{ name: 'i4321', cpuRatio: null, memoryBytes: null }],
  });
  expect(list({ namespace: 'data' })).toMatchObject({ total: 2_500, foldedHealthy: 0, namespaces: ['data', 'shop'] });
  expect(names({ healthy: 'show', offset: 10 })).toEqual(['i9', 'i10']);
  expect(names({ offset: 100 })).toEqual(['i4321']);
  expect(names({ filter: 'app=x|CRASH' })).toEqual(['i4321', 'i2']);
  expect(names({ filter: 'i432 !crash' })).toEqual(['i432', 'i4320']);
  expect(names({ parent: 'workload/data/w1' })).toEqual(['i10', 'i11']);
  for (const reverse of [false, true]) expect(names({ sort: 'age', reverse, offset: 4_999 })).toEqual(['i2']);
  expect(list({ kind: 'namespaces' }).rows).toMatchObject([
    { name: 'shop', health: 'warning', restarts: 7, ready: { count: 2_499 } },
    { health: 'ok' },
  ]);
});

test.each<[Partial<Instance>, Partial<Workload>, string]>([
  [{ ready: false }, {}, 'critical'],
  [{ ready: false, unreadyByDesign: true }, {}, 'ok'],
  [{ state: 'stopped' }, { desired: 0 }, 'ok'],
  [{ state: 'unknown' }, {}, 'unknown'],
])('a workload of %j with %j is %s', (instance, workload, health) => {
  expect(
    entityListView(
      clusterOf(10, () => instance, workload),
      { kind: 'workloads' },
    ).rows,
  ).toMatchObject([{ health }]);
});

test('what a silent source last reported is not called healthy', () => {
  const sources = { ...clusterOf(10, () => ({})), stale: new Set(['instance/i3']) };
  expect(entityListView(sources, { kind: 'instances', healthy: 'fold' }).rows).toMatchObject([
    { name: 'i3', health: 'unknown' },
  ]);
});

test("a queue has its baseline, forecast, consumers' deploy and dependencies both ways", () => {
  const view = night.api.entity({ kind: 'queue', id: 'orders' })!;
  const { limit, baseline, forecast } = view.charts.find(({ metric }) => metric === 'queue.oldest_age')!;
  expect([limit, baseline!.high < 1_000, forecast.length > 0]).toEqual([30_000, true, true]);
  expect(view).toMatchObject({
    changes: [{ kind: 'change', atMs: night.startMs + 360_000 }],
    dependsOn: [{ key: 'replica-group/orders' }],
    dependents: [{ key: 'workload/worker' }, { key: 'workload/gateway' }],
  });
  expect(night.api.entity({ kind: 'queue', id: 'gone' })).toBeNull();
});

test("permitted actions are the guard's verdicts now, and follow a hold at once", async () => {
  const worker = { kind: 'workload', id: 'worker' } as const;
  const scaling = () => night.api.entity(worker)!.permitted.find(({ action }) => action === 'workload.scale')!.effect;
  expect(night.api.entity({ kind: 'instance', id: 'broker-1' })!.permitted).toContainEqual(
    expect.objectContaining({ action: 'instance.restart', effect: 'deny', rule: 'limits.keepQuorum' }),
  );
  expect(scaling()).toBe('auto');
  await night.send({ type: 'hold', entity: worker, forMs: 60_000, why: 'debugging' });
  expect(scaling()).toBe('deny');
  expect(night.api.entity({ kind: 'instance', id: 'worker-1' })).toMatchObject({
    row: { isHeld: true },
    holds: [{ entity: 'workload/worker' }],
  });
});
