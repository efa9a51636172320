import { describe, expect, test } from 'vitest';
import { emptyLoadHistory, LoadForecast, loadForecastIntervalMs } from '../../../agent/capacity/load-forecast.ts';
import { ReplicaScaler } from '../../../agent/capacity/scaler.ts';
import { RandomStreams } from '../../../sim/twin/kernel/random.ts';

const [minuteMs, slotsPerDay] = [60_000, 288];
const sizing = { perMember: 1, busyRatio: 0.85, partitions: null, zones: 1, floor: 2, ceiling: 100 };
const given = { backlog: 0, unit: '', sizing, startUpMs: 2 * minuteMs, downAfterMs: 15 * minuteMs };

describe('a day after five days of a daily wave', () => {
  /** @param factor multiplies the load on the last day */
  function lastDay(factor: number, isMeasured: boolean) {
    const [random, forecast, scaler] = [
      new RandomStreams(1).of('load'),
      new LoadForecast(emptyLoadHistory()),
      new ReplicaScaler(),
    ];
    let [members, drift, shortSlots, unused] = [20, 0, 0, 0];
    for (let slot = 0; slot < 6 * slotsPerDay; slot++) {
      const isLastDay = slot >= 5 * slotsPerDay;
      drift = 0.95 * drift + 0.03 * random.normal();
      const baseline = 10 - 7 * Math.cos((2 * Math.PI * slot) / slotsPerDay);
      const load = (isLastDay ? factor : 1) * baseline * Math.exp(drift + 0.1 * random.normal());
      const seen = isLastDay && !isMeasured ? null : load;
      if (isLastDay) shortSlots += Number(load > members);
      if (isLastDay) unused += Math.max(0, members - load) / slotsPerDay;
      const nowMs = (slot + 1) * loadForecastIntervalMs;
      forecast.record(slot * loadForecastIntervalMs, seen);
      forecast.record(nowMs, null);
      forecast.refresh();
      if (slot >= 4.9 * slotsPerDay)
        members = scaler.decide(members, 0.95, { ...given, forecast, nowMs, load: seen }).members;
    }
    return { shortSlots, unused };
  }

  test.each([
    ['triples', 3, true, 22],
    ['falls to a quarter', 0.25, true, 4],
    ['stops', 0, true, 3],
    ['is not measured', 1, false, 16],
  ])('the replica count follows a load that %s', (_, factor, isMeasured, unusedMax) => {
    const { shortSlots, unused } = lastDay(factor, isMeasured);
    expect(shortSlots).toBeLessThan(0.05 * slotsPerDay);
    expect(unused).toBeLessThan(unusedMax);
  });
});
