import { z } from 'zod';
import { phrase, t } from '../model/messages/language.ts';
import {
  certAndKeyRefinement,
  credentialSettings,
  environmentVariableSchema,
  outboundSettingsWithTimeout,
} from './outbound.ts';
import { configHttpUrlSchema } from './units.ts';

/* The receivers under `notify` that deliver a message to a person: ntfy, e-mail, Telegram and Microsoft Teams. */

const file = z.string().min(1);
const variable = environmentVariableSchema;

/** A refinement that requires exactly one of the keys, or at most one if `isOptional`. */
function oneOf(keys: readonly string[], isOptional = false) {
  return (given: Readonly<Record<string, unknown>>, context: z.RefinementCtx): void => {
    const count = keys.filter((key) => given[key] !== undefined).length;
    if (count === 1 || (count === 0 && isOptional)) return;
    const names = keys.join(', ');
    const message = count === 0 ? t`needs one of these keys: ${names}` : t`takes only one of these keys: ${names}`;
    context.addIssue({ code: 'custom', message });
  };
}

/** Whoever knows the URL of an ntfy topic or a Teams workflow can use it, so it may be kept outside the file. */
const secretUrlSettings = {
  urlFile: file.optional().describe('file that contains only the URL, in place of `url`'),
  urlEnv: variable.optional().describe('environment variable that holds the URL, in place of `url`'),
};
const oneUrl = oneOf(['url', 'urlFile', 'urlEnv']);

/** The topic that an ntfy URL ends in, or null if its last segment is not a valid topic name. */
export const ntfyTopicOf = (url: string): string | null =>
  /\/([\w-]{1,64})\/?$/.exec(URL.parse(url)?.pathname ?? '')?.[1] ?? null;

/** The topics that our own messages, manuals and templates have shown. Anybody may have subscribed to them. */
const publishedTopic = /^(TOPIC|A-TOPIC-THAT-NOBODY-CAN-GUESS|shop-oncall-7f3kq9x2m4)$/i;

/** Why pages may not be sent to an ntfy URL; null if they may. */
export function ntfyUrlProblem(url: string): string | null {
  const topic = ntfyTopicOf(url);
  if (topic === null) return t`must end in a topic, as https://ntfy.sh/TOPIC does`;
  return publishedTopic.test(topic)
    ? t`names the topic of an example, which anybody can read; use a random one, such as the output of openssl rand -hex 16`
    : null;
}

export const ntfySchema = z
  .strictObject({
    url: configHttpUrlSchema
      .superRefine((url, context) => {
        const message = ntfyUrlProblem(url);
        if (message !== null) context.addIssue({ code: 'custom', message });
      })
      .optional()
      .describe('URL of the topic, such as `https://ntfy.sh/TOPIC`'),
    ...secretUrlSettings,
    ...credentialSettings,
    tokenEnv: variable.optional().describe('environment variable that holds an access token, in place of `tokenFile`'),
    ...outboundSettingsWithTimeout,
  })
  .superRefine(oneUrl)
  .superRefine(oneOf(['tokenFile', 'tokenEnv'], true))
  .refine(...certAndKeyRefinement);

const address = String.raw`[^\s\p{Cc}<>@,;"]+@[^\s\p{Cc}<>@,;"]+`;
const mailbox = z
  .string()
  .regex(
    new RegExp(String.raw`^(${address}|[^\p{Cc}<>@,;"]*<${address}>)$`, 'u'),
    phrase('is not one e-mail address, such as oncall@example.org; write several as a list'),
  );
const mailboxes = z.union([mailbox, z.array(mailbox).min(1).max(50)]);
const { headers: _, proxy, ...tlsAndTimeout } = outboundSettingsWithTimeout;
const loginKeys = ['passwordFile', 'passwordEnv', 'oauth2'];

export const emailSchema = z
  .strictObject({
    host: z
      .string()
      .refine(
        (host) => /^([\w.-]+|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i.test(host),
        phrase('is not a host name or an IP address; write the port under `port`'),
      )
      .describe('host name or IP address of the SMTP server'),
    port: z.int().min(1).max(65_535).optional().describe('default: 587, or 465 with `tls: implicit`'),
    tls: z
      .enum(['starttls', 'implicit', 'none'])
      .optional()
      .describe('how the connection is encrypted; default: `implicit` on port 465, otherwise `starttls`'),
    from: mailbox.describe('sender, as `agent@example.org` or `Homeostat <agent@example.org>`'),
    to: mailboxes.describe('address, or list of addresses, that gets every message'),
    groups: z
      .record(z.string().min(1), mailboxes)
      .optional()
      .describe('further addresses for each group of the policy, which get the pages that escalate to that group'),
    user: z.string().min(1).optional().describe('user name for the login'),
    passwordFile: credentialSettings.passwordFile,
    passwordEnv: variable.optional().describe('environment variable that holds the password of `user`'),
    oauth2: credentialSettings.oauth2.describe('fetches a token and logs in as `user` with XOAUTH2'),
    proxy: proxy.describe('HTTP proxy that allows CONNECT to the SMTP port; the proxy variables do not apply'),
    ...tlsAndTimeout,
  })
  .superRefine((given, context) => {
    if (given.user !== undefined) oneOf(loginKeys)(given, context);
    else if (loginKeys.some((key) => key in given)) oneOf(['user'])(given, context);
  })
  .refine(...certAndKeyRefinement);

export const telegramSchema = z
  .strictObject({
    botTokenFile: file.optional().describe('file that contains only the token from @BotFather'),
    botTokenEnv: variable.optional().describe('environment variable that holds the token, in place of `botTokenFile`'),
    chatId: z
      .union([z.int(), z.string().regex(/^(-?\d+|@\w+)$/, phrase('is neither the number of a chat nor @CHANNEL'))])
      .describe('id of the chat, group or channel, such as `-1001234567890` or `"@channel"`'),
    threadId: z.int().positive().optional().describe('id of a topic, in a group that has topics'),
    apiUrl: configHttpUrlSchema.default('https://api.telegram.org').describe('URL of the Bot API server'),
    ...outboundSettingsWithTimeout,
  })
  .superRefine(oneOf(['botTokenFile', 'botTokenEnv']))
  .refine(...certAndKeyRefinement);

export const teamsSchema = z
  .strictObject({
    url: configHttpUrlSchema.optional().describe('URL of the webhook of a Teams workflow'),
    ...secretUrlSettings,
    oauth2: credentialSettings.oauth2.describe('fetches a token, for a workflow that only your tenant may trigger'),
    ...outboundSettingsWithTimeout,
  })
  .superRefine(oneUrl)
  .refine(...certAndKeyRefinement);

export type NtfyConfig = Readonly<z.output<typeof ntfySchema>>;
export type EmailConfig = Readonly<z.output<typeof emailSchema>>;
export type TelegramConfig = Readonly<z.output<typeof telegramSchema>>;
export type TeamsConfig = Readonly<z.output<typeof teamsSchema>>;
