import { expect, test } from 'vitest';
import { slisInReach, wholeApplicationWorkloadsMax } from '../../agent/analyze/slis/bad-work.ts';
import { takeClusterSnapshot, wholeClusterInstancesMax } from '../../agent/monitor/cluster-snapshot.ts';
import { ingestObservations } from '../../agent/monitor/ingest.ts';
import { createMonitor } from '../../agent/monitor/monitor.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { rehearsalDivergenceOf } from '../../agent/plan/rehearsal/divergence.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { Observation } from '../../model/observation.ts';
import type { Rehearsal } from '../../model/plan.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { worldOf } from '../sim/world-of.ts';
import { noonMs, policyWith, testCluster, testInstance } from './guard/fixture.ts';

const workload = (id: string) => ({ kind: 'workload', id }) as const;
const queue = (id: string) => ({ kind: 'queue', id }) as const;

/** In each application an API fills a queue, whose worker uses the one database. Each workload has one instance. */
function clusterOf(applications: number): InventoryPart {
  const apps = Array.from({ length: applications }, (_, n) => `app${n}`);
  const ids = ['db', ...apps.flatMap((app) => [`${app}-api`, `${app}-worker`])];
  return {
    nodes: testCluster().nodes,
    workloads: ids.map((id) => ({ id, role: 'worker', desired: 1, version: 'v1', previousVersion: null, labels: {} })),
    instances: ids.map((id) => testInstance(`${id}-1`, id, id === 'app7-api' ? 'node-2' : 'node-1')),
    queues: apps.map((id) => ({ id, kind: 'stream', consumerPaused: false })),
    edges: apps.flatMap((app): TopologyEdge[] => [
      { kind: 'produces-to', from: workload(`${app}-api`), to: queue(app) },
      { kind: 'consumes-from', from: workload(`${app}-worker`), to: queue(app) },
      { kind: 'depends-on', from: workload(`${app}-worker`), to: workload('db') },
    ]),
  };
}

function snapshotOf(applications: number, subject: EntityRef) {
  const [monitor, part] = [createMonitor({ clusterId: 'test' }), clusterOf(applications)];
  const about = { source: 'test', observedAtMs: noonMs };
  const depth = { kind: 'metric', name: 'queue.depth', type: 'gauge', unit: '{message}', value: 1 } as const;
  const depths = part.queues!.map(({ id }): Observation => ({ ...about, ...depth, entity: queue(id) }));
  ingestObservations(monitor, noonMs, [{ ...about, kind: 'inventory', part }, ...depths]);
  const slos = part.queues!.map(({ id }) => ({ id, entity: queue(id) }) as Slo);
  return takeClusterSnapshot(monitor, slos, noonMs, [subject])!;
}

const large = wholeClusterInstancesMax / 2;

test.each<EntityRef>([{ kind: 'instance', id: 'app7-worker-1' }, queue('app7'), { kind: 'node', id: 'node-2' }])(
  'of a large cluster, the twin gets only what a change to $id can reach, and what that needs',
  (subject) => {
    const { inventory, series, slos, workloadsLeftOut } = snapshotOf(large, subject);
    expect(inventory.workloads.map(({ id }) => id)).toEqual(['app7-api', 'app7-worker', 'db']);
    expect(inventory.edges).toHaveLength(3);
    expect([...series, ...slos].map(({ entity }) => entity)).toEqual([queue('app7'), queue('app7')]);
    expect(workloadsLeftOut).toBe(2 * large - 2);
  },
);

test.each<[string, number, EntityRef]>([
  ['a small cluster', large - 1, workload('app7-worker')],
  ['a change to what all depend on', large, workload('db')],
  ['a change to a zone', large, { kind: 'zone', id: 'zone-a' }],
])('the twin gets the whole cluster for %s', (_, applications, subject) => {
  const { inventory, slos, workloadsLeftOut } = snapshotOf(applications, subject);
  expect([inventory.workloads.length, slos.length, workloadsLeftOut]).toEqual([
    2 * applications + 1,
    applications,
    undefined,
  ]);
});

test('a loss elsewhere in the cluster does not contradict the rehearsal of a part, but too small a loss does', () => {
  const divergenceOf = (lostMs: number, assumptions: Statement[]) => {
    const checkpoints = [{ afterMs: 60_000, doNothing: [50_000, 55_000, 60_000] }];
    return rehearsalDivergenceOf(
      { status: 'rehearsed', checkpoints, assumptions } as unknown as Rehearsal,
      lostMs,
      60_000,
    );
  };
  const ofPart = [statement('workloads-left-out', { count: 900 })];
  expect(divergenceOf(600_000, [])).toMatchObject({ boundMs: 60_000 });
  expect(divergenceOf(600_000, ofPart)).toBeNull();
  expect(divergenceOf(0, ofPart)).toMatchObject({ boundMs: 50_000 });
});

test('responses share a step in a large cluster only, and a command never waits', () => {
  const play = (part: InventoryPart) => {
    const world = worldOf();
    let steps = 0;
    const setAt = (atMs: number, run: () => void) =>
      world.timer.setAt(atMs, () => {
        steps += 1;
        run();
      });
    const shell = attachAgentToSimulation(world, { policy: policyWith(), playbooks: [], timer: { setAt } });
    const observations = [{ kind: 'inventory', source: 'other', observedAtMs: world.startMs, part } as const];
    shell.push({ type: 'observed', source: 'other', trust: 'engine', observations });
    world.runUntilMs(world.startMs + 1_000);
    steps = 0;
    for (let n = 0; n < 10; n++) {
      shell.push({ type: 'rehearsed', requestId: 'unknown', rehearsals: [] });
      world.runUntilMs(world.clock.nowMs() + 20);
    }
    const stepsOfResponses = steps;
    shell.push({ type: 'rehearsed', requestId: 'unknown', rehearsals: [] });
    let isAnswered = false;
    const command = { type: 'resume', why: 'a test' } as const;
    shell.submit({ idempotencyKey: '1', person: { id: 'token:local', via: 'cli' }, command }, () => {
      isAnswered = true;
    });
    world.runUntilMs(world.clock.nowMs());
    return { stepsOfResponses, isAnswered };
  };
  expect(play({})).toEqual({ stepsOfResponses: 10, isAnswered: true });
  expect(play(clusterOf(550))).toEqual({ stepsOfResponses: 1, isAnswered: true });
});

test('work is looked for in a whole application, but in a large one only along known paths and among named neighbours', () => {
  const workloadIdsInReach = (applications: number) => {
    const [monitor, part] = [createMonitor({ clusterId: 'test' }), clusterOf(applications)];
    ingestObservations(monitor, noonMs, [{ kind: 'inventory', source: 'test', observedAtMs: noonMs, part }]);
    const sli = { name: 'work', source: 'metric', unit: 'jobs', application: 'test', isTrusted: true } as const;
    for (const { id } of part.workloads!)
      monitor.work.add({ ...sli, id, workloadId: id }, { fromMs: noonMs - 15_000, toMs: noonMs, good: 9, bad: 0 });
    const scope = { monitor, topology: topologyOf(monitor.inventory!), nowMs: noonMs };
    return slisInReach(scope, ['app7-worker'], ['app9-api']).map(({ workloadId }) => workloadId);
  };
  const applications = wholeApplicationWorkloadsMax / 2;
  expect(workloadIdsInReach(applications - 1)).toHaveLength(wholeApplicationWorkloadsMax - 1);
  expect(workloadIdsInReach(applications)).toEqual(['db', 'app7-api', 'app7-worker', 'app9-api']);
});
