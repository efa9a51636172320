import type { AgentState } from '../agent/agent-state.ts';
import type { Integration } from '../agent/integration.ts';
import type { Config } from '../config/config.ts';
import type { SeriesSearchRequest } from '../model/investigation/inspection.ts';
import { startRepeatingTask } from '../net/repeat.ts';
import { callBudgetUsedUpMessage } from '../net/rest-client.ts';
import { configuredIntegrations, type IntegrationPorts, integrationEnvironmentOf } from './open-integrations.ts';
import { createIntegrationIdPrefixer } from './prefix-ids.ts';
import { SeriesSearch, type SeriesSearchers } from './series-search.ts';
import { runWithTimeout } from './with-timeout.ts';

const intervalMs = 10_000;
const queryTimeoutMs = 10_000;

/** @param acting the agent's state; null while this process is not active */
export function startSeriesSearch(
  options: { readonly config: Config; readonly integrations: readonly Integration[] },
  ports: IntegrationPorts,
  acting: () => AgentState | null,
  onProblem: (source: string, problem: string) => void,
): { readonly of: SeriesSearch['foundFor'] } & Disposable {
  const { clock, timer } = ports;
  const search = new SeriesSearch(searchersOf(options.config, options.integrations, ports), (problem) =>
    onProblem('series-search', problem),
  );
  const task = startRepeatingTask({ clock, timer, intervalMs }, async () => {
    const agent = acting();
    if (agent !== null) await search.searchNext(agent, clock.nowMs());
  });
  return { of: (id, reader) => search.foundFor(id, reader), [Symbol.dispose]: () => task.end() };
}

function searchersOf(config: Config, kinds: readonly Integration[], ports: IntegrationPorts): SeriesSearchers {
  const searchers = configuredIntegrations(config, kinds).flatMap(({ entry, integration }) => {
    const { deviations } = integration.inspector?.(entry.settings, integrationEnvironmentOf(config)) ?? {};
    // A search cannot be confined to a scope.
    if (deviations === undefined || entry.scope?.entities || entry.scope?.metrics) return [];
    const prefixer = entry.isNamed ? createIntegrationIdPrefixer(entry.name, integration.owns) : null;
    const search = async ({ instanceId: id, ...period }: SeriesSearchRequest) => {
      if (!ports.calls.take(1)) throw new Error(callBudgetUsedUpMessage());
      const instanceId = prefixer?.questioned({ kind: 'instance', id, name: id }).id ?? id;
      return runWithTimeout(ports, queryTimeoutMs, (signal) => deviations({ instanceId, ...period }, signal));
    };
    return [[entry.name, search] as const];
  });
  return new Map(searchers);
}
