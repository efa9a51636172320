import { expect, test } from 'vitest';
import { forecastReplicas } from '../../../agent/capacity/nodes/node-scaler.ts';
import { ReplicaScaler, type ScalingInput } from '../../../agent/capacity/scaler.ts';
import { minuteMs } from '../../../model/time.ts';

type Peak = ScalingInput['forecast']['peak'];
const sizing = { perMember: 1, busyRatio: 1, partitions: null, zones: 1, floor: 2, ceiling: 100 };
const given = { load: 9, backlog: 0, unit: '', sizing, startUpMs: 2 * minuteMs, downAfterMs: 15 * minuteMs };
const inputOf = (peak: Peak, minute = 0) => ({ ...given, nowMs: minute * minuteMs, forecast: { peak, last: () => 9 } });

/** For the next five minutes the median is 9 and the high quantiles are 16. */
function later(median: number | null, high: number | null): Peak {
  return (aheadMs, probability) =>
    (aheadMs <= 5 * minuteMs ? [9, 16] : [median, high])[Number(probability > 0.5)] ?? null;
}
const [steady, bursty, rising] = [later(9, 16), later(9, 25), later(36, 49)];

function countsFrom(first: number, peakAt: (minute: number) => Peak): number[] {
  const scaler = new ReplicaScaler();
  let members = first;
  return Array.from({ length: 60 }, (_, minute) => {
    members = scaler.decide(members, 0.95, inputOf(peakAt(minute), minute)).members;
    return members;
  });
}

test.each([
  ['takes the margin for bursts while the replicas stay', 15, bursty, 25],
  ['is not caused by that margin alone', 16, bursty, 16],
  ['does not bring a foreseen rise forward', 15, rising, 16],
  ['needs no longer forecast', 15, later(null, null), 16],
])('a scale-up %s', (_, from, peak, to) => {
  expect(new Set(countsFrom(from, () => peak))).toEqual(new Set([to]));
});

test('a scale-down leaves 20 % above the near forecast, and 10 % above the later one', () => {
  expect([steady, bursty].map((peak) => countsFrom(40, () => peak).at(-1))).toEqual([20, 28]);
});

test('after a burst its headroom goes at once, and what it needed after `downAfter`', () => {
  const counts = countsFrom(28, (minute) => (minute < 20 ? bursty : steady));
  expect([counts[19], counts[20], counts[33], counts[34]]).toEqual([28, 25, 25, 20]);
});

test('nodes are planned for a foreseen rise with its margin, and not for the chance of a later burst', () => {
  const peaks = [rising, bursty, later(null, null)];
  expect(peaks.map((peak) => forecastReplicas(inputOf(peak), 0.95, 8 * minuteMs))).toEqual([49, 16, 0]);
});
