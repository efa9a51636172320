import type { z } from 'zod';
import type { CommandTranslator } from '../model/actions/runbook-command.ts';
import type { ActionName } from '../model/actions.ts';
import type { AgentServiceRequest, CopyUpdate, Installation, Installer } from '../model/cluster/installer.ts';
import type { ServerSignature } from '../model/cluster/membership.ts';
import type { Condition, ConditionType, StatusCause } from '../model/conditions/condition.ts';
import type { LogCause } from '../model/conditions/user-cause.ts';
import type { ClusterId, EntityKind, EntityRef } from '../model/entity.ts';
import type { InventoryPart } from '../model/inventory.ts';
import type { CommandRun, ContainerCommand } from '../model/investigation/container-command.ts';
import type { ConfigFile, ContainerSetup, ProgramSetup } from '../model/investigation/container-setup.ts';
import type {
  ContainerLog,
  Inspection,
  MetricRequest,
  SeriesDeviation,
  SeriesSearchRequest,
} from '../model/investigation/inspection.ts';
import type { ObjectReader } from '../model/investigation/object-reader.ts';
import type { Translate } from '../model/messages/language.ts';
import type { LogLine, TrustLevel } from '../model/observation.ts';
import type { PackageReport } from '../model/patching/patch.ts';
import type { SettingLimit } from '../model/prediction/limit.ts';
import type { Problem } from '../model/problem.ts';
import type { AgentPaths } from '../model/refusals/host-control.ts';
import type { EngineTiming } from '../model/simulation/cluster-snapshot.ts';
import type { SelectionProblem } from '../model/telemetry/cluster-selector.ts';
import type { MetricSli } from '../model/telemetry/metric-sli.ts';
import type { MetricSurvey } from '../model/telemetry/metric-survey.ts';
import type { MetricPoint } from '../model/telemetry/point.ts';
import type { EventSlo, Slo } from '../model/telemetry/slo.ts';
import type { SourceScope } from '../model/telemetry/source-scope.ts';
import type { WorkloadSamples } from '../model/telemetry/workload-sample.ts';
import type {
  Actuator,
  ApiCallBudget,
  Clock,
  Collector,
  HistorySource,
  IntegrationStateStore,
  PastTime,
  Timer,
} from './ports.ts';

/** What the agent knows of one configured integration. */
export interface IntegrationCapabilities {
  /** The name in the configuration; also the source of its observations. */
  readonly name: string;
  /** Defaults to the name. */
  readonly kind?: string;
  readonly trust: TrustLevel;
  /** The entity kinds for which this integration is the source of truth if sources disagree. */
  readonly owns: readonly EntityKind[];
  readonly actions: readonly ActionName[];
  /** The kinds of fault that the integration can report. */
  readonly conditions?: readonly ConditionType[];
  /** Restricts the entities that the integration may report on; absent means no restriction. */
  readonly scope?: SourceScope;
  /**
   * How the integration's instances behave in a rehearsal. By default they start within seconds and are not restarted
   * automatically.
   */
  readonly shape?: EngineTiming;
  /**
   * How to recognize the engine's server processes, such as Kafka brokers. Used to find the container or service that
   * runs each one.
   */
  readonly server?: ServerSignature;
  /**
   * True if the configuration says that this engine's servers do not run on any platform that the agent manages, such
   * as Docker or Kubernetes.
   */
  readonly isExternal?: true;
  /**
   * True if the integration observes machines that another integration may also report as nodes. The other
   * integration's node id and state then take precedence.
   */
  readonly sharesNodes?: true;
  /**
   * True if pushed metrics are sharded across several agents and this integration reports only this agent's shard. Its
   * series may then disappear just because they moved to another agent.
   */
  readonly isShare?: true;
  /** The configuration allows looks inside its instances. */
  readonly hasLooks?: true;
}

/**
 * How far an integration's observations are trusted: reported by an engine, queried from a monitoring server, or pushed
 * by any sender.
 */
export function trustLevelOfIntegration(integrations: readonly IntegrationCapabilities[], source: string): TrustLevel {
  return integrations.find(({ name }) => name === source)?.trust ?? 'engine';
}

/**
 * Describes one kind of engine or collector. All other code reaches the engine only through this interface, and only
 * `daemon/integrations.ts` lists the descriptors. Every CLI command imports them, so `check` and `open` must load large
 * modules lazily.
 */
export interface Integration<Settings extends z.ZodObject = z.ZodObject>
  extends Omit<IntegrationCapabilities, 'name' | 'scope' | 'isExternal'> {
  /** Its stored state is about this machine, such as positions in log files, so no other replica adopts it. */
  readonly hasLocalState?: true;
  /** Its stored state holds credentials, and is encrypted. */
  readonly keepsSecrets?: true;
  /** Its actuator runs the owner's signals and commands, and honours these keys of a declaration. */
  readonly runsCommands?: readonly ('container' | 'user' | 'workdir')[];
  /** What would keep commands from running in a workload, for `doctor`; null if nothing. */
  checkCommands?(
    settings: z.output<Settings>,
    workloadId: string,
    context: IntegrationCheckContext,
  ): Promise<Omit<IntegrationCheckFinding, 'what'> | null>;
  /** The setting with which it evaluates the PromQL of SLOs. */
  readonly evaluatesSlosWith?: string;
  /** Its setting `only` defaults to `cluster.selector`. */
  readonly selectsCluster?: true;
  /** Null if the settings select one cluster of the source, or if the source cannot be read. */
  checkSelection?(
    settings: z.output<Settings>,
    context: Pick<IntegrationContext, 'pathOf'> & {
      readonly period?: { readonly fromMs: number; readonly toMs: number };
    },
  ): Promise<SelectionProblem | null>;
  /** As written after `kind:` in homeostat.yaml. */
  readonly kind: string;
  /** What the integration watches, in a few words. */
  readonly means: string;
  /** The integration's prerequisites, including permissions. */
  readonly needs: string;
  /** Schema of the keys allowed beside `kind` and `name`. Every key has a description. */
  readonly settings: Settings;
  /**
   * The entities that the settings name, for `doctor` to look up. An integration that has this sends an inventory, whose
   * names count too.
   */
  namedEntities?(settings: z.output<Settings>): readonly { readonly usedBy: string; readonly entity: EntityRef }[];
  /**
   * The name of a setting that is enough to run this integration. `homeostat run` offers that setting as a flag, so
   * that no configuration file is needed.
   */
  readonly alone?: string;
  /** Example settings, for the reference and for `init`. */
  readonly example: z.input<Settings>;
  /** Checks reachability, version and permissions, and suggests a fix for each problem. Read-only. */
  check(settings: z.output<Settings>, context: IntegrationCheckContext): Promise<readonly IntegrationCheckFinding[]>;
  /** Timeout of `check`, if the default of 5 s is too short. */
  readonly checkTimeoutMs?: number;
  /** Creates the collector and the actuator without connecting. The collector reports connection failures later. */
  open(settings: z.output<Settings>, context: IntegrationContext): Promise<OpenIntegrationResult>;
  /**
   * Reads the cluster once and returns its faults. Read-only. Null if these settings allow no scan.
   * @throws if the cluster cannot be read
   */
  scan?(settings: z.output<Settings>, context: ClusterScanContext): Promise<ClusterScanResult | null>;
  /** Reads all the metrics of some workloads, to draft their profiles. */
  sample?(
    settings: z.output<Settings>,
    context: ClusterScanContext,
    isWanted: (workload: string) => boolean,
  ): Promise<WorkloadSamples>;
  /** Set if it can read metrics endpoints without a server. */
  readonly scraping?: {
    /** As they would be written in the configuration. */
    settingsFor(urlsByJob: Readonly<Record<string, readonly string[]>>): object;
    /** The SLIs that one scrape finds; none if these settings scrape nothing. */
    survey(settings: z.output<Settings>, context: ClusterScanContext): Promise<NonNullable<MetricSurvey['slis']>>;
  };
  /** What `homeostat scan` accepts as an argument, in place of a configuration file. */
  readonly scanTargets?: readonly ScanTarget[];
  /** Looks for what `scan` and `init` can read without an argument. It contacts no other machine, and never throws. */
  findLocal?(env: Readonly<Record<string, string | undefined>>, workDir: string): Promise<LocalSearch>;
  /** Describes a service that keeps the agent running on this engine, for `init --service`. */
  agentService?(settings: z.output<Settings>, request: AgentServiceRequest): Promise<Installation>;
  /** The file that its `Installer` writes beside the configuration, which `review` keeps up to date. */
  readonly installedCopy?: {
    readonly fileName: string;
    update(
      settings: z.output<Settings>,
      request: CopyUpdate & { readonly pathOf: (path: string) => string },
    ): Promise<Installation>;
  };
  /**
   * Generates a shell script that grants the agent the host permissions that these settings need.
   * @throws if no script can be generated
   */
  setup?(settings: z.output<Settings>, request: HostSetupRequest): Promise<string>;
  /** Reads the pending package updates once, and may refresh package lists. Null if the settings do not enable this. */
  packages?(
    settings: z.output<Settings>,
    context: IntegrationCheckContext,
    isRefreshForced: boolean,
  ): Promise<PackageReport | null>;
  /** Loads the translator for this engine's CLI commands in runbooks. */
  runbookCommands?(): Promise<CommandTranslator>;
  /**
   * Returns the name of another agent that manages this cluster, if the settings tell this agent to only observe.
   * Otherwise null.
   */
  yieldsTo?(settings: z.output<Settings>): string | null;
  /** On-demand queries about one entity, keyed by the name that users type, such as `logs`. */
  readonly questions?: Readonly<Record<string, EngineQuery<z.output<Settings>>>>;
  /** Does not connect. */
  inspector?(settings: z.output<Settings>, context: Pick<IntegrationContext, 'pathOf'>): Inspector;
  /** Access to historical data. Absent if this kind stores none; null if these settings name no source for it. */
  history?(
    settings: z.output<Settings>,
    context: Pick<IntegrationContext, 'pathOf' | 'profileFolders'>,
  ): Promise<HistorySource | null>;
}

/** Reads whose results take the right to inspect. Each throws if it can read nothing. */
export interface Inspector {
  logs?(instance: EngineQuerySubject, fromMs: number, signal: AbortSignal): Promise<Inspection<ContainerLog>>;
  /** Without secrets. */
  settings?(instance: EngineQuerySubject, signal: AbortSignal): Promise<Inspection>;
  /** Only for looks, and for accepted probes, inspections and gauges. The signal bounds the wait for it to start. */
  exec?(instance: ContainerSubject, command: ContainerCommand, signal: AbortSignal): Promise<CommandRun>;
  /** @param mentioned paths from its log, which are read too if they are mounted files of settings */
  setup?(instance: EngineQuerySubject, signal: AbortSignal, mentioned?: readonly string[]): Promise<ContainerSetup>;
  /** The part of `setup` in which limits are looked for. It costs less to read. */
  program?(instance: EngineQuerySubject, signal: AbortSignal): Promise<ProgramSetup>;
  /** Files, or the files of settings in folders, by the container's paths. Those that do not exist are left out. */
  files?(instance: EngineQuerySubject, paths: readonly string[], signal: AbortSignal): Promise<readonly ConfigFile[]>;
  /** False where `exec` is known to be forbidden. */
  mayExec?(instance: EngineQuerySubject): boolean;
  metrics?(request: MetricRequest, signal: AbortSignal): Promise<Inspection>;
  /** The most abnormal series of an instance or its workload first. It sends one query, or two for an old fault. */
  deviations?(request: SeriesSearchRequest, signal: AbortSignal): Promise<readonly SeriesDeviation[]>;
}

/** A read-only, on-demand query to an engine, for data that is not collected continuously. */
export interface EngineQuery<Settings = Record<string, unknown>> {
  /** A short description of the result. */
  readonly means: string;
  readonly about: readonly EntityKind[];
  /**
   * @param t translates into the caller's language
   * @returns lines for display only, newest last
   */
  ask(
    settings: Settings,
    subject: EngineQuerySubject,
    context: IntegrationCheckContext,
    t: Translate,
  ): Promise<readonly string[]>;
}

/** The entity that an on-demand query is about, identified by the integration's own id. */
export interface EngineQuerySubject extends EntityRef {
  /** For an instance, the name of the pod, container or process that currently runs it. For other entities, the id. */
  readonly name: string;
}

export interface ContainerSubject extends EngineQuerySubject {
  /** The main container of a pod. */
  readonly container: string | undefined;
  /**
   * Asks for the container's own arguments in the variable `HOMEOSTAT_ARGUMENTS`, one on each line, since a program may
   * overwrite them in /proc. An engine that cannot set a variable for one command ignores this.
   */
  readonly passesArguments?: true;
}

/** The services that the daemon provides to an integration. */
export interface IntegrationContext {
  readonly clusterId: ClusterId;
  readonly clock: Clock;
  readonly timer: Timer;
  /** Set in a replay, for an integration that has a `history`. */
  readonly past?: PastTime | undefined;
  /** The budget for read calls, shared by all integrations. */
  readonly calls: ApiCallBudget;
  /** `ownLimits.memory`, for an integration that sizes its buffers by it. */
  readonly memoryBytes?: number;
  /**
   * Resolves a path from the settings: relative paths against the configuration's directory, `~/` against the home
   * directory.
   */
  readonly pathOf: (written: string) => string;
  /** The folders of the user's profiles (`profiles:` in the configuration). */
  readonly profileFolders?: readonly string[] | undefined;
  /** The metrics that the configured SLOs read. */
  readonly sloMetrics?: readonly string[];
  /** Whether a URL leads to a host port that the container behind this name does not hold now. */
  readonly isUnboundAddress?: ((name: string, url: URL) => boolean) | undefined;
  /** Whether the emergency stop is engaged. The integration then sends no request to the owner's application. */
  readonly isStopped?: (() => boolean) | undefined;
  /** The workloads' settings that may limit a quantity that only a metric shows. */
  readonly metricSettings?: (() => readonly SettingLimit[]) | undefined;
  /** No written repair may reach these. */
  readonly agentPaths?: AgentPaths | undefined;
  readonly kept: IntegrationStateStore;
  /** An encrypted store for its change history, which may be large. Other replicas do not adopt it. */
  readonly changeStore?: IntegrationStateStore;
  /** The SLOs whose queries it is to evaluate, if it can. */
  readonly slos?: readonly EventSlo[];
  /** The owner's additions to, and corrections of, the SLIs that it finds in metrics. */
  readonly metricSlis?: readonly MetricSli[];
  /**
   * User-defined causes (`causes:` in the configuration) that match status conditions. Used by integrations whose
   * objects have such conditions.
   */
  readonly statusCauses?: readonly StatusCause[];
  /**
   * User-defined causes (`causes:` in the configuration) that match log lines. Used by integrations that search their
   * logs themselves instead of forwarding them.
   */
  readonly logCauses?: readonly LogCause[];
}

/** The context for read-only checks, which have no persistent state. */
export interface IntegrationCheckContext extends Omit<IntegrationContext, 'kept'> {
  /** Aborted when the caller stops waiting. */
  readonly signal: AbortSignal;
}

export type ClusterScanContext = Pick<
  IntegrationCheckContext,
  | 'clock'
  | 'timer'
  | 'pathOf'
  | 'statusCauses'
  | 'logCauses'
  | 'profileFolders'
  | 'slos'
  | 'metricSlis'
  | 'signal'
  | 'isStopped'
> & { readonly clusterId?: ClusterId };

export interface HostSetupRequest extends Pick<IntegrationContext, 'pathOf'> {
  /** Undefined means all hosts. */
  readonly host: string | undefined;
  /** The agent's public key file, if it cannot be derived from the settings. */
  readonly keyFile: string | undefined;
  readonly warn: (message: string) => void;
}

/** A cluster that this machine runs, or is set up to reach. */
export interface LocalStack {
  readonly title: string;
  /** The options of `init` that name it; none if the integration's default settings reach it. */
  readonly sources: Readonly<Record<string, string>>;
  /** `scan` reads it without asking, whatever else is found. */
  readonly isDefault?: boolean;
  /** It was started from the current folder. */
  readonly isOfWorkDir?: boolean;
}

/** What was found, or a sentence that says where nothing was. */
export type LocalSearch = { readonly stacks: readonly LocalStack[] } | { readonly whyNone: string };

/** An address or path that is enough for a scan, written as `NAME=ADDRESS`. */
export interface ScanTarget {
  readonly name: string;
  readonly example: string;
  /** Addresses that need no `NAME=`, such as those with the engine's default port. */
  readonly recognizes?: RegExp;
  /** Gives way to another target that recognizes the same address. */
  readonly isFallback?: boolean;
  /** The integration's settings for this address, as they would be written in the configuration. */
  settings(address: string, env?: Readonly<Record<string, string | undefined>>): object;
}

export interface ClusterScanResult {
  readonly conditions: readonly Condition[];
  /** What was not checked, and why. */
  readonly notes: readonly string[];
  /** What it saw, from which the services and their dependencies are discovered. */
  readonly inventory?: InventoryPart;
  /** Recent lines that it has not diagnosed itself. */
  readonly logs?: readonly LogLine[];
  readonly metrics?: MetricSurvey;
  /** The names of the owner's critical alerts that fire. */
  readonly criticalAlerts?: readonly string[];
  /** Settings that keep a configuration on this cluster if the defaults change, such as the current context. */
  readonly pinned?: object;
  readonly installer?: Installer;
}

/** The result of one integration check, with a suggested fix. */
export interface IntegrationCheckFinding {
  readonly result: 'ok' | 'WARN' | 'FAIL';
  readonly what: string;
  readonly says: string;
  readonly fix: string | null;
}

/** Several agents that monitor one cluster and divide the pushed metrics among themselves (docs/adr/0040). */
export interface AgentGroup {
  /**
   * Joins the group until this agent's collector stops.
   * @param suspects lists the entities that look unhealthy to this agent, so that the agent that remediates can check
   * them
   */
  join(suspects: () => readonly EntityRef[]): void;
  /**
   * Distributes metric points to the agents responsible for them. Safe to retry on any agent, because duplicates are
   * counted once.
   * @returns whether all points were stored
   */
  spread(points: readonly MetricPoint[]): Promise<boolean>;
}

export type OpenIntegrationResult =
  | {
      readonly ok: true;
      readonly collector: Collector;
      /** Null if the integration is read-only. */
      readonly actuator: Actuator | null;
      /** SLOs that the monitored system declares. SLOs in the configuration take precedence. */
      readonly slos?: readonly Slo[];
      readonly group?: AgentGroup;
      readonly objects?: ObjectReader;
      /** Called once, after the collector's final stop. */
      readonly close?: () => void;
    }
  /** Validation errors in the settings or in the files that they name. */
  | { readonly ok: false; readonly problems: readonly Problem[] };
