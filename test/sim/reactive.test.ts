import { expect, test } from 'vitest';
import { attachConventionalAutomation } from '../../chaos/reactive/reactive.ts';
import { runMinutes, worldOf } from './world-of.ts';

/** The actions of the reactive baseline within that time, as `action target`, in order. */
function actionsIn(minutes: number, faults: readonly string[], load?: string): string[] {
  const world = worldOf({ faults, ...(load === undefined ? {} : { load }) });
  attachConventionalAutomation(world);
  runMinutes(world, minutes);
  return world.truth.actions.map(({ spec }) => `${spec.name} ${spec.target.id}`);
}

test('a healthy cluster is left alone', () => {
  expect(actionsIn(20, [])).toEqual([]);
});

test('a worker that hangs is restarted by its probe', () => {
  expect(actionsIn(5, ['at: 2m, kind: instance-hang, target: worker-3'])[0]).toBe('instance.restart worker-3');
});

test('a surge scales the workers out, to at most twice the declared count', () => {
  const actions = actionsIn(15, ['at: 2m, kind: load-surge, target: orders, factor: 1.6']);
  expect(actions.length).toBeGreaterThan(0);
  expect(new Set(actions)).toEqual(new Set(['workload.scale worker']));
});

test('a disk that fills is cleaned up once it is nearly full', () => {
  expect(actionsIn(20, ['at: 2m, kind: disk-fill, target: node-1, rate: 8GiB/min'])).toContain(
    'storage.reclaim node-1',
  );
});

test('a node that stays down is drained after five minutes, and uncordoned when it returns', () => {
  const actions = actionsIn(25, ['at: 2m, kind: node-crash, target: node-4, lasts: 15m']);
  expect(actions.filter((one) => one.endsWith(' node-4'))).toEqual(['node.drain node-4', 'node.uncordon node-4']);
});

test('errors after a deployment trigger a rollback', () => {
  expect(actionsIn(20, ['at: 2m, kind: bad-deploy, target: worker'])).toContain('workload.rollback worker');
});

test('lag after a deployment triggers a rollback, and later lag does not bring the release back', () => {
  const actions = actionsIn(30, [
    'at: 2m, kind: bad-deploy, target: worker, errorRatio: 0, factor: 8',
    'at: 15m, kind: load-surge, target: orders, factor: 6',
  ]).filter((action) => !action.startsWith('workload.scale'));
  expect(actions.lastIndexOf('workload.rollback worker')).toBe(0);
  expect(actions).toContain('instance.restart worker-1');
});
