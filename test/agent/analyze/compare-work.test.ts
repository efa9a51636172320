import { expect, test } from 'vitest';
import { compareWork, type WorkDifference } from '../../../agent/analyze/slis/compare-work.ts';
import type { PeriodWork } from '../../../model/telemetry/sli.ts';

const work = (good: number, bad: number, waiting = 0): PeriodWork => ({ good, bad, waiting });
const mixed = { ...work(20, 20), includesEarlierWork: true } as const;

test.each<[string, PeriodWork | null, PeriodWork | null, WorkDifference]>([
  ['waiting jobs begin to fail', work(0, 0, 90), work(0, 20), 'worse'],
  ['jobs fail after a time in which none ended', work(0, 0), work(1, 20), 'worse'],
  ['two of the waiting jobs fail', work(0, 0, 90), work(0, 2), null],
  ['most of the waiting jobs are done', work(0, 0, 90), work(40, 10), 'better'],
  ['a few of the waiting jobs are done', work(0, 0, 900), work(10, 0), null],
  ['jobs go on waiting', work(0, 0, 90), work(0, 0, 45), null],
  ['good jobs begin to wait', work(90, 0), work(0, 0, 45), 'worse'],
  ['demand ends', work(90, 0), work(0, 0), null],
  ['failing jobs begin to wait', work(0, 90), work(0, 0, 45), null],
  ['more work fails', work(60, 30), work(0, 30), 'worse'],
  ['less work fails', work(0, 90), work(30, 10), 'better'],
  ['the good work may be from before the fault', mixed, work(0, 60), null],
  ['and as much of it fails afterwards', mixed, work(50, 50), null],
  ['nothing was measured before', null, work(0, 90), null],
])('%s', (_, before, after, difference) => {
  expect(compareWork(before, after)).toBe(difference);
});
