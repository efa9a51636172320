import { expect, test } from 'vitest';
import type { Monitor } from '../../../agent/monitor/monitor.ts';
import { startTimeOf } from '../../../agent/monitor/start-time.ts';

test('a start in the future counts from its first sight, and each new start anew', () => {
  const monitor = { series: {} } as Monitor;
  const at = (startedAtMs: number | null, nowMs: number) => startTimeOf(monitor, { id: 'a', startedAtMs }, nowMs);
  expect([at(null, 0), at(5_000, 0), at(5_001, 0), at(5_001, 9_000)]).toEqual([null, 5_000, 0, 0]);
  expect(at(90_000, 10_000)).toBe(10_000);
});
