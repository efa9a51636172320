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
