import { expect, test } from 'vitest';
import { beginMs, type Moment, offsetAt, reportsOf, typesIn } from './log-model.ts';

const typesAfterRestart = (moment: (second: number) => Moment, seconds: number) =>
  typesIn(reportsOf(moment, 150 + seconds, undefined, 150).slice(-1));

test('rejected writes keep their cause across a restart, until writes resume', () => {
  const change = {
    operation: 'write',
    resource: 'topic',
    pattern: 'orders',
    detail: 'compact',
    atMs: beginMs,
  } as const;
  const moment = (s: number): Moment => ({
    end: () => offsetAt(Math.max(0, s - 210)),
    facts: { restrictions: s < 150 ? [change] : [] },
  });
  expect(typesAfterRestart(moment, 60)).toEqual(['produce-rejected']);
  expect(typesAfterRestart(moment, 63)).toEqual([]);
});

test('after a restart, one window confirms that a group still falls behind', () => {
  expect(typesAfterRestart((s) => ({ committed: () => offsetAt(s / 3) }), 45)).toEqual(['consumer-too-slow']);
  expect(typesAfterRestart((s) => ({ committed: () => offsetAt(s < 150 ? s / 3 : s) }), 45)).toEqual([]);
});

/** It runs for 9 s of every 120. */
const scheduled = (s: number): Moment =>
  s % 120 <= 9 ? {} : { members: [], committed: () => offsetAt(s - (s % 120) + 9) };

test.each<[string, boolean, (second: number) => Moment]>([
  ['keeps its schedule', false, scheduled],
  ['misses a run', true, (s) => scheduled(Math.min(s, 500))],
  ['starts and reads nothing', true, (s) => ({ ...scheduled(s), ...(s > 500 && { committed: () => offsetAt(489) }) })],
])('a scheduled group that %s is stalled after a restart: %s', (_, isStalled, moment) => {
  const reports = reportsOf(moment, 810, undefined, 420).slice(-140);
  expect(reports.some(({ complaints }) => complaints.length > 0)).toBe(isStalled);
});
