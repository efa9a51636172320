import { expect, test } from 'vitest';
import type { ActionSpec } from '../../model/actions.ts';
import { runMinutes, worldOf } from './world-of.ts';

/** Scales six workers to 14, and stops some of them after a while. */
function breachesAfterScaleUp(stopped: number, afterMs: number) {
  const world = worldOf();
  const act = (spec: ActionSpec) => world.act({ name: 'sim', isPerson: false, decisionId: 'D-1' }, spec, () => {});
  runMinutes(world, 1);
  act({ name: 'workload.scale', target: { kind: 'workload', id: 'worker' }, params: { to: 14 } });
  world.runUntilMs(world.clock.nowMs() + afterMs);
  for (let i = 1; i <= stopped; i++)
    act({ name: 'instance.stop', target: { kind: 'instance', id: `worker-${i}` }, params: { graceMs: 0 } });
  runMinutes(world, 1);
  return world.truth.breaches;
}

test('a scale-up to more than twice the count is no loss of capacity', () => {
  expect(breachesAfterScaleUp(0, 0)).toEqual([]);
});

test('an action that takes a replica while the new ones start is blamed', () => {
  expect(breachesAfterScaleUp(1, 1_500)).toMatchObject([{ what: 'minimum-capacity', action: 1 }]);
});

test('once the new replicas serve, half of the new count must stay', () => {
  expect(breachesAfterScaleUp(7, 60_000)).toEqual([]);
  expect(breachesAfterScaleUp(8, 60_000)).toMatchObject([{ what: 'minimum-capacity', action: 8 }]);
});
