import type { Integration } from '../../../agent/integration.ts';
import { instancesWithProfiles } from '../../../agent/monitor/match-members.ts';
import type { Monitor } from '../../../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../../../agent/monitor/subjects.ts';
import type { Config } from '../../../config/config.ts';
import { usableProfiles } from '../../../config/profile-files.ts';
import { hasStopFile } from '../../../config/state-files.ts';
import { takeLook } from '../../../investigate/looks/take-look.ts';
import { aliasesOf } from '../../../model/cluster/entity-alias.ts';
import type { ContainerSetup } from '../../../model/investigation/container-setup.ts';
import { t } from '../../../model/messages/language.ts';
import { controlOf } from '../../../model/refusals/host-control.ts';
import { minuteMs } from '../../../model/time.ts';
import { callBudget } from '../../../net/call-budget.ts';
import { sanitizeText } from '../../../views/query/sanitize.ts';
import { discoverStack } from '../../discovery/discover-stack.ts';
import { type StackService, serviceNameIn } from '../../discovery/stack.ts';
import { learnOwnSecrets } from '../../keep-known-secrets.ts';
import { lookTargetsOf } from '../../looks/look-targets.ts';
import { agentPathsOf, configuredIntegrations, integrationEnvironmentOf } from '../../open-integrations.ts';
import { createIntegrationIdPrefixer } from '../../prefix-ids.ts';
import { readCluster } from '../../read-cluster.ts';
import { systemTime } from '../../system-clock.ts';
import { operatedServices } from './suggested-commands.ts';

/** One running instance of a workload, as drafting sees it. Only `setup.settings` and `looks` are redacted. */
export interface ReadWorkload {
  readonly service: StackService;
  readonly dependsOn: readonly string[];
  readonly hostNames: readonly string[];
  /** The keys of a command that its engine honours. */
  readonly placeKeys: NonNullable<Integration['runsCommands']>;
  readonly setup: ContainerSetup;
  readonly log: readonly string[];
  readonly looks: readonly string[];
}

export interface ReadApplication {
  readonly workloads: readonly ReadWorkload[];
  /** The names under which its services are reached, also those that were not read. */
  readonly serviceNames: readonly string[];
  /** The image of each service that was asked for, by id; empty if it has no instance. */
  readonly images: Readonly<Record<string, string>>;
  /** Why a workload gets no commands. */
  readonly notes: readonly string[];
}

export interface ReadOptions {
  /** Names or ids; by default every service of the application. */
  readonly workloads?: readonly string[] | undefined;
  /** Gets one sentence before each slow step. */
  readonly onProgress?: ((text: string) => void) | undefined;
}

const logSpanMs = 30 * minuteMs;

/** Reads the workloads through their engines. Nothing runs in a container, except the looks that the owner allows. */
export async function readWorkloads(
  config: Config,
  kinds: readonly Integration[],
  { workloads: wanted, onProgress }: ReadOptions,
): Promise<ReadApplication> {
  learnOwnSecrets(config);
  const { monitor, silent } = await readCluster(config, kinds);
  const joined = { sources: [], monitor, logs: [], nowMs: systemTime.clock.nowMs() };
  const stack = discoverStack(joined, usableProfiles(config.profiles));
  const hostNamesOf = ({ id }: StackService) =>
    instancesWithProfiles(monitor).flatMap((one) => (one.instance.workloadId === id ? one.profile.hostNames : []));
  const namesOf = ({ id, name }: StackService) => [
    id,
    name,
    ...(monitor.observedInventory ? aliasesOf(monitor.observedInventory, { kind: 'workload', id }) : []),
  ];
  const notes = [
    ...silent.map((name) => t`${name} did not answer, so its services get no commands.`),
    ...(wanted ?? [])
      .filter((name) => !operatedServices(stack).flatMap(namesOf).includes(name))
      .map((name) => t`${name} is no service of the application.`),
  ];
  const workloads: ReadWorkload[] = [];
  const images: Record<string, string> = {};
  for (const service of operatedServices(stack)) {
    if (wanted && !namesOf(service).some((name) => wanted.includes(name))) continue;
    images[service.id] = service.image ?? '';
    onProgress?.(t`Reading ${service.name}.`);
    const read = await readWorkload(config, kinds, monitor, service).catch(({ message }: Error) => message);
    const dependsOn = service.dependsOn.map((id) => serviceNameIn(stack, id));
    if (typeof read === 'string') notes.push(t`${service.name} gets no commands: ${sanitizeText(read)}`);
    else if (read) workloads.push({ ...read, service, dependsOn, hostNames: [...new Set(hostNamesOf(service))] });
  }
  return {
    workloads,
    images,
    notes,
    serviceNames: stack.services.flatMap((one) => [...namesOf(one), ...hostNamesOf(one)]),
  };
}

/** @returns a text if it gets no commands, and null if its engine runs none */
async function readWorkload(config: Config, kinds: readonly Integration[], monitor: Monitor, service: StackService) {
  const own = instancesWithProfiles(monitor).filter(({ instance }) => instance.workloadId === service.id);
  const running = own.find(({ instance }) => instance.state === 'running');
  if (running === undefined) return own.length > 0 ? t`it is not running` : null;
  const subjects = entityNamesBySource(monitor, { kind: 'instance', id: running.instance.id });
  const engine = configuredIntegrations(config, kinds).find(
    ({ entry, integration }) => subjects.has(entry.name) && integration.runsCommands,
  );
  if (engine === undefined) return null;
  const { entry, integration } = engine;
  const inspector = integration.inspector?.(entry.settings, integrationEnvironmentOf(config));
  if (!inspector?.setup) return null;
  const known = subjects.get(entry.name)!;
  const subject = entry.isNamed ? createIntegrationIdPrefixer(entry.name, integration.owns).questioned(known) : known;
  const signal = AbortSignal.timeout(minuteMs);
  const setup = await inspector.setup(subject, signal);
  const control = running.profile.programs.includes('homeostat')
    ? t`it runs the agent`
    : controlOf(setup, agentPathsOf(config));
  if (control !== undefined) return t`its container can control the host or the agent (${control})`;
  const fromMs = systemTime.clock.nowMs() - logSpanMs;
  const logs = config.llm ? await inspector.logs?.(subject, fromMs, signal).catch(() => undefined) : undefined;
  return {
    placeKeys: integration.runsCommands ?? [],
    setup,
    log: logs?.found.flatMap(({ lines }) => lines.map((line) => line.slice(line.indexOf(' ') + 1))) ?? [],
    looks: await looksAt(config, kinds, monitor, running.instance.id),
  };
}

/** Their output is of use only to a model that may be sent it. */
async function looksAt(config: Config, kinds: readonly Integration[], monitor: Monitor, instanceId: string) {
  if (!config.llm?.writesRepairs || hasStopFile(config)) return [];
  const calls = callBudget(config.ownLimits.callsPerMinute, systemTime.clock);
  const target = lookTargetsOf(config, kinds, { ...systemTime, calls })?.(monitor, instanceId);
  const lines: string[] = [];
  // Only the first lines are sent, and the setup has the processes too.
  for (const look of ['space', 'processes'] as const)
    if (target?.allowed.includes(look)) lines.push(...(await takeLook(look, target)).lines);
  return lines;
}
