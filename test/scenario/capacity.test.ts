import { describe, expect, test } from 'vitest';
import type { StoredWorkloadState } from '../../agent/capacity/workload-state.ts';
import { evaluatePlan } from '../../agent/guard/guard.ts';
import {
  capacityAgentWith,
  capacityBenchPlaybooks,
  capacityPolicyWith,
  countInterruptedReplicas,
  learnedLoadsOf,
} from '../../bench/capacity/fleet.ts';
import { scalingTraceRows } from '../../bench/capacity/traces.ts';
import { attachConventionalAutomation } from '../../chaos/reactive/reactive.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import type { ActionName, ActionSpec } from '../../model/actions.ts';
import { faultFreeDayScenario } from '../../sim/live.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';

const [minuteMs, mib] = [60_000, 2 ** 20];
const small = faultFreeDayScenario('stream-small');

/**
 * A scenario with the same load factors every day, in ten-minute steps. The last factor holds until the day is half
 * over.
 */
function daily(...first: number[]): Scenario {
  const factors = Array.from({ length: 144 }, (_, i) => first[i] ?? (i < 72 ? first.at(-1)! : first[0]!));
  return { ...small, load: { pattern: 'replay', peak: 1, recorded: { factors, stepMs: 10 * minuteMs } } };
}

function runWithAgent(scenario: Scenario, capacity: object, learned: Partial<StoredWorkloadState> = {}) {
  const world = createSimWorld({ scenario, seed: 1 });
  const { agent } = attachAgentToSimulation(world, {
    policy: capacityPolicyWith({ downAfter: '1m', ...capacity }),
    playbooks: capacityBenchPlaybooks,
    learned: learnedLoadsOf(world, learned),
  });
  return {
    world,
    agent,
    workers: world.state.workloads.get('worker')!,
    until: (minute: number) => world.runUntilMs(world.startMs + minute * minuteMs),
    byPerson: (spec: ActionSpec) => world.act({ name: 'ann', isPerson: true, decisionId: null }, spec, () => {}),
    minutesOf: (name: ActionName) =>
      world.truth.actions.filter(({ spec }) => spec.name === name).map(({ atMs }) => (atMs - world.startMs) / minuteMs),
    parked: () => [...world.state.nodes.values()].filter((node) => node.parked).map(({ id }) => id),
    model: () => agent.knowledge.capacity.get('workload/worker')!.last.status!.model,
  };
}

describe('planned capacity on the simulator', () => {
  test('meets the goals on two days of a generated trace', () => {
    const goals = scalingTraceRows().filter(({ name }) => name.includes('p95') && name.includes('goal'));
    expect(goals).toHaveLength(4);
    for (const { name, ratioMedian } of goals)
      expect(ratioMedian, name).toBeLessThanOrEqual(Number(/goal ([\d.]+)/.exec(name)![1]));
  });

  test('learns replica capacity, parks nodes at low load, and restores nodes and replicas before the peak', () => {
    const t = runWithAgent(daily(...new Array(9).fill(0.75), 1.2, 2), { park: { nodes: ['*'] } });
    t.until(20);
    expect(t.parked()).toHaveLength(2);
    // An item takes 7 ms.
    expect(t.model().perMember! / (1_000 / 7)).toBeCloseTo(1, 1);
    t.until(99.9);
    expect(t.workers.desired).toBeGreaterThanOrEqual(9);
    expect(t.parked().length).toBeLessThan(2);
    t.until(105);
    expect(t.model().startUpMs).toBeLessThan(minuteMs);
    expect(t.world.truth).toMatchObject({ sloMsLost: 0, breaches: [] });
  });

  test('parks no node that an operator has cordoned, and keeps the spare nodes', () => {
    const t = runWithAgent(daily(0.75), { park: { nodes: ['*'], spare: 2 } });
    t.byPerson({ name: 'node.drain', target: { kind: 'node', id: 'node-6' }, params: { graceMs: 0 } });
    t.until(10);
    expect(t.parked()).toEqual([]);
  });

  test.each(['telemetry-lost', 'telemetry-frozen'] as const)('removes no replica after %s', (kind) => {
    const faults = [
      { id: 'F1', kind, target: { kind: 'queue', id: 'orders' }, atMs: 4 * minuteMs, lastsMs: null, params: {} },
    ] as const;
    const t = runWithAgent({ ...daily(1), faults }, { downAfter: '3m' });
    t.until(15);
    expect(t.workers.desired).toBe(6);
    expect(t.agent.knowledge.capacity.get('workload/worker')!.last.status!.basis).toBe('hold');
  });

  test('does not scale up a workload that an operator scaled to zero', () => {
    const t = runWithAgent(daily(0), {});
    t.byPerson({ name: 'workload.scale', target: { kind: 'workload', id: 'worker' }, params: { to: 0 } });
    t.until(6);
    expect(t.workers.desired).toBe(0);
  });

  test('adds consumers up to the partition count', () => {
    const scenario = daily(1.8);
    const queues = small.cluster.queues.map((queue) => ({ ...queue, partitions: 8 }));
    const t = runWithAgent(
      { ...scenario, cluster: { ...small.cluster, queues } },
      { workloads: { worker: { perMember: 140 } } },
    );
    t.until(5);
    expect([t.workers.desired, t.model().usefulMax]).toEqual([8, 8]);
  });

  test('stops scaling in when the capacity budget is spent, still scales out, and leaves the remediation budget intact', () => {
    const events = [{ why: 'launch', at: '2026-01-05T08:15:00Z', lasts: '1h', load: '10x' }];
    const t = runWithAgent(daily(0.1), { changesPerHour: 2, events, workloads: { worker: { perMember: 140 } } });
    t.until(7);
    expect(t.workers.desired).toBe(3);
    const { plan, verdict } = [...t.agent.knowledge.decisions.values()].at(-1)!;
    expect(verdict).toMatchObject({ effect: 'deny', rule: 'capacity' });
    expect(
      evaluatePlan(t.agent, { ...plan, cause: { ...plan.cause, kind: 'load-surge' } }, 'apply', t.world.clock.nowMs())!
        .effect,
    ).toBe('auto');
    t.until(10);
    expect(t.workers.desired).toBeGreaterThan(3);
  });

  test.each([
    ['follows a week’s peak', 7, 290, 384],
    ['stays above a peak of days ago', 7, 450, 512],
    ['grows where it is tight', 7, 480, 624],
    ['waits for a whole week', 3, 290, 512],
  ])('the memory limit per replica %s', (_, days, peakMib, limitMib) => {
    const today = Date.UTC(2026, 0, 5) / 86_400_000;
    const peaks = Array.from({ length: days }, (_, i) => ({
      day: today - days + i,
      cpuCores: 0.9,
      memoryBytes: (i === 0 ? peakMib : 200) * mib,
    }));
    const t = runWithAgent(daily(1), { workloads: { worker: { resize: ['cpu', 'memory'] } } }, { peaks });
    t.until(3);
    expect([t.workers.memoryLimitBytes / mib, t.workers.cpuLimitCores]).toEqual([limitMib, 1]);
    for (const { outcome } of t.agent.knowledge.decisions.values()) expect(outcome?.result).toBe('succeeded');
  });

  test.each([
    ['the quiet that comes', 120, 20, 36],
    ['at once where that would be too late', 25, 0, 6],
  ])('a suspended job starts in %s', (_, within, earliest, latest) => {
    const jobs = [
      {
        id: 'report',
        workload: 'worker',
        startsAtMs: minuteMs,
        everyMs: null,
        deadlineMs: null,
        stages: [{ tasks: 2, taskMs: 10_000 }],
      },
    ];
    const t = runWithAgent(
      { ...daily(1, 1, 0.6), cluster: { ...small.cluster, jobs } },
      { jobs: { 'rep*': { within: `${within}m`, takes: '5m' } } },
    );
    t.byPerson({ name: 'job.stop', target: { kind: 'job', id: 'report' }, params: {} });
    t.until(latest);
    expect(t.minutesOf('job.restart')[0]).toBeGreaterThanOrEqual(earliest);
    expect(t.world.state.jobs.get('report')!.state).toBe('succeeded');
  });

  test.each([
    ['30s', 0],
    ['12s', 1],
  ])(
    'with a cold start of %s allowed, an idle workload has %i replicas and still serves new load',
    (coldStart, members) => {
      const scenario = daily(0);
      const t = runWithAgent(
        scenario,
        { period: '5s', workloads: { worker: { floor: 0, coldStart, perMember: 140 } } },
        { startsMs: [10_000] },
      );
      t.until(8);
      expect(t.workers.desired).toBe(members);
      (scenario.load.recorded!.factors as number[]).fill(0.1);
      t.until(11);
      expect(t.workers.desired).toBeGreaterThan(0);
      expect(t.world.truth.sloMsLost).toBe(0);
    },
  );

  test('an overheating node is drained before it fails, unlike with static thresholds', () => {
    expect(countInterruptedReplicas(1, attachConventionalAutomation)).toBeGreaterThan(0);
    expect(countInterruptedReplicas(1, capacityAgentWith({ drain: { outage: '10m' } }, []))).toBe(0);
  });
});
