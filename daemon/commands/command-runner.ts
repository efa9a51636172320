import type { AgentState } from '../../agent/agent-state.ts';
import { climbingGaugeEveryMs, hasClimbed } from '../../agent/monitor/gauge-climb.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { workloadIdNamed } from '../../agent/monitor/slis/listed-slis.ts';
import type { Clock } from '../../agent/ports.ts';
import type { Commands } from '../../config/commands/schema.ts';
import type { CommandObservation } from '../../model/observation.ts';
import { applicationOfReading, type InspectionNeeds, inspectionNeedsOf, whyInspect } from './inspection-schedule.ts';
import { type Reading, readingsIn, workOfProbe } from './readings.ts';
import type { ReadingResult } from './run-reading.ts';

export const commandSource = 'accepted-commands';

/** Of inspections and gauges. A probe never waits for them. */
const parallelMax = 4;

export interface CommandRunnerPorts {
  readonly clock: Clock;
  /** Only accepted entries. It is the same object until the file changes. */
  commands(): Commands;
  /** Null on a standby, and under the emergency stop. */
  acting(): Pick<AgentState, 'monitor' | 'knowledge'> | null;
  run(monitor: Monitor, reading: Reading): Promise<ReadingResult>;
  emit(batch: readonly CommandObservation[]): void;
}

/** Starts the accepted probes, inspections and gauges when they are due. No entry runs twice at once. */
export class CommandRunner {
  readonly #ports: CommandRunnerPorts;
  /** The last start of each entry, by its name. */
  readonly #started = new Map<string, { reading: Reading; startedAtMs: number; news: string }>();
  readonly #running = new Map<string, Reading>();
  #isEnded = false;

  constructor(ports: CommandRunnerPorts) {
    this.#ports = ports;
  }

  startDue(): void {
    const readings = readingsIn(this.#ports.commands());
    if (this.#isEnded || readings.length + this.#started.size === 0) return;
    const agent = this.#ports.acting();
    if (!agent?.monitor.inventory) return;
    const { monitor } = agent;
    const nowMs = this.#ports.clock.nowMs();
    this.#withdrawAllBut(readings, monitor, nowMs);
    const needs = new Map<string, InspectionNeeds>();
    for (const reading of readings) {
      const { list, entry } = reading;
      const busy = this.#running.values().filter((one) => one.list !== 'probes');
      if (this.#running.has(entry.name) || (list !== 'probes' && busy.toArray().length >= parallelMax)) continue;
      const last = this.#started.get(entry.name);
      if (list !== 'inspections') {
        // An interval that the owner has set is kept.
        const isFast = entry.every === undefined && hasClimbed(monitor.commands.get(entry.name));
        const everyMs = isFast ? climbingGaugeEveryMs : reading.everyMs;
        if (!last || Math.abs(nowMs - last.startedAtMs) >= everyMs) void this.#run(monitor, reading, '', false);
        continue;
      }
      const application = applicationOfReading(monitor, reading);
      const need = needs.get(application) ?? inspectionNeedsOf(agent, application, readings, nowMs);
      needs.set(application, need);
      const why = whyInspect(need, last, monitor.commands.get(entry.name)?.healthy.at(-1)?.startedAtMs, nowMs);
      if (why !== null) void this.#run(monitor, reading, need.news, why === 'healthy');
    }
  }

  /** What is still running ends inside its container, and is not reported. */
  end(): void {
    this.#isEnded = true;
  }

  #withdrawAllBut(readings: readonly Reading[], monitor: Monitor, nowMs: number): void {
    const hashes = new Set(readings.map(({ hash }) => hash));
    for (const [name, { reading }] of this.#started) {
      if (hashes.has(reading.hash)) continue;
      this.#started.delete(name);
      this.#emit(monitor, reading, nowMs, { result: 'withdrawn', lines: [] });
    }
  }

  async #run(monitor: Monitor, reading: Reading, news: string, isHealthy: boolean): Promise<void> {
    const { name } = reading.entry;
    const start = { reading, startedAtMs: this.#ports.clock.nowMs(), news };
    this.#started.set(name, start);
    this.#running.set(name, reading);
    const found = await this.#ports.run(monitor, reading).finally(() => this.#running.delete(name));
    if (!this.#isEnded && this.#started.get(name) === start)
      this.#emit(monitor, reading, start.startedAtMs, {
        ...found,
        ...(isHealthy && found.result !== 'unknown' && { isHealthy }),
      });
    // A probe that has hung is due again at once, and another entry may be waiting for its turn.
    this.startDue();
  }

  #emit(monitor: Monitor, reading: Reading, startedAtMs: number, found: ReadingResult & { isHealthy?: true }): void {
    const { list, entry, everyMs, timeoutMs } = reading;
    this.#ports.emit([
      {
        ...{ kind: 'command', source: commandSource, list, name: entry.name, purpose: entry.purpose },
        entity: { kind: 'workload', id: workloadIdNamed(monitor, entry.workload) },
        startedAtMs,
        observedAtMs: this.#ports.clock.nowMs(),
        ...(list === 'probes' && { probe: { work: workOfProbe(entry), nextWithinMs: everyMs + timeoutMs } }),
        ...found,
      },
    ]);
  }
}
