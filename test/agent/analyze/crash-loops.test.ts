import { expect, test } from 'vitest';
import { findCrashLoops, RestartHistory } from '../../../agent/analyze/detectors/crash-loops.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { noonMs, testCluster, testInstance } from '../guard/fixture.ts';

test.each([
  [5, false],
  [120, true],
])('after a healthy hour and crashes %i s apart, a loop is still seen after a quiet minute: %s', (gapS, isSeen) => {
  const history = new RestartHistory();
  const monitor = createMonitor({ clusterId: 'test', integrations: [] });
  const loopsAt = (restarts: number, startedS: number, nowS = startedS) => {
    const instances = [
      testInstance('worker-1', 'worker', 'node-1', { restarts, startedAtMs: noonMs + startedS * 1e3 }),
    ];
    const inventory = testCluster({ instances });
    const context = { inventory, topology: topologyOf(inventory), monitor, nowMs: noonMs + nowS * 1e3 };
    return findCrashLoops(context as never, history).length > 0;
  };
  loopsAt(0, -3_600, 0);
  expect([1, 2, 3].map((count) => loopsAt(count, count * gapS))).toEqual([false, false, true]);
  expect(loopsAt(3, 3 * gapS, 3 * gapS + 60)).toBe(isSeen);
});
