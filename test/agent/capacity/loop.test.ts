import { describe, expect, test } from 'vitest';
import { evaluatePlan } from '../../../agent/guard/guard.ts';
import { openIncidents } from '../../../agent/knowledge/incident-queries.ts';
import { applyRecordToKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { capacityPolicyWith, learnedLoadUntil } from '../../../bench/capacity/fleet.ts';
import { capacityPlanText } from '../../../cli/commands/forecast/capacity-text.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { statement } from '../../../model/statement.ts';
import { approvalsView } from '../../../views/approvals.ts';
import { reportSheetMarkdown } from '../../../views/reporting/sheet.ts';
import { weeklyReport } from '../../../views/reporting/week.ts';
import { CapacityHarness, startMs } from './capacity-harness.ts';

const minuteMs = 60_000;
const workloads = { web: { load: 'requests', perMember: 100 } };
const steady = learnedLoadUntil(startMs, 'series requests', () => 600);

/** A workload with four replicas, whose constant load of 600 requests needs eight. */
function harnessWith(capacity: object = {}, rule: object = {}, learned = steady): CapacityHarness {
  const harness = new CapacityHarness(capacityPolicyWith({ workloads, downAfter: '2m', ...capacity }, rule), learned);
  harness.series = { requests: 600 };
  return harness;
}
const paramsOf = ({ sent }: CapacityHarness) => sent.map(({ params }) => params);
const launch = { why: 'launch', at: new Date(startMs + 10 * minuteMs).toISOString(), lasts: '5m', load: '2x' };

describe('planned capacity', () => {
  test('does nothing without `capacity:`, and ignores pushed metrics', () => {
    const [off, pushed] = [
      new CapacityHarness(capacityPolicyWith(undefined), steady),
      new CapacityHarness(capacityPolicyWith({ workloads })),
    ];
    pushed.trust = 'pushed';
    for (const harness of [off, pushed])
      expect(Object.assign(harness, { series: { requests: 900 } }).run(2).sent).toEqual([]);
    expect(off.agent.knowledge.capacity.size).toBe(0);
  });

  test('is a decision priced from a table or a series, and opens no incident', () => {
    const harness = harnessWith({ prices: { coreHour: 0.5, coreWatts: 250, carbonGramsPerKWh: { series: 'carbon' } } });
    harness.series.carbon = 300;
    const { decisions, incidents } = harness.run(1).agent.knowledge;
    expect(decisions.get('D-1')).toMatchObject({
      plan: { costPerHour: { money: 2, kWh: 1, carbonGrams: 300 } },
      outcome: { result: 'succeeded' },
    });
    expect(incidents.size).toBe(0);
  });

  test('scales up before a launch to the count that a what-if gives, and scales down afterwards', () => {
    const harness = harnessWith({ events: [launch] }).run(9);
    expect(harness.workload.desired).toBe(15);
    expect(capacityPlanText(harnessWith({ ceiling: 12 }).run(1).view(2))).toContain(
      'needs 15 members: 3 above its ceiling',
    );
    expect(harness.run(6).workload.desired).toBe(15);
    expect(harness.run(6).workload.desired).toBe(9);
  });

  test.each([
    [300, 25_000],
    [1, 10],
  ])('leaves %i replicas unchanged at a load of %i if no bounds are configured', (desired, requests) => {
    const harness = new CapacityHarness(capacityPolicyWith({ workloads, downAfter: '10s' }));
    Object.assign(harness, { workload: { ...harness.workload, desired }, series: { requests } });
    expect(harness.run(1).sent).toEqual([]);
  });

  test('drops a routine decision once the weekly report no longer needs it', () => {
    const { knowledge } = harnessWith().run(1).agent;
    const { plan } = knowledge.decisions.get('D-1')!;
    for (const days of [7, 9])
      applyRecordToKnowledge(knowledge, { ...plan, decisionId: `D-${days}`, atMs: plan.atMs + days * 86_400_000 });
    expect([...knowledge.decisions.keys()]).toEqual(['D-7', 'D-9']);
  });

  test('keeps enough replicas to survive the loss of a zone', () => {
    expect(harnessWith({ spareZone: true }).run(1).workload.desired).toBe(12);
  });

  test('sets the parallelism of a streaming job, within its slots, and waits while it catches up', () => {
    const harness = new CapacityHarness(capacityPolicyWith({ workloads: { counts: {} }, downAfter: '2m' }));
    harness.jobs = [
      {
        id: 'counts',
        workloadId: '',
        state: 'running',
        attempts: 1,
        parallelism: 4,
        parallelismMax: 5,
        busyTasks: 3.8,
      },
    ];
    harness.run(1).jobs = [{ ...harness.jobs[0]!, busyTasks: 1.5 }];
    expect(paramsOf(harness.run(3))).toEqual([{ parallelism: 5 }]);
    expect(paramsOf(harness.run(3))).toEqual([{ parallelism: 5 }, { parallelism: 3 }]);
  });

  test.each([
    [{ cover: '95' }],
    [{ floor: 5, workloads: { web: { ceiling: 4 } } }],
    [{ events: [{ ...launch, load: '0x' }] }],
  ])('refuses the policy %j', (capacity) => {
    expect(() => capacityPolicyWith(capacity)).toThrow(/quantile|above its ceiling|factor/);
  });
});

describe('with an autoscaler', () => {
  test("changes only the autoscaler's bounds, and restores the owner's bounds even after a restart", () => {
    const harness = harnessWith({ ceiling: 20 });
    harness.setAutoscaler(3, 6);
    expect(paramsOf(harness.run(1))).toEqual([{ floor: 8, ceiling: 20 }]);
    harness.restart();
    harness.series.requests = 50;
    expect(harness.run(0.5).view().why).toBe(
      renderStatement(
        statement('left-to-autoscaler', {
          why: statement('forecast-wrong', { load: 50, low: 586, high: 635, unit: 'requests/s' }),
        }),
      ),
    );
    harness.run(6).workload = { ...harness.workload, desired: 4 };
    expect(paramsOf(harness.run(1)).at(-1)).toEqual({ floor: 3, ceiling: 6 });
    expect(new Set(harness.sent.map(({ name }) => name))).toEqual(new Set(['workload.set-autoscaler']));
  });

  test("respects the owner's ceiling and a new floor set by the owner", () => {
    const harness = harnessWith();
    harness.setAutoscaler(3, 6);
    harness.run(1).setAutoscaler(15, 30);
    expect(paramsOf(harness.run(8))).toEqual([{ floor: 6, ceiling: 6 }]);
  });

  test('scales by the reactive rule within one period after the autoscaler is removed', () => {
    const harness = harnessWith();
    harness.setAutoscaler(3, 20);
    const { autoscaler: _, ...alone } = harness.run(1).workload;
    harness.workload = alone;
    expect(harness.run(0.5).view().why).toContain(
      `${renderStatement(statement('autoscaler-gone'))}, so the reactive rule decides`,
    );
    expect(paramsOf(harness).at(-1)).toEqual({ to: 9 });
  });

  test('takes no action in recommend mode, and the weekly report compares the recommendation with what happened', () => {
    const harness = harnessWith({ mode: 'recommend', prices: { coreHour: 1 } });
    harness.setAutoscaler(4, 20);
    expect(harness.run(31).sent).toEqual([]);
    expect(reportSheetMarkdown(weeklyReport(harness.agent.knowledge, 'c', harness.nowMs)).replaceAll('`', '')).toMatch(
      /2 member-hours by its autoscaler in 30 min, under-provisioned for 30 min. As recommended: 2 member-hours more \(\+2 USD\), and under-provisioned for (90 s|1 min)/,
    );
  });
});

describe('the guard', () => {
  test('denies without a rule and records that once; a rule that limits step size yields small steps', () => {
    const refused = harnessWith({}, { when: 'false' }).run(3);
    expect([refused.sent, refused.view().decision]).toMatchObject([[], { id: 'D-1', state: 'denied' }]);
    expect(paramsOf(harnessWith({}, { when: 'plan.change <= 2.0' }).run(3))).toEqual([{ to: 6 }, { to: 8 }]);
  });

  test.each([
    [{ floor: 3, ceiling: 8 }, 8, 'auto'],
    [{ floor: 3, ceiling: 8 }, 9, 'deny'],
    [{ floor: 3, ceiling: 8 }, 3, 'auto'],
    [{ floor: 3, ceiling: 8 }, 2, 'deny'],
    [{ floor: 8 }, 5, 'auto'],
    [{ floor: 0 }, 0, 'deny'],
    [{ mode: 'recommend' }, 5, 'deny'],
    [undefined, 5, 'deny'],
  ])('with %j, a plan from 4 to %i replicas gets the effect %s', (capacity, to, effect) => {
    const { agent, nowMs } = harnessWith({}, { when: 'false' }).run(0.5);
    const { plan } = agent.knowledge.decisions.get('D-1')!;
    const steps = plan.steps.map((step) => ({
      ...step,
      action: { name: 'workload.scale', target: step.action.target, params: { to } } as const,
    }));
    agent.guard.policy = capacityPolicyWith(capacity);
    expect(evaluatePlan(agent, { ...plan, steps }, 'apply', nowMs)!.effect).toBe(effect);
  });

  test('requests approval in an incident that closes with the answer, and respects a denial', () => {
    for (const answer of ['approve', 'deny'] as const) {
      const harness = harnessWith({}, { effect: 'ask' }).run(2);
      const [approval] = approvalsView(harness.agent.knowledge, harness.nowMs);
      expect([approval, harness.sent]).toMatchObject([{ id: 'D-1', incidentId: 'INC-0001' }, []]);
      const command = {
        type: 'answer',
        decisionId: 'D-1',
        planHash: approval!.planHash,
        answer,
        reason: null,
      } as const;
      harness.inputs.push({
        type: 'command',
        request: { idempotencyKey: '1', person: { id: 'unix:oncall', via: 'scenario' }, command },
      });
      expect(paramsOf(harness.run(3))).toEqual(answer === 'approve' ? [{ to: 8 }] : []);
      expect(openIncidents(harness.agent.knowledge)).toEqual([]);
    }
  });

  test('withdraws an approval request to scale down once the metrics stop', () => {
    const harness = harnessWith({}, { effect: 'ask' });
    harness.workload = { ...harness.workload, desired: 12 };
    expect(approvalsView(harness.run(3).agent.knowledge, harness.nowMs)).toHaveLength(1);
    harness.series = {};
    expect(approvalsView(harness.run(2).agent.knowledge, harness.nowMs)).toEqual([]);
  });
});

describe('a node predicted to fail', () => {
  /** Load is low from 08:30 on. */
  const learned = learnedLoadUntil(startMs, 'series requests', (atMs) =>
    (atMs % 86_400_000) / 3_600_000 < 8.5 ? 600 : 200,
  );
  const drainedAt = (probability: number, inMinutes: number, more = {}) => {
    const harness = harnessWith({ drain: { outage: '10m' }, ceiling: 4 }, {}, learned);
    const inMs = inMinutes * minuteMs;
    const about = {
      type: 'failure-prediction',
      entity: { kind: 'node', id: 'node-2' },
      how: 'node goes down',
      model: 'node-hazard',
      reasons: [],
    } as const;
    applyRecordToKnowledge(harness.agent.knowledge, {
      ...about,
      atMs: startMs,
      horizonMs: 2 * inMs,
      expectedInMs: [inMs, inMs, inMs],
      probability,
      ...more,
    });
    return harness.run(50).sent.find(({ name }) => name === 'node.drain')?.minute;
  };

  test('is drained in the low-load period before the failure', () =>
    expect(drainedAt(0.9, 120)).toBeGreaterThanOrEqual(30));
  test('is drained at once if no low-load period comes first', () => expect(drainedAt(0.9, 20)).toBeLessThan(1));
  test('is not drained if the prediction is about one of its disks', () =>
    expect(drainedAt(0.9, 20, { disk: { device: 'sda', serial: 'Z301' } })).toBeUndefined());
  test('is not drained if the drain costs more than it saves', () => expect(drainedAt(0.15, 20)).toBeUndefined());
});
