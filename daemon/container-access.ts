import type { ContainerSubject, Integration } from '../agent/integration.ts';
import { indexInventory } from '../agent/monitor/inventory-index.ts';
import type { Monitor } from '../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../agent/monitor/subjects.ts';
import type { Config } from '../config/config.ts';
import type { IntegrationConfig } from '../config/integrations.ts';
import { allowedMs, requestsIn } from '../model/deadline.ts';
import type { CommandRun, ContainerCommand } from '../model/investigation/container-command.ts';
import { t } from '../model/messages/language.ts';
import { callBudgetUsedUpMessage } from '../net/rest-client.ts';
import { configuredIntegrations, type IntegrationPorts, integrationEnvironmentOf } from './open-integrations.ts';
import { createIntegrationIdPrefixer } from './prefix-ids.ts';

interface ContainerAccess {
  readonly entry: IntegrationConfig;
  /** @throws if the command could not be sent */
  run(
    command: ContainerCommand,
    options?: Partial<Pick<ContainerSubject, 'container' | 'passesArguments'>>,
  ): Promise<CommandRun>;
}

/** Undefined unless an engine can run a command in the instance. */
export type ContainerAccessOf = (monitor: Monitor, instanceId: string) => ContainerAccess | undefined;

const startsWithinMs = 15_000;

/** How looks and accepted commands reach a container. An action goes through its engine's actuator instead. */
export function containerAccessOf(
  config: Config,
  kinds: readonly Integration[],
  { calls }: Pick<IntegrationPorts, 'calls'>,
): ContainerAccessOf {
  const engines = configuredIntegrations(config, kinds).flatMap(({ entry, integration }) => {
    const { exec, mayExec } = integration.inspector?.(entry.settings, integrationEnvironmentOf(config)) ?? {};
    return exec ? { entry, integration, exec, mayExec } : [];
  });
  return (monitor, id) => {
    const subjects = entityNamesBySource(monitor, { kind: 'instance', id });
    const engine = engines.find(({ entry }) => subjects.has(entry.name));
    const known = engine && subjects.get(engine.entry.name);
    if (!engine || !known || monitor.inventory === null) return undefined;
    const { entry, integration, exec, mayExec } = engine;
    const subject = entry.isNamed ? createIntegrationIdPrefixer(entry.name, integration.owns).questioned(known) : known;
    if (mayExec?.(subject) === false) return undefined;
    const { instances, workloads } = indexInventory(monitor.inventory);
    const main = workloads.get(instances.get(id)?.workloadId ?? '')?.containers?.[0]?.name;
    return {
      entry,
      async run(command, options) {
        if (entry.scope?.entities) throw new Error(t`a command cannot be confined to the scope of this integration`);
        const place = { container: options?.container, user: command.user, workdir: command.workdir };
        for (const key of ['container', 'user', 'workdir'] as const)
          if (place[key] !== undefined && !integration.runsCommands?.includes(key))
            throw new Error(t`${entry.name} cannot set \`${key}\`; remove it from the entry`);
        if (!calls.take(requestsIn.read)) throw new Error(callBudgetUsedUpMessage());
        const withinMs = allowedMs(startsWithinMs, monitor.latencyMs.get(entry.name) ?? 0, requestsIn.read);
        const container = options?.container ?? main;
        return exec({ ...subject, ...options, container }, command, AbortSignal.timeout(withinMs));
      },
    };
  };
}
