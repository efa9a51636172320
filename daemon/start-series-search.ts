import type { AgentState } from '../agent/agent-state.ts';
import type { EngineQuerySubject, Integration } from '../agent/integration.ts';
import { openIncidents } from '../agent/knowledge/incident-queries.ts';
import { periodsOfBrief } from '../agent/plan/brief/periods.ts';
import { workloadsOfBrief } from '../agent/plan/brief/workloads-of-brief.ts';
import type { Collector } from '../agent/ports.ts';
import type { Config } from '../config/config.ts';
import { requestsIn } from '../model/deadline.ts';
import type { SeriesSearchRequest } from '../model/investigation/inspection.ts';
import type { Observation } from '../model/observation.ts';
import { minuteMs } from '../model/time.ts';
import { startRepeatingTask } from '../net/repeat.ts';
import { callBudgetUsedUpMessage } from '../net/rest-client.ts';
import { configuredIntegrations, type IntegrationPorts, integrationEnvironmentOf } from './open-integrations.ts';
import { type LogReaders, PastLogs } from './past-logs.ts';
import { createIntegrationIdPrefixer } from './prefix-ids.ts';
import { SeriesSearch, type SeriesSearchers } from './series-search.ts';
import { SetupReader, type SetupReaders } from './setup-reader.ts';
import { runWithTimeout } from './with-timeout.ts';

const intervalMs = 5_000;
const setupIntervalMs = 1_000;
const queryTimeoutMs = 10_000;
const setupTimeoutMs = 30_000;
/** An incident for a fault that is older than the agent opens within this time after its start. */
const lateWithinMs = 10 * minuteMs;
const lateIncidentsMax = 3;

interface RunningSeriesSearch extends Disposable {
  readonly of: SeriesSearch['foundFor'];
  /** Makes the results observations of the collector whose server was searched, so that they are recorded too. */
  watch<Parts extends { readonly collectors: readonly Collector[] }>(parts: Parts): Parts;
}

/**
 * Reads what the briefs of open incidents need: the series that moved, the workloads' setups, and the earlier logs,
 * which also show what output is usual.
 * @param acting the agent's state; null while this process is not active
 */
export function startSeriesSearch(
  options: { readonly config: Config; readonly integrations: readonly Integration[] },
  ports: IntegrationPorts,
  acting: () => AgentState | null,
  onProblem: (problem: string) => void,
): RunningSeriesSearch {
  const { clock, timer } = ports;
  const emitters = new Map<string, (batch: readonly Observation[]) => void>();
  const { search, pastLogs } = briefReadersOf(options, ports, onProblem, (source, batch) =>
    emitters.get(source)?.(batch),
  );
  const task = startRepeatingTask({ clock, timer, intervalMs }, async () => {
    const agent = emitters.size > 0 ? acting() : null;
    if (agent === null) return;
    // The logs say when the fault began, and so which period the search takes as its baseline.
    await readPastLogs(agent, pastLogs, clock.nowMs());
    await search.searchNext(agent, clock.nowMs());
    await pastLogs.readWatched(agent.monitor, clock.nowMs());
  });
  const setups = new SetupReader(setupReadersOf(options.config, options.integrations, ports), ports.clock, (setup) =>
    emitters.get(setup.source)?.([setup]),
  );
  // A slow metrics server must not delay the files.
  const setupTask = startRepeatingTask({ clock, timer, intervalMs: setupIntervalMs }, async () => {
    const agent = emitters.size > 0 ? acting() : null;
    if (agent !== null) await setups.readDue(agent);
  });
  const watched = (inner: Collector): Collector => ({
    ...inner,
    start(emit, report) {
      inner.start(emit, report);
      emitters.set(inner.name, emit);
    },
    stop() {
      emitters.delete(inner.name);
      inner.stop();
    },
  });
  return {
    of: (id, reader) => search.foundFor(id, reader),
    watch: (parts) => ({ ...parts, collectors: parts.collectors.map(watched) }),
    [Symbol.dispose]() {
      task.end();
      setupTask.end();
    },
  };
}

/** For the incidents whose faults were there before the agent. */
async function readPastLogs(agent: AgentState, pastLogs: PastLogs, nowMs: number): Promise<void> {
  if (nowMs - (agent.monitor.beganAtMs ?? nowMs) > lateWithinMs) return;
  for (const incident of openIncidents(agent.knowledge).slice(0, lateIncidentsMax)) {
    const workloadIds = workloadsOfBrief(agent, incident, nowMs, () => true);
    if (periodsOfBrief(agent, incident, workloadIds, nowMs).hasArrivedLate)
      await pastLogs.read(agent.monitor, workloadIds, nowMs);
  }
}

/** What reads the facts of a brief that no collector reports. A scan uses them too. */
export function briefReadersOf(
  { config, integrations }: { readonly config: Config; readonly integrations: readonly Integration[] },
  ports: IntegrationPorts,
  onProblem: (problem: string) => void,
  emit: (source: string, batch: readonly Observation[]) => void,
): { readonly search: SeriesSearch; readonly pastLogs: PastLogs } {
  return {
    search: new SeriesSearch(searchersOf(config, integrations, ports), onProblem, (found) =>
      emit(found.source, [found]),
    ),
    pastLogs: new PastLogs(logReadersOf(config, integrations, ports), emit),
  };
}

function logReadersOf(config: Config, kinds: readonly Integration[], ports: IntegrationPorts): LogReaders {
  const readers = configuredIntegrations(config, kinds).flatMap(({ entry, integration }) => {
    const { logs } = integration.inspector?.(entry.settings, integrationEnvironmentOf(config)) ?? {};
    if (logs === undefined || entry.scope?.entities) return [];
    const prefixer = entry.isNamed ? createIntegrationIdPrefixer(entry.name, integration.owns) : null;
    const read = async (instance: EngineQuerySubject, fromMs: number) => {
      if (!ports.calls.take(requestsIn.read)) throw new Error(callBudgetUsedUpMessage());
      return runWithTimeout(ports, queryTimeoutMs, (signal) =>
        logs(prefixer?.questioned(instance) ?? instance, fromMs, signal),
      );
    };
    return [[entry.name, read] as const];
  });
  return new Map(readers);
}

function setupReadersOf(config: Config, kinds: readonly Integration[], ports: IntegrationPorts): SetupReaders {
  if (!config.llm?.writesRepairs) return new Map();
  const readers = configuredIntegrations(config, kinds).flatMap(({ entry, integration }) => {
    const { setup } = integration.inspector?.(entry.settings, integrationEnvironmentOf(config)) ?? {};
    if (setup === undefined || entry.scope?.entities) return [];
    const prefixer = entry.isNamed ? createIntegrationIdPrefixer(entry.name, integration.owns) : null;
    const read = async (instance: EngineQuerySubject, mentioned: readonly string[]) => {
      if (!ports.calls.take(requestsIn.read)) throw new Error(callBudgetUsedUpMessage());
      return runWithTimeout(ports, setupTimeoutMs, (signal) =>
        setup(prefixer?.questioned(instance) ?? instance, signal, mentioned),
      );
    };
    return [[entry.name, read] as const];
  });
  return new Map(readers);
}

function searchersOf(config: Config, kinds: readonly Integration[], ports: IntegrationPorts): SeriesSearchers {
  const searchers = configuredIntegrations(config, kinds).flatMap(({ entry, integration }) => {
    const { deviations } = integration.inspector?.(entry.settings, integrationEnvironmentOf(config)) ?? {};
    // A search cannot be confined to a scope.
    if (deviations === undefined || entry.scope?.entities || entry.scope?.metrics) return [];
    const prefixer = entry.isNamed ? createIntegrationIdPrefixer(entry.name, integration.owns) : null;
    const search = async ({ instanceId, workloadId, ...periods }: SeriesSearchRequest) => {
      if (!ports.calls.take(1)) throw new Error(callBudgetUsedUpMessage());
      const own = (kind: 'instance' | 'workload', id: string) => prefixer?.questioned({ kind, id, name: id }).id ?? id;
      const ids = { instanceId: own('instance', instanceId), workloadId: workloadId && own('workload', workloadId) };
      return runWithTimeout(ports, queryTimeoutMs, (signal) => deviations({ ...ids, ...periods }, signal));
    };
    return [[entry.name, search] as const];
  });
  return new Map(searchers);
}
