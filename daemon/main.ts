import type { Logger } from 'pino';
import { type AgentOptions, createAgentState } from '../agent/agent-state.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import type { LanguageModel, Notifier } from '../agent/ports.ts';
import { isPlaintextOverNetwork } from '../api/access.ts';
import { startApi } from '../api/server.ts';
import { ensureApiTokenFile, TokenFileError } from '../api/tokens.ts';
import type { Config } from '../config/config.ts';
import { probesIn } from '../config/sli.ts';
import { hasStopFile, openStateDir } from '../config/state-files.ts';
import { recordIncidentChartsAndNarratives } from '../investigate/incidents/follow-incidents.ts';
import { withFindings } from '../investigate/incidents/page-findings.ts';
import { investigationOptions } from '../investigate/investigation-options.ts';
import { loadPrompts } from '../investigate/prompts.ts';
import { noAids, readingAids } from '../investigate/tools/reading-aids.ts';
import { readRunbooksIn } from '../investigate/tools/runbooks.ts';
import { phrase } from '../model/messages/language.ts';
import { callBudget } from '../net/call-budget.ts';
import { pageActuator } from '../notifiers/page-actuator.ts';
import { checkStateFormats } from '../stores/format-version.ts';
import { toStateDirDiskError } from '../stores/journal-error.ts';
import { webUiRoutes } from '../web/routes.ts';
import { loadDiskModel } from './agent-files.ts';
import { announceNotifications } from './announce-notifications.ts';
import { withCommands } from './commands/with-commands.ts';
import type { DaemonOptions, LeadershipOptions } from './daemon-options.ts';
import { joinAgentGroup, restrictPassiveGroupMember } from './group-member.ts';
import { startAgentHeartbeat } from './heartbeat.ts';
import { withIncidentLinks } from './incident-links.ts';
import { keepKnownSecrets } from './keep-known-secrets.ts';
import { Leadership } from './leadership.ts';
import { createLiveAgentApi, type LiveAgentApi } from './live-api.ts';
import { lookTargetsOf } from './looks/look-targets.ts';
import { Looks } from './looks/looks.ts';
import { ModelSupervisor } from './models/supervisor.ts';
import { createIncidentTeamLookup, notifiersOf } from './notifiers.ts';
import { type IntegrationPorts, type OpenedIntegrations, openIntegrations } from './open-integrations.ts';
import { reportOverload } from './own-problems/overload.ts';
import { SurroundingsWatcher } from './own-problems/surroundings.ts';
import { commandPreviewer } from './preview-command.ts';
import { isUnboundAddress } from './probes/unbound-ports.ts';
import { withProbes } from './probes/with-probes.ts';
import { createIntegrationQueryRunner } from './query-integrations.ts';
import { reportReload } from './reload.ts';
import { Recorder } from './replay/recorder.ts';
import { recordingAgentApi } from './replay/recording-api.ts';
import { processMeter, resourceStatusOf, watchResourceUse } from './resource-use.ts';
import { reviewedOptionsOf } from './reviewed/review-reload.ts';
import { type RereadConfig, ReviewedFiles } from './reviewed/reviewed-files.ts';
import {
  createSecretPseudonymizer,
  pseudonymizingAgentApi,
  readPseudonymKey,
  type SecretPseudonymizer,
  withPseudonymizedSecrets,
} from './safe-names.ts';
import { withSampling } from './sampling/with-sampling.ts';
import { AgentFaultTracker, storeProblemKeyOf } from './self-fault.ts';
import { startSeriesSearch } from './start-series-search.ts';
import { systemTime } from './system-clock.ts';
import { pageIfNoInventory } from './watch-inventory.ts';

export type { DaemonOptions };

export interface Daemon {
  readonly port: number;
  /** The running agent, for benchmarks that read its state. */
  readonly acting: LiveAgentApi['acting'];
  /** Whether custom models have work in progress. A virtual clock must not advance while they do. */
  areModelsBusy(): boolean;
  /** Reads the policy, tokens and TLS files again, and reports which other changes need a restart. */
  reload(found: RereadConfig): void;
  close(): Promise<void>;
}

/**
 * Starts the agent and its API. The agent stays on standby until it acquires the lease. If a disk error prevents
 * startup, pages the on-call, because a restart loop could go unnoticed.
 * @throws NoIntegrationsError, JournalError, TokenFileError or a system error; nothing is left open
 */
export async function startDaemon(options: DaemonOptions): Promise<Daemon> {
  const { config, logger, time = systemTime, shadows } = options;
  // The agent's own faults go to the default receivers, not to a team's pager.
  const notifiers = shadows ? [] : notifiersOf({ ...config, notify: { ...config.notify, pagers: {} } }, time.clock);
  const selfFault = new AgentFaultTracker(config.cluster.id, {
    ...time,
    notifiers,
    logger,
    language: config.language,
    databaseGraceSeconds: options.databaseGraceSeconds,
  });
  const model = options.model ?? (await createLlmClientFromConfig(config));
  const keepBot =
    !(config.slack ?? config.discord) || shadows ? null : (await import('../chatops/supervise-bots.ts')).superviseBots;
  const reviewed = new ReviewedFiles(config, options.rereadConfig, selfFault);
  const opened = new AsyncDisposableStack();
  opened.defer(selfFault.stop);
  try {
    const { reloadTls, reloadPolicy, ...served } = await serve(
      { ...options, time, trouble: selfFault, model, keepBot, reviewed },
      opened,
    );
    const surroundings = new SurroundingsWatcher({ ...options, time, trouble: selfFault }, reloadTls);
    opened.defer(surroundings.stop);
    const reload = (found: RereadConfig) => {
      reviewed.adopt(found);
      const usable = { policy: reloadPolicy(), ...surroundings.check() };
      reportReload({ ...options, config: reviewed.config }, selfFault, usable, found);
    };
    return { ...served, reload, close: () => opened.disposeAsync() };
  } catch (error) {
    await opened.disposeAsync();
    const found = toStateDirDiskError(error, config.stateDir);
    if (found !== null) await selfFault.report(storeProblemKeyOf(found), found, phrase('then restart the agent'));
    throw error;
  }
}

/**
 * Opens and connects all parts of the daemon.
 * @param opened collects the resources to dispose of on shutdown
 */
async function serve(given: Omit<LeadershipOptions, 'notifiers'>, opened: AsyncDisposableStack) {
  const options = restrictPassiveGroupMember(given);
  const { config, logger, time, trouble: selfFault, reviewed } = options;
  checkStateFormats(config.stateDir);
  const notifiers = incidentNotifiers(options, () => api);
  const calls = callBudget(config.ownLimits.callsPerMinute, time.clock);
  const onProblem = (source: string, problem: string) => logger.error({ source }, redactText(problem));
  const isUnbound = (name: string, url: URL): boolean => isUnboundAddress(api.acting()?.monitor, name, url);
  const metricSettings = () => api.acting()?.monitor.quantities.metricSettings() ?? [];
  const ports = { ...time, calls, isUnboundAddress: isUnbound, metricSettings };
  const integrated = await openIntegrations(options, ports, onProblem, () => reviewed.actions);
  opened.defer(() => integrated.close());
  openStateDir(config);
  const names = openSecrets(options, opened);
  reviewed.refresh();
  const { observed, looks, recorder, search } = observe(options, integrated, names, { ...time, calls }, () => api);
  const watched = withPager(observed, notifiers, () => api, config);
  const { slos, ...rest } = await withRunbooks(agentOptionsOf(options, watched), options);
  const inference = await ModelSupervisor.open({ ...options, onProblem: (problem) => onProblem('models', problem) });
  opened.defer(() => inference.close());
  const agentOptions = { ...rest, slos: names.hide(slos), ownModels: inference.models };
  const watch = enforceOwnLimits(options);
  opened.defer(watch.stop);
  const own = () => resourceStatusOf(config, watch, calls);
  const fleet =
    (config.store ?? config.edge) &&
    new (await import('./fleet-link.ts')).FleetLink({
      config,
      ...time,
      acting: () => api.acting(),
      llmUsage: config.llm && (() => api.investigator.store),
      onProblem: (problem) => onProblem('fleet', problem),
    });
  opened.defer(() => fleet?.close());
  const aids = config.llm?.plans ? readingAids(() => api.acting()?.monitor) : noAids;
  const ask = createIntegrationQueryRunner(options, { ...time, calls }, names, aids);
  const liveApi = createLiveAgentApi(createAgentState(agentOptions, options.policy), time.clock, own, ask, {
    ...investigationOptions(config, options.integrations, time),
    aids,
    look: looks.take,
    previewCommand: commandPreviewer(watched.actuators, () => api.acting()?.monitor),
    objects: integrated.objects ?? [],
    onProblem: (problem) => onProblem('investigator', problem),
  });
  liveApi.abnormalSeries = opened.use(search).of;
  const baseApi = pseudonymizingAgentApi(names, recordingAgentApi(recorder, agentOptions, liveApi));
  const api: LiveAgentApi = fleet?.extendApi(baseApi) ?? baseApi;
  api.showProblems(() => selfFault.problems());
  const firstFleetSync = fleet?.startSync();
  const server = await openApiServer(options, joinAgentGroup(api, integrated.group, given), opened);
  const leadership = new Leadership({ ...options, notifiers, fleet, inference }, agentOptions, watched, api, watch);
  opened.defer(() => leadership.end());
  opened.defer(logUnhandledRejections(logger));
  opened.defer(announceNotifications(api, options));
  opened.defer(recordIncidentChartsAndNarratives(api, api.investigator, time, narrativeLanguageOf(options)));
  opened.defer(() => api.investigator.close());
  // Load the fleet-wide policy limits before becoming active, or a plan taken over from the previous leader would be
  // aborted. An agent at a remote (edge) site uses its cached copy instead.
  if (config.store) await firstFleetSync;
  await leadership.begin(server.announce);
  inference.follow(api);
  opened.defer(startAgentHeartbeat(options, api, selfFault));
  opened.defer(pageIfNoInventory(() => api.status('brief'), selfFault, time, watched.collectors));
  logger.info({ host: config.api.host, port: server.port, cluster: config.cluster.id }, 'homeostat is running');
  const [{ port, reloadTls }, reloadPolicy] = [server, () => leadership.reloadFiles()];
  return { port, acting: api.acting, reloadTls, reloadPolicy, areModelsBusy: () => inference.isBusy };
}

function enforceOwnLimits({
  config,
  logger,
  time,
  trouble,
}: Pick<LeadershipOptions, 'config' | 'logger' | 'time' | 'trouble'>) {
  return watchResourceUse(
    config.ownLimits,
    { ...time, meter: processMeter },
    {
      onOverload: (overload) => reportOverload(trouble, config.ownLimits, overload),
      onLeak(use) {
        logger.fatal(use, 'memory keeps growing above ownLimits.memory although work is shed; exiting to be restarted');
        process.kill(process.pid, 'SIGTERM');
      },
    },
  );
}

/** `llm:` alone consents only to questions. With `plans`, the model explains each incident from its brief instead. */
const narrativeLanguageOf = ({ config: { llm }, shadows }: Pick<LeadershipOptions, 'config' | 'shadows'>) =>
  llm?.investigate && !llm.plans && !shadows ? llm.language : null;

/** The configured receivers. Each page gets a link to its incident and what the model has found. */
function incidentNotifiers({ config, time }: Pick<LeadershipOptions, 'config' | 'time'>, api: () => LiveAgentApi) {
  return notifiersOf(config, time.clock, createIncidentTeamLookup(api)).map((notifier) =>
    withFindings(withIncidentLinks(notifier, config), () => api().investigator, config.language),
  );
}

/** Adds the owner's runbooks, which the brief quotes. */
async function withRunbooks(
  agentOptions: AgentOptions,
  { config, logger }: Pick<LeadershipOptions, 'config' | 'logger'>,
): Promise<AgentOptions> {
  const onProblem = (problem: string) => logger.error({ source: 'runbooks' }, redactText(problem));
  return { ...agentOptions, runbooks: await readRunbooksIn(config.runbooks, onProblem) };
}

/** Adds the agent's own probes, commands, looks, samples and searches of series to what the integrations report, and records all of it. */
function observe(
  options: Pick<LeadershipOptions, 'config' | 'integrations' | 'logger' | 'reviewed' | 'model'>,
  integrated: OpenedIntegrations,
  names: SecretPseudonymizer,
  ports: IntegrationPorts,
  api: () => Pick<LiveAgentApi, 'acting' | 'investigator'>,
) {
  const { config, integrations, logger, reviewed, model } = options;
  const stoppable = { ...ports, isStopped: () => hasStopFile(config) || Boolean(api().acting()?.guard.stop) };
  const looks = new Looks(lookTargetsOf(config, integrations, ports), stoppable, () => api().acting());
  const recorder = new Recorder(ports.clock);
  const probed = withProbes(
    integrated,
    () => probesIn(reviewed.config.slis),
    stoppable,
    () => api().acting()?.monitor,
  );
  const commanded = withCommands(
    probed,
    () => reviewed.commands,
    options,
    stoppable,
    () => api().acting(),
  );
  const onProblem = (problem: string) => logger.error({ source: 'series-search' }, redactText(problem));
  const unlessShed = () => (api().acting()?.analysis.shed.includes('inspections') ? null : api().acting());
  const search = startSeriesSearch({ config, integrations }, ports, unlessShed, onProblem);
  const sampled = withSampling(
    withPseudonymizedSecrets(names, commanded),
    {
      ...{ config, integrations, acting: unlessShed },
      ask: model && ((topic, request) => api().investigator.askAlone(model, topic, request)),
      onProblem: (problem) => logger.error({ source: 'sampling' }, redactText(problem)),
    },
    stoppable,
  );
  const observed = recorder.watch(search.watch(looks.watch(sampled)));
  return { looks, recorder, search, observed };
}

/** Creates the API tokens, and starts what keeps secrets out of texts and names. */
function openSecrets(options: Pick<LeadershipOptions, 'config' | 'logger' | 'time'>, opened: AsyncDisposableStack) {
  const { stateDir } = options.config;
  const tokens = ensureApiTokenFile(stateDir);
  if (!tokens.ok) throw new TokenFileError(tokens.problem);
  opened.defer(keepKnownSecrets(options));
  return createSecretPseudonymizer(readPseudonymKey(stateDir));
}

async function openApiServer(
  { config, logger, time }: Pick<LeadershipOptions, 'config' | 'logger' | 'time'>,
  agent: Parameters<typeof startApi>[0]['agent'],
  opened: AsyncDisposableStack,
) {
  const server = await startApi({
    webUi: webUiRoutes,
    config,
    agent,
    clock: time.clock,
  });
  opened.defer(server.close);
  if (isPlaintextOverNetwork(config.api))
    logger.warn({ host: config.api.host }, 'no TLS: tokens can be read in transit');
  return server;
}

/**
 * Logs unhandled promise rejections instead of crashing. Only I/O adapters use promises, so a rejection cannot corrupt
 * the core's state.
 */
function logUnhandledRejections(logger: Logger): () => void {
  const log = (error: unknown) => logger.error(redactText(`unhandled rejection: ${(error as Error)?.stack ?? error}`));
  process.on('unhandledRejection', log);
  return () => process.off('unhandledRejection', log);
}

/** Adds the actuator that carries out `person.page` actions to the integrations' actuators. */
function withPager(
  opened: OpenedIntegrations,
  notifiers: readonly Notifier[],
  api: () => Pick<LiveAgentApi, 'page' | 'pageDetails' | 'callees'>,
  { language }: Config,
): OpenedIntegrations {
  const pager = pageActuator(
    notifiers.length === 0 ? null : (note, watch) => api().page(note, watch),
    (id, incidentId) => api().pageDetails(id, incidentId),
    () => api().callees(),
    language,
  );
  const role = { name: pager.name, trust: 'engine', owns: [], actions: [...pager.actions] } as const;
  return { ...opened, roles: [...opened.roles, role], actuators: [...opened.actuators, pager] };
}

export function agentOptionsOf(
  { config, playbooks, shadows = false }: Pick<DaemonOptions, 'config' | 'playbooks' | 'shadows'>,
  opened: OpenedIntegrations,
): AgentOptions {
  return {
    clusterId: config.cluster.id,
    slos: config.slos.length > 0 ? config.slos : opened.slos,
    ...reviewedOptionsOf(config, playbooks, opened),
    causes: config.causes,
    dependencies: config.dependencies,
    applications: config.applications,
    // Derive the series limit from the memory limit: a series with weeks of history takes 2 to 4 KiB.
    queriedSeriesMax: Math.floor(config.ownLimits.memoryBytes / 4_096),
    someoneCanAnswer: true,
    rehearses: true,
    shadows,
    advice: config.llm === null ? null : { ...config.llm, prompts: loadPrompts() },
    diskModel: loadDiskModel(),
  };
}

/** Creates the LLM client. Returns null, and imports nothing, if no LLM is configured. */
export async function createLlmClientFromConfig({ llm }: Config): Promise<LanguageModel | null> {
  if (llm === null) return null;
  const { createChatLanguageModel } = await import('../investigate/llm/chat-model.ts');
  return createChatLanguageModel(llm, systemTime);
}
