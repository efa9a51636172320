import type { EngineQuerySubject } from '../agent/integration.ts';
import { openIncidents } from '../agent/knowledge/incident-queries.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import type { Monitor } from '../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../agent/monitor/subjects.ts';
import { topologyOf } from '../agent/monitor/topology.ts';
import type { BriefSources } from '../agent/plan/brief/sources.ts';
import { workloadsOfBrief } from '../agent/plan/brief/workloads-of-brief.ts';
import type { Clock } from '../agent/ports.ts';
import { memoizeWeak } from '../model/collections/memoize.ts';
import type { Instance } from '../model/inventory.ts';
import type { ContainerSetup } from '../model/investigation/container-setup.ts';
import type { SetupObservation } from '../model/observation.ts';
import { redactedFileLines } from '../model/secrets/file-lines.ts';
import { withoutConfigSecrets } from '../model/secrets/secret-patterns.ts';
import { minuteMs, secondMs } from '../model/time.ts';

/** By integration name. Each reads an instance's setup, and throws if it cannot. */
export type SetupReaders = ReadonlyMap<
  string,
  (instance: EngineQuerySubject, mentioned: readonly string[]) => Promise<ContainerSetup>
>;

/** In a larger cluster, the others are first read when a change or an incident concerns them. */
const workloadsAtRestMax = 100;
const readsPerRound = { urgent: 4, atRest: 1 };
const incidentsMax = 3;
/** An edit that no engine has recorded shows in a brief after this time at the latest. */
const refreshMs = { young: minuteMs, youngForMs: 30 * minuteMs, old: 10 * minuteMs };
const retryMs = 30 * secondMs;
const file = { charsMax: 128 * 1_024, perWorkloadMax: 40 };
const mentionedMax = 20;

interface Attempt {
  /** What the workload's setup depended on. */
  readonly state: string;
  readonly atMs: number;
  readonly hasFailed: boolean;
}

/** An agent that becomes active again has a new monitor. */
const attemptsOf = memoizeWeak((_: Monitor) => new Map<string, Attempt>());

/**
 * Reads the setups that briefs quote. Each workload is read once, so that its healthy files are known, and then only
 * after a recorded change and while an incident concerns it.
 */
export class SetupReader {
  readonly #readers: SetupReaders;
  readonly #clock: Clock;
  readonly #emit: (setup: SetupObservation) => void;

  constructor(readers: SetupReaders, clock: Clock, emit: (setup: SetupObservation) => void) {
    this.#readers = readers;
    this.#clock = clock;
    this.#emit = emit;
  }

  async readDue(agent: BriefSources): Promise<void> {
    const { monitor, knowledge } = agent;
    const { inventory } = monitor;
    if (this.#readers.size === 0 || inventory === null) return;
    const [nowMs, attempts, { workloads }] = [this.#clock.nowMs(), attemptsOf(monitor), topologyOf(inventory)];
    for (const id of attempts.keys()) if (!workloads.has(id)) attempts.delete(id);
    const changes = new Map<string, string>();
    for (const { id, workloadIds } of inventory.recordedChanges ?? [])
      for (const workloadId of workloadIds) changes.getOrInsert(workloadId, id);
    const stateOf = (id: string) => `${changes.get(id)} ${workloads.get(id)?.version} ${workloads.get(id)?.rollout}`;
    const ageOf = (id: string) => Math.abs(nowMs - (attempts.get(id)?.atMs ?? -Infinity));
    const ofIncidents = openIncidents(knowledge)
      .toSorted((a, b) => b.openedAtMs - a.openedAtMs)
      .slice(0, incidentsMax)
      .flatMap((incident) => {
        const ageMs = nowMs - incident.openedAtMs;
        const maxMs = Math.min(ageMs, ageMs < refreshMs.youngForMs ? refreshMs.young : refreshMs.old);
        return workloadsOfBrief(agent, incident, nowMs, () => true).filter((id) => ageOf(id) > maxMs);
      });
    const changed = [...attempts].flatMap(([id, { state }]) => (state === stateOf(id) ? [] : id));
    const atRest = [...workloads.keys().take(workloadsAtRestMax), ...changes.keys()].filter(
      (id) => workloads.has(id) && (!attempts.has(id) || (attempts.get(id)?.hasFailed && ageOf(id) > retryMs)),
    );
    const urgent = [...new Set([...changed, ...ofIncidents])].slice(0, readsPerRound.urgent);
    for (const id of urgent.length > 0 ? urgent : atRest.slice(0, readsPerRound.atRest)) {
      const hasFailed = await this.#read(monitor, id).then(
        () => false,
        () => true,
      );
      // A read that fails twice, as for lack of a permission, is tried again only for a change or an incident.
      attempts.set(id, { state: stateOf(id), atMs: nowMs, hasFailed: hasFailed && !attempts.get(id)?.hasFailed });
    }
  }

  async #read(monitor: Monitor, id: string): Promise<void> {
    const replica = replicaToRead(monitor, id);
    if (replica === undefined) throw new Error('it has no replica');
    for (const [source, subject] of entityNamesBySource(monitor, { kind: 'instance', id: replica.id })) {
      const read = this.#readers.get(source);
      if (read === undefined) continue;
      const { containers = [], files, tools } = await read(subject, pathsLoggedBy(monitor, id));
      const redacted = files
        .filter(({ text }) => text.length <= file.charsMax)
        .slice(0, file.perWorkloadMax)
        .map((one) => ({ ...one, text: redactedFileLines(one.text, withoutPrivateValues).join('\n') }));
      const about = {
        kind: 'setup',
        source,
        observedAtMs: this.#clock.nowMs(),
        entity: { kind: 'workload', id },
      } as const;
      return this.#emit({ ...about, containers, files: redacted, ...(tools && { tools }) });
    }
  }
}

const withoutPrivateValues = (text: string): string => redactText(withoutConfigSecrets(text));

/** One that has the workload's present definition, whether it runs or not. */
function replicaToRead({ inventory }: Monitor, id: string): Instance | undefined {
  const topology = inventory && topologyOf(inventory);
  const rankOf = ({ version, state }: Instance) =>
    2 * Number(state === 'terminating') + Number(version !== topology?.workloads.get(id)?.version);
  const startOf = ({ startedAtMs }: Instance) => startedAtMs ?? Number.MAX_SAFE_INTEGER;
  return topology?.instancesOfWorkload.get(id)?.toSorted((a, b) => rankOf(a) - rankOf(b) || startOf(b) - startOf(a))[0];
}

/** A program often names its configuration file when it starts, or when it finds a mistake in it. */
function pathsLoggedBy({ logHistory, setups }: Monitor, id: string): string[] {
  const log = logHistory.workloads.get(`workload/${id}`);
  const samples = log ? [...log.rare.values(), ...log.recurring.values()].map(({ sample }) => sample) : [];
  const logged = samples.flatMap((sample) => sample.match(/(?<![\w/])(?:\/[\w.-]+){2,12}\.[a-z]{2,10}\b/g) ?? []);
  // The line that named a file may have been forgotten since.
  const known = setups.of(id)?.last.files.map(({ path }) => path) ?? [];
  return [...new Set([...logged.slice(-mentionedMax), ...known])];
}
