import type { Notifier } from '../agent/ports.ts';
import type { TelegramConfig } from '../config/message-receivers.ts';
import { t } from '../model/messages/language.ts';
import { ReceiverError, receiverErrorOf } from './failure.ts';
import { messageNotifier, type PlainMessage, renderToFit } from './plain-message.ts';
import { invalidSecret, readReceiverSecret, secretKeyOf, withoutSecrets } from './secrets.ts';
import { joinUrlPath, jsonReplyOf, sendToReceiver } from './send.ts';

/** The limit of `sendMessage` (https://core.telegram.org/bots/api#sendmessage). */
const textLengthMax = 4_096;

/** Sends each notification to a Telegram chat through a bot. Only pages make a sound. */
export function telegramNotifier(config: TelegramConfig): Notifier {
  return messageNotifier('telegram', async (message) => {
    const fields = {
      ...renderToFit(message, formattedText, ({ text }) => text.length <= textLengthMax),
      ...(config.threadId !== undefined && { message_thread_id: config.threadId }),
      link_preview_options: { is_disabled: true },
      disable_notification: message.kind !== 'page',
    };
    const first = await callTelegram(config, 'sendMessage', fields);
    // A group gets a new id when it becomes a supergroup, which a change of its settings can cause.
    const chatId = first.newChatId;
    const { error } = chatId === null ? first : await callTelegram({ ...config, chatId }, 'sendMessage', fields);
    if (error !== null) throw error;
    return chatId === null ? 'accepted by Telegram' : `accepted by Telegram; set chatId to the new id ${chatId}`;
  });
}

/**
 * Marks the title and the text as code. Even without a parse mode, Telegram turns `@name`, `/command` and addresses
 * into mentions and links everywhere else. Offsets count UTF-16 code units, as JavaScript does.
 */
function formattedText({ kind, title, text, link }: PlainMessage) {
  const icon = { page: '🚨 ', notice: 'ℹ️ ', resolve: '✅ ' }[kind];
  const heading = `${icon}${title}\n`;
  return {
    text: `${heading}${text}${link === null ? '' : `\n${link}`}`,
    entities: [
      { type: 'code', offset: icon.length, length: title.length },
      { type: 'pre', offset: heading.length, length: text.length },
    ],
  };
}

/** Calls a method of the Bot API for the configured chat. `error` is null if the call succeeded. */
export async function callTelegram(config: TelegramConfig, method: 'sendMessage' | 'getChat', fields: object = {}) {
  const token = await readReceiverSecret(config, 'botToken');
  if (!/^\d+:[\w-]+$/.test(token))
    throw invalidSecret(secretKeyOf(config, 'botToken'), t`does not hold a bot token, which looks like 123456:ABC-def`);
  const response = await sendToReceiver(config, joinUrlPath(config.apiUrl, `/bot${token}/${method}`), {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ chat_id: config.chatId, ...fields }),
  });
  const { ok, description, parameters } = await jsonReplyOf(response);
  const { retry_after: waitS, migrate_to_chat_id: newId } = (parameters ?? {}) as Record<string, unknown>;
  const result = { status: response.status, newChatId: typeof newId === 'number' ? newId : null };
  if (response.ok && ok === true) return { ...result, error: null };
  const reason = typeof description === 'string' ? withoutSecrets(description, token) : t`not a reply of the Bot API`;
  const { message, failure } = receiverErrorOf(response, new URL(config.apiUrl).host, reason);
  const retryAfterMs = typeof waitS === 'number' && waitS >= 0 ? 1_000 * waitS : failure.retryAfterMs;
  return { ...result, error: new ReceiverError(message, { ...failure, retryAfterMs }) };
}
