import { dirname, resolve } from 'node:path';
import type {
  AgentGroup,
  Integration,
  IntegrationCapabilities,
  IntegrationCheckContext,
  IntegrationContext,
  OpenIntegrationResult,
} from '../agent/integration.ts';
import type {
  Actuator,
  ApiCallBudget,
  Clock,
  Collector,
  IntegrationStateStore,
  PastTime,
  Timer,
} from '../agent/ports.ts';
import type { Config } from '../config/config.ts';
import type { IntegrationConfig } from '../config/integrations.ts';
import { allowedLooks } from '../config/looks.ts';
import { pathResolverFor } from '../config/resolve-path.ts';
import { metricSlisIn } from '../config/sli.ts';
import { hasStopFile, stateFiles } from '../config/state-files.ts';
import type { ObjectSource } from '../investigate/tools/fetch-objects.ts';
import { isConditionTypeACause } from '../model/conditions/condition.ts';
import { phrase } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import type { AgentPaths } from '../model/refusals/host-control.ts';
import type { Slo } from '../model/telemetry/slo.ts';
import { type EventSlo, isEventSlo } from '../model/telemetry/slo.ts';
import { type CustomActuatorOptions, customActuator } from './custom-actions/actuator.ts';
import { openReopenable } from './ha/reopenable.ts';
import { openIntegrationState, sealedState } from './integration-state.ts';
import { createIntegrationIdPrefixer } from './prefix-ids.ts';
import { readPseudonymKey } from './safe-names.ts';
import { exceptionCatchingTimer, wrapActuator, wrapCollector } from './wrap-integration.ts';

/** Timeout for opening an integration, in ms. Opening only prepares; the collector connects later. */
const openTimeoutMs = 10_000;

/** A replay must neither read a running agent's state nor overwrite it. */
const noState: IntegrationStateStore = { read: () => null, write() {} };

/** The collectors, actuators, capabilities and SLOs of the opened integrations. */
export interface OpenedIntegrations {
  /**
   * The declared capabilities of every configured integration. An integration that failed to open is listed without
   * actions.
   */
  readonly roles: readonly IntegrationCapabilities[];
  readonly collectors: readonly Collector[];
  readonly actuators: readonly Actuator[];
  /** SLOs that the monitored systems declare themselves. */
  readonly slos: readonly Slo[];
  /** The group of agents with which this one splits incoming telemetry; absent if it works alone. */
  readonly group?: AgentGroup | undefined;
  readonly objects?: readonly ObjectSource[];
  /** Continues with the state of another replica, reopening the integrations whose own state differs. */
  adoptState(byIntegration: Readonly<Record<string, unknown>>): Promise<void>;
  close(): void;
}

/** The clock, timer and API call budget that integrations use. */
export interface IntegrationPorts {
  readonly clock: Clock;
  readonly timer: Timer;
  readonly calls: ApiCallBudget;
  readonly past?: PastTime;
  readonly isUnboundAddress?: IntegrationCheckContext['isUnboundAddress'];
  readonly isStopped?: IntegrationCheckContext['isStopped'];
  readonly metricSettings?: IntegrationCheckContext['metricSettings'];
}

/** Thrown if none of the configured integrations could be opened. */
export class NoIntegrationsError extends Error {
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[]) {
    super(problems.map(problemText).join('; '));
    this.problems = problems;
  }
}

/** A configured integration entry, with the definition of its kind. */
export interface ConfiguredIntegration {
  readonly entry: IntegrationConfig;
  readonly integration: Integration;
}

/**
 * Pairs each integration entry in the configuration with the definition of its kind.
 * @param integrations the integration kinds that the configuration was parsed with
 */
export function configuredIntegrations(config: Config, integrations: readonly Integration[]): ConfiguredIntegration[] {
  return config.integrations.map((entry) => ({
    entry,
    integration: integrations.find(({ kind }) => kind === entry.kind)!,
  }));
}

export function integrationContextOf(config: Config, ports: IntegrationPorts): Omit<IntegrationCheckContext, 'signal'> {
  return {
    ...integrationEnvironmentOf(config),
    ...ports,
    clusterId: config.cluster.id,
    profileFolders: config.profiles,
    sloMetrics: config.slos.map(({ metric }) => metric),
    memoryBytes: config.ownLimits.memoryBytes,
  };
}

export function integrationEnvironmentOf(
  config: Config,
): Pick<IntegrationCheckContext, 'isStopped' | 'pathOf' | 'statusCauses' | 'logCauses' | 'metricSlis'> {
  const { file, causes = [], slis } = config;
  const statusCauses = causes.flatMap(({ id, status }) => (status === undefined ? [] : { id, ...status }));
  const logCauses = causes.flatMap(({ id, log }) => (log === undefined ? [] : { id, ...log }));
  return {
    isStopped: () => hasStopFile(config),
    pathOf: pathResolverFor(dirname(file)),
    statusCauses,
    logCauses,
    metricSlis: metricSlisIn(slis),
  };
}

export const agentPathsOf = ({ stateDir, file, policy, commands }: Config): AgentPaths => ({
  stateDir: resolve(stateDir),
  files: [file, policy, commands ?? []].flat().map((path) => resolve(path)),
});

export const slosQueriedBy = (name: string, { slos }: Config): EventSlo[] =>
  slos.filter(isEventSlo).filter(({ events }) => name === (events.integration ?? name));

/**
 * Opens all configured integrations in parallel. One that fails or hangs is reported, and the others continue without
 * it.
 * @throws NoIntegrationsError if none can be opened
 */
export async function openIntegrations(
  { config, integrations }: { readonly config: Config; readonly integrations: readonly Integration[] },
  ports: IntegrationPorts,
  onProblem: (name: string, problem: string) => void,
  declarations: CustomActuatorOptions['declarations'] | undefined = config.actions && (() => config.actions ?? []),
): Promise<OpenedIntegrations> {
  const tried = await Promise.all(
    configuredIntegrations(config, integrations).map(async (configured) => {
      const { name } = configured.entry;
      const report = (problem: string) => onProblem(name, problem);
      const timer = exceptionCatchingTimer(ports.timer, report);
      const stateIn = (file: 'kept' | 'changes') =>
        ports.past ? noState : openIntegrationState(stateFiles(config.stateDir)[file], name, report);
      const sealed = (store: IntegrationStateStore) =>
        ports.past ? store : sealedState(store, () => readPseudonymKey(config.stateDir), report);
      const kept = stateIn('kept');
      const open = (kept: IntegrationStateStore) =>
        openOne(configured, {
          ...integrationContextOf(config, { ...ports, timer }),
          kept: configured.integration.keepsSecrets ? sealed(kept) : kept,
          changeStore: sealed(stateIn('changes')),
          slos: slosQueriedBy(name, config),
          agentPaths: agentPathsOf(config),
        });
      return config.store && !configured.integration.hasLocalState
        ? { ...configured, ...(await openReopenable(open, kept, report)) }
        : { ...configured, opened: await open(kept), adopt: null };
    }),
  );
  const refused = tried.filter(({ opened }) => !opened.ok);
  if (refused.length === tried.length) throw new NoIntegrationsError(refused.flatMap(problemsOf));
  for (const one of refused) {
    for (const problem of problemsOf(one))
      onProblem(one.entry.name, `the integration is disabled: ${problemText(problem)}`);
  }
  const joined = tried.map((one) => joinOne(one, ports, config, declarations));
  return {
    roles: joined.map(({ role }) => role),
    collectors: joined.flatMap(({ collectors }) => collectors),
    actuators: joined.flatMap(({ actuators }) => actuators),
    slos: joined.flatMap(({ slos }) => slos),
    group: tried.flatMap(({ opened }) => (opened.ok && opened.group) || [])[0],
    objects: tried.flatMap(({ entry, opened }) =>
      opened.ok && opened.objects ? { prefix: entry.isNamed ? `${entry.name}/` : '', reader: opened.objects } : [],
    ),
    async adoptState(byIntegration) {
      await Promise.all(tried.map(({ entry, adopt }) => adopt?.(byIntegration[entry.name])));
    },
    close() {
      for (const { opened } of tried) if (opened.ok) opened.close?.();
    },
  };
}

interface Tried extends ConfiguredIntegration {
  readonly opened: OpenIntegrationResult;
}

function problemsOf({ opened }: Tried): readonly Problem[] {
  return opened.ok ? [] : opened.problems;
}

function problemText({ where, message }: Problem): string {
  return `${where}: ${message}`;
}

/** Opens one integration with a timeout. If it opens after the timeout, it is closed again. */
function openOne(
  { entry, integration }: ConfiguredIntegration,
  context: IntegrationContext,
): Promise<OpenIntegrationResult> {
  const { name, settings } = entry;
  const refusal = (message: string): OpenIntegrationResult => {
    const hint = phrase('homeostat doctor shows what it needs');
    return { ok: false, problems: [{ code: 'INTEGRATION_FAILED', message, where: `integration ${name}`, hint }] };
  };
  return new Promise((settle) => {
    let isLate = false;
    const cancel = context.timer.setAt(context.clock.nowMs() + openTimeoutMs, () => {
      isLate = true;
      settle(refusal(`the integration was not ready within ${openTimeoutMs} ms`));
    });
    const opening = Promise.resolve().then(() => integration.open(settings, context));
    opening
      .then((opened) => {
        if (isLate && opened.ok) opened.close?.();
        settle(opened);
      })
      .catch((error: Error) => settle(refusal(error.message)))
      .finally(cancel);
  });
}

/**
 * Describes an integration to the agent: its name, how far its data is trusted, and the kinds of entity that it lists.
 * Its actions are added once it has been opened.
 */
export function declaredIntegrationCapabilities({
  entry: { name, scope, settings },
  integration,
}: ConfiguredIntegration): IntegrationCapabilities {
  const { kind, trust, owns, shape, isShare, sharesNodes, server } = integration;
  const conditions = integration.conditions?.filter(isConditionTypeACause) ?? [];
  return {
    name,
    kind,
    trust,
    owns,
    ...(scope && { scope }),
    ...(shape && { shape }),
    ...(conditions.length > 0 && { conditions }),
    ...(allowedLooks({ settings }).length > 0 && { hasLooks: true }),
    ...(isShare && { isShare }),
    ...(sharesNodes && { sharesNodes }),
    ...(server && { server }),
    ...(server && settings.external === true && { isExternal: true }),
    actions: [],
  };
}

function joinOne(
  { entry, integration, opened }: Tried,
  { clock, timer }: IntegrationPorts,
  config: Config,
  declarations?: CustomActuatorOptions['declarations'],
) {
  const { name, isNamed } = entry;
  const { owns, actions } = integration;
  const known = declaredIntegrationCapabilities({ entry, integration });
  if (!opened.ok) return { role: known, collectors: [], actuators: [], slos: [] };
  const ids = isNamed ? createIntegrationIdPrefixer(name, owns) : null;
  const joinedAs = { name, ids, clock, timer, scope: known.scope };
  const { collector, actuator, slos = [] } = opened;
  const actuators = actuator === null ? [] : [wrapActuator(actuator, actions, joinedAs)];
  const [engine, pathOf] = [integration.runsCommands && actuators[0], pathResolverFor(dirname(config.file))];
  if (declarations)
    actuators.push(customActuator({ name, declarations, engine, pathOf, commandsFile: config.commands }));
  return {
    role: { ...known, actions: actuators.flatMap((own) => [...own.actions]) },
    collectors: [wrapCollector(collector, joinedAs)],
    actuators,
    slos: slos.map((slo) => ids?.promised(slo) ?? slo),
  };
}
