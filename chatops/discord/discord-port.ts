import type { DiscordConfig } from '../../config/config.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { readSecretFile } from '../../net/files.ts';
import { OutboundHttp } from '../../net/http-client.ts';
import { type ChatMessage, clipText } from '../message.ts';
import type { ChatDelivery, ChatLocation, ChatPort } from '../port.ts';
import { renderDiscordForm, renderDiscordMessage } from './render.ts';

/** The fields of a Discord response that are used. The status is 0 if there was no response. */
interface DiscordResponse {
  readonly status: number;
  readonly id?: string;
  readonly verify_key?: string;
  readonly bot?: { readonly id: string };
  readonly guild_id?: string;
  /** The error, if there was no response. */
  readonly error?: Error | undefined;
  readonly code?: number;
  readonly retry_after?: number;
}

type DiscordCall = (method: string, path: string, body?: object) => Promise<DiscordResponse>;

const errors = { unknownChannel: 10_003, unknownMessage: 10_008 };
const callbacks = { message: 4, nothingYet: 6, form: 9 };
const ephemeralFlag = 64;

export const isDiscordSuccess = ({ status }: DiscordResponse): boolean => status >= 200 && status < 300;

/**
 * Returns a function that calls the Discord REST API without retrying. The chat outbox handles retries, so that each
 * retry sends the latest content.
 */
export function createDiscordApiClient(config: DiscordConfig): DiscordCall {
  const http = new OutboundHttp({ ...config, timeout: config.timeout ?? 10_000 });
  return async (method, path, body) => {
    try {
      const headers = {
        authorization: `Bot ${await readSecretFile(config.botTokenFile, 'botTokenFile')}`,
        'content-type': 'application/json',
        'user-agent': 'DiscordBot (homeostat, 1)',
      };
      const url = `${config.apiUrl.replace(/\/$/, '')}/${path}`;
      const raw = await http.fetch(url, { method, headers, body: body && JSON.stringify(body) });
      return { ...(tryParseJson(await raw.text()) as object), status: raw.status, error: undefined };
    } catch (error) {
      return { status: 0, error: error as Error };
    }
  };
}

export interface DiscordPort extends ChatPort {
  /**
   * Interactions that have not been answered yet, as a map from token to id. Discord needs the id only for the first
   * response.
   */
  readonly unanswered: Map<string, string>;
  acknowledge(token: string): Promise<void>;
}

export function createDiscordChatPort(
  call: DiscordCall,
  applicationId: string,
  channel: string,
  onProblem: (problem: string) => void,
): DiscordPort {
  const unanswered = new Map<string, string>();
  const report = (response: DiscordResponse) =>
    isDiscordSuccess(response) ? undefined : onProblem(discordErrorText(response));
  const respond = async (token: string, type: number, data?: object) => {
    const id = unanswered.get(token);
    unanswered.delete(token);
    if (id === undefined) return call('POST', `webhooks/${applicationId}/${token}`, data);
    const response = await call('POST', `interactions/${id}/${token}/callback`, { type, data });
    if (response.status === 429) unanswered.set(token, id);
    return response;
  };
  const send = ({ triggerId = '' }: ChatLocation, message: ChatMessage, flags = 0) =>
    respond(triggerId, callbacks.message, { ...renderDiscordMessage(message), flags })
      // A first response has no message id.
      .then((response) => deliveryOf({ id: '', ...response }, null));
  const messages = `channels/${channel}/messages`;
  return {
    unanswered,
    acknowledge: (token) => respond(token, callbacks.nothingYet).then(report),
    async post(message, { threadId, alsoInChannel, channel: named }) {
      const body = renderDiscordMessage(message);
      if (named !== undefined) {
        const posted = await call('POST', `channels/${threadId ?? named}/messages`, body);
        return deliveryOf(
          posted.code === errors.unknownChannel ? { ...posted, code: errors.unknownMessage } : posted,
          threadId,
        );
      }
      if (threadId === null || alsoInChannel) {
        const about = threadId !== null && { message_reference: { message_id: threadId, fail_if_not_exists: false } };
        return deliveryOf(await call('POST', messages, { ...body, ...about }), threadId);
      }
      // In Discord, a thread is a channel with the same id as its parent message. Try to post there, and create the
      // thread if it does not exist yet.
      const postInThread = () => call('POST', `channels/${threadId}/messages`, body);
      const sent = await postInThread();
      if (sent.code !== errors.unknownChannel) return deliveryOf(sent, threadId);
      const started = await call('POST', `${messages}/${threadId}/threads`, { name: clipText(message.title, 100) });
      return deliveryOf(isDiscordSuccess(started) ? await postInThread() : started, threadId);
    },
    edit: async (id, message) =>
      deliveryOf(await call('PATCH', `${messages}/${id}`, renderDiscordMessage(message)), null),
    remove: async (id) => report(await call('DELETE', `${messages}/${id}`)),
    reply: (location, message) => send(location, message),
    replyPrivately: (location, _userId, message) => send(location, message, ephemeralFlag),
    openForm: (token, form) => respond(token, callbacks.form, renderDiscordForm(form)).then(report),
    // Groups are not supported: a policy lists Discord users individually.
    membersOf: async () => null,
  };
}

function deliveryOf(response: DiscordResponse, threadId: string | null): ChatDelivery {
  const { status, id, code, retry_after: afterS = 5 } = response;
  if (isDiscordSuccess(response) && id !== undefined) return { ok: true, messageId: id, threadId };
  const detail = discordErrorText(response);
  if (status === 429) return { ok: false, code: 'busy', retryAfterMs: Math.ceil(1_000 * afterS), detail };
  // A 4xx error needs an operator to fix it, so retry slowly; other failures may clear soon.
  const retryAfterMs = status >= 400 && status < 500 ? 60_000 : 5_000;
  return { ok: false, code: code === errors.unknownMessage ? 'gone' : 'refused', retryAfterMs, detail };
}

/** Describes a failed call. Omits the URL, which may contain a token. */
export function discordErrorText({ status, code, error }: DiscordResponse): string {
  return status === 0
    ? `discord did not answer: ${error?.message}`
    : `discord answered ${status}, code ${code ?? 'none'}`;
}
