import { z } from 'zod';
import { phrase, t } from '../model/messages/language.ts';
import {
  type EmailConfig,
  emailSchema,
  type NtfyConfig,
  ntfySchema,
  type TeamsConfig,
  type TelegramConfig,
  teamsSchema,
  telegramSchema,
} from './message-receivers.ts';
import {
  type CredentialSettings,
  certAndKeyRefinement,
  credentialSettings,
  type OutboundSettings,
  outboundSettingsWithTimeout,
  withResolvedPaths,
} from './outbound.ts';
import { configHttpUrlSchema, durationMsSchema } from './units.ts';

/** Notification receivers: the `notify` block of `homeostat.yaml`. */

const path = z.string().min(1);

const pagerduty = z
  .strictObject({
    routingKeyFile: path.describe('file that holds the integration key of a service (Events API v2)'),
    apiTokenFile: path
      .optional()
      .describe('file with a read-only API token; without it, acknowledgements in PagerDuty are not synced back'),
    eventsUrl: configHttpUrlSchema.default('https://events.pagerduty.com').describe('URL for your service region'),
    apiUrl: configHttpUrlSchema.default('https://api.pagerduty.com').describe('URL for your service region'),
    ...outboundSettingsWithTimeout,
  })
  .refine(...certAndKeyRefinement);

const jsm = z
  .strictObject({
    apiKeyFile: path.describe('file that holds the key of an API integration of a team'),
    account: z
      .strictObject({
        cloudId: z
          .string()
          .regex(/^[\w-]+$/, phrase('is not a cloud id'))
          .describe('cloud id of the site, from https://SITE.atlassian.net/_edge/tenant_info'),
        email: z.string().min(1).describe('email address of the Atlassian account'),
        apiTokenFile: path.describe('file that contains only the API token of that account'),
      })
      .optional()
      .describe(
        'account for reading alerts; without it, acknowledgements in Jira Service Management are not synced back',
      ),
    baseUrl: configHttpUrlSchema.default('https://api.atlassian.com').describe('base URL of the Atlassian API'),
    ...outboundSettingsWithTimeout,
  })
  .refine(...certAndKeyRefinement);

const heartbeat = z
  .strictObject({
    url: configHttpUrlSchema.describe('receives one POST per heartbeat; the receiver should alert when they stop'),
    every: durationMsSchema.default(30_000).describe('interval between heartbeats'),
    ...outboundSettingsWithTimeout,
    ...credentialSettings,
  })
  .refine(...certAndKeyRefinement);

const webhook = z
  .strictObject({
    url: configHttpUrlSchema.describe('receives every page as JSON'),
    ...outboundSettingsWithTimeout,
    ...credentialSettings,
  })
  .refine(...certAndKeyRefinement);

const members = z.union([configHttpUrlSchema, z.array(configHttpUrlSchema).min(1).max(20)]);

const alertmanager = z
  .strictObject({
    url: members.describe('URL of the Alertmanager, or a list of all members of its cluster'),
    ...outboundSettingsWithTimeout,
    ...credentialSettings,
  })
  .refine(...certAndKeyRefinement);

const receivers = z.strictObject({
  pagerduty: pagerduty.optional().describe('page through PagerDuty, which handles escalation itself'),
  jsm: jsm
    .optional()
    .describe('page through Jira Service Management (formerly Opsgenie), which handles escalation itself'),
  ntfy: ntfySchema.optional().describe('send push notifications to phones through an ntfy topic'),
  email: emailSchema.optional().describe('send e-mail through an SMTP server'),
  telegram: telegramSchema.optional().describe('send messages to a Telegram chat through a bot'),
  teams: teamsSchema.optional().describe('post cards to Microsoft Teams through a workflow'),
  webhook: webhook.optional().describe('send every page to a webhook'),
  webhookUrl: configHttpUrlSchema.optional().describe('shorthand for `webhook.url`'),
  alertmanager: alertmanager
    .optional()
    .describe('send Alertmanager one alert per paged incident, firing until the incident is resolved'),
  alertmanagerUrl: members.optional().describe('shorthand for `alertmanager.url`'),
});

function refuseBothForms(given: z.output<typeof receivers>, context: z.RefinementCtx): void {
  for (const key of ['webhook', 'alertmanager'] as const) {
    if (given[key] === undefined || given[`${key}Url`] === undefined) continue;
    context.addIssue({
      code: 'custom',
      path: [`${key}Url`],
      message: t`is short for \`${key}\`; write only one of them`,
    });
  }
}

export const notifySchema = receivers
  .extend({
    pagers: z
      .record(z.string().min(1), receivers.superRefine(refuseBothForms))
      .default({})
      .describe('per-team receivers, keyed by the pager name that a team declares; each takes the receiver keys above'),
    heartbeat: heartbeat.optional().describe('heartbeat for an external dead man’s switch'),
  })
  .superRefine(refuseBothForms);

export interface PagerDutyConfig extends OutboundSettings {
  readonly routingKeyFile: string;
  readonly apiTokenFile: string | null;
  readonly eventsUrl: string;
  readonly apiUrl: string;
}

export interface JsmConfig extends OutboundSettings {
  readonly apiKeyFile: string;
  readonly account: { readonly cloudId: string; readonly email: string; readonly apiTokenFile: string } | null;
  readonly baseUrl: string;
}

/** A plain HTTP receiver: a webhook or Alertmanager. */
export interface HttpNotificationReceiver extends OutboundSettings, CredentialSettings {
  readonly urls: readonly string[];
  /**
   * True if the receiver was configured with the short key `webhookUrl` or `alertmanagerUrl`. `doctor` then names that
   * key in its messages.
   */
  readonly isShortForm: boolean;
}

export interface NotifyReceivers {
  readonly pagerduty: PagerDutyConfig | null;
  readonly jsm: JsmConfig | null;
  readonly ntfy: NtfyConfig | null;
  readonly email: EmailConfig | null;
  readonly telegram: TelegramConfig | null;
  readonly teams: TeamsConfig | null;
  readonly webhook: HttpNotificationReceiver | null;
  readonly alertmanager: HttpNotificationReceiver | null;
}

export interface NotifyConfig extends NotifyReceivers {
  readonly pagers: Readonly<Record<string, NotifyReceivers>>;
  readonly heartbeat:
    | (OutboundSettings & CredentialSettings & { readonly url: string; readonly everyMs: number })
    | null;
}

type ResolvePath = (path: string) => string;

export function compileNotify(raw: z.output<typeof notifySchema>, resolvePath: ResolvePath): NotifyConfig {
  const { heartbeat: beat } = raw;
  return {
    ...compileReceivers(raw, resolvePath),
    pagers: Object.fromEntries(
      Object.entries(raw.pagers).map(([name, own]) => [name, compileReceivers(own, resolvePath)]),
    ),
    heartbeat: beat === undefined ? null : compileHeartbeat(beat, resolvePath),
  };
}

function compileReceivers(raw: z.output<typeof receivers>, resolvePath: ResolvePath): NotifyReceivers {
  const resolved = <Block extends object>(block: Block | undefined) =>
    block === undefined ? null : withResolvedPaths(block, resolvePath);
  return {
    pagerduty: raw.pagerduty === undefined ? null : compilePagerduty(raw.pagerduty, resolvePath),
    jsm: raw.jsm === undefined ? null : compileJsm(raw.jsm, resolvePath),
    ntfy: resolved(raw.ntfy),
    email: resolved(raw.email),
    telegram: resolved(raw.telegram),
    teams: resolved(raw.teams),
    webhook: compileHttp(raw.webhook, raw.webhookUrl, resolvePath),
    alertmanager: compileHttp(raw.alertmanager, raw.alertmanagerUrl, resolvePath),
  };
}

function compileHttp(
  block: z.output<typeof alertmanager> | undefined,
  short: z.output<typeof members> | undefined,
  resolvePath: ResolvePath,
): HttpNotificationReceiver | null {
  if (block === undefined) return short === undefined ? null : { urls: [short].flat(), isShortForm: true };
  const { url, ...settings } = block;
  return { ...withResolvedPaths(settings, resolvePath), urls: [url].flat(), isShortForm: false };
}

function compileHeartbeat({ every: everyMs, ...settings }: z.output<typeof heartbeat>, resolvePath: ResolvePath) {
  return { ...withResolvedPaths(settings, resolvePath), everyMs };
}

function compilePagerduty(raw: z.output<typeof pagerduty>, resolvePath: ResolvePath): PagerDutyConfig {
  const resolved = withResolvedPaths(raw, resolvePath);
  return { ...resolved, apiTokenFile: resolved.apiTokenFile ?? null };
}

function compileJsm(raw: z.output<typeof jsm>, resolvePath: ResolvePath): JsmConfig {
  return {
    ...withResolvedPaths(raw, resolvePath),
    account: raw.account ? withResolvedPaths(raw.account, resolvePath) : null,
  };
}
