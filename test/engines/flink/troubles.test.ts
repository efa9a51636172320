import { expect, test } from 'vitest';
import type { Run } from '../../../engines/flink/api.ts';
import type { Listed } from '../../../engines/flink/runs.ts';
import { Troubles } from '../../../engines/flink/troubles.ts';

test.each([
  ['falls further behind', 0.2, ['job-saturated']],
  ['hardly gains', -0.05, ['job-saturated']],
  ['catches up', -0.6, []],
])('a job that is busy all the time and %s', (_, lostRatio, kinds) => {
  const troubles = new Troubles();
  const lookAt = (now: number) => {
    const vertices = [
      { id: 'a', name: 'count', parallelism: 1, maxParallelism: 8, metrics: { 'accumulated-busy-time': now } },
    ];
    const run: Run = { now, vertices, latest: {}, failures: [], parallelism: 1 };
    return troubles.of({ kind: 'job', id: 'counts' }, { state: 'RUNNING' } as Listed, run, 300_000 + lostRatio * now);
  };
  expect(lookAt(10_000)).toEqual([]);
  expect(lookAt(40_000).map(({ kind }) => kind)).toEqual(kinds);
});

test('tells how many subtasks are kept busy, and nothing across a restart', () => {
  const troubles = new Troubles();
  const told = [1_000, 31_000, 500].map((busyMs, i) => {
    const vertices = [{ name: 'count', parallelism: 4, metrics: { 'accumulated-busy-time': busyMs } }];
    const run = { now: i * 20_000, vertices, failures: [], latest: {} } as unknown as Run;
    troubles.of({ kind: 'job', id: 'counts' }, { state: 'RUNNING' } as Listed, run, 0);
    return troubles.busyTasks(run);
  });
  expect(told).toEqual([{}, { busyTasks: 1.5 }, {}]);
});
