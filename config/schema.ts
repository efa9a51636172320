import { z } from 'zod';
import { phrase } from '../model/words/language.ts';
import { causesSchema } from './causes.ts';
import { type IntegrationKind, integrationsSchema } from './integrations.ts';
import { modelServerSettings } from './model-server.ts';
import { modelSettings } from './models.ts';
import { notifySchema } from './notify.ts';
import { credentialSettings, isCertWhole, serviceSettings } from './outbound.ts';
import { scopes } from './scopes.ts';
import { isMap, sloSchema } from './slo.ts';
import { storeSchema } from './store.ts';
import { bytes, durationMs, webUrl } from './units.ts';

/** The raw shape of `homeostat.yaml`: what its author writes. `config/config.ts` compiles it to what the program uses. */

const name = z.string().min(1).max(200);
const path = z.string().min(1);

const unheardUrl = webUrl.regex(/^(https:|http:\/\/(localhost|127\.0\.0\.1|\[::1\])(:\d+)?(\/|$))/, {
  error: phrase('must be https, unless it is on this machine'),
});

const oidc = z
  .strictObject({
    issuer: unheardUrl.describe('the provider, as its tokens name it'),
    clientId: name,
    clientSecretFile: path.optional().describe('file that holds the secret alone; without it a public client'),
    clientAuth: z
      .enum(['post', 'basic'])
      .optional()
      .describe('how the secret is sent; default by discovery, `post` first'),
    pageUrl: unheardUrl.describe(
      'where people open the page; the provider sends them back to /page/callback of that host',
    ),
    scopes: z
      .array(name)
      .optional()
      .describe('asked for beside openid; default `profile`, and `groups` if the provider lists it'),
    groupsClaim: name
      .default('groups')
      .describe('the claim whose values the policy names as `oidcGroup`; dots reach a nested one'),
    session: durationMs.default(3_600_000).describe('after this the provider is asked again who somebody is'),
    ...serviceSettings,
  })
  .refine(...isCertWhole);

const api = z.strictObject({
  host: name.default('127.0.0.1').describe('address to listen on; loopback unless changed'),
  port: z.int().min(0).max(65_535).default(7070).describe('0 lets the system choose'),
  hosts: z
    .array(name)
    .default([])
    .describe('further names under which it is reached; addresses and localhost always work'),
  tls: z
    .strictObject({
      certFile: path,
      keyFile: path,
      clients: z
        .strictObject({
          caFile: path.describe('PEM file of the authority that signs the certificates of callers'),
          subjects: z
            .record(name, z.array(z.enum(scopes)).min(1))
            .describe('what the holder of a certificate may do, by its common name; in the policy it is mtls:NAME'),
        })
        .optional(),
    })
    .optional()
    .describe('PEM files; without them plain HTTP'),
  oidc: oidc.optional().describe('sign-in to the web page through OpenID Connect'),
});

const budget = (steps: number, tokens: number, cost: number, timeMs: number) =>
  z
    .strictObject({
      steps: z.int().min(0).default(steps).describe('requests to the model, repeated ones included'),
      tokens: z.int().min(0).default(tokens).describe('prompts and replies together'),
      cost: z.number().min(0).default(cost).describe('in the currency of `price`'),
      time: durationMs.default(timeMs).describe('waiting for the model'),
    })
    .prefault({});

const ask = z.strictObject({
  perQuestion: budget(8, 60_000, 0.25, 90_000),
  perDay: budget(400, 2_000_000, 10, 7_200_000).describe('over the last 24 h'),
  price: z
    .strictObject({ input: z.number().min(0).default(0), output: z.number().min(0).default(0) })
    .prefault({})
    .describe('of a million tokens'),
  traceContent: z.boolean().default(false).describe('whether spans hold the question, what tools found and the reply'),
});

const llm = z
  .strictObject({
    baseUrl: webUrl.describe('address of the API, such as `https://api.openai.com/v1`'),
    model: name,
    apiKeyFile: path.optional().describe('file that holds the key alone, read for each request'),
    ...modelServerSettings,
    language: z.enum(['en', 'ko']).default('en').describe('language of its explanations'),
    timeout: durationMs.default(20_000).describe('how long one answer may take'),
    tokensPerIncident: z.int().min(0).default(8_000).describe('prompt and reply together'),
    tokensPerDay: z.int().min(0).default(200_000).describe('prompt and reply together, over the last 24 h'),
    draft: z
      .enum(['auto', 'manual', 'off'])
      .default('auto')
      .describe('when it drafts a plan: also where the playbooks have none left, only on `plan draft`, or never'),
    ask: ask.prefault({}).describe('investigations, which have budgets of their own'),
  })
  .refine(...isCertWhole);

const language = z.enum(['en', 'ko']).optional();
const channelLanguage = language.describe('of its channel; else `language` at the top');

const snowflake = z.string().regex(/^\d{1,20}$/);

const discord = z
  .strictObject({
    apiUrl: webUrl.default('https://discord.com/api/v10/'),
    botTokenFile: path,
    port: z.int().min(1).max(65_535).describe('takes signed requests from Discord at /discord/interactions'),
    server: snowflake.describe('id of the only server that is answered, in quotes'),
    channel: snowflake.describe('id of the channel for incidents, in quotes'),
    writeChannels: z.array(snowflake).default([]).describe('ids of further channels that take commands'),
    language: channelLanguage,
    ...serviceSettings,
  })
  .refine(...isCertWhole);

const slack = z
  .strictObject({
    slackApiUrl: webUrl.default('https://slack.com/api/'),
    botTokenFile: path,
    appTokenFile: path.optional().describe('token of Socket Mode, which needs no inbound port'),
    http: z
      .strictObject({ port: z.int().min(1).max(65_535), signingSecretFile: path })
      .optional()
      .describe('takes requests from Slack at /slack/events instead'),
    channel: name.describe('id of the channel for incidents'),
    writeChannels: z.array(name).default([]).describe('ids of further channels that take commands'),
    language: channelLanguage,
    ...serviceSettings,
  })
  .refine(...isCertWhole)
  .refine(({ appTokenFile, http }) => (appTokenFile === undefined) !== (http === undefined), {
    message: phrase('takes either Socket Mode or HTTP'),
    params: { hint: phrase('appTokenFile: FILE, or http: { port, signingSecretFile }') },
    when: isMap,
  });

const otel = z
  .strictObject({
    endpoint: webUrl.describe('OTLP/HTTP receiver of traces'),
    ...serviceSettings,
    ...credentialSettings,
  })
  .refine(...isCertWhole);

const ownLimits = z.strictObject({
  memory: bytes.default(2 ** 30).describe('resident memory; above it for a minute the agent ends, to be started anew'),
  cpuRatio: z.number().min(0.05).max(64).default(0.5).describe('cores; above it for a minute the loop runs less often'),
  callsPerMinute: z.int().min(60).default(6_000).describe('reads of the APIs of what it watches; beyond it data ages'),
});

/** Budgets and track records count so far back; what is younger cannot go. */
const keepMsMin = 90 * 86_400_000;

const audit = z.strictObject({
  anchorPath: path
    .optional()
    .describe(
      'file that keeps the head of the journal, best on other storage; `journal.anchor` in the state directory',
    ),
  keep: durationMs
    .refine((ms) => ms >= keepMsMin, {
      message: phrase('is shorter than what budgets and track records count'),
      params: { hint: phrase('at least 90d') },
    })
    .optional()
    .describe('older rows lose their content for good, hashes stay; for ever where it is not set; at least 90d'),
});

/** The schema of `homeostat.yaml` where these kinds of integration may be configured. */
export function configSchema(kinds: readonly IntegrationKind[]) {
  return z.strictObject({
    version: z.literal(1).describe('version of this format'),
    cluster: z.strictObject({
      id: name.describe('identity of the managed cluster'),
      production: z.boolean().optional().describe('the terminal UI says so on every screen and in every dialog'),
    }),
    stateDir: path.default('./state').describe('journal, tokens and the STOP file'),
    store: storeSchema
      .optional()
      .describe('a database that copies on several machines share; without it SQLite in stateDir'),
    edge: storeSchema
      .optional()
      .describe('in place of store: the database of the core, for an agent that acts on when it is cut off from it'),
    policy: path.default('./policy.yaml').describe('what the agent may do'),
    playbooks: z.array(path).default([]).describe('folders of playbooks; the built-in ones when none is named'),
    runbooks: z.array(path).default([]).describe('folders of Markdown that investigations may quote'),
    integrations: integrationsSchema(kinds).describe(
      'what runs the cluster and what watches it; each kind has keys of its own',
    ),
    slos: z.array(sloSchema).default([]).describe('service-level objectives'),
    causes: causesSchema(kinds)
      .default([])
      .describe('your own causes, from an alert, a log signature or a status condition'),
    ...modelSettings,
    api: api.prefault({}),
    llm: llm.optional().describe('adviser; without it no connection is tried'),
    language: language.describe('of calls to people and of chat; English where it is not set'),
    chatops: z
      .strictObject({
        slack: slack.optional(),
        discord: discord.optional(),
        names: z
          .record(z.string(), z.string().min(1).max(80))
          .optional()
          .describe('what chat calls people, by identity'),
      })
      .prefault({}),
    notify: notifySchema.prefault({}),
    ownLimits: ownLimits.prefault({}).describe('what the agent itself may use'),
    audit: audit.prefault({}).describe('the journal'),
    otel: otel.optional(),
  });
}

export type RawConfig = z.output<ReturnType<typeof configSchema>>;
