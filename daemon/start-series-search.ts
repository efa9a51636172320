import type { AgentState } from '../agent/agent-state.ts';
import type { Integration } from '../agent/integration.ts';
import type { Collector } from '../agent/ports.ts';
import type { Config } from '../config/config.ts';
import type { SeriesSearchRequest } from '../model/investigation/inspection.ts';
import type { Observation } from '../model/observation.ts';
import { startRepeatingTask } from '../net/repeat.ts';
import { callBudgetUsedUpMessage } from '../net/rest-client.ts';
import { configuredIntegrations, type IntegrationPorts, integrationEnvironmentOf } from './open-integrations.ts';
import { createIntegrationIdPrefixer } from './prefix-ids.ts';
import { SeriesSearch, type SeriesSearchers } from './series-search.ts';
import { runWithTimeout } from './with-timeout.ts';

const intervalMs = 5_000;
const queryTimeoutMs = 10_000;

interface RunningSeriesSearch extends Disposable {
  readonly of: SeriesSearch['foundFor'];
  /** Makes the results observations of the collector whose server was searched, so that they are recorded too. */
  watch<Parts extends { readonly collectors: readonly Collector[] }>(parts: Parts): Parts;
}

/** @param acting the agent's state; null while this process is not active */
export function startSeriesSearch(
  options: { readonly config: Config; readonly integrations: readonly Integration[] },
  ports: IntegrationPorts,
  acting: () => AgentState | null,
  onProblem: (problem: string) => void,
): RunningSeriesSearch {
  const { clock, timer } = ports;
  const emitters = new Map<string, (batch: readonly Observation[]) => void>();
  const search = new SeriesSearch(searchersOf(options.config, options.integrations, ports), onProblem, (found) =>
    emitters.get(found.source)?.([found]),
  );
  const task = startRepeatingTask({ clock, timer, intervalMs }, async () => {
    const agent = emitters.size > 0 ? acting() : null;
    if (agent !== null) await search.searchNext(agent, clock.nowMs());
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
    [Symbol.dispose]: () => task.end(),
  };
}

export function searchersOf(config: Config, kinds: readonly Integration[], ports: IntegrationPorts): SeriesSearchers {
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
