import { isMonitoring } from '../agent/analyze/activity/witnesses.ts';
import { startUpMs } from '../agent/analyze/services/symptoms.ts';
import type { EngineQuerySubject, Inspector } from '../agent/integration.ts';
import type { Monitor } from '../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../agent/monitor/subjects.ts';
import { topologyOf } from '../agent/monitor/topology.ts';
import { lateSearchMs } from '../agent/plan/brief/earlier-onset.ts';
import { truncateLogText, withNextLine } from '../collectors/log-text.ts';
import { createLogEventStartDetector } from '../collectors/stack-traces.ts';
import type { Instance } from '../model/inventory.ts';
import { searchedLinesMax } from '../model/investigation/inspection.ts';
import type { TimedLine } from '../model/logs/error-lines.ts';
import type { Observation } from '../model/observation.ts';
import { minuteMs } from '../model/time.ts';

/** By integration name. Each reads an instance's log since a time, and throws if it cannot. */
export type LogReaders = ReadonlyMap<
  string,
  (instance: EngineQuerySubject, fromMs: number) => ReturnType<NonNullable<Inspector['logs']>>
>;

const replicasMax = 3;
/** The newest lines of a container that are kept, so that reading a brief's past takes a few seconds at most. */
const linesMax = 4_000;

/** The usual output is read for a few workloads at a time, and only until the agent has seen enough of it by itself. */
const atStart = { atOnce: 3, workloads: 60, withinMs: 5 * minuteMs };

/**
 * Reads what workloads logged before the agent started, once. That shows their usual output, so that a stall is found in
 * the first minutes, and gives the brief the onset of a fault that was there already.
 */
export class PastLogs {
  readonly #readers: LogReaders;
  readonly #emit: (source: string, batch: readonly Observation[]) => void;
  /** An agent that becomes active again has a new monitor. */
  readonly #read = new WeakMap<Monitor, Set<string>>();

  constructor(readers: LogReaders, emit: (source: string, batch: readonly Observation[]) => void) {
    this.#readers = readers;
    this.#emit = emit;
  }

  /** Reads the next few of the workloads whose activity is watched. */
  async readWatched(monitor: Monitor, nowMs: number): Promise<void> {
    const { observedInventory: inventory, beganAtMs } = monitor;
    const done = this.#read.get(monitor) ?? new Set();
    if (inventory === null || nowMs - (beganAtMs ?? nowMs) > atStart.withinMs || done.size >= atStart.workloads) return;
    const topology = topologyOf(inventory);
    const due = topology.workloads
      .keys()
      .filter(
        (id) => !done.has(id) && monitor.activity.of(id) && !topology.jobs.has(id) && !isMonitoring(topology, id),
      );
    await this.read(monitor, due.take(atStart.atOnce).toArray(), nowMs);
  }

  /** @returns whether any log was read. The brief says for which workloads the past is not known. */
  async read(monitor: Monitor, workloadIds: readonly string[], nowMs: number): Promise<boolean> {
    const { observedInventory: inventory, beganAtMs } = monitor;
    if (inventory === null || beganAtMs === null || nowMs - beganAtMs > lateSearchMs) return false;
    const done = this.#read.get(monitor) ?? new Set();
    this.#read.set(monitor, done);
    let hasRead = false;
    for (const id of workloadIds.filter((one) => !done.has(one))) {
      done.add(id);
      // The collectors have reported what came later.
      const toMs = Math.min(beganAtMs, monitor.logHistory.workloads.get(`workload/${id}`)?.sinceMs ?? beganAtMs);
      const replicas = topologyOf(inventory).instancesOfWorkload.get(id)?.slice(0, replicasMax) ?? [];
      const results = await Promise.allSettled(
        replicas.map((one) => this.#readOne(monitor, one, beganAtMs - lateSearchMs, toMs)),
      );
      hasRead ||= results.some((result) => result.status === 'fulfilled' && result.value);
    }
    return hasRead;
  }

  async #readOne(monitor: Monitor, instance: Instance, fromMs: number, toMs: number): Promise<boolean> {
    const names = entityNamesBySource(monitor, { kind: 'instance', id: instance.id });
    const [source = '', subject] = [...names].find(([name]) => this.#readers.has(name)) ?? [];
    const log = subject && (await this.#readers.get(source)?.(subject, fromMs));
    if (subject === undefined || log === undefined) return false;
    const about = { source, entity: { kind: 'instance', id: subject.id } } as const;
    const containers = log.found.map(({ lines }) => {
      const events = eventsOf(lines).filter(({ atMs }) => atMs < toMs);
      const kept = events.slice(-linesMax);
      return {
        kept,
        firstAtMs: kept[0]?.atMs ?? toMs,
        isCut: lines.length >= searchedLinesMax || kept.length < events.length,
      };
    });
    // A container that was made after `fromMs` has one gap, before its start. Any other would pass for silence.
    const startedAtMs = Math.max(fromMs, instance.startedAtMs ?? 0);
    const hasGap = log.gaps.length > (startedAtMs > fromMs ? 1 : 0);
    // The lines of a start, and the pause after them, are not the usual output.
    const servesFromMs = Math.max(fromMs, (instance.startedAtMs ?? 0) + startUpMs);
    const wholeFromMs = Math.max(servesFromMs, ...containers.map(({ isCut, firstAtMs }) => (isCut ? firstAtMs : 0)));
    if (!hasGap && wholeFromMs < toMs && instance.state === 'running' && monitor.activity.of(instance.workloadId))
      this.#emit(source, [{ ...about, kind: 'activity', observedAtMs: toMs, logRead: { fromMs: wholeFromMs } }]);
    for (const { kept, firstAtMs, isCut } of containers.filter(({ kept }) => kept.length > 0)) {
      const pastFromMs = log.gaps.length === 0 && !isCut ? fromMs : firstAtMs;
      const shared = { ...about, kind: 'log', severity: 'unknown', pastFromMs } as const;
      this.#emit(
        source,
        kept.map(({ atMs, text }) => ({ ...shared, observedAtMs: atMs, text })),
      );
    }
    return true;
  }
}

/** Joins each stack trace into one line, as the collectors do. */
function eventsOf(lines: readonly string[]): TimedLine[] {
  const starts = createLogEventStartDetector();
  const events: { readonly atMs: number; text: string }[] = [];
  for (const line of lines) {
    const space = line.indexOf(' ');
    const [atMs, text, last] = [
      Date.parse(line.slice(0, space)),
      truncateLogText(line.slice(space + 1)),
      events.at(-1),
    ];
    if (space < 0 || Number.isNaN(atMs) || text === '') continue;
    if (starts(text) || last === undefined) events.push({ atMs, text });
    else last.text = withNextLine(last.text, text);
  }
  return events;
}
