import { expect, test } from 'vitest';
import type { TaskStack } from '../fixtures/task-stack/stack.ts';
import { type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

/** The tax service has no metrics, and uses no CPU while `isStill`. */
function watch(fault: (stack: TaskStack) => unknown, isStill: (stack: TaskStack) => boolean) {
  const tamper: StackSetup['tamper'] = (_, sent) =>
    sent.map((seen) =>
      seen.kind === 'metric' && seen.entity.id === 'tax-1' && isStill(watched.stack) ? { ...seen, value: 0 } : seen,
    );
  const watched: WatchedStack = new WatchedStack({ without: /tax call/, tamper });
  fault(watched.run(140).stack);
  return watched.run(420).summary();
}

test('a frozen dependency without metrics is named, and restarted', () => {
  const isFrozen = ({ frozen }: TaskStack) => frozen.has('tax');
  expect(watch(({ frozen }) => frozen.add('tax'), isFrozen)).toMatchObject({
    causes: ['unresponsive-service tax'],
    actions: ['instance.restart tax-1'],
    outcomes: ['succeeded'],
  });
});

test('one that rests because its callers are idle is left alone', () => {
  const workers = ['worker-1', 'worker-2', 'worker-3'];
  const { causes } = watch(
    ({ deaf }) => workers.map((id) => deaf.add(id)),
    ({ deaf }) => deaf.size === workers.length,
  );
  expect(causes).toEqual(['idle-consumers worker']);
});

test('one that rests because a release of its caller is broken is left alone', () => {
  const { actions } = watch(
    (stack) => stack.deploy('worker', 'failing'),
    ({ workloads }) => workloads.get('worker')?.version === 'failing',
  );
  expect(actions).toEqual(['workload.rollback worker']);
});
