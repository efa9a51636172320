import { expect, test } from 'vitest';
import { type Burn, nextBurn } from '../../../../agent/analyze/detectors/burn-rate.ts';
import { SloEventHistory } from '../../../../agent/monitor/slo-events.ts';
import { dayMs, hourMs } from '../../../../model/time.ts';
import { RandomStream } from '../../../../sim/twin/kernel/random.ts';

/** A service with random requests, polled every 15 s after a healthy past. */
function service({ perSecond = 1.5, allowed = 0.001, healthyMs = 30 * dayMs } = {}) {
  const history = new SloEventHistory();
  const random = new RandomStream('burn');
  let nowMs = 0;
  let burn: Burn | null = null;
  const count = (lengthMs: number, errors: number, total: number) => {
    const counts = [{ fromMs: nowMs, toMs: nowMs + lengthMs, errors, total }];
    nowMs += lengthMs;
    history.add({ kind: 'slo', source: 'p', sloId: 's', observedAtMs: nowMs, keepFromMs: 0, isComplete: true, counts });
  };
  count(healthyMs, 0, (perSecond * healthyMs) / 1_000);
  /** Returns the burn after each poll. */
  return (seconds: number, ratio: number, rate = perSecond): (Burn | null)[] =>
    Array.from({ length: seconds / 15 }, () => {
      const total = Math.floor(15 * rate + random.next());
      count(15_000, Array.from({ length: total }).filter(() => random.next() < ratio).length, total);
      burn = nextBurn(history, allowed, burn);
      return burn;
    });
}

const pagedAfterS = (burns: readonly (Burn | null)[]) => 15 * (burns.findIndex((burn) => burn?.pages) + 1) || null;

test.each([0.1, 0.01, 0.001, 0.0001])(
  'a total outage pages after 45 s and ends 30 s after it (allowed: %s)',
  (allowed) => {
    const run = service({ allowed });
    const outage = run(1_800, 1);
    expect(pagedAfterS(outage)).toBe(45);
    expect(outage.at(-1)?.sinceMs).toBe(30 * dayMs);
    expect(pagedAfterS(run(7_200, allowed / 2).slice(1))).toBeNull();
  },
);

test('one failing replica of three pages within 3 min', () => {
  expect(pagedAfterS(service({ allowed: 0.01 })(180, 0.33))).not.toBeNull();
});

test.each([120_000, 30 * dayMs])('restarts of an only replica do not page after %s healthy ms', (healthyMs) => {
  const run = service({ healthyMs });
  expect(pagedAfterS([1, 2, 3, 4, 5, 6].flatMap(() => [...run(30, 1), ...run(270, 0)]))).toBeNull();
});

test('at low traffic a few errors do not page, and an outage does', () => {
  const run = service({ perSecond: 1 / 30, healthyMs: hourMs });
  expect(pagedAfterS([...run(120, 1), ...run(3_600, 0)])).toBeNull();
  expect(pagedAfterS(run(600, 1))).not.toBeNull();
});

test.each([
  [0.05, 1_800],
  [0.01, 5 * 3_600],
])('a steady error ratio of %s pages within %s s, once, and ends within 15 min', (ratio, seconds) => {
  const run = service();
  const pages = run(seconds, ratio).map((burn) => burn?.pages === true);
  expect(pages.filter((page, poll) => page !== (pages[poll - 1] ?? false))).toEqual([true]);
  expect(run(900, 0).at(-1)).toBeNull();
});

test('a burn rate of 2 is reported without a page', () => {
  const burns = service({ allowed: 0.01, healthyMs: hourMs })(7 * 3_600, 0.02);
  expect([pagedAfterS(burns), burns.at(-1)?.pages]).toEqual([null, false]);
});

test('neither the end of traffic nor a partial repair ends a burn', () => {
  const run = service();
  run(120, 1);
  expect([...run(600, 0, 0), ...run(600, 0.2)].every((burn) => burn?.pages)).toBe(true);
});
