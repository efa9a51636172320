import { expect, test } from 'vitest';
import type { TaskStack } from '../fixtures/task-stack/stack.ts';
import { playbooksOnlyPolicy, type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

/** The tax service has no metrics, and uses no CPU while `isStill`. */
function watch(fault: (stack: TaskStack) => unknown, isStill: (stack: TaskStack) => boolean) {
  const tamper: StackSetup['tamper'] = (_, sent) =>
    sent.map((seen) =>
      seen.kind === 'metric' && seen.entity.id === 'tax-1' && isStill(watched.stack) ? { ...seen, value: 0 } : seen,
    );
  const watched: WatchedStack = new WatchedStack({ policy: playbooksOnlyPolicy, without: /tax call/, tamper });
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

/** Neither the tax service nor the database has metrics. While `isBroken`, they use this much CPU and a worker logs that line. */
function watchUnmeasured(cpu: Record<string, number>, line: string | null, fault: (stack: TaskStack) => unknown) {
  let isBroken = false;
  const tamper: StackSetup['tamper'] = (source, sent, observedAtMs) => {
    if (!isBroken || source !== 'docker') return sent;
    const entity = { kind: 'instance', id: 'worker-1' } as const;
    return [
      ...sent.map((seen) =>
        seen.kind === 'metric' && seen.entity.id in cpu ? { ...seen, value: cpu[seen.entity.id]! } : seen,
      ),
      ...(line === null ? [] : [{ kind: 'log', source, observedAtMs, entity, severity: 'error', text: line } as const]),
    ];
  };
  const watched = new WatchedStack({ policy: playbooksOnlyPolicy, without: /(tax|db) (call|work)/, tamper }).run(140);
  isBroken = true;
  fault(watched.stack);
  return watched.run(300).summary();
}

const bothStill = { 'tax-1': 0, 'db-1': 0 };
const namesTax = 'ERROR TimeoutError: POST http://tax:8080/quote timed out';

test("of two dependencies that rest, the one that the caller's errors name is suspected, and only paged for", () => {
  const freeze = ({ frozen }: TaskStack) => frozen.add('tax');
  expect(watchUnmeasured(bothStill, null, freeze).causes).not.toContain('unresponsive-service tax');
  const { causes, actions } = watchUnmeasured(bothStill, namesTax, freeze);
  expect(causes.at(-1)).toBe('unresponsive-service tax');
  expect(actions).not.toContain('instance.restart tax-1');
});

test('log text that names a dependency does not displace the rollback of a failing release', () => {
  const { actions } = watchUnmeasured(bothStill, namesTax, (stack) => stack.deploy('worker', 'failing'));
  expect(actions).toEqual(['workload.rollback worker']);
});

test('a dependency without metrics that is held at its CPU limit is named', () => {
  const slowDown = (stack: TaskStack) => Object.assign(stack, { taxMs: 5_000 });
  expect(watchUnmeasured({ 'tax-1': 1 }, null, slowDown).causes).toEqual(['slow-service tax']);
});
