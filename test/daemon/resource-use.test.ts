import { pino } from 'pino';
import { expect, test } from 'vitest';
import type { NotificationMessage } from '../../agent/ports.ts';
import { clusterSizeAdvice } from '../../daemon/cluster-size.ts';
import { reportOverload } from '../../daemon/own-problems/overload.ts';
import { type Overload, type ResourceUse, watchResourceUse } from '../../daemon/resource-use.ts';
import { AgentFaultTracker } from '../../daemon/self-fault.ts';

const limits = { memoryBytes: 100, cpuRatio: 0.5, callsPerMinute: 60 };

/** A fake process whose resource use the test sets. The monitor samples it every ten seconds. */
function fakeProcess() {
  const used = { memoryBytes: 50, cpuRatio: 0.1 };
  const leaks: ResourceUse[] = [];
  const overloads: (Overload | null)[] = [];
  let nowMs = 0;
  let cpuMs = 0;
  let due: { atMs: number; fire: () => void } | null = null;
  const watch = watchResourceUse(
    limits,
    {
      clock: { nowMs: () => nowMs },
      meter: { memoryBytes: () => used.memoryBytes, cpuMs: () => cpuMs },
      timer: {
        setAt(atMs, fire) {
          due = { atMs, fire };
          return () => {
            due = null;
          };
        },
      },
    },
    { onOverload: (overload) => overloads.push(overload), onLeak: (use) => leaks.push(use) },
  );
  const runChecks = (count: number) => {
    for (let i = 0; i < count && due !== null; i += 1) {
      const { atMs, fire }: { atMs: number; fire: () => void } = due;
      cpuMs += (atMs - nowMs) * used.cpuRatio;
      nowMs = atMs;
      fire();
    }
  };
  return { used, leaks, overloads, watch, runChecks };
}

const everything = ['forecasts', 'inspections', 'planning'];

test('a minute above the CPU limit sheds work in order and slows the loop last, and low use restores both', () => {
  const { used, watch, overloads, runChecks } = fakeProcess();
  used.cpuRatio = 0.9;
  runChecks(5);
  expect(overloads).toEqual([]);
  runChecks(4);
  expect(overloads).toMatchObject([
    { resource: 'cpu', shed: ['forecasts'], slowdown: 1 },
    { shed: ['forecasts', 'inspections'], slowdown: 1 },
    { shed: everything, slowdown: 1 },
    { shed: everything, slowdown: 2 },
  ]);
  runChecks(100);
  expect(watch.slowdown()).toBe(10);
  used.cpuRatio = 0.4;
  runChecks(10);
  expect(watch.slowdown()).toBe(10);
  used.cpuRatio = 0.1;
  runChecks(9);
  expect([watch.slowdown(), watch.shed()]).toEqual([1, everything]);
  runChecks(13);
  expect([watch.shed(), overloads.at(-1)]).toEqual([[], null]);
});

test('memory sheds work step by step above 90 % of the limit, and all at once above the limit', () => {
  const { used, watch, runChecks } = fakeProcess();
  used.memoryBytes = 90;
  runChecks(10);
  expect(watch.shed()).toEqual([]);
  used.memoryBytes = 91;
  runChecks(1);
  expect(watch.shed()).toEqual(['forecasts']);
  used.memoryBytes = 101;
  runChecks(1);
  expect([watch.shed(), watch.slowdown()]).toEqual([everything, 1]);
  used.memoryBytes = 85;
  runChecks(30);
  expect(watch.shed()).toEqual(everything);
});

test('memory that levels off above the limit is no leak, however high; memory that goes on growing is reported once', () => {
  const { used, leaks, watch, runChecks } = fakeProcess();
  for (const memoryBytes of [101, 200, 300]) {
    used.memoryBytes = memoryBytes;
    runChecks(6);
  }
  runChecks(1_000);
  expect(leaks).toEqual([]);
  used.memoryBytes = 400;
  runChecks(20);
  expect(leaks).toMatchObject([{ memoryBytes: 400 }]);
  watch.stop();
});

test('an overload is shown with what is shed, and sends one notice however often it returns', () => {
  const sent: NotificationMessage[] = [];
  const tracker = new AgentFaultTracker('shop', {
    clock: { nowMs: () => 1_000 },
    timer: { setAt: () => () => {} },
    logger: pino({ enabled: false }),
    notifiers: [{ name: 'receiver', notify: (note, done) => done(sent.push(note) > 0, 'received') }],
  });
  const overload = { resource: 'memory', use: { memoryBytes: 95, cpuRatio: 0 }, slowdown: 1 } as const;
  reportOverload(tracker, limits, { ...overload, shed: ['forecasts'] });
  reportOverload(tracker, limits, { ...overload, shed: ['forecasts', 'inspections'] });
  expect(tracker.problems()).toMatchObject([
    { key: 'overload', stopsActions: false, message: expect.stringMatching(/no forecasts.*does not inspect/) },
  ]);
  reportOverload(tracker, limits, null);
  expect(tracker.problems()).toEqual([]);
  reportOverload(tracker, limits, { ...overload, shed: ['forecasts'] });
  expect(sent).toMatchObject([{ kind: 'notice', severity: 4 }]);
});

test.each([
  [20, 128, undefined],
  [7_000, 1_024, undefined],
  [8_000, 1_024, 'ownLimits.memory: 1280MiB'],
  [8_000, 1_280, undefined],
  [25_000, 8_192, 'among 3 agents'],
])('a cluster of %i instances and a limit of %i MiB get the advice %s', (instances, mebibytes, fix) => {
  expect(clusterSizeAdvice(instances, mebibytes * 2 ** 20)?.fix).toEqual(fix && expect.stringContaining(fix));
});
