import { expect, test } from 'vitest';
import type { Observation } from '../../model/observation.ts';
import { simIntegration } from '../../sim/integration.ts';
import { faultFreeDayScenario, startLiveSimulator } from '../../sim/live.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { scenarioOf } from './world-of.ts';

const { actions } = simIntegration;

/** Start time of the virtual clock that replaces the wall clock. */
const wallStartMs = Date.UTC(2030, 5, 1, 12, 0, 0, 123);

function live(faults: readonly string[] = []) {
  const wall = new SimulationKernel(wallStartMs);
  const scenario = faults.length === 0 ? faultFreeDayScenario('stream-small') : scenarioOf({ faults });
  const simulator = startLiveSimulator({ actions, scenario, seed: 1, clock: wall, timer: wall });
  const seen: Observation[] = [];
  simulator.collector.start(
    (batch) => seen.push(...batch),
    () => {},
  );
  return { wall, simulator, seen };
}

test('advances with the given clock, and timestamps observations with it', () => {
  const { wall, seen } = live();
  wall.runUntilMs(wallStartMs + 60_000);
  const newestMs = Math.max(...seen.map(({ observedAtMs }) => observedAtMs));
  expect(newestMs).toBeLessThanOrEqual(wallStartMs + 60_000);
  expect(newestMs).toBeGreaterThan(wallStartMs + 55_000);
  expect(Math.min(...seen.map(({ observedAtMs }) => observedAtMs))).toBeGreaterThanOrEqual(wallStartMs);
});

test('a fault starts at its offset from the start, and an action remediates it', () => {
  const { wall, simulator, seen } = live(['at: 1m, kind: instance-crash, target: worker-3']);
  const stateOf = (id: string) => {
    const inventory = seen.findLast((one) => one.kind === 'inventory');
    return inventory?.kind === 'inventory' ? inventory.part.instances?.find((one) => one.id === id)?.state : undefined;
  };
  wall.runUntilMs(wallStartMs + 50_000);
  expect(stateOf('worker-3')).toBe('running');
  wall.runUntilMs(wallStartMs + 70_000);
  expect(stateOf('worker-3')).not.toBe('running');
  const answers: string[] = [];
  const spec = {
    name: 'instance.restart',
    target: { kind: 'instance', id: 'worker-3' },
    params: { graceMs: 1_000 },
  } as const;
  const about = { actionId: 'D-1.1', incidentId: 'INC-0001' } as const;
  const call = { ...about, spec, epoch: 1, generation: null, timeoutMs: 10_000 };
  simulator.actuator.apply(call, ({ status }) => answers.push(status));
  expect(answers).toEqual([]);
  wall.runUntilMs(wallStartMs + 90_000);
  expect(answers).toEqual(['ok']);
  expect(stateOf('worker-3')).toBe('running');
});

test('gives way to other work while it catches up, and loses no observation by that', () => {
  const play = (costMs: number, batchesMin: number) => {
    const wall = new SimulationKernel(wallStartMs);
    let [aheadMs, turn, turns] = [0, () => {}, 0];
    const clock = { nowMs: () => wall.nowMs() + aheadMs };
    const setAt = (_: number, run: () => void) => {
      turn = run;
      return () => {};
    };
    const scenario = faultFreeDayScenario('stream-small');
    const seenAtMs: number[] = [];
    startLiveSimulator({ actions, scenario, seed: 1, clock, timer: { setAt } }).collector.start(
      (batch) => {
        aheadMs += costMs;
        seenAtMs.push(batch[0]!.observedAtMs);
      },
      () => {},
    );
    wall.runUntilMs(wallStartMs + 4_000);
    for (; turns === 0 || seenAtMs.length < batchesMin; turns++) turn();
    return { turns, seenAtMs };
  };
  const fast = play(0, 0);
  const slow = play(100, fast.seenAtMs.length);
  expect(slow.turns).toBeGreaterThan(fast.turns);
  expect(slow.seenAtMs).toEqual(fast.seenAtMs);
});

test('the actuator does not page, which is left to the notifiers', () => {
  expect(live().simulator.actuator.actions).not.toContain('person.page');
});

test('emits nothing after it is closed', () => {
  const { wall, simulator, seen } = live();
  simulator.close();
  const before = seen.length;
  wall.runUntilMs(wallStartMs + 60_000);
  expect(seen.length).toBe(before);
});
