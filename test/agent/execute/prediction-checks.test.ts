import { describe, expect, test } from 'vitest';
import type { ExecutionContext } from '../../../agent/execute/execution.ts';
import type { Plan, PredictedEffect } from '../../../model/plan.ts';
import { statement } from '../../../model/statement.ts';
import { wellKnownMetrics } from '../../../model/telemetry/metrics.ts';
import { planOf, reads, SteppedExecution, startMs } from './stepped-execution.ts';

const predict = { ...planOf().steps[0]!.predict!, withinMs: 20_000 };
const { unit } = wellKnownMetrics['queue.depth'];
const sample = (value: number, ms: number) => ({ measure: () => ({ value, atMs: startMs + ms }) });
const measured = (value: number, afterMs: number) =>
  statement('effect-measured', { value, unit, afterMs, before: 500 });
/** The metric was 500 before the first of two steps. */
const applied = (more: Partial<PredictedEffect> = {}) =>
  new SteppedExecution(planOf([{ predict: { ...predict, ...more } }, { predict: null }]), sample(500, -2))
    .succeed()
    .given(sample(400, -1))
    .succeed();

describe('a metric that is predicted to cross 100 within 20 s', () => {
  test.each([
    ['below', 99, 0, true],
    ['below', 99, 20_000, true],
    ['below', 99, 20_001, false],
    ['below', 100, 20_000, false],
    ['above', 101, 20_000, true],
    ['above', 100, 20_000, false],
  ] as const)('to %s, and is %i at %i ms, is a hit: %s', (becomes, value, ms, hit) => {
    const said = statement('effect-expected', { ...predict, becomes, entity: 'orders', unit });
    expect(applied({ becomes }).given(sample(value, ms)).poll(Math.max(ms, 10_000)).outcome?.saidWas).toEqual([
      { said, was: measured(value, ms), hit },
    ]);
  });

  test('stays a hit if it crosses back', () => {
    const run = applied()
      .given({ ...sample(1, 1), ...reads(false) })
      .poll(10_000);
    expect(run.given({ ...sample(200, 2), ...reads(true) }).poll(30_000).outcome?.saidWas).toMatchObject([
      { hit: true },
    ]);
  });

  test('is not scored before it is due, or without a sample since the last step', () => {
    expect(applied().given(sample(200, 5)).poll(19_999).outcome?.saidWas).toMatchObject([
      { was: statement('too-early-to-tell', { measured: measured(200, 5) }), hit: null },
    ]);
    expect(applied().poll(30_000).outcome?.saidWas).toMatchObject([
      { was: statement('not-measured-since', { before: 500, unit }), hit: null },
    ]);
    expect(applied({ metric: 'own' }).restart().poll(30_000).outcome?.saidWas).toMatchObject([
      { said: { values: { unit: '{}' } }, was: statement('not-measured'), hit: null },
    ]);
  });
});

describe('the rehearsed loss of SLO time', () => {
  const none = [0, 0, 0] as const;
  const checkpoints = [
    { afterMs: 100_000, doNothing: none, withPlan: [20_000, 30_000, 40_000] },
    { afterMs: 300_000, doNothing: none, withPlan: [40_000, 50_000, 80_000] },
  ] as const;
  const rehearsal = {
    status: 'rehearsed',
    doNothing: none,
    withPlan: none,
    spared: none,
    recoversAlone: 0,
    horizonMs: 300_000,
    checkpoints,
    assumptions: [],
  } as const;
  const begun = (sloLost: ExecutionContext['sloLost'], more: Partial<Plan> = {}) =>
    new SteppedExecution(planOf([{ predict: null }], { rehearsal, atMs: startMs - 60_000, ...more }), { sloLost });
  const scored = (...given: Parameters<typeof begun>) =>
    begun(...given)
      .succeed()
      .poll(10_000).outcome?.saidWas;

  test.each([
    [50_000, 10_000, 20_000],
    [150_000, 25_000, 50_000],
    [900_000, 40_000, 80_000],
  ])('after %i ms is %i to %i ms', (overMs, lowMs, highMs) => {
    expect(scored({ lostMs: 0, overMs })).toMatchObject([
      { said: statement('slo-loss-expected', { lowMs, highMs, probability: 0.8 }) },
    ]);
  });

  test('is zero without checkpoints', () => {
    expect(scored({ lostMs: 0, overMs: 1 }, { rehearsal: { ...rehearsal, checkpoints: [] } })).toMatchObject([
      { hit: true },
    ]);
  });

  test.each([
    [9_999, false],
    [10_000, true],
    [50_000, true],
    [50_001, false],
  ])('of 20 to 40 s, give or take one step of the twin, covers %i ms: %s', (lostMs, hit) => {
    expect(scored({ lostMs, overMs: 100_000 })).toMatchObject([{ was: statement('slo-loss', { lostMs }), hit }]);
  });

  test('is not scored if unmeasured, begun late, never begun, or rehearsed without timings', () => {
    const lost = { lostMs: 0, overMs: 1 };
    expect(scored(null)).toEqual([
      { said: statement('slo-loss-rehearsed'), was: statement('not-measured'), hit: null },
    ]);
    expect(scored(lost, { atMs: startMs - 60_001 })).toMatchObject([
      { was: statement('began-after-rehearsal', { lateMs: 60_001 }), hit: null },
    ]);
    expect(begun(lost).stop().facts().outcome?.saidWas).toEqual([]);
    expect(scored(lost, { rehearsal: { ...rehearsal, service: { dataAwayMs: 0, objects: false } } })).toEqual([]);
  });
});
