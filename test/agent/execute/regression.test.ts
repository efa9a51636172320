import { describe, expect, test } from 'vitest';
import type { ClusterHealth } from '../../../agent/execute/judge/cluster-snapshot.ts';
import { readRegression } from '../../../agent/execute/judge/regression.ts';
import type { Instance } from '../../../model/inventory.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { actionOn, testCluster, testInstance } from '../guard/fixture.ts';
import { commandIn } from '../guard/written-action.ts';
import { recordedChange } from '../recorded-change.ts';
import { planOf, proposal, reason, SteppedExecution, startMs } from './stepped-execution.ts';

type Health = Partial<ClusterHealth>;
const shows = (health: Health) => ({
  health: (): ClusterHealth => ({
    atMs: startMs,
    inventory: testCluster(),
    unhealthy: new Set(),
    affected: new Set(),
    takenByOthers: new Set(),
    slos: new Map(),
    ...health,
  }),
});
const down = (...ids: string[]): Health => ({ unhealthy: new Set(ids) });
const slo = (level: number, slopePerMs = 0, afterMs = 0): Health => ({
  atMs: startMs + afterMs,
  slos: new Map([['lag', { level, slopePerMs, fromMs: 0 }]]),
});
const only = (id: string, state: Instance['state'], more: Partial<Instance> = {}): Health => ({
  ...down(id),
  inventory: testCluster({ instances: [testInstance(id, 'worker', 'node-1', { state, ...more })] }),
});
const restart = { action: actionOn('instance.restart', 'worker-1'), undo: null };
const harm = down('worker-2');
const worse = (instances: string[], before = 0, now = 1) => statement('more-unhealthy', { instances, before, now });

/** A proposal that has restarted worker-1. */
function afterRestart(before: Health, after: Health, plan = planOf([restart], { proposal })): SteppedExecution {
  return new SteppedExecution(plan, shows({}))
    .tick(0)
    .given(shows(before))
    .tick(0)
    .succeed()
    .given(shows(after))
    .tick(0);
}

const five = [2, 3, 4, 5, 6].map((n) => `worker-${n}`);

test.each<[string, Health, Health, Statement]>([
  ['another instance fails', {}, harm, worse(['worker-2'])],
  ['more fail than recover', down('worker-1'), down(...five, 'broker-1'), worse(five, 1, 6)],
  ['a new version crash-loops', {}, only('worker-2', 'crash-looping', { version: 'next' }), worse(['worker-2'])],
  ['a replacement finds no node', {}, only('worker-2', 'pending', { generation: 'next' }), worse(['worker-2'])],
  [
    'its target has started and exited',
    {},
    only('worker-1', 'stopped', { startedAtMs: startMs + 1 }),
    worse(['worker-1']),
  ],
  ['its target crash-loops', {}, only('worker-1', 'crash-looping'), worse(['worker-1'])],
  [
    'an SLO is over twice as bad as its trend',
    slo(1, 0.25),
    slo(4.1, 0, 4),
    statement('slo-regressed', { slo: 'lag', level: 4.1, expected: 2 }),
  ],
])('a proposal fails after 10 s in which %s', (_, before, after, why) => {
  const run = afterRestart(before, after);
  expect([run.tick(9_999).outcome, run.tick(10_000).outcome]).toMatchObject([
    null,
    { result: 'failed', why: reason('STEP_REGRESSED', why) },
  ]);
});

test.each<[string, Health, Health]>([
  ['its target is starting', {}, down('worker-1')],
  ['a new instance is starting', {}, only('worker-7', 'running')],
  ['someone deploys a new version', {}, only('worker-2', 'running', { version: 'next' })],
  ['another proposal took an instance down', {}, { ...harm, takenByOthers: new Set(['worker-2']) }],
  ['someone recreates a container', {}, only('worker-2', 'starting', { generation: 'next' })],
  ['its target has not started yet', {}, only('worker-1', 'stopped')],
  ['an instance was down before', harm, harm],
  ['an instance was flapping before', { affected: new Set(['worker-2']) }, harm],
  ['as many recover as fail', down('worker-3'), harm],
  ['an SLO is exactly twice as bad as its trend', slo(1, 0.25), slo(4, 0, 4)],
  ['an SLO stops improving', slo(2, -1), slo(2, 0, 4)],
  ['an SLO is still met', slo(0.1), slo(1)],
  ['an SLO was not measured before', {}, slo(9)],
])('a proposal goes on if %s', (_, before, after) => {
  expect(afterRestart(before, after).tick(10_000).outcome).toBeNull();
});

test('a healthy reading restarts the 10 s, and a missing one decides nothing', () => {
  expect(afterRestart({}, harm).given(shows({})).tick(1).given(shows(harm)).tick(10_000).outcome).toBeNull();
  expect(
    afterRestart({}, harm)
      .given({ health: () => null })
      .tick(10_000).outcome,
  ).toBeNull();
});

test('after a restart of the agent, the first reading is the baseline', () => {
  expect(afterRestart({}, harm).restart().tick(0).tick(10_000).outcome).toBeNull();
});

test("a playbook's plan is not watched", () => {
  expect(afterRestart({}, harm, planOf([restart])).tick(10_000).outcome).toBeNull();
});

describe('between the steps of a proposal', () => {
  const plan = planOf([{}, {}], { proposal });

  test('the cluster is watched for 15 s', () => {
    const run = afterRestart({}, {}, plan).facts();
    expect([run.tick(14_999).asks, run.poll(15_000).asks]).toEqual([[], ['act']]);
  });

  test('harm delays the next step until it is confirmed, and is then undone without a pause', () => {
    const run = afterRestart({}, {}, plan).facts().given(shows(harm));
    expect([run.poll(15_000).asks, run.tick(17_000).asks]).toEqual([[], ['read-facts']]);
    expect(run.facts().tick(25_000).tick(25_001).succeed().outcome).toMatchObject({
      result: 'failed',
      undone: 'undone',
    });
  });

  test('a call in flight is not interrupted, and a partial one continues at once', () => {
    const run = afterRestart({}, {}, plan).facts().poll(15_000).given(shows(harm));
    expect(run.tick(15_001).tick(26_000).phase).toBe('acting');
    expect(new SteppedExecution(plan).facts().answer('partial', { resumable: true }).facts().asks).toEqual(['act']);
  });
});

test.each([
  ['person', 'mail-1', false],
  ['person', 'web-1', true],
  ['model', 'mail-1', true],
] as const)('a rollback (source: %s) answers for a fault of %s: %s', (source, id, fails) => {
  const inventory = testCluster({
    instances: ['worker', 'web', 'mail'].map((workload) => testInstance(`${workload}-1`, workload, 'node-1')),
    edges: [{ kind: 'depends-on', from: { kind: 'instance', id: 'web-1' }, to: { kind: 'workload', id: 'worker' } }],
  });
  const action = actionOn('workload.rollback', 'worker', { toVersion: 'v1' });
  const plan = planOf([{ action, undo: null }], { proposal: { ...proposal, source } });
  const { outcome } = afterRestart({ inventory }, { inventory, ...down(id) }, plan).tick(10_000);
  expect(outcome?.result).toBe(fails ? 'failed' : undefined);
});

test.each([
  ['blog', undefined],
  ['worker', 'failed'],
])('during an undo of worker, a failing instance of %s ends it as %s', (workloadId, result) => {
  const inventory = testCluster({ instances: [testInstance('other-1', workloadId, 'node-1')] });
  const plan = planOf([restart], { proposal, undoes: [recordedChange('worker')] });
  expect(afterRestart({ inventory }, { inventory, ...down('other-1') }, plan).tick(10_000).outcome?.result).toBe(
    result,
  );
});

test.each([
  [0, false],
  [2e-15, false],
  [1, false],
  [5, true],
])('with %d good requests before the plan, a rising SLO of that workload is a regression: %s', (good, regresses) => {
  const workBefore = [{ sli: { workloadId: 'worker' }, fault: { reason: 'failing', counts: { good, bad: 20 } } }];
  const turn = {
    execution: {
      plan: planOf([{ action: commandIn('worker-1'), undo: null }], { proposal }),
      applied: [0],
      goal: { changedIds: [], workBefore },
    },
    context: {
      telemetry: { analysis: { context: { slos: [{ id: 'lag', entity: { kind: 'workload', id: 'worker' } }] } } },
    },
  };
  const regression = readRegression(turn as never, shows(slo(0)).health(), shows(slo(92, 0, 10_000)).health());
  expect(regression !== null).toBe(regresses);
});
