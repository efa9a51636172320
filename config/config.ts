import { dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import type { UserCause } from '../model/conditions/user-cause.ts';
import type { LlmUsage } from '../model/investigation/investigation.ts';
import { t, translated } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import type { ClusterSelector } from '../model/telemetry/cluster-selector.ts';
import type { Slo } from '../model/telemetry/slo.ts';
import { compileUserCause } from './causes.ts';
import { withClusterSelector } from './cluster-selector.ts';
import type { CustomActionDeclaration } from './custom-actions.ts';
import type { ValidationError } from './document.ts';
import { withGuesses } from './init-guesses.ts';
import { compileIntegration, customSeriesNames, type IntegrationConfig, type IntegrationKind } from './integrations.ts';
import { compileBudgets } from './llm-budgets.ts';
import type { LlmServerConfig } from './model-server.ts';
import { type CustomModelSettings, checkCustomModelSettings } from './models.ts';
import { compileNotify, type NotifyConfig } from './notify.ts';
import { type OutboundSettings, withResolvedPaths } from './outbound.ts';
import { type ConfigContext, readConfig } from './read-config.ts';
import { configSchema, type RawConfig } from './schema.ts';
import type { ApiScope } from './scopes.ts';
import type { SliEntry } from './sli.ts';
import { compileSlo, withUniqueIds } from './slo.ts';
import { sloServerErrors, sloWarnings } from './slo-warnings.ts';
import { compilePostgres, type StoreConfig } from './store.ts';

export interface LlmConfig extends LlmServerConfig {
  /** Null if the server needs no key, or the key is in an environment variable. */
  readonly apiKeyFile: string | null;
  readonly language: 'en' | 'ko';
  readonly timeoutMs: number;
  readonly draft: 'auto' | 'manual' | 'off';
  readonly plans?: boolean | undefined;
  readonly writesRepairs?: boolean | undefined;
  readonly planTimeoutMs?: number;
  readonly ask: {
    readonly perQuestion: LlmUsage;
    /** Replaces `perQuestion` for an incident under `investigate: always`, and for `scan --explain`. */
    readonly perInvestigation: LlmUsage;
    readonly perDay: LlmUsage;
    /** Price per million tokens. */
    readonly price: {
      readonly input: number;
      readonly output: number;
      readonly cacheRead?: number | undefined;
      readonly cacheWrite?: number | undefined;
    };
    readonly traceContent: boolean;
  };
}

export interface SlackConfig extends OutboundSettings {
  readonly slackApiUrl: string;
  readonly botTokenFile: string;
  /** The token file for Socket Mode. Exactly one of `appTokenFile` and `http` is set. */
  readonly appTokenFile: string | null;
  readonly http: { readonly port: number; readonly signingSecretFile: string } | null;
  readonly channel: string;
  readonly writeChannels: readonly string[];
  readonly language?: RawConfig['language'];
}

export type DiscordConfig = NonNullable<RawConfig['chatops']['discord']>;

/** Resource limits of the agent process itself. */
export interface AgentResourceLimits {
  readonly memoryBytes: number;
  /** In CPU cores. */
  readonly cpuRatio: number;
  readonly callsPerMinute: number;
}

export interface TlsConfig {
  readonly certFile: string;
  readonly keyFile: string;
  /** Client certificate authentication: the scopes granted to each certificate common name. */
  readonly clients: {
    readonly caFile: string;
    readonly subjects: Readonly<Record<string, readonly ApiScope[]>>;
  } | null;
}

/** `homeostat.yaml`, checked and compiled once: defaults filled in, durations in ms, every path absolute. */
export interface Config extends CustomModelSettings {
  /** Path of the configuration file. */
  readonly file: string;
  readonly cluster: {
    readonly id: string;
    readonly production?: boolean | undefined;
    readonly selector?: ClusterSelector | undefined;
  };
  readonly stateDir: string;
  /** If absent, the agent uses SQLite in the state directory. */
  readonly store?: StoreConfig | undefined;
  /** The central database, for an edge agent that keeps its journal locally. */
  readonly edge?: StoreConfig | undefined;
  readonly policy: string;
  /** If empty, the built-in playbooks are used. */
  readonly playbooks: readonly string[];
  readonly extraPlaybooks?: readonly string[];
  readonly profiles?: readonly string[];
  readonly logStore?: RawConfig['logStore'];
  readonly runbooks: readonly string[];
  readonly integrations: readonly IntegrationConfig[];
  readonly slos: readonly Slo[];
  readonly slis?: readonly SliEntry[];
  readonly applications?: RawConfig['applications'];
  readonly roles?: RawConfig['roles'];
  /** The keys of `roles` that `init` guessed, and the owner has not confirmed. */
  readonly guessedRoles?: readonly string[];
  readonly accepted?: RawConfig['accepted'];
  readonly draftedFor?: RawConfig['draftedFor'];
  readonly causes?: readonly UserCause[];
  /** Their file paths stay as written, so that replicas in other folders agree on the definitions. */
  readonly actions?: readonly CustomActionDeclaration[];
  /** The path of `commands.yaml`. */
  readonly commands?: string;
  readonly dependencies?: Readonly<Record<string, readonly string[]>>;
  readonly api: {
    readonly host: string;
    readonly port: number;
    readonly hosts: readonly string[];
    readonly tls: TlsConfig | null;
    readonly oidc?: OidcConfig;
  };
  readonly llm: LlmConfig | null;
  readonly language?: RawConfig['language'];
  readonly slack: SlackConfig | null;
  readonly discord?: DiscordConfig | undefined;
  readonly chatPageUrl?: string | undefined;
  readonly names?: RawConfig['chatops']['names'];
  readonly notify: NotifyConfig;
  readonly ownLimits: AgentResourceLimits;
  readonly audit: {
    /** The file that records the journal's latest hash, to detect truncation or rollback of the journal. */
    readonly anchorPath: string;
    /** Age at which the content of journal rows is erased, in ms; null means never. */
    readonly keepMs: number | null;
  };
  readonly otel: NonNullable<RawConfig['otel']> | null;
}

export type ParsedConfig =
  | { readonly ok: true; readonly config: Config; readonly warnings: readonly Problem[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Validates and compiles the text of a configuration file, without any I/O.
 * @param fileName absolute path of the file; relative paths inside it are resolved against its directory
 */
export function parseConfig(text: string, fileName: string, context: ConfigContext): ParsedConfig {
  const read = readConfig(text, fileName, context);
  if (!read.ok) return read;
  if (read.value.store && read.value.edge) {
    const message = t`\`store\` and \`edge\` exclude each other: an edge agent keeps its journal locally`;
    return { ok: false, problems: [{ code: 'CONFIG_VALUE', message, where: read.where(['edge']), hint: null }] };
  }
  const problem = checkCustomModelSettings(read.value);
  if (problem !== null) {
    const { path, message, hint } = problem;
    return {
      ok: false,
      problems: [{ code: 'CONFIG_VALUE', message: translated(message), where: read.where(path), hint }],
    };
  }
  const config = withGuesses(compileConfig(read.value, resolve(fileName), context.kinds), read.guesses);
  const located = ({ path, ...error }: ValidationError) => ({ ...error, where: read.where(path) });
  const servers = config.integrations.flatMap(({ kind, name, settings }) => {
    const setting = context.kinds.find((known) => known.kind === kind)?.evaluatesSlosWith;
    return setting !== undefined && settings[setting] !== undefined ? [name] : [];
  });
  const problems = sloServerErrors(config.slos, servers).map(located);
  if (problems.length > 0) return { ok: false, problems };
  const ofSlos = sloWarnings(read.value.slos.map(compileSlo), customSeriesNames(config.integrations)).map(located);
  return { ok: true, config, warnings: ofSlos };
}

/** JSON Schema of `homeostat.yaml`, for editors and the reference. */
export function configJsonSchema(kinds: readonly IntegrationKind[]): Record<string, unknown> {
  return { ...z.toJSONSchema(configSchema(kinds), { io: 'input' }), title: 'homeostat.yaml' };
}

function compileTls(tls: NonNullable<RawConfig['api']['tls']>, resolvePath: (path: string) => string): TlsConfig {
  const { certFile, keyFile, clients } = tls;
  return {
    certFile: resolvePath(certFile),
    keyFile: resolvePath(keyFile),
    clients: clients === undefined ? null : { ...clients, caFile: resolvePath(clients.caFile) },
  };
}

function compileConfig(raw: RawConfig, file: string, kinds: readonly IntegrationKind[]): Config {
  const resolvePath = (path: string) => resolve(dirname(file), path);
  const { tls, oidc } = raw.api;
  const storeOf = (given: RawConfig['store']) =>
    given && { postgres: compilePostgres(given.postgres, resolvePath), agent: given.agent ?? raw.cluster.id };
  return {
    file,
    cluster: raw.cluster,
    stateDir: resolvePath(raw.stateDir),
    store: storeOf(raw.store),
    edge: storeOf(raw.edge),
    policy: resolvePath(raw.policy),
    playbooks: raw.playbooks.map(resolvePath),
    ...(raw.extraPlaybooks.length > 0 && { extraPlaybooks: raw.extraPlaybooks.map(resolvePath) }),
    ...(raw.profiles.length > 0 && { profiles: raw.profiles.map(resolvePath) }),
    ...(raw.logStore && { logStore: withResolvedPaths(raw.logStore, resolvePath) }),
    runbooks: raw.runbooks.map(resolvePath),
    integrations: raw.integrations.map((entry) =>
      withClusterSelector(compileIntegration(entry), kinds, raw.cluster.selector),
    ),
    slos: withUniqueIds(raw.slos.map(compileSlo)),
    ...(raw.slis && {
      slis: raw.slis.map((sli) => (sli.probe ? { ...sli, probe: withResolvedPaths(sli.probe, resolvePath) } : sli)),
    }),
    ...(raw.applications && { applications: raw.applications }),
    ...(raw.roles && { roles: raw.roles }),
    ...(raw.accepted && { accepted: raw.accepted }),
    ...(raw.draftedFor && { draftedFor: raw.draftedFor }),
    ...(raw.dependencies && { dependencies: raw.dependencies }),
    ...(raw.causes.length > 0 && { causes: raw.causes.map(compileUserCause) }),
    ...(raw.actions.length > 0 && { actions: raw.actions }),
    ...(raw.commands && { commands: resolvePath(raw.commands) }),
    models: raw.models.map((model) => ({ ...model, file: model.file && resolvePath(model.file) })),
    ...(raw.mlflow && { mlflow: withResolvedPaths(raw.mlflow, resolvePath) }),
    ...(raw.retrain && { retrain: withResolvedPaths(raw.retrain, resolvePath) }),
    api: {
      host: raw.api.host,
      port: raw.api.port,
      hosts: raw.api.hosts,
      tls: tls === undefined ? null : compileTls(tls, resolvePath),
      ...(oidc && { oidc: compileOidc(oidc, resolvePath) }),
    },
    llm: raw.llm === undefined ? null : compileLlm(raw.llm, resolvePath),
    slack: raw.chatops.slack === undefined ? null : compileSlack(raw.chatops.slack, resolvePath),
    discord: raw.chatops.discord && withResolvedPaths(raw.chatops.discord, resolvePath),
    chatPageUrl: raw.chatops.pageUrl ?? raw.api.oidc?.pageUrl,
    names: raw.chatops.names,
    language: raw.language,
    notify: compileNotify(raw.notify, resolvePath),
    ownLimits: compileOwnLimits(raw.ownLimits),
    audit: {
      anchorPath: resolvePath(raw.audit.anchorPath ?? join(raw.stateDir, 'journal.anchor')),
      keepMs: raw.audit.keep ?? null,
    },
    otel: raw.otel ? withResolvedPaths(raw.otel, resolvePath) : null,
  };
}

function compileOwnLimits({ memory: memoryBytes, ...rest }: RawConfig['ownLimits']): AgentResourceLimits {
  return { memoryBytes, ...rest };
}

type ResolvePath = (path: string) => string;

type RawOidc = NonNullable<RawConfig['api']['oidc']>;

export interface OidcConfig extends Readonly<Omit<RawOidc, 'session' | 'clientSecretFile'>> {
  readonly sessionMs: number;
  readonly clientSecretFile: string | null;
}

function compileOidc({ session: sessionMs, clientSecretFile, ...rest }: RawOidc, resolvePath: ResolvePath): OidcConfig {
  return {
    ...withResolvedPaths(rest, resolvePath),
    sessionMs,
    clientSecretFile: clientSecretFile === undefined ? null : resolvePath(clientSecretFile),
  };
}

function compileLlm(raw: NonNullable<RawConfig['llm']>, resolvePath: ResolvePath): LlmConfig {
  const { timeout: timeoutMs, planTimeout, apiKeyFile, ...rest } = raw;
  const ask = { ...raw.ask, ...compileBudgets(raw.ask, raw.investigate === 'always') };
  return {
    ...withResolvedPaths(rest, resolvePath),
    apiKeyFile: apiKeyFile === undefined ? null : resolvePath(apiKeyFile),
    ask,
    timeoutMs,
    ...(planTimeout !== undefined && { planTimeoutMs: planTimeout }),
  };
}

function compileSlack(raw: NonNullable<RawConfig['chatops']['slack']>, resolvePath: ResolvePath): SlackConfig {
  const { appTokenFile, http } = raw;
  return {
    ...withResolvedPaths(raw, resolvePath),
    appTokenFile: appTokenFile === undefined ? null : resolvePath(appTokenFile),
    http: http === undefined ? null : { ...http, signingSecretFile: resolvePath(http.signingSecretFile) },
  };
}
