import {
  App,
  type BlockAction,
  type ButtonAction,
  HTTPReceiver,
  LogLevel,
  type Receiver,
  SocketModeReceiver,
} from '@slack/bolt';
import type { Clock } from '../../agent/ports.ts';
import type { SlackConfig } from '../../config/config.ts';
import { stateFiles } from '../../config/state-files.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { readSecretFile } from '../../net/files.ts';
import { ChatBot } from '../bot.ts';
import { type ChatPlatformOptions, PendingTasks, type RunningBot } from '../platform.ts';
import type { ChatLocation } from '../port.ts';
import { ChatStore } from '../store.ts';
import { slackClient, slackErrorText, slackFetch, slackSocketDispatcher } from './client.ts';
import { slackActionPrefix, slackFormCallbackId } from './render.ts';
import { createSlackChatPort } from './slack-port.ts';
import { stripSlackMarkup } from './typed-text.ts';

/**
 * Connects the bot to Slack through Bolt, in Socket Mode or over HTTP. Every request is acknowledged first, since Slack
 * waits only three seconds.
 * @throws if a token file cannot be read or Slack rejects the tokens
 */
export async function startSlackBot(options: ChatPlatformOptions<SlackConfig>): Promise<RunningBot> {
  const { config, stateDir, clock, onProblem } = options;
  const { channel } = config;
  const botToken = await readSecretFile(config.botTokenFile, 'botTokenFile');
  const client = slackClient(config, botToken);
  const { bot_id: botId = '', user_id: botUserId = '' } = await client.auth.test().catch(failed('auth.test'));
  const { receiver, stop, broken } = await receiverOf(config, onProblem);
  // Pass `authorize`: if Bolt checked the token itself, a failure would be an unhandled rejection that kills the
  // process.
  const app = new App({ authorize: async () => ({ botToken, botId, botUserId }), receiver, logLevel });
  const store = new ChatStore(stateFiles(stateDir).chat);
  const bot = new ChatBot({
    ...options,
    platform: 'slack',
    port: createSlackChatPort(client, channel, onProblem),
    store,
    writeChannels: new Set([channel, ...config.writeChannels]),
  });
  const tasks = new PendingTasks(onProblem);
  if (receiver instanceof SocketModeReceiver) countConnections(receiver, bot);
  refuseReplays(app, store);
  listen(app, bot, tasks, { channel, threadId: null }, clock, profileFetcher(botToken, store, options));
  const end = async () => {
    await stop();
    await tasks.idle();
    await bot.stop();
    store.close();
  };
  try {
    await Promise.race([
      app.start().catch(failed(config.http ? 'http.port' : 'appTokenFile')),
      ...(broken ? [broken] : []),
    ]);
  } catch (error) {
    // Stop the Socket Mode client after a failed start, or it would keep reconnecting during the next attempt.
    if (broken) void stop();
    store.close();
    throw error;
  }
  bot.start();
  return {
    async idle() {
      await tasks.idle();
      await bot.idle();
    },
    stop: end,
  };
}

const logLevel = LogLevel.ERROR;

const failed =
  (step: string) =>
  (error: unknown): never => {
    throw new Error(`${step}: ${slackErrorText(error)}`);
  };

interface Inbound {
  readonly receiver: Receiver;
  stop(): Promise<unknown>;
  /** Rejects if the WebSocket cannot connect, which the SDK would retry forever without reporting why. */
  readonly broken?: Promise<never>;
}

/**
 * Creates the receiver for Slack's events: a Socket Mode connection, or an HTTP server that verifies request
 * signatures.
 */
async function receiverOf(config: SlackConfig, onProblem: (problem: string) => void): Promise<Inbound> {
  const { appTokenFile, http, slackApiUrl } = config;
  if (http !== null) {
    const signingSecret = await readSecretFile(http.signingSecretFile, 'http.signingSecretFile');
    const receiver = new HTTPReceiver({
      signingSecret,
      port: http.port,
      endpoints: '/slack/events',
      logLevel,
      customPropertiesExtractor: ({ headers }) => ({ [signatureKey]: headers['x-slack-signature'] }),
    });
    return { receiver, stop: () => receiver.stop() };
  }
  const appToken = await readSecretFile(appTokenFile ?? '', 'appTokenFile');
  const { promise: broken, reject } = Promise.withResolvers<never>();
  const dispatcher = slackSocketDispatcher(config, ({ message }) => {
    onProblem(`Socket Mode: ${message}`);
    reject(new Error(`Socket Mode: ${message}`));
  });
  const installerOptions = { clientOptions: { slackApiUrl, fetch: slackFetch(config) } };
  const receiver = new SocketModeReceiver({ appToken, dispatcher, logLevel, installerOptions });
  // Disconnect the client directly, because the receiver's `stop` does not wait for the connection to close.
  return { receiver, broken, stop: () => receiver.client.disconnect() };
}

/** Slack's greeting says how many connections the app has. The SDK drops it, so it is read from the raw frame. */
function countConnections({ client }: SocketModeReceiver, bot: ChatBot): void {
  client.on('ws_message', (frame: unknown) => {
    const message = tryParseJson(String(frame)) as { type?: unknown; num_connections?: unknown } | null | undefined;
    if (message?.type === 'hello') bot.sharedApp.noteConnections(Number(message.num_connections ?? 1));
  });
}

/** Context key for a request's signature. Socket Mode has none, since the connection itself is authenticated. */
const signatureKey = 'homeostatSignature';

/**
 * Blocks replayed requests by accepting each signature only once. Old signatures need not be stored, because Bolt
 * already rejects requests that are unsigned or older than 300 s
 * (https://docs.slack.dev/authentication/verifying-requests-from-slack).
 */
function refuseReplays(app: App, store: ChatStore): void {
  app.use(async (args) => {
    const signature: unknown = args.context[signatureKey];
    const nowMs = Date.now();
    if (typeof signature !== 'string' || store.isFirstUse(signature, nowMs, nowMs - 2 * signatureMaxAgeMs)) {
      await args.next();
    } else if ('ack' in args && args.ack !== undefined) {
      await (args.ack as () => Promise<void>)();
    }
  });
}

const signatureMaxAgeMs = 300_000;

type FetchProfile = (userId: string) => Promise<void>;

const profileTtlMs = 3_600_000;

/** Fetches and stores a user's name and language. Times out after one second, since a form must open within three. */
function profileFetcher(
  botToken: string,
  store: ChatStore,
  { config, clock }: ChatPlatformOptions<SlackConfig>,
): FetchProfile {
  const client = slackClient(config, botToken, 1_000);
  const fetchedAtMs = new Map<string, number>();
  return async (userId) => {
    if (clock.nowMs() - (fetchedAtMs.get(userId) ?? 0) < profileTtlMs) return;
    // Errors are ignored, so that the app also works without the users:read scope.
    const answer = await client.users.info({ user: userId, include_locale: true }).catch(() => null);
    if (answer?.user === undefined) return;
    fetchedAtMs.set(userId, clock.nowMs());
    store.saveProfile(`slack:${userId}`, answer.user.real_name ?? null, answer.user.locale);
  };
}

function listen(
  app: App,
  bot: ChatBot,
  tasks: PendingTasks,
  home: ChatLocation,
  clock: Clock,
  fetchProfile: FetchProfile,
): void {
  app.action<BlockAction<ButtonAction>>(ownButton, async ({ ack, body, action }) => {
    await ack();
    const location = { channel: body.channel?.id ?? '', threadId: threadOf(body.message) };
    const click = { userId: body.user.id, location, atMs: msOf(action.action_ts) };
    tasks.add(
      fetchProfile(click.userId).then(() =>
        bot.click({ ...click, token: action.value ?? '', triggerId: body.trigger_id }),
      ),
    );
  });
  app.view(slackFormCallbackId, async ({ ack, body, view }) => {
    const number = view.state.values.number?.number?.value ?? '';
    const token = view.private_metadata;
    const problem = bot.checkForm({ userId: body.user.id, token, number });
    if (problem !== null) {
      await ack({ response_action: 'errors', errors: { number: problem } });
      return;
    }
    await ack();
    const note = view.state.values.note?.note?.value ?? null;
    // Slack sends no channel or time with a form submission, so use the default channel and the current time. The click
    // that opened the form already passed the channel and age checks.
    tasks.add(bot.submitForm({ userId: body.user.id, location: home, atMs: clock.nowMs(), token, number, note }));
  });
  // No `ack` call is needed here: Bolt acknowledges events before it calls the handler.
  app.event('app_mention', async ({ event, context }) => {
    const location = {
      channel: event.channel,
      threadId: event.thread_ts ?? event.ts,
      isNewThread: event.thread_ts === undefined,
      isUsersThread: 'parent_user_id' in event && event.parent_user_id !== context.botUserId,
    };
    // Ignore other bots: two bots could loop forever, and no user is accountable for them.
    if (event.bot_id !== undefined || event.user === undefined) return;
    const interaction = { userId: event.user, location, atMs: msOf(event.event_ts) };
    if (event.edited !== undefined) return tasks.add(bot.onEditedMessage(interaction));
    // The first mention is the bot; the second is the recipient of a handover.
    const [, other] = event.text.match(/(?<=<@)\w+/g) ?? [];
    const profiles = Promise.all([fetchProfile(interaction.userId), other && fetchProfile(other)]);
    tasks.add(profiles.then(() => bot.onMessage(interaction, stripSlackMarkup(event.text), event.event_ts)));
  });
}

const ownButton = new RegExp(`^${slackActionPrefix.replace('.', '\\.')}`);

/** Slack writes times as seconds with six decimals: `1767225600.000100`. */
function msOf(ts: string): number {
  return Number(ts) * 1_000;
}

function threadOf(message: Readonly<Record<string, unknown>> | undefined): string | null {
  return typeof message?.thread_ts === 'string' ? message.thread_ts : null;
}
