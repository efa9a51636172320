import type { EngineQuerySubject, Inspector } from '../agent/integration.ts';
import type { Monitor } from '../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../agent/monitor/subjects.ts';
import { topologyOf } from '../agent/monitor/topology.ts';
import { lateSearchMs } from '../agent/plan/brief/earlier-onset.ts';
import { truncateLogText, withNextLine } from '../collectors/log-text.ts';
import { createLogEventStartDetector } from '../collectors/stack-traces.ts';
import type { EntityRef } from '../model/entity.ts';
import { searchedLinesMax } from '../model/investigation/inspection.ts';
import type { TimedLine } from '../model/logs/error-lines.ts';
import type { LogLine } from '../model/observation.ts';

/** By integration name. Each reads an instance's log since a time, and throws if it cannot. */
export type LogReaders = ReadonlyMap<
  string,
  (instance: EngineQuerySubject, fromMs: number) => ReturnType<NonNullable<Inspector['logs']>>
>;

const replicasMax = 3;
/** The newest lines of a container that are kept, so that reading a brief's past takes a few seconds at most. */
const linesMax = 4_000;

/** Reads what workloads logged before the agent started, once, for the brief of a fault that was there already. */
export class PastLogs {
  readonly #readers: LogReaders;
  readonly #emit: (source: string, lines: readonly LogLine[]) => void;
  /** An agent that becomes active again has a new monitor. */
  readonly #read = new WeakMap<Monitor, Set<string>>();

  constructor(readers: LogReaders, emit: (source: string, lines: readonly LogLine[]) => void) {
    this.#readers = readers;
    this.#emit = emit;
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
      const entities = replicas.map((replica) => ({ kind: 'instance', id: replica.id }) as const);
      const results = await Promise.allSettled(
        entities.map((one) => this.#readOne(monitor, one, beganAtMs - lateSearchMs, toMs)),
      );
      hasRead ||= results.some((result) => result.status === 'fulfilled' && result.value);
    }
    return hasRead;
  }

  async #readOne(monitor: Monitor, instance: EntityRef, fromMs: number, toMs: number): Promise<boolean> {
    const [source = '', subject] =
      [...entityNamesBySource(monitor, instance)].find(([name]) => this.#readers.has(name)) ?? [];
    const log = subject && (await this.#readers.get(source)?.(subject, fromMs));
    if (subject === undefined || log === undefined) return false;
    for (const { lines } of log.found) {
      const events = eventsOf(lines).filter(({ atMs }) => atMs < toMs);
      const kept = events.slice(-linesMax);
      const isWhole = log.gaps.length === 0 && lines.length < searchedLinesMax && kept.length === events.length;
      const shared = {
        kind: 'log',
        source,
        entity: { kind: 'instance', id: subject.id },
        severity: 'unknown',
      } as const;
      const pastFromMs = isWhole ? fromMs : (kept[0]?.atMs ?? toMs);
      if (kept.length > 0)
        this.#emit(
          source,
          kept.map(({ atMs, text }) => ({ ...shared, observedAtMs: atMs, text, pastFromMs })),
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
