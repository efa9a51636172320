import { createPublicKey, verify } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { Hono } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { z } from 'zod';
import type { Clock } from '../../agent/ports.ts';
import type { DiscordConfig } from '../../config/config.ts';
import { stateFiles } from '../../config/state-files.ts';
import { inLanguage, t } from '../../model/messages/language.ts';
import { ChatBot } from '../bot.ts';
import { textChatMessage } from '../message.ts';
import { type ChatPlatformOptions, PendingTasks, type RunningBot } from '../platform.ts';
import { ChatStore } from '../store.ts';
import {
  createDiscordApiClient,
  createDiscordChatPort,
  type DiscordPort,
  discordErrorText,
  isDiscordSuccess,
} from './discord-port.ts';

/* Interaction types, from https://discord.com/developers/docs/interactions/receiving-and-responding */

const kinds = { ping: 1, command: 2, click: 3, form: 5 } as const;
const threadTypes = [10, 11, 12];
const signatureMaxAgeMs = 300_000;

/** A user's interaction on a Discord server. */
const interaction = z.object({
  type: z.literal([kinds.command, kinds.click, kinds.form]),
  id: z.string(),
  token: z.string(),
  guild_id: z.string(),
  locale: z.string().optional(),
  channel: z.object({
    id: z.string(),
    type: z.number(),
    parent_id: z.string().nullish(),
    owner_id: z.string().nullish(),
  }),
  member: z.object({
    nick: z.string().nullish(),
    user: z.object({
      id: z.string(),
      username: z.string(),
      global_name: z.string().nullish(),
      bot: z.literal(false).optional(),
    }),
  }),
  data: z.object({
    custom_id: z.string().default(''),
    options: z.array(z.object({ value: z.string() })).default([]),
    components: z
      .array(z.object({ component: z.object({ custom_id: z.string(), value: z.string().nullish() }).optional() }))
      .default([]),
  }),
});

type Interaction = z.output<typeof interaction> & { readonly atMs: number };

/**
 * Connects the bot to one Discord server: registers `/homeostat` there and listens for signed interactions.
 * @throws if the token cannot be read, Discord rejects it, or the port is in use
 */
export async function startDiscordBot(options: ChatPlatformOptions<DiscordConfig>): Promise<RunningBot> {
  const { config, stateDir, clock, onProblem } = options;
  const call = createDiscordApiClient(config);
  const application = await call('GET', 'applications/@me');
  const { id, verify_key: key } = application;
  if (id === undefined || key === undefined) throw new Error(`applications/@me: ${discordErrorText(application)}`);
  const description = inLanguage(options.language, () => t`A command or a question; help lists the commands`);
  const command = { name: 'homeostat', description, options: [{ type: 3, name: 'text', description, required: true }] };
  if (!isDiscordSuccess(await call('POST', `applications/${id}/guilds/${config.server}/commands`, command)))
    onProblem('/homeostat could not be registered: is the app on that server?');

  const opened = new AsyncDisposableStack();
  const store = opened.adopt(new ChatStore(stateFiles(stateDir).discord), (one) => one.close());
  const port = createDiscordChatPort(call, id, config.channel, onProblem);
  const writeChannels = new Set([config.channel, ...config.writeChannels]);
  const bot = opened.adopt(new ChatBot({ ...options, platform: 'discord', port, store, writeChannels }), (one) =>
    one.stop(),
  );
  const tasks = opened.adopt(new PendingTasks(onProblem), (one) => one.idle());
  const app = endpoint({ key, server: config.server, clock, store }, (one) =>
    tasks.add(handle(one, bot, port, store, application.bot?.id ?? id)),
  );
  const server = createServer(getRequestListener(app.fetch, { overrideGlobalObjects: false }));
  try {
    await once(server.listen(config.port), 'listening');
    opened.defer(() => server.close().closeAllConnections());
    bot.start();
  } catch (error) {
    await opened.disposeAsync();
    throw error;
  }
  return { idle: () => tasks.idle().then(() => bot.idle()), stop: () => opened.disposeAsync() };
}

/**
 * The interactions endpoint. Accepts each request once, if it is signed with the application's Ed25519 key, fresh and
 * from the configured server.
 */
function endpoint(
  { key, server, clock, store }: { key: string; server: string; clock: Clock; store: ChatStore },
  take: (one: Interaction) => void,
): Hono {
  const x = Buffer.from(key, 'hex').toString('base64url');
  const publicKey = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x } });
  return new Hono().post('/discord/interactions', bodyLimit({ maxSize: 2 ** 18 }), async (context) => {
    const { 'x-signature-timestamp': time = '', 'x-signature-ed25519': signature = '' } = context.req.header();
    const body = await context.req.text();
    const [atMs, nowMs] = [1_000 * Number(time), clock.nowMs()];
    const isFresh = Math.abs(nowMs - atMs) <= signatureMaxAgeMs;
    if (!isFresh || !verify(null, Buffer.from(time + body), publicKey, Buffer.from(signature, 'hex')))
      return context.body(null, 401);
    const payload = JSON.parse(body);
    if (payload.type === kinds.ping) return context.json({ type: kinds.ping });
    const { data } = interaction.safeParse(payload);
    // Reject requests from other Discord servers. A valid signature is not enough, because anyone can add the app to
    // their own server.
    if (data?.guild_id !== server) return context.body(null, 403);
    if (!store.isFirstUse(data.id, nowMs, nowMs - 2 * signatureMaxAgeMs)) return context.body(null, 409);
    take({ ...data, atMs });
    return context.body(null, 202);
  });
}

/**
 * Handles one interaction. Discord needs a first response within three seconds, so one is sent right away. Approve and
 * deny clicks are the exception, because their form must be the first response.
 */
async function handle(
  one: Interaction,
  bot: ChatBot,
  port: DiscordPort,
  store: ChatStore,
  botId: string,
): Promise<void> {
  const { type, id, token: triggerId, atMs, channel, data } = one;
  const { nick, user } = one.member;
  store.saveProfile(`discord:${user.id}`, nick ?? user.global_name ?? user.username, one.locale);
  port.unanswered.set(triggerId, id);
  const location = threadTypes.includes(channel.type)
    ? {
        channel: channel.parent_id ?? '',
        threadId: channel.id,
        isUsersThread: (channel.owner_id ?? botId) !== botId,
        triggerId,
      }
    : { channel: channel.id, threadId: null, triggerId };
  const origin = { userId: user.id, location, atMs };
  if (type === kinds.command) {
    const text = data.options[0]?.value ?? '';
    await bot.whisper(origin, textChatMessage(`/homeostat ${text}`));
    return bot.onMessage(origin, text, id);
  }
  if (type === kinds.click) {
    const [action, token = ''] = data.custom_id.split(':');
    if (action !== 'approve' && action !== 'deny') await port.acknowledge(triggerId);
    return bot.click({ ...origin, token, triggerId });
  }
  await port.acknowledge(triggerId);
  const filled = new Map(data.components.map(({ component }) => [component?.custom_id, component?.value]));
  return bot.submitForm({
    ...origin,
    token: data.custom_id,
    number: filled.get('number') ?? '',
    note: filled.get('note') || null,
  });
}
