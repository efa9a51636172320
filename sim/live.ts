import type { Actuator, Clock, Collector, Timer } from '../agent/ports.ts';
import type { ActionName } from '../model/actions.ts';
import type { Observation } from '../model/observation.ts';
import type { Slo } from '../model/telemetry/slo.ts';
import { simActuator } from './adapters/actuator.ts';
import { simCollector } from './adapters/collector.ts';
import { clusterPresets, type PresetName } from './presets/presets.ts';
import type { Scenario } from './scenario.ts';
import { createSimWorld } from './world.ts';

/** Interval at which the simulation is advanced to the real time, in ms. */
const paceMs = 100;
/**
 * Maximum simulated time per advance, in ms, so that catching up after a machine suspend does not block the process.
 */
const catchUpMsMax = 5_000;
/** The simulation shares the agent's thread. It advances in slices of this many ms, and gives way once it has run for a whole pace. */
const sliceMs = 10;
/** A longer lag is a clock step, and is skipped. */
const behindMsMax = 600_000;

/**
 * A simulated cluster that runs in real time. The agent reaches it through a collector and an actuator, as it would a
 * real one.
 */
export interface LiveSimulator {
  readonly collector: Collector;
  readonly actuator: Actuator;
  readonly slos: readonly Slo[];
  /** Stops the simulation and cancels its timer. */
  close(): void;
}

export interface LiveSimulatorOptions {
  /** The actions that the actuator supports. */
  readonly actions: readonly ActionName[];
  readonly scenario: Scenario;
  readonly seed: number;
  readonly clock: Clock;
  readonly timer: Timer;
}

/** Starts the simulation now; fault times count from this start. The load continues after the scenario's end. */
export function startLiveSimulator({ actions, scenario, seed, clock, timer }: LiveSimulatorOptions): LiveSimulator {
  const world = createSimWorld({ scenario, seed, startMs: clock.nowMs() });
  let cancel = () => {};
  // The cluster keeps its own time when the agent's clock steps, and is observed on the agent's.
  let aheadMs = 0;
  const dated = (batch: readonly Observation[]) =>
    aheadMs === 0 ? batch : batch.map((one) => ({ ...one, observedAtMs: one.observedAtMs + aheadMs }));
  const collector = simCollector(world);
  const turn = () => {
    const behindMs = clock.nowMs() - aheadMs - world.clock.nowMs();
    if (behindMs < -catchUpMsMax || behindMs > behindMsMax) aheadMs += behindMs;
    const beganAtMs = clock.nowMs();
    const untilMs = Math.min(beganAtMs - aheadMs, world.clock.nowMs() + catchUpMsMax);
    do world.runUntilMs(Math.min(untilMs, world.clock.nowMs() + sliceMs));
    while (world.clock.nowMs() < untilMs && clock.nowMs() - beganAtMs < paceMs);
    cancel = timer.setAt(clock.nowMs() + (world.clock.nowMs() < untilMs ? 1 : paceMs), turn);
  };
  turn();
  return {
    collector: {
      name: collector.name,
      start: (emit, report) => collector.start((batch) => emit(dated(batch)), report),
      stop: () => collector.stop(),
      readFacts: (request, done) =>
        collector.readFacts(request, (answer) =>
          done(answer.ok ? { ...answer, observations: dated(answer.observations) } : answer),
        ),
    },
    actuator: simActuator(world, 'sim', new Set(actions)),
    slos: world.slos,
    close: () => cancel(),
  };
}

/** A scenario with this preset's cluster, a daily load and no faults. */
export function faultFreeDayScenario(preset: PresetName): Scenario {
  return {
    name: `calm-${preset}`,
    about: 'a day without faults',
    durationMs: 24 * 3_600_000,
    cluster: clusterPresets[preset](),
    load: { pattern: 'daily', peak: 1, recorded: null },
    faults: [],
    expect: { causes: [], never: [] },
    people: [],
  };
}
