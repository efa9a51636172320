import { z } from 'zod';
import { workloadRoles } from '../model/cluster/membership.ts';
import { phrase } from '../model/messages/language.ts';
import { causesSchema } from './causes.ts';
import { clusterSelectorSchema } from './cluster-selector.ts';
import { repairFields } from './commands/schema.ts';
import { customActionsSchema } from './custom-actions.ts';
import { type IntegrationKind, integrationsSchema } from './integrations.ts';
import { budgetSchema, defaultBudgets } from './llm-budgets.ts';
import { logStoreSchema } from './log-store.ts';
import { llmServerSettings } from './model-server.ts';
import { customModelSettings } from './models.ts';
import { notifySchema } from './notify.ts';
import { certAndKeyRefinement, credentialSettings, outboundSettingsWithTimeout } from './outbound.ts';
import { apiScopes } from './scopes.ts';
import { applicationsSchema, slisSchema } from './sli.ts';
import { isObjectValue, sloSchema } from './slo.ts';
import { storeSchema } from './store.ts';
import { bytesSchema, configHttpUrlSchema, durationMsSchema } from './units.ts';

/** The schema of `homeostat.yaml` as users write it. `config/config.ts` compiles it into the runtime configuration. */

const name = z.string().min(1).max(200);
const path = z.string().min(1);

const secureUrl = configHttpUrlSchema.regex(/^(https:|http:\/\/(localhost|127\.0\.0\.1|\[::1\])(:\d+)?(\/|$))/, {
  error: phrase('must be https, unless it is on this machine'),
});

const oidc = z
  .strictObject({
    issuer: secureUrl.describe('issuer URL of the provider, as in the `iss` claim of its tokens'),
    clientId: name.describe('client id that is registered with the provider'),
    clientSecretFile: path
      .optional()
      .describe('file that contains only the client secret; omit it for a public client'),
    clientAuth: z
      .enum(['post', 'basic'])
      .optional()
      .describe('how the client secret is sent; default: from discovery, preferring `post`'),
    pageUrl: secureUrl.describe('external URL of the web UI; the redirect URI is /page/callback on that host'),
    scopes: z
      .array(name)
      .optional()
      .describe('scopes to request in addition to openid; default: `profile`, and `groups` if the provider lists it'),
    groupsClaim: name
      .default('groups')
      .describe('the claim whose values match `oidcGroup` in the policy; use dots for a nested claim'),
    session: durationMsSchema
      .default(3_600_000)
      .describe('session lifetime, after which the user is authenticated again'),
    ...outboundSettingsWithTimeout,
  })
  .refine(...certAndKeyRefinement);

const api = z.strictObject({
  host: name.default('127.0.0.1').describe('address to listen on'),
  port: z.int().min(0).max(65_535).default(7070).describe('port to listen on; 0 picks a free one'),
  hosts: z
    .array(name)
    .default([])
    .describe('additional host names to accept in the Host header; IP addresses and localhost are always accepted'),
  tls: z
    .strictObject({
      certFile: path.describe('PEM file of the server certificate and its chain'),
      keyFile: path.describe('PEM file of the key to `certFile`'),
      clients: z
        .strictObject({
          caFile: path.describe('PEM file of the CA that signs client certificates'),
          subjects: z
            .record(name, z.array(z.enum(apiScopes)).min(1))
            .describe('scopes of each client certificate, by common name; its identity in the policy is mtls:NAME'),
        })
        .optional()
        .describe('authenticate callers by client certificate (mTLS)'),
    })
    .optional()
    .describe('serve HTTPS with these PEM files; default: plain HTTP'),
  oidc: oidc.optional().describe('single sign-on for the web UI through OpenID Connect'),
});

const ask = z.strictObject({
  perQuestion: budgetSchema(defaultBudgets.perQuestion).describe(
    'budget for one question or investigation; with `investigate: always`, an investigation defaults to 30 steps, 600000 tokens, a cost of 2 and 10m',
  ),
  perDay: budgetSchema(defaultBudgets.perDay).describe(
    'budget for any 24 h; with `investigate: always`, it defaults to 1000 steps, a cost of 25 and 6h, and with a `price` or a `cost` to 10000000 tokens',
  ),
  price: z
    .strictObject({
      input: z.number().min(0).default(0).describe('price per million prompt tokens'),
      output: z.number().min(0).default(0).describe('price per million reply tokens'),
      cacheRead: z
        .number()
        .min(0)
        .optional()
        .describe('price per million prompt tokens read from the cache; default: `input`'),
      cacheWrite: z
        .number()
        .min(0)
        .optional()
        .describe('price per million prompt tokens written to the cache; default: 1.25 times `input`'),
    })
    .prefault({})
    .describe('price per million tokens'),
  traceContent: z
    .boolean()
    .default(false)
    .describe('whether trace spans include the question, tool results and the reply'),
});

const llm = z
  .strictObject({
    baseUrl: configHttpUrlSchema.describe('address of the API, such as `https://api.openai.com/v1`'),
    model: name.describe('name of the model at the provider; for Azure OpenAI, of the deployment'),
    apiKeyFile: path.optional().describe('file that contains only the API key; read for each request'),
    ...llmServerSettings,
    language: z.enum(['en', 'ko']).default('en').describe('language of the model’s explanations'),
    timeout: durationMsSchema.default(20_000).describe('timeout for one reply'),
    draft: z
      .enum(['auto', 'manual', 'off'])
      .default('auto')
      .describe(
        'when the model may propose steps of its own, under `writesRepairs` or `investigate`: `auto` whenever it is asked, `manual` only on `plan draft`, `off` never; `off` also refuses `plan draft`',
      ),
    investigate: z
      .literal([false, true, 'always'])
      .default(false)
      .describe(
        '`true`: the model may read with tools, within the budgets of `ask`, and may draft a patch; it is then sent redacted logs, specs, ConfigMaps and field diffs. The tools come with every brief, which without `plans` is sent only on `plan draft`. `always`: it may also search logs, query metrics and read redacted settings',
      ),
    plans: z
      .boolean()
      .optional()
      .describe(
        'the model plans each incident from a brief, and chooses among the actions of a menu; it is then sent names, measurements, redacted logs, settings, diffs and runbooks, also when nobody asks. It works within the budgets of `ask`. Without this key, the model plans nothing by itself',
      ),
    writesRepairs: z
      .boolean()
      .optional()
      .describe(
        'the model may write commands and settings, which always need an approval, and may be sent redacted configuration files, lists of processes and the output of commands, with which it drafts and corrects commands and chooses repairs. Without this key, it is sent none of them',
      ),
    planTimeout: durationMsSchema
      .optional()
      .describe(
        'with `plans`: how long the rules wait for the model’s reply before their own order stands; default: 45s',
      ),
    ask: ask.prefault({}).describe('budgets for all requests to the model: briefs, investigations and `homeostat ask`'),
  })
  .refine(...certAndKeyRefinement);

const language = z.enum(['en', 'ko']).optional();
const channelLanguage = language.describe('language of the channel; default: the top-level `language`');

const snowflake = z.string().regex(/^\d{1,20}$/);

const discord = z
  .strictObject({
    apiUrl: configHttpUrlSchema.default('https://discord.com/api/v10/').describe('base URL of the Discord API'),
    botTokenFile: path.describe('file that contains only the bot token'),
    port: z
      .int()
      .min(1)
      .max(65_535)
      .describe('port that receives signed requests from Discord at /discord/interactions'),
    server: snowflake.describe('id of the only Discord server that the bot answers, in quotes'),
    channel: snowflake.describe('id of the channel for incidents, in quotes'),
    writeChannels: z.array(snowflake).default([]).describe('ids of additional channels that accept commands'),
    language: channelLanguage,
    ...outboundSettingsWithTimeout,
  })
  .refine(...certAndKeyRefinement);

const slack = z
  .strictObject({
    slackApiUrl: configHttpUrlSchema.default('https://slack.com/api/').describe('base URL of the Slack Web API'),
    botTokenFile: path.describe('file that contains only the bot token (`xoxb-`)'),
    appTokenFile: path
      .optional()
      .describe('file with the app-level token for Socket Mode, which needs no inbound port'),
    http: z
      .strictObject({
        port: z.int().min(1).max(65_535).describe('port that receives signed requests from Slack'),
        signingSecretFile: path.describe('file that contains only the signing secret of the app'),
      })
      .optional()
      .describe('receive requests from Slack at /slack/events instead of using Socket Mode'),
    channel: name.describe('id of the channel for incidents'),
    writeChannels: z.array(name).default([]).describe('ids of additional channels that accept commands'),
    language: channelLanguage,
    ...outboundSettingsWithTimeout,
  })
  .refine(...certAndKeyRefinement)
  .refine(({ appTokenFile, http }) => (appTokenFile === undefined) !== (http === undefined), {
    message: phrase('takes either Socket Mode or HTTP'),
    params: { hint: phrase('appTokenFile: FILE, or http: { port, signingSecretFile }') },
    when: isObjectValue,
  });

const otel = z
  .strictObject({
    endpoint: configHttpUrlSchema.describe('OTLP/HTTP receiver of traces'),
    ...outboundSettingsWithTimeout,
    ...credentialSettings,
  })
  .refine(...certAndKeyRefinement);

export const defaultOwnMemoryBytes = 2 ** 30;

const ownLimits = z.strictObject({
  memory: bytesSchema
    .default(defaultOwnMemoryBytes)
    .describe('resident memory limit; above 90 % of it, the agent sheds work (docs/reference/operations/overload.md)'),
  cpuRatio: z
    .number()
    .min(0.05)
    .max(64)
    .default(0.5)
    .describe('CPU limit in cores; after a minute above it, the agent sheds work, and then slows its control loop'),
  callsPerMinute: z
    .int()
    .min(60)
    .default(6_000)
    .describe('limit on read calls to the monitored systems; above it, polls are skipped and data gets stale'),
});

/** Minimum journal retention: budgets and track records look back this far. */
const keepMsMin = 90 * 86_400_000;

const audit = z.strictObject({
  anchorPath: path
    .optional()
    .describe(
      'anchor file that records the latest journal hash, ideally on separate storage; default: `journal.anchor` in the state directory',
    ),
  keep: durationMsSchema
    .refine((ms) => ms >= keepMsMin, {
      message: phrase('is too short: error budgets and track records need a longer history'),
      params: { hint: phrase('at least 90d') },
    })
    .optional()
    .describe(
      'retention period, at least 90d; the content of older rows is erased permanently, and their hashes are kept; default: forever',
    ),
});

const serviceSettings = {
  slos: z.array(sloSchema).default([]).describe('service-level objectives'),
  slis: slisSchema.optional().describe('probes, and corrections to the counts of work that the agent finds itself'),
  applications: applicationsSchema
    .optional()
    .describe('the workloads of each application, such as `{ shop: [web, api] }`; default: by project or namespace'),
  roles: z
    .record(z.string().min(1), z.enum(workloadRoles))
    .optional()
    .describe('the role of each workload, such as `{ web: worker, db: storage }`; `worker` and `gateway` hold no data'),
  accepted: z
    .record(z.string().min(1), repairFields.shape.accepted.unwrap())
    .optional()
    .describe('who accepted each role, path and profile, and when; `homeostat review` writes it'),
  draftedFor: z
    .record(z.string().min(1), z.string())
    .optional()
    .describe('the services for which commands were drafted, each with its image; `homeostat review` writes it'),
  dependencies: z
    .record(z.string().min(1), z.array(z.string().min(1)))
    .optional()
    .describe('the workloads that each workload needs, such as `{ api: [db, redis] }`; adds to the discovered ones'),
};

/** The schema of `homeostat.yaml`, given the available kinds of integration. */
export function configSchema(kinds: readonly IntegrationKind[]) {
  return z.strictObject({
    version: z.literal(1).describe('version of this format'),
    cluster: z
      .strictObject({
        id: name.describe('identity of the managed cluster'),
        production: z
          .boolean()
          .optional()
          .describe('marks the cluster as production on every screen and in every dialog'),
        selector: clusterSelectorSchema
          .optional()
          .describe(
            'labels of this cluster in a metrics store or an Alertmanager that several clusters share, such as `cluster: prod`',
          ),
      })
      .describe('the managed cluster'),
    stateDir: path.default('./state').describe('directory for the journal, the tokens and the STOP file'),
    store: storeSchema
      .optional()
      .describe('a database shared by agent replicas on several machines; default: SQLite in `stateDir`'),
    edge: storeSchema
      .optional()
      .describe(
        'instead of `store`: the central database, for an edge agent that keeps acting while it is disconnected',
      ),
    policy: path.default('./policy.yaml').describe('path of the policy file'),
    playbooks: z.array(path).default([]).describe('playbook folders; default: the built-in playbooks'),
    extraPlaybooks: z
      .array(path)
      .default([])
      .describe('playbook folders, in addition to the built-in playbooks or `playbooks`'),
    profiles: z.array(path).default([]).describe('profile folders, in addition to the built-in profiles'),
    logStore: logStoreSchema.optional(),
    runbooks: z.array(path).default([]).describe('folders of Markdown that investigations may quote'),
    integrations: integrationsSchema(kinds).describe(
      'the engines and telemetry sources of the cluster; each kind has its own keys',
    ),
    ...serviceSettings,
    causes: causesSchema()
      .default([])
      .describe('your own causes, from an alert, a log signature or a status condition'),
    actions: customActionsSchema.default([]).describe('your own actions: a signal, a fixed command or an HTTP request'),
    commands: path
      .optional()
      .describe('file with the probes, inspections, gauges and repairs that `homeostat review` has you accept'),
    ...customModelSettings,
    api: api.prefault({}).describe('the HTTP API and the web UI'),
    llm: llm.optional().describe('optional language model; without it, no model is contacted'),
    language: language.describe('language of pages and chat messages; default: `en`'),
    chatops: z
      .strictObject({
        slack: slack.optional().describe('the Slack bot; it also receives pages'),
        discord: discord.optional().describe('the Discord bot; it receives no pages'),
        pageUrl: configHttpUrlSchema
          .optional()
          .describe('URL of the web UI for links in chat, pages and approval cards; default: `api.oidc.pageUrl`'),
        names: z
          .record(z.string(), z.string().min(1).max(80))
          .optional()
          .describe('display names in chat, by identity'),
      })
      .prefault({})
      .describe('incidents and approvals in chat (docs/integrations/chat.md)'),
    notify: notifySchema.prefault({}).describe('receivers of pages (docs/integrations/paging.md)'),
    ownLimits: ownLimits.prefault({}).describe('resource limits of the agent itself'),
    audit: audit.prefault({}).describe('journal retention and anchoring'),
    otel: otel.optional().describe('export the agent’s own traces over OTLP'),
  });
}

export type RawConfig = z.output<ReturnType<typeof configSchema>>;
