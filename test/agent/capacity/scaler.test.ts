import { describe, expect, test } from 'vitest';
import { emptyLoadHistory, LoadForecast } from '../../../agent/capacity/load-forecast.ts';
import { replicasForLoad } from '../../../agent/capacity/replica-count.ts';
import { fitCapacityModel } from '../../../agent/capacity/replica-model.ts';
import { ReplicaScaler, type ScalingInput } from '../../../agent/capacity/scaler.ts';
import { parseWorkloadState, type ThroughputSample } from '../../../agent/capacity/workload-state.ts';
import { learnedLoadUntil } from '../../../bench/capacity/fleet.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';

const minuteMs = 60_000;
const sizing = { perMember: 100, busyRatio: 1, partitions: null, zones: 1, floor: 2, ceiling: 50 };
/** A forecast that is uniform between 400 and 1,000. */
const forecast = { peak: (_: number, probability: number) => 400 + 600 * probability, last: () => 700 };
const none = { peak: () => null, last: () => 700 };

/** The scaler's replica count after each minute. */
function follow(from: number, minutes: number, given: Partial<ScalingInput> = {}, cover = 0.95) {
  const scaler = new ReplicaScaler();
  const defaults = {
    load: 500,
    backlog: 0,
    unit: 'requests/s',
    forecast,
    sizing,
    startUpMs: minuteMs,
    downAfterMs: 15 * minuteMs,
  };
  let members = from;
  return Array.from({ length: minutes }, (_, minute) => {
    const count = scaler.decide(members, cover, { ...defaults, nowMs: minute * minuteMs, ...given });
    members = count.members;
    return { ...count, why: renderStatement(count.why) };
  });
}

describe('the replica count', () => {
  test('covers the requested quantile', () => {
    expect([0.5, 0.95].map((cover) => follow(2, 1, {}, cover)[0]!.members)).toEqual([7, 10]);
  });

  test('always covers the current load, up to the ceiling', () => {
    expect(follow(2, 1, { load: 1_450 })[0]).toMatchObject({ members: 15, basis: 'forecast' });
    expect(follow(2, 1, { load: 9_000 })[0]).toMatchObject({
      members: 50,
      why: expect.stringContaining(renderStatement(statement('held-at-ceiling', { ceiling: 50 }))),
    });
  });

  test('falls after a delay, by a quarter at a time, with a reason, and not below the floor', () => {
    const counts = follow(40, 60, { sizing: { ...sizing, floor: 14 } });
    expect(counts.findIndex(({ members }) => members < 40)).toBe(15);
    expect([...new Set(counts.map(({ members }) => members))]).toEqual([40, 30, 22, 16, 14]);
    expect(counts[15]!.why).toContain(renderStatement(statement('spare-for', { members: 14, forMs: 15 * minuteMs })));
  });

  test.each<[string, Partial<ScalingInput>]>([
    [renderStatement(statement('load-unmeasured')), { load: null }],
    ['ill', { scaleDownBlocker: verbatimStatement('ill') }],
  ])('may rise but never falls if the reason is: %s', (expectedReason, given) => {
    expect(follow(40, 60, given).at(-1)).toMatchObject({ members: 40, why: expect.stringContaining(expectedReason) });
    expect(follow(2, 1, given)[0]!.members).toBe(10);
  });

  test('is unchanged while the capacity per replica is unknown', () => {
    expect(follow(40, 60, { sizing: { ...sizing, perMember: null } }).at(-1)).toMatchObject({
      members: 40,
      basis: 'hold',
    });
  });

  test.each<[string, Partial<ScalingInput>, number]>([
    ['history', { forecast: none }, 6],
    ['was wrong', { load: 3_000 }, 36],
    ['was wrong', { load: 100 }, 2],
  ])('follows the reactive rule at once if no forecast is usable: %s', (expectedReason, given, members) => {
    expect(follow(2, 1, given)[0]).toEqual({
      members,
      basis: 'reactive',
      why: expect.stringContaining(expectedReason),
    });
  });

  test('covers an announced event, with or without a forecast', () => {
    const event = { why: 'launch', factor: 3 };
    expect(follow(2, 1, { event, load: 2_500 })[0]).toMatchObject({ members: 30, basis: 'forecast' });
    expect(follow(2, 1, { event, forecast: none })[0]!.members).toBe(21);
  });

  test('allows for the loss of a zone, and for partitions that do not divide evenly', () => {
    expect(replicasForLoad(700, { ...sizing, zones: 3 })).toBe(11);
    // With seven to eleven consumers, one would have two partitions, or 117 messages a second.
    expect(replicasForLoad(700, { ...sizing, partitions: 12 })).toBe(12);
  });
});

describe('the replica capacity model', () => {
  const readings = (
    how: ThroughputSample['how'],
    members: number,
    doneEach: number,
    cpuRatio: number | null = null,
  ): ThroughputSample[] => new Array(5).fill({ atMs: 0, how, members, doneEach, cpuRatio, latencyMs: doneEach / 10 });
  const of = (all: ThroughputSample[][], partitions: number | null = null) =>
    fitCapacityModel({ looks: all.flat(), startsMs: [] }, { unit: 'messages/s', partitions, perMember: null });

  test('reports every value as unknown without readings', () => {
    const { evidence, ...numbers } = of([]);
    expect(Object.values(numbers)).toEqual([null, null, null, null]);
    expect(evidence.map(renderStatement)).toEqual(new Array(4).fill(expect.stringContaining('unknown')));
  });

  test.each([
    ['its processor', [readings('well', 4, 75, 0.75)], 100],
    ['twice what was seen at most', [readings('well', 4, 75, 0.01)], 150],
    ['what it did while work waited', [readings('well', 4, 75, 0.75), readings('full', 4, 80)], 80],
    ['where its SLO held', [readings('well', 4, 75, 0.75), readings('late', 4, 85)], 75],
    ['no outage', [readings('well', 4, 75, 0.75), readings('full', 4, 5), readings('full', 8, 2.5)], 100],
  ])('estimates capacity per replica from %s', (_, all, perMember) => {
    expect(of(all)).toMatchObject({ perMember, latencyMs: 7.5, usefulMax: null });
  });

  test('uses the declared capacity until it has better measurements', () => {
    const served = (all: ThroughputSample[]) =>
      fitCapacityModel({ looks: all, startsMs: [] }, { unit: '', partitions: null, perMember: null }, 120).perMember;
    expect([readings('well', 4, 1, 0.01), readings('well', 4, 75, 0.75)].map(served)).toEqual([120, 100]);
  });

  test('finds the count above which more replicas do not help, only if there is one', () => {
    expect(of([readings('full', 4, 100), readings('full', 8, 52)], 24)).toMatchObject({ usefulMax: 4, perMember: 100 });
    expect(of([readings('full', 4, 100), readings('full', 8, 95)], 24).usefulMax).toBe(24);
  });
});

describe('the forecast', () => {
  const nineMs = Date.UTC(2026, 0, 5, 9);

  test('predicts a daily peak before it begins, also after a restart', () => {
    const learned = learnedLoadUntil(nineMs - 30 * minuteMs, 'queue', (atMs) =>
      new Date(atMs).getUTCHours() === 9 ? 900 : 100,
    );
    const restored = new LoadForecast(parseWorkloadState(JSON.stringify(learned))!.history);
    expect(restored.peak(0, 0.5)).toBeLessThan(150);
    expect(restored.peak(60 * minuteMs, 0.5)).toBeGreaterThan(700);
  });

  test('rises for a step that came at this time yesterday, and does not fall for an outage then', () => {
    const { history } = learnedLoadUntil(nineMs, 'queue', (atMs) => (new Date(atMs).getUTCHours() >= 9 ? 780 : 360));
    const [step, unmeasured, outage] = [780, null, 0].map(
      (load) => new LoadForecast({ ...history, loads: history.loads.with(-288, load) }).peak(minuteMs, 0.95)!,
    );
    expect(step).toBeGreaterThan(1.05 * unmeasured!);
    expect(outage).toBeGreaterThan(0.95 * unmeasured!);
  });

  test('abstains without history, and treats truncated stored history as none', () => {
    expect(new LoadForecast(emptyLoadHistory()).peak(0, 0.5)).toBeNull();
    expect([parseWorkloadState('{"gauge'), parseWorkloadState('{}')]).toEqual([null, null]);
  });
});
