import { describe, expect, test } from 'vitest';
import type { ActionSpec } from '../../../model/actions.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import type { Plan, Rehearsal } from '../../../model/plan.ts';
import { rehearsePlans } from '../../../sim/twin/rehearse.ts';
import { scalePlan } from '../../agent/execute/plans.ts';
import { type ObservedRun, observedRun } from './observed-run.ts';

type Rehearsed = Extract<Rehearsal, { status: 'rehearsed' }>;

function rehearsedOf({ plans }: ObservedRun, playbook: string): { readonly plan: Plan; readonly rehearsal: Rehearsed } {
  const plan = plans.find((one) => one.playbook === playbook && one.rehearsal.status === 'rehearsed');
  if (plan?.rehearsal.status !== 'rehearsed')
    throw new Error(
      `${playbook} was not rehearsed: ${JSON.stringify(plans.map((one) => [one.playbook, one.rehearsal]))}`,
    );
  return { plan, rehearsal: plan.rehearsal };
}

/** A plan with these actions in place of its own. */
function planThat(...actions: readonly ActionSpec[]): Plan {
  const plan = scalePlan({});
  const [step] = plan.steps;
  return {
    ...plan,
    planHash: JSON.stringify(actions),
    steps: actions.map((action, i) => ({ ...step!, id: `s${i}`, action })),
  };
}

const restart = (id: string): ActionSpec => ({
  name: 'instance.restart',
  target: { kind: 'instance', id },
  params: { graceMs: 1_000 },
});
const scale = (to: number): ActionSpec => ({
  name: 'workload.scale',
  target: { kind: 'workload', id: 'worker' },
  params: { to },
});

describe("the twin's predictions compared with the simulated outcome", () => {
  test('a dead worker whose load the others cannot absorb', () => {
    const watched = observedRun({
      load: '{ pattern: steady, peak: 1.3 }',
      faults: ['at: 6m, kind: instance-crash, target: worker-3'],
    });
    watched.runTo(7);
    const { plan, rehearsal } = rehearsedOf(watched, 'restart-dead-instance');
    const lostMs = watched.reallyLostAfter(plan);
    expect(lostMs).toBeGreaterThan(20 * 60_000);
    expect(rehearsal.doNothing[0]).toBeLessThanOrEqual(lostMs + 60_000);
    expect(rehearsal.doNothing[2]).toBeGreaterThanOrEqual(lostMs - 60_000);
    expect(rehearsal.withPlan[1]).toBeLessThan(60_000);
    expect(rehearsal.recoversAlone).toBe(0);
  });

  test('a surge that six workers cannot carry, and eight can', () => {
    const watched = observedRun({ faults: ['at: 6m, kind: load-surge, target: orders, factor: 1.65, lasts: 60m'] });
    watched.runTo(10);
    const clusterSnapshot = watched.snapshot();
    const [rehearsal] = rehearsePlans([planThat(scale(9))], clusterSnapshot) as [Rehearsed];
    expect(rehearsal.status).toBe('rehearsed');
    expect(rehearsal.doNothing[1]).toBeGreaterThan(3 * 60_000);
    expect(rehearsal.spared[1]).toBeGreaterThan(2 * 60_000);
    expect(rehearsal.spared[0]).toBeGreaterThanOrEqual(0);
  });

  test('a leak that ends in a kill within the half hour', () => {
    const watched = observedRun({
      load: '{ pattern: steady, peak: 1.3 }',
      faults: ['at: 6m, kind: memory-leak, target: worker-3, rate: 20MiB/min'],
    });
    watched.runTo(12);
    const { plan } = rehearsedOf(watched, 'restart-leaking-worker');
    const [rehearsal] = rehearsePlans([plan], watched.snapshot()) as [Rehearsed];
    expect(rehearsal.doNothing[1]).toBeGreaterThan(5 * 60_000);
    expect(rehearsal.withPlan[1]).toBe(0);
    expect(rehearsal.recoversAlone).toBeLessThan(0.5);
  });

  test('a broker that is down and leaves a quorum costs nothing by itself, and does not come back by itself', () => {
    const watched = observedRun({ faults: ['at: 6m, kind: instance-crash, target: broker-2'] });
    watched.runTo(8);
    const { plan, rehearsal } = rehearsedOf(watched, 'restart-dead-instance');
    expect(rehearsal.doNothing[2]).toBeGreaterThanOrEqual(watched.reallyLostAfter(plan) - 10_000);
    expect(rehearsal.recoversAlone).toBe(0);
  });
});

describe('the predicted cost of doing nothing', () => {
  test('with one slow worker, whose partitions no other consumer reads', () => {
    const watched = observedRun({ faults: ['at: 6m, kind: slow-node, target: node-4, factor: 6'] });
    watched.runTo(7);
    const [rehearsal] = rehearsePlans([planThat(restart('worker-4'))], watched.snapshot()) as [Rehearsed];
    expect(rehearsal.doNothing[1]).toBeGreaterThan(60_000);
    expect(rehearsal.doNothing[2]).toBeGreaterThan(25 * 60_000);
  });

  test('without the database that every worker calls', () => {
    const watched = observedRun({ preset: 'batch-small', faults: ['at: 6m, kind: instance-crash, target: db-1'] });
    watched.runTo(6.2);
    const [rehearsal] = rehearsePlans([planThat(restart('db-1'))], watched.snapshot()) as [Rehearsed];
    expect(rehearsal.doNothing[0]).toBeGreaterThan(25 * 60_000);
    expect(rehearsal.withPlan[1]).toBeLessThan(2 * 60_000);
  });

  test('before the disk of the leader is full', () => {
    const watched = observedRun({ faults: ['at: 4m, kind: disk-fill, target: node-1, rate: 5GiB/min'] });
    watched.runTo(8);
    const transfer: ActionSpec = {
      name: 'replica.transfer-leader',
      target: { kind: 'replica-group', id: 'orders' },
      params: { from: 'broker-1', to: null },
    };
    const [rehearsal] = rehearsePlans([planThat(transfer)], watched.snapshot()) as [Rehearsed];
    expect(rehearsal.doNothing[1]).toBeGreaterThan(10 * 60_000);
    expect(rehearsal.doNothing[1]).toBeLessThan(25 * 60_000);
    expect(rehearsal.withPlan[2]).toBeLessThan(60_000);
  });
});

describe('remediations for faults that queue flow alone does not show', () => {
  test.each([
    ['rollback-bad-deploy', 'kind: bad-deploy, target: worker, errorRatio: 0.3, factor: 2'],
    ['rollback-bad-deploy', 'kind: config-error, target: worker'],
    ['quarantine-poison-message', 'kind: poison-message, target: orders'],
  ])('%s prevents most of the actual loss after %s', (playbook, fault) => {
    const watched = observedRun({ faults: [`at: 6m, ${fault}`] });
    watched.runTo(9);
    const plan = watched.plans.find((one) => one.playbook === playbook)!;
    const [rehearsal] = rehearsePlans([plan], watched.snapshot()) as [Rehearsed];
    expect(renderForDisplay(rehearsal)).not.toHaveProperty('why');
    expect(watched.reallyLostAfter(plan)).toBeGreaterThan(25 * 60_000);
    expect(rehearsal.doNothing[1]).toBeGreaterThan(25 * 60_000);
    expect(rehearsal.spared[1]).toBeGreaterThan(15 * 60_000);
  });

  test('reclaiming a disk that keeps filling delays the full disk by the time that it has been filling', () => {
    const watched = observedRun({ faults: ['at: 4m, kind: disk-fill, target: node-1, rate: 5GiB/min'] });
    watched.runTo(8);
    const target = { kind: 'node', id: 'node-1' } as const;
    const reclaim = planThat({ name: 'storage.reclaim', target, params: { pathId: 'scratch' } });
    const [{ spared }] = rehearsePlans([reclaim], watched.snapshot()) as [Rehearsed];
    expect(spared[1] / 60_000).toBeCloseTo(4, 0);
  });

  test('a leak costs little if the engine restarts killed instances itself', () => {
    const faults = ['at: 6m, kind: memory-leak, target: worker-3, rate: 20MiB/min'];
    const watched = observedRun({ load: '{ pattern: steady, peak: 1.3 }', faults });
    watched.runTo(12);
    const shapes = new Map([['worker', { startMs: [2_000, 5_000], restartsAfterMs: 1_000 } as const]]);
    const [autoRestarted, alone] = [{ ...watched.snapshot(), shapes }, watched.snapshot()].flatMap((clusterSnapshot) =>
      rehearsePlans([planThat(restart('worker-3'))], clusterSnapshot),
    ) as [Rehearsed, Rehearsed];
    expect(autoRestarted.doNothing[1]).toBeLessThan(alone.doNothing[1] / 5);
    expect(autoRestarted.recoversAlone).toBeGreaterThan(alone.recoversAlone);
  });
});

describe('a harmful plan', () => {
  test('is rated worse than doing nothing: scaling in, or pausing the consumers', () => {
    const watched = observedRun({ load: '{ pattern: steady, peak: 1.2 }' });
    watched.runTo(6);
    const pause: ActionSpec = { name: 'queue.pause-consumer', target: { kind: 'queue', id: 'orders' }, params: {} };
    const [fewer, none, harmless] = rehearsePlans(
      [planThat(scale(3)), planThat(pause), planThat(restart('worker-1'))],
      watched.snapshot(),
    ) as [Rehearsed, Rehearsed, Rehearsed];
    expect(fewer.spared[2]).toBeLessThan(-10 * 60_000);
    expect(none.spared[2]).toBeLessThan(-25 * 60_000);
    expect(harmless.spared[1]).toBeGreaterThan(-10_000);
  });
});

describe('a hot key', () => {
  const shed = (ratio: number, afterwards?: 'undo'): Plan => {
    const plan = planThat({ name: 'traffic.shed', target: { kind: 'workload', id: 'gateway' }, params: { ratio } });
    const cause = { ...plan.cause, kind: 'hot-key' as const };
    return { ...plan, cause, verification: { ...plan.verification, ...(afterwards && { afterwards }) } };
  };

  test('overloads its consumer: shedding enough load saves SLO time, and the shed load counts as lost', () => {
    const watched = observedRun({ faults: ['at: 6m, kind: hot-key, target: orders, share: 0.35'] });
    watched.runTo(7);
    const [enough, tooLittle, forGood] = rehearsePlans(
      [shed(0.6, 'undo'), shed(0.1, 'undo'), shed(0.6)],
      watched.snapshot(),
    ) as [Rehearsed, Rehearsed, Rehearsed];
    expect(enough.spared[1]).toBeGreaterThan(5 * 60_000);
    expect(enough.withPlan[0]).toBeGreaterThan(20_000);
    expect(tooLittle.spared[1]).toBeLessThan(enough.spared[1] / 2);
    expect(forGood.withPlan[1]).toBeGreaterThanOrEqual(0.6 * 29 * 60_000);
  });

  test('is not rehearsed if no consumer shows it', () => {
    const watched = observedRun({});
    watched.runTo(7);
    expect(renderForDisplay(rehearsePlans([shed(0.5, 'undo')], watched.snapshot())[0])).toMatchObject({
      status: 'cannot-rehearse',
      why: 'no consumer has far more load than the others',
    });
  });
});

describe('the twin cannot rehearse', () => {
  const watched = observedRun({ faults: ['at: 6m, kind: hot-key, target: orders, share: 0.5'] });

  test('without history', () => {
    watched.runTo(1);
    expect(renderForDisplay(rehearsePlans([planThat(restart('worker-1'))], watched.snapshot())[0])).toMatchObject({
      status: 'cannot-rehearse',
      why: 'too little data on the load of queue orders',
    });
  });

  test('an action that it does not model, or an unknown target', () => {
    watched.runTo(5);
    const reclaim: ActionSpec = {
      name: 'storage.reclaim',
      target: { kind: 'node', id: 'node-1' },
      params: { pathId: 'scratch' },
    };
    const whys = rehearsePlans([planThat(reclaim), planThat(restart('worker-99'))], watched.snapshot());
    expect(renderForDisplay(whys)).toMatchObject([
      { status: 'cannot-rehearse', why: 'recent history does not show what fills the disk' },
      { status: 'cannot-rehearse', why: 'instance/worker-99 is not in the twin' },
    ]);
  });

  test('a fault that it does not model', () => {
    const plan = planThat(restart('worker-1'));
    const lossy = { ...plan, cause: { ...plan.cause, kind: 'packet-loss' as const } };
    expect(renderForDisplay(rehearsePlans([lossy], watched.snapshot())[0])).toMatchObject({
      why: 'packet-loss: the twin does not model packet loss',
    });
  });

  test('a queue whose consumers have an unknown bottleneck', () => {
    watched.runTo(9);
    const [rehearsal] = rehearsePlans([planThat(scale(8))], watched.snapshot());
    expect(renderForDisplay(rehearsal)).toMatchObject({
      status: 'cannot-rehearse',
      why: expect.stringContaining('their bottleneck'),
    });
  });

  test('a cluster whose recent history fails the backtest', () => {
    const clusterSnapshot = watched.snapshot();
    // No real queue's age jumps between zero and five minutes. The dequeue count is removed so that the bottleneck
    // check does not fire first.
    const made: Record<string, (i: number) => number> = {
      'queue.dequeued': () => Number.NaN,
      'queue.oldest_age': (i) => (i % 2) * 300_000,
    };
    const series = clusterSnapshot.series.map((one) => {
      const make = made[one.metric];
      return make === undefined ? one : { ...one, values: one.values.map((_, i) => make(i)) };
    });
    const [rehearsal] = rehearsePlans([planThat(scale(8))], { ...clusterSnapshot, series });
    expect(renderForDisplay(rehearsal)).toMatchObject({
      status: 'cannot-rehearse',
      why: expect.stringContaining('back-test over'),
    });
  });

  test('a cluster without a supported SLO', () => {
    const clusterSnapshot = { ...watched.snapshot(), slos: [] };
    expect(renderForDisplay(rehearsePlans([planThat(scale(8))], clusterSnapshot)[0])).toMatchObject({
      why: 'the twin can only simulate queues that have an SLO, and there is none',
    });
  });
});

test('the same plan and snapshot give the same rehearsal, whichever plans are rehearsed with it', () => {
  const watched = observedRun({});
  watched.runTo(5);
  const clusterSnapshot = watched.snapshot();
  const [alone] = rehearsePlans([planThat(scale(7))], clusterSnapshot);
  const [, beside] = rehearsePlans(
    [planThat(restart('worker-2')), planThat(scale(7))],
    structuredClone(clusterSnapshot),
  );
  expect(beside).toEqual(alone);
});
