import { expect, test } from 'vitest';
import { otherCoresBetween } from '../../bench/scrape/machine-load.ts';

const statWith = (idle: number, waiting: number) => `cpu  7 0 7 ${idle} ${waiting} 0 0 0\ncpu0 1\ncpu1 1\nintr 5\n`;
const start = { atMs: 5_000, stat: statWith(1_000, 100), ownCpuMs: 400 };

test.each([
  ['the benchmark and waiting for the disk are no other work', 2_700, 0],
  ['the time that is neither idle nor used by the benchmark is other work', 1_450, 1.25],
])('%s', (_, idle, cores) => {
  expect(otherCoresBetween(start, { atMs: 15_000, stat: statWith(idle, 200), ownCpuMs: 2_400 })).toBe(cores);
});
