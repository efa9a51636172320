import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { drawArrivals, fitArrivalModel } from '../../../sim/twin/arrivals.ts';
import {
  addToBacklog,
  backlogAgeMs,
  backlogHistorySteps,
  emptyBacklog,
  takeFromBacklog,
} from '../../../sim/twin/backlog.ts';
import { RandomStream } from '../../../sim/twin/kernel/random.ts';

const stepMs = 10_000;

test('messages are conserved and leave in arrival order', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(1_000), fc.nat(1_000)), { minLength: 1, maxLength: 60 }), (turns) => {
      const waiting = emptyBacklog(turns.length);
      let came = 0;
      let left = 0;
      for (const [step, [arrived, could]] of turns.entries()) {
        addToBacklog(waiting, backlogHistorySteps + step, arrived);
        came += arrived;
        const before = waiting.total;
        takeFromBacklog(waiting, could);
        left += before - waiting.total;
        expect(waiting.total).toBeCloseTo(
          waiting.left.reduce((sum, one) => sum + one, 0),
          3,
        );
        expect(backlogAgeMs(waiting, step, stepMs)).toBeLessThanOrEqual((step + 1) * stepMs);
      }
      expect(came - left).toBeCloseTo(waiting.total, 3);
    }),
  );
});

test('a step without arrivals is never the oldest', () => {
  const waiting = emptyBacklog(3);
  addToBacklog(waiting, backlogHistorySteps, 5);
  addToBacklog(waiting, backlogHistorySteps + 2, 7);
  takeFromBacklog(waiting, 5);
  expect(backlogAgeMs(waiting, 2, stepMs)).toBe(stepMs);
});

test('the oldest message of an overloaded queue ages in proportion to the capacity shortfall', () => {
  // 100 arrive and 80 leave per step, so after n steps the oldest message arrived at 0.8 n.
  const waiting = emptyBacklog(50);
  for (let step = 0; step < 50; step++) {
    addToBacklog(waiting, backlogHistorySteps + step, 100);
    takeFromBacklog(waiting, 80);
    expect(backlogAgeMs(waiting, step, stepMs)).toBeCloseTo(0.2 * (step + 1) * stepMs, 3);
  }
});

function noisy(levelAt: (step: number) => number, random = new RandomStream('arrivals')): Float64Array {
  return Float64Array.from({ length: 120 }, (_, step) => random.poisson(levelAt(step)));
}

test('a steady, noisy load is not a regime change', () => {
  const model = fitArrivalModel(noisy(() => 6_000))!;
  expect(model.before).toBe(model.level);
  expect(Math.abs(model.level - 6_000)).toBeLessThan(150);
  expect(Math.abs(model.slopePerStep)).toBeLessThan(2);
});

test('a load that jumped 20 s ago is modelled at its new level, with its previous level', () => {
  const model = fitArrivalModel(noisy((step) => (step < 118 ? 6_000 : 10_000)))!;
  expect(Math.abs(model.level - 10_000)).toBeLessThan(300);
  expect(Math.abs(model.before - 6_000)).toBeLessThan(150);
  expect(model.regimeSteps).toBe(2);
});

test('a rising load is a drift, not a regime change', () => {
  const model = fitArrivalModel(noisy((step) => 6_000 + 30 * step))!;
  expect(model.before).toBe(model.level);
  expect(model.slopePerStep).toBeGreaterThan(24);
  expect(model.slopePerStep).toBeLessThan(36);
});

test('the longer a load change has lasted, the later it is expected to end', () => {
  const over = (regimeSteps: number) => {
    const random = new RandomStream('ends');
    const model = { level: 10_000, before: 6_000, regimeSteps, slopePerStep: 0, noise: 0, walk: 0 };
    const ended = Array.from({ length: 400 }, () => drawArrivals(model, 180, random).counts.at(-1)! < 8_000);
    return ended.filter(Boolean).length / ended.length;
  };
  // P(over within 180 steps) = 180 / (180 + T + 30).
  expect(over(2)).toBeCloseTo(180 / 212, 1);
  expect(over(90)).toBeCloseTo(180 / 300, 1);
});
