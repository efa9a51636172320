import { expect, test } from 'vitest';
import { StageNode } from '../../../agent/monitor/pipeline/stage-node.ts';
import { verdictOf } from '../../../agent/monitor/pipeline/verdict.ts';
import { stageOf } from './line.ts';

const [hour, day] = [3_600, 86_400];

/** The seconds at which a source is newly judged to be at fault. */
function alarms(seconds: number, delivers: (second: number) => boolean, pollS = 10): number[] {
  const stage = stageOf('connector', 'source');
  const node = new StageNode(stage, 'engine', 'engine');
  const found: number[] = [];
  for (let [second, total, was] = [0, 0, false]; second < seconds; second += pollS) {
    total += Number(delivers(second));
    node.observe({ ...stage, out: { total } }, (day + second) * 1_000);
    node.balance();
    const is = verdictOf(node) !== null;
    if (is && !was) found.push(second);
    was = is;
  }
  return found;
}
const within = (second: number, from: number, length: number) => second >= from && second < from + length;

test.each([180, 900, hour, day])('a batch every %i s is quiet until it misses a run', (period) => {
  const found = alarms(9 * period, (s) => s % period < 30 && !within(s, 6 * period, period));
  expect(found).toHaveLength(1);
  expect(within(found[0]!, 6 * period, period / 2 + 20)).toBe(true);
});

test('long runs are learned from their first two pauses', () => {
  expect(alarms(day, (s) => s % hour < 600).length).toBeLessThanOrEqual(2);
});

test('a single burst is no baseline', () => expect(alarms(hour, (s) => s < 60)).toEqual([]));

test('nights and weekends are learned from the first of each, and the day stays sharp', () => {
  const outage = 16 * day + 11 * hour;
  const works = (s: number) => (s / day) % 7 < 5 && within(s % day, 9 * hour, 8 * hour) && !within(s, outage, hour);
  const found = alarms(22 * day, works, 30);
  expect(found.map((s) => Math.floor(s / day))).toEqual([0, 5, 16]);
  expect(found[2]! - outage).toBeLessThan(180);
});

test('an outage does not excuse the next one, even at the same time of day', () => {
  const starts = [2 * hour, day + 2 * hour, day + 9 * hour];
  expect(alarms(2 * day, (s) => !starts.some((from) => within(s, from, hour)))).toEqual(starts.map((s) => s + 110));
});

test.each([20, 60, 600])('of 40 sources with a record every %i s at random, at most one alarms', (meanS) => {
  let seed = 1;
  const random = () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
  const found = Array.from({ length: 40 }, () => alarms(day / 2, () => random() < 10 / meanS));
  expect(found.flat().length).toBeLessThanOrEqual(1);
});
