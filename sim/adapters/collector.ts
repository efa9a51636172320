import type { Collector, FreshFactsRequest, FreshFactsResponse } from '../../agent/ports.ts';
import { withUnchangedFields } from '../../model/collections/same-data.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { MetricSample, Observation } from '../../model/observation.ts';
import type { RandomStream } from '../twin/kernel/random.ts';
import type { SimEventOrLogLine, SimWorld } from '../world.ts';
import { simBackgroundLogs } from './background-logs.ts';
import { withSimEngineInventory } from './data-engine.ts';
import { withSimHostPackages } from './host-packages.ts';
import { readSimInventory } from './inventory.ts';
import { withSimNodeGroups } from './node-groups.ts';
import { withSimRetention } from './retention.ts';
import { SimSensors } from './sensors.ts';
import { sampleSpans } from './spans.ts';
import { simWorkCounter } from './work-counts.ts';

const inventoryEveryMs = 2000;
const queueMetricsEveryMs = 2000;
const metricsEveryMs = 5000;
const logsEveryMs = 10_000;
const spansEveryMs = 15_000;
/** Fractions of samples that are lost, late or duplicated. */
const deliveryFaults = { lost: 0.004, late: 0.008, twice: 0.002 } as const;

/**
 * Observes the simulated cluster as a real collector would, with polled inventory snapshots, noisy samples and delayed
 * events.
 * @param watcher names the random streams for noise, so that several collectors can observe one world
 */
export function simCollector(world: SimWorld, watcher = 'sim', reportsMetrics = true): Collector {
  return new SimCollector(world, watcher, reportsMetrics);
}

class SimCollector implements Collector {
  readonly name = 'sim';
  readonly #world: SimWorld;
  readonly #random: RandomStream;
  readonly #sensors: SimSensors;
  readonly #reportsMetrics: boolean;
  #ends: (() => void)[] = [];
  #isRunning = false;
  #part: InventoryPart = {};

  constructor(world: SimWorld, watcher: string, reportsMetrics: boolean) {
    this.#world = world;
    this.#random = world.streams.of(`collector/${watcher}`);
    this.#sensors = new SimSensors(world, `sensors/${watcher}`, this.name);
    this.#reportsMetrics = reportsMetrics;
  }

  start(emit: (batch: readonly Observation[]) => void): void {
    const { timer, clock } = this.#world;
    const { scrapeIntervalMs } = this.#world.scenario;
    const every = (periodMs: number, act: () => readonly Observation[]) => {
      let cancel = () => {};
      const turn = () => {
        const batch = act();
        if (batch.length > 0) emit(batch);
        cancel = timer.setAt(clock.nowMs() + periodMs, turn);
      };
      cancel = timer.setAt(clock.nowMs() + this.#random.below(periodMs), turn);
      this.#ends.push(() => cancel());
    };
    // A cluster of plain Linux hosts has no API to watch, so its inventory is polled only as often as its metrics.
    every((this.#world.state.packages && scrapeIntervalMs) ?? inventoryEveryMs, () => [this.#inventory()]);
    if (this.#reportsMetrics) {
      every(scrapeIntervalMs ?? queueMetricsEveryMs, () => this.#degrade(this.#sensors.readAll(['queue']), emit));
      const workIn = simWorkCounter(this.#world);
      every(scrapeIntervalMs ?? metricsEveryMs, () => {
        const scrape = this.#sensors.readAll(['instance', 'node', 'workload']);
        return [...this.#degrade(scrape, emit), ...workIn(scrape)];
      });
    }
    every(logsEveryMs, () => simBackgroundLogs(this.#world.state, this.#random, this.name));
    // The queueing model reports its calls as metrics.
    if (this.#world.state.queueing === null)
      every(spansEveryMs, () => sampleSpans(this.#world.state, this.#random, this.name));
    this.#ends.push(this.#world.listen((output) => this.#forward(output, emit)));
    this.#isRunning = true;
    this.#later(0, () => emit([this.#inventory()]));
  }

  stop(): void {
    this.#isRunning = false;
    for (const end of this.#ends) end();
    this.#ends = [];
  }

  /** A direct read takes 20 to 120 ms and is never lost or delayed. */
  readFacts(request: FreshFactsRequest, done: (answer: FreshFactsResponse) => void): void {
    const delayMs = Math.min(request.timeoutMs, 20 + this.#random.below(100));
    this.#world.timer.setAt(this.#world.clock.nowMs() + delayMs, () => {
      const samples = this.#reportsMetrics
        ? request.entities.flatMap((entity) => this.#sensors.readEntity(entity))
        : [];
      done({ ok: true, observations: [this.#inventory(), ...samples] });
    });
  }

  #inventory(): Observation {
    const { state } = this.#world;
    const withEngine = withSimRetention(withSimEngineInventory(readSimInventory(state), state.engine), state);
    // Hundreds of snapshots may wait for the agent's next step, so they share what is unchanged.
    this.#part = withUnchangedFields(this.#part, withSimNodeGroups(withSimHostPackages(withEngine, state), state));
    return { kind: 'inventory', source: this.name, observedAtMs: this.#world.clock.nowMs(), part: this.#part };
  }

  /** Simulates the network: drops, delays or duplicates some samples. */
  #degrade(samples: readonly MetricSample[], emit: (batch: readonly Observation[]) => void): MetricSample[] {
    const delivered: MetricSample[] = [];
    for (const sample of samples) {
      const roll = this.#random.next();
      if (roll < deliveryFaults.lost) continue;
      if (roll < deliveryFaults.lost + deliveryFaults.late) {
        this.#later(3000 + this.#random.below(12_000), () => emit([sample]));
        continue;
      }
      delivered.push(sample);
      if (roll < deliveryFaults.lost + deliveryFaults.late + deliveryFaults.twice) delivered.push(sample);
    }
    return delivered;
  }

  #later(delayMs: number, act: () => void): void {
    this.#world.timer.setAt(this.#world.clock.nowMs() + delayMs, () => {
      if (this.#isRunning) act();
    });
  }

  /**
   * Forwards an event or log line after a short delay. An event is sent with a fresh inventory. Nothing is sent for an
   * entity that is unreachable or whose telemetry is lost.
   */
  #forward(output: SimEventOrLogLine, emit: (batch: readonly Observation[]) => void): void {
    if (this.#sensors.isBlind(output.entity)) return;
    const observation = { ...output, source: this.name } as Observation;
    const batch = () => (output.kind === 'event' ? [observation, this.#inventory()] : [observation]);
    this.#later(20 + this.#random.below(280), () => emit(batch()));
  }
}
