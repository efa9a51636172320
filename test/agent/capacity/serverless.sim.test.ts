import { describe, expect, test } from 'vitest';
import { planForCapacityChange } from '../../../agent/capacity/planned-change.ts';
import { forecastColdStarts, upcomingWarmWindows } from '../../../agent/capacity/serverless/cold-start-forecast.ts';
import {
  emptyTrafficHistory,
  recordTraffic,
  trafficHistoryKey,
} from '../../../agent/capacity/serverless/traffic-history.ts';
import { evaluatePlan } from '../../../agent/guard/guard.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { capacityPolicyWith } from '../../../bench/capacity/fleet.ts';
import { capacityPlanText } from '../../../cli/commands/forecast/capacity-text.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { statement } from '../../../model/statement.ts';
import { RandomStreams } from '../../../sim/twin/kernel/random.ts';
import { reportSheetMarkdown } from '../../../views/reporting/sheet.ts';
import { weeklyReport } from '../../../views/reporting/week.ts';
import { dayMs, FakeServerlessPlatform, minuteMs, startMs } from './serverless-platform.ts';

type Traffic = (sinceStartMs: number) => number;

const policy = (fn: object = {}, capacity: object = {}, rule: object = { actions: ['workload.keep-warm'] }) =>
  capacityPolicyWith({ serverless: { fn: { load: 'requests', ...fn } }, prices: { coreHour: 6 }, ...capacity }, rule);

/** Ten minutes of requests at about each of these hours, up to two minutes early or late. */
const daily =
  (hours: readonly number[], isOff = (_day: number, _hour: number) => false): Traffic =>
  (ms) => {
    const day = Math.floor(ms / dayMs);
    const minute = (ms % dayMs) / minuteMs - [0, 2, -2, 1, -1][day % 5]!;
    return hours.some((hour) => minute >= 60 * hour && minute < 60 * hour + 10 && !isOff(day, hour)) ? 40 : 0;
  };

function historyOf(traffic: Traffic, days: number) {
  const history = { ...emptyTrafficHistory(), hasScaledToZero: true, startsMs: [30_000] };
  for (let ms = 0; ms < days * dayMs; ms += minuteMs)
    recordTraffic(history, { atMs: startMs + ms, isActive: traffic(ms) > 0, load: traffic(ms), idleAfterMs: 90_000 });
  return history;
}

const fourDays = JSON.stringify(historyOf(daily([9]), 4));
/** A platform at 08:30 on the fifth day, with traffic at 09:00 every day. */
const trained = (of = policy(), traffic = daily([9])) =>
  new FakeServerlessPlatform(
    of,
    traffic,
    new Map([[trafficHistoryKey('fn'), fourDays]]),
    startMs + 4 * dayMs + 510 * minuteMs,
  );
const counts = ({ sent }: FakeServerlessPlatform) => sent.map((line) => line.split(' ').slice(2).join(' '));

describe('serverless warm-up', () => {
  test('learns daily bursts, warms up before them, ends an unused warm-up, and reports the same counts as the platform', () => {
    const scheduled = daily([3, 9], (day, hour) => day === 4 && hour === 3);
    const isStray = (ms: number) => [1.3, 2.71, 3.62].some((days) => Math.abs(ms - days * dayMs) < 20_000);
    const platform = new FakeServerlessPlatform(policy(), (ms) => scheduled(ms) + Number(isStray(ms)));
    expect(platform.until(2, '23:00').sent).toEqual([]);
    expect(platform.truth.coldStarts).toBe(8);
    platform.until(4, '10:00');
    expect(platform.sent.map((line) => line.replace(/:\d\d/, ''))).toEqual(
      [3, 4].flatMap((day) => ['02 fn-1 1', '03 fn-1 0', '08 fn-1 1', '09 fn-1 0'].map((line) => `${day} ${line}`)),
    );
    expect(platform.truth).toMatchObject({ coldStarts: 9, avoided: 3 });
    const { coldStarts, had } = platform.view().warmUps!;
    expect({ coldStarts, avoided: had.avoided, idleMs: had.idleMs }).toEqual(platform.truth);
    expect(had).toMatchObject({ warmUps: 4, unused: 1 });
    expect(had.idleMs / had.avoided).toBeLessThan(15 * minuteMs);
    expect(had.idleCost.money).toBeCloseTo(had.idleMs / 600_000);
    expect(platform.agent.knowledge.incidents.size).toBe(0);
    const summary =
      /cold starts avoided: 3, for 0\.\d+ idle replica-hours \([\d.]+ USD\); warm-ups without traffic: 1 of 4/;
    expect(capacityPlanText(platform.view())).toMatch(/warm at +02:5\d-03:0\d, 08:5\d-09:0\d UTC/);
    expect(capacityPlanText(platform.view())).toMatch(summary);
    expect(reportSheetMarkdown(weeklyReport(platform.agent.knowledge, 'c', platform.nowMs))).toMatch(summary);
  });

  test('in recommend mode changes nothing, and counts what it would have avoided', () => {
    const platform = trained(policy({ mode: 'recommend' })).until(4, '09:40');
    expect(platform.sent).toEqual([]);
    expect(platform.view().warmUps).toMatchObject({
      coldStarts: 1,
      had: { avoided: 0, idleMs: 0 },
      would: { avoided: 1 },
    });
  });

  test.each([
    ['a policy that does not name the service', policy({}, { serverless: undefined })],
    ['a wildcard from before the action', policy({}, {}, { actions: ['*'] })],
    ['a cold start that is worth less than its idle time', policy({ worth: '1m' })],
    ['traffic that nothing measures', policy({ load: undefined })],
  ])('does nothing under %s', (_, of) => {
    expect(trained(of).until(4, '09:20').sent).toEqual([]);
  });

  test.each([{ blocked: 'paused' }, { blocked: 'idle-count' }, { ownerMin: 1 }] as const)(
    'does not warm up a revision with %j',
    (state) => {
      const platform = trained();
      Object.assign(platform.revisions['fn-1']!, state);
      expect(platform.until(4, '09:20').sent).toEqual([]);
    },
  );

  test.each([
    ['a restart that lost every database', policy()],
    ['a change to recommend mode', policy({}, { mode: 'recommend' })],
    ['its removal from the policy', policy({}, { serverless: undefined })],
  ])('ends a warm-up after %s', (_, next) => {
    const platform = trained().until(4, '08:57');
    platform.stored.clear();
    expect(counts(platform.restart(next).until(4, '08:59'))).toEqual(['fn-1 1', 'fn-1 0']);
  });

  test('warms up while nothing at all runs', () => {
    const platform = Object.assign(trained(), { otherReplicas: 0 }).until(4, '09:20');
    expect(counts(platform)).toEqual(['fn-1 1', 'fn-1 0']);
    expect(platform.agent.knowledge.incidents.size).toBe(0);
  });

  test('stays warm through a restart', () => {
    const platform = trained().until(4, '08:57').restart().until(4, '09:20');
    expect(counts(platform)).toEqual(['fn-1 1', 'fn-1 0']);
    expect(platform.truth).toMatchObject({ coldStarts: 0, avoided: 1 });
  });

  test('does not raise a minimum again after an operator has reset it', () => {
    const platform = trained().until(4, '08:55');
    Object.assign(platform.revisions['fn-1']!, { isOverridden: true });
    expect(counts(platform.until(4, '09:20'))).toEqual(['fn-1 1', 'fn-1 0']);
    expect(platform.view().why).toBe(renderStatement(statement('minimum-overridden', { untilMs: 1_804_240_680_000 })));
  });

  test("follows a traffic split and a new revision, within each revision's maximum", () => {
    const platform = trained(policy({ perMember: 10, worth: '4h' }));
    platform.revisions = {
      a: { trafficShare: 0.8, warm: 0, max: 3 },
      b: { trafficShare: 0.2, warm: 0 },
      old: { trafficShare: 0, warm: 0 },
    };
    expect(platform.until(4, '08:56').revisions).toMatchObject({ a: { warm: 3 }, b: { warm: 1 }, old: { warm: 0 } });
    for (const revision of Object.values(platform.revisions)) revision.trafficShare = 0;
    platform.revisions.c = { trafficShare: 1, warm: 0 };
    expect(platform.until(4, '09:00').revisions).toMatchObject({ a: { warm: 0 }, b: { warm: 0 }, c: { warm: 5 } });
  });

  test('warms up for an announced event', () => {
    const events = [{ why: 'launch', at: '2027-03-05T08:40:00Z', lasts: '5m', load: '2x' }];
    expect(trained(policy({}, { events })).until(4, '08:47').sent).toEqual(['4 08:38 fn-1 1', '4 08:45 fn-1 0']);
  });

  test.each([
    [150_000, 'succeeded', 1],
    [dayMs, 'failed', 0],
  ])('replicas that start in %i ms are awaited side by side, and the warm-up has %s', (startUpMs, result, warm) => {
    const platform = Object.assign(
      trained(policy({ worth: '4h' }), () => 0),
      { startUpMs },
    );
    platform.revisions = { a: { trafficShare: 0.5, warm: 0 }, b: { trafficShare: 0.5, warm: 0 } };
    const results = () =>
      [...platform.agent.knowledge.decisions.values()]
        .filter(({ actions }) => actions.size > 0)
        .map(({ outcome }) => outcome?.result);
    for (let minute = 31; platform.sent.length < 2 && minute < 60; minute++) platform.until(4, `08:${minute}`);
    expect(results()).toEqual([undefined, undefined]);
    expect(platform.until(4, '08:59').revisions).toMatchObject({ a: { warm }, b: { warm } });
    expect(results()).toEqual([result, result]);
  });

  test('the first replica of a new revision is no cold start', () => {
    const platform = trained(policy(), () => 0).until(4, '08:32');
    platform.revisions['fn-2'] = { trafficShare: 0, warm: 0, requestedAtMs: platform.nowMs };
    expect(platform.until(4, '09:20').view().warmUps).toMatchObject({ coldStarts: 0 });
  });

  test('withdraws a minimum that the platform ignores, and counts no avoided cold start', () => {
    const platform = trained(policy(), () => 0);
    platform.followsMinimum = false;
    expect(counts(platform.until(4, '08:58'))).toEqual(['fn-1 1', 'fn-1 0']);
    expect(platform.until(4, '09:30').view().warmUps!.had).toMatchObject({ avoided: 0, idleMs: 0 });
  });

  test.each([
    ['workload.keep-warm', 'fn-1', 2, null],
    ['workload.keep-warm', 'fn-1', 3, 'GUARD_CAPACITY_PLAN'],
    ['workload.keep-warm', 'other', 1, 'GUARD_UNSUPPORTED_ACTION'],
    ['workload.scale', 'fn-1', 1, 'GUARD_UNSUPPORTED_ACTION'],
    ['workload.scale', 'other', 2, null],
  ] as const)("the guard's denial code for %s of %s to %i is %s", (name, id, to, code) => {
    const { agent, nowMs } = trained(policy({ ceiling: 2 }, {}, { actions: [name] })).until(4, '08:35');
    const capacityContext = {
      agent,
      nowMs,
      policy: agent.guard.policy.capacity!,
      topology: topologyOf(agent.monitor.inventory!),
    };
    const actions = [{ name, target: { kind: 'workload', id }, params: { to } }] as const;
    const plan = planForCapacityChange(capacityContext, {
      name: 'warm-up',
      actions,
      why: statement('nothing-expected'),
      expect: [],
    });
    expect(
      evaluatePlan(agent, plan, 'apply', nowMs)!.checks.find(({ effect }) => effect === 'deny')?.code ?? null,
    ).toBe(code);
  });

  test.each([[{ worth: '10s' }], [{ ceiling: 0 }], [{ floor: 1 }]])('refuses the policy %j', (fn) => {
    expect(() => policy(fn)).toThrow(/worth|ceiling|floor/);
  });
});

describe('the forecast of cold starts', () => {
  const asked = (traffic: Traffic, days: number) => ({
    history: historyOf(traffic, days),
    leadMs: minuteMs,
    idleAfterMs: 90_000,
  });
  const paysAt = (traffic: Traffic, day: number, hour: number) =>
    forecastColdStarts(asked(traffic, day), startMs + day * dayMs + (60 * hour - 3) * minuteMs).idleMsEach <=
    30 * minuteMs;
  const random = (meanGapMinutes: number): Traffic => {
    const stream = new RandomStreams(1).of('requests');
    const minutes = Array.from({ length: 14 * 1_440 }, () => Number(stream.next() < 1 / meanGapMinutes));
    return (ms) => minutes[ms / minuteMs]!;
  };

  test('skips weekends, finds a weekly job, and forgets a job that has stopped', () => {
    const weekdays = daily([9], (day) => day % 7 >= 5);
    expect([11, 12, 13, 14].map((day) => paysAt(weekdays, day, 9))).toEqual([true, false, false, true]);
    const mondays = daily([9], (day) => day % 7 !== 0 || day > 14);
    expect([14, 15, 21, 28].map((day) => paysAt(mondays, day, 9))).toEqual([true, false, true, false]);
  });

  test('stays warm for frequent random requests, and finds no schedule in rare ones', () => {
    const warmShare = (traffic: Traffic) =>
      upcomingWarmWindows(asked(traffic, 14), startMs + 14 * dayMs, 30 * minuteMs).reduce(
        (sum, one) => sum + one.toMs - one.fromMs,
        0,
      ) / dayMs;
    expect(warmShare(random(10))).toBeGreaterThan(0.95);
    expect(warmShare(random(240))).toBeLessThan(0.02);
  });
});
