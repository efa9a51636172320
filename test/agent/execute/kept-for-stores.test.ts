import { expect, test } from 'vitest';
import { testCluster } from '../guard/fixture.ts';
import { planOf, reads, SteppedExecution, startMs } from './stepped-execution.ts';

test.each([
  ['broker', 'out-of-memory', ['apply s1']],
  ['broker', 'exited', ['apply s1', 'undo s1']],
  ['worker', 'out-of-memory', ['apply s1', 'undo s1']],
] as const)('a failed raise of the memory of %s, which ended as %s, makes the calls %j', (id, reason, calls) => {
  const limitOf = (memoryBytes: number) =>
    ({
      name: 'workload.set-resources',
      target: { kind: 'workload', id },
      params: { cpuCores: null, memoryBytes },
    }) as const;
  const exits = [{ atMs: startMs + 20_000, code: 137, reason }];
  const inventory = testCluster({ instances: testCluster().instances.map((instance) => ({ ...instance, exits })) });
  const run = new SteppedExecution(planOf([{ action: limitOf(2 ** 28), undo: limitOf(2 ** 27) }]), { inventory });
  run.succeed().given(reads(false)).poll(61_000).facts();
  expect(run.sent).toEqual(calls);
});

test.each([
  ['broker', 'down', ['apply s1']],
  ['broker', 'ready', ['apply s1', 'undo s1']],
  ['worker', 'down', ['apply s1', 'undo s1']],
] as const)('a failed change of %s, which was %s before and runs now, makes the calls %j', (id, was, calls) => {
  const scaleTo = (replicas: number) =>
    ({ name: 'workload.scale', target: { kind: 'workload', id }, params: { to: replicas } }) as const;
  const instances = testCluster().instances.map((instance) => ({ ...instance, ready: was === 'ready' }));
  const run = new SteppedExecution(planOf([{ action: scaleTo(3), undo: scaleTo(2) }]), {
    inventory: testCluster({ instances }),
  });
  run
    .succeed()
    .given({ ...reads(false), inventory: testCluster() })
    .poll(61_000)
    .facts();
  expect(run.sent).toEqual(calls);
});
