import { expect, test } from 'vitest';
import { rankChanges } from '../../../agent/analyze/diagnose/rank-changes.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import type { Diagnosis, Incident } from '../../../model/incident.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Signal } from '../../../model/signal.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { noonMs, testCluster, testInstance } from '../guard/fixture.ts';
import { recordedChange } from '../recorded-change.ts';

const entity = { kind: 'workload', id: 'worker' } as const;

/** The changes that are blamed for errors of `worker` since noon. */
function blamed(
  recordedChanges: RecordedChange[],
  cause: object = { kind: 'errors-logged', entity },
  more: Partial<Inventory> = {},
  kind: Signal['kind'] = 'condition',
) {
  const suspects = rankChanges({
    incident: { entity, openedAtMs: noonMs } as Incident,
    diagnosis: { causes: [cause] } as unknown as Diagnosis,
    signals: [{ kind, entity, severity: 'warning', sinceMs: noonMs } as Signal],
    topology: topologyOf(testCluster({ recordedChanges, ...more })),
    nowMs: noonMs + 30_000,
  });
  return suspects.filter(({ isLikely }) => isLikely).map(({ id }) => id);
}

const hoursAgo = noonMs - 3 * 3_600_000;

test('of one set, only the change that reaches the fault is blamed', () => {
  expect(blamed([recordedChange('gateway'), recordedChange('worker')])).toEqual(['C-worker']);
});

test('what takes something away is blamed without an edge, also when the errors are reported late', () => {
  const scaledIn = recordedChange('gateway', { traits: ['takes-away'], atMs: noonMs - 150_000 });
  expect(blamed([recordedChange('broker', { traits: ['program'] }), scaledIn])).toEqual(['C-gateway']);
});

test('a change is not blamed for an anomaly that shows no harm', () => {
  expect(blamed([recordedChange('worker')], undefined, {}, 'multivariate')).toEqual([]);
  expect(blamed([recordedChange('worker')], undefined, {}, 'data-stale')).toEqual([]);
});

test('an old change is blamed only if the workload has just started with it', () => {
  expect(blamed([recordedChange('worker', { atMs: hoursAgo })])).toEqual([]);
  const loads = [{ workloadId: 'worker', atMs: noonMs - 10_000 }];
  expect(blamed([recordedChange('worker', { atMs: hoursAgo, loads })])).toEqual(['C-worker']);
});

test.each<[string, Partial<RecordedChange>]>([
  ['the agent made', { isOwn: true }],
  ['sets only labels', { traits: ['cosmetic'] }],
  ['only adds room', { traits: ['adds'] }],
  ['came after the fault began', { atMs: noonMs + 25_000 }],
])('a change that %s is left alone', (_, more) => expect(blamed([recordedChange('worker', more)])).toEqual([]));

test('a deploy beside a dependency that crashed by itself is left alone', () => {
  const cause = { kind: 'instance-crash', entity: { kind: 'instance', id: 'broker-1' } };
  expect(blamed([recordedChange('worker')], cause)).toEqual([]);
});

test('the only change is blamed for errors elsewhere, unless something that it does not reach is down', () => {
  const changes = [recordedChange('gateway', { traits: ['program'] })];
  expect(blamed(changes)).toEqual(['C-gateway']);
  const instances = [
    ...testCluster().instances,
    testInstance('broker-4', 'broker', 'node-1', { state: 'crash-looping' }),
  ];
  expect(blamed(changes, undefined, { instances })).toEqual([]);
});

test('the only change is left alone if it reached just a healthy client of what the failing service needs', () => {
  const changes = [recordedChange('gateway', { traits: ['program'] })];
  const needsBroker = (id: string) =>
    ({ kind: 'depends-on', from: { kind: 'workload', id }, to: { kind: 'workload', id: 'broker' } }) as const;
  const cause = { kind: 'slow-sink', entity };
  expect(blamed(changes, cause, { edges: ['gateway', 'worker'].map(needsBroker) })).toEqual([]);
  expect(blamed(changes, cause, { edges: [needsBroker('worker')] })).toEqual(['C-gateway']);
});

test('a release of one dependency is left alone while the ranking blames another', () => {
  const changes = [recordedChange('gateway', { traits: ['program'] })];
  const edges = ['gateway', 'broker'].map(
    (id) => ({ kind: 'depends-on', from: entity, to: { kind: 'workload', id } }) as const,
  );
  expect(blamed(changes, { kind: 'traffic-lost', entity: { kind: 'workload', id: 'broker' } }, { edges })).toEqual([]);
  expect(blamed(changes, { kind: 'failing-service', entity }, { edges })).toEqual(['C-gateway']);
});

test('a deploy of a client is left alone when the fault is established in its server', () => {
  const cause = { kind: 'postgresql-lock-wait', entity: { kind: 'workload', id: 'broker' } };
  expect(blamed([recordedChange('worker', { traits: ['program'] })], cause)).toEqual([]);
});

test('a change that was taken back shields the changes before it, but not a later one', () => {
  const ended = { how: 'taken-back', atMs: noonMs - 40_000 } as const;
  const undone = recordedChange('worker', { id: 'C-limit', setId: 'CS-0', traits: ['takes-away'], ended });
  expect(blamed([undone, recordedChange('worker')])).toEqual(['C-limit']);
  expect(blamed([undone, recordedChange('worker', { atMs: noonMs - 10_000 })])).toEqual(['C-worker']);
});

test('a fix by hand is not blamed for the fault that it ended', () => {
  const atMs = noonMs + 5_000;
  const bad = recordedChange('worker', { id: 'C-bad', atMs: noonMs - 5_000, ended: { how: 'overwritten', atMs } });
  expect(blamed([recordedChange('worker', { atMs, traits: ['program'] }), bad])).toEqual(['C-bad']);
});

test('a deploy whose downtime began just before it is blamed, and not the harmless one that it replaced', () => {
  const atMs = noonMs + 2_000;
  const earlier = recordedChange('worker', {
    id: 'C-old',
    atMs: noonMs - 500_000,
    ended: { how: 'overwritten', atMs },
  });
  expect(blamed([recordedChange('worker', { atMs, traits: ['program'] }), earlier])).toEqual(['C-worker']);
});

test('the same edit of several workloads is blamed together, as far as they fail', () => {
  const instances = testCluster().instances.map((instance) => ({
    ...instance,
    ready: instance.workloadId === 'broker',
  }));
  const changes = ['worker', 'gateway', 'broker'].map((id) => recordedChange(id));
  expect(blamed(changes, undefined, { instances })).toEqual(['C-worker', 'C-gateway']);
});

const scaleIn = (id: string) => recordedChange(id, { traits: ['replicas', 'takes-away'] });

test('fewer requests are blamed on a change just before, but not on a scale-in or an earlier change', () => {
  const quiet = (change: RecordedChange) => blamed([change], { kind: 'traffic-lost', entity }, {}, 'traffic-lost');
  expect(quiet(recordedChange('worker'))).toEqual(['C-worker']);
  expect(quiet(scaleIn('worker'))).toEqual([]);
  expect(quiet(recordedChange('worker', { atMs: noonMs - 300_000 }))).toEqual([]);
});

test.each([
  [['worker', 'broker'], []],
  [['worker', 'gateway'], ['C-gateway']],
  [[], []],
])('where %j share a volume, a scale-in of the gateway is blamed: %j', (sharers: string[], expected) => {
  const workloads = ['worker', 'broker', 'gateway'].map((id) => ({
    ...testCluster().workloads[0]!,
    id,
    dataVolumes: sharers.includes(id) ? ['data'] : [],
  }));
  const instances = workloads.map(({ id }) => testInstance(`${id}-1`, id, 'node-1'));
  expect(blamed([scaleIn('gateway'), recordedChange('blog')], undefined, { workloads, instances, edges: [] })).toEqual(
    expected,
  );
});

const deploy = { name: 'Helm release shop/app', rollbackCommand: 'helm rollback app -n shop' };

test('a deploy is blamed whole although its instances are ready, without its labels and without the next deploy', () => {
  const parts = ['gateway', 'worker'].map((id) => recordedChange(id, { deploy }));
  const others = [
    recordedChange('broker', { deploy, traits: ['cosmetic'] }),
    recordedChange('broker', { deploy, setId: 'CS-2' }),
  ];
  expect(blamed([...parts, ...others])).toEqual(['C-worker', 'C-gateway']);
});

test('a part that cannot be written comes first if its workload would get nothing back', () => {
  const secretOf = (id: string) =>
    recordedChange(id, { id: 'C-secret', deploy, whyNot: verbatimStatement('a Secret') });
  const release = recordedChange('worker', { deploy, traits: ['program'] });
  expect(blamed([release, secretOf('gateway')])).toEqual(['C-secret', 'C-worker']);
  expect(blamed([release, secretOf('worker')])).toEqual(['C-worker', 'C-secret']);
});
