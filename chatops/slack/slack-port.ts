import { webApi } from '@slack/bolt';
import type { ChatDelivery, ChatLocation, ChatPort } from '../port.ts';
import { slackErrorText } from './client.ts';
import { renderSlackForm, renderSlackMessage } from './render.ts';

/** Retry delay after an error that an operator must fix, such as the bot's removal from its channel, ms. */
const refusedRetryMs = 60_000;
/** Retry delay after a network error, ms. */
const failedRetryMs = 5_000;

/** Errors after which the message or its thread is no longer there. */
const goneErrors = new Set(['message_not_found', 'thread_not_found', 'cant_update_message']);

/**
 * Adapts Slack's Web API to a chat port. Pass a client with retries disabled: the chat outbox retries, using the latest
 * content.
 */
export function createSlackChatPort(
  client: webApi.WebClient,
  channel: string,
  onProblem: (problem: string) => void,
): ChatPort {
  const quietly = async (what: string, call: Promise<unknown>): Promise<void> => {
    try {
      await call;
    } catch (error) {
      onProblem(`${what}: ${slackErrorText(error)}`);
    }
  };
  const here = ({ channel: id, threadId }: ChatLocation) => ({
    channel: id,
    ...(threadId === null ? {} : { thread_ts: threadId }),
  });
  return {
    post: (message, { threadId, alsoInChannel, channel: into = channel }) => {
      const thread = threadId === null ? {} : { thread_ts: threadId, reply_broadcast: alsoInChannel };
      return delivered(
        client.chat.postMessage({ channel: into, ...renderSlackMessage(message), ...thread, ...noUnfurl }),
      );
    },
    edit: (ts, message) =>
      delivered(client.chat.update({ channel, ts, ...renderSlackMessage(message) }).then(() => ({ ts }))),
    remove: (ts) => quietly('chat.delete', client.chat.delete({ channel, ts })),
    reply: (location, message) =>
      delivered(client.chat.postMessage({ ...here(location), ...renderSlackMessage(message), ...noUnfurl })),
    // Slack shows a private message in a thread only if the thread already has a reply.
    replyPrivately(location, user, message) {
      const place = here(location.isNewThread ? { ...location, threadId: null } : location);
      const sent = client.chat.postEphemeral({ ...place, user, ...renderSlackMessage(message) });
      return delivered(sent.then(() => ({})));
    },
    openForm: (triggerId, form) =>
      quietly('views.open', client.views.open({ trigger_id: triggerId, view: renderSlackForm(form) })),
    async membersOf(usergroup) {
      const list = () => client.usergroups.users.list({ usergroup });
      try {
        const { users = [] } = await list().catch(list);
        return new Set(users);
      } catch (error) {
        onProblem(`usergroups.users.list ${usergroup}: ${slackErrorText(error)}`);
        return null;
      }
    },
  };
}

/** No link previews: a URL in telemetry must not make Slack fetch anything. */
const noUnfurl = { unfurl_links: false, unfurl_media: false };

interface Posted {
  readonly ts?: string;
  readonly message?: { readonly thread_ts?: string };
}

async function delivered(call: Promise<Posted>): Promise<ChatDelivery> {
  try {
    const { ts, message } = await call;
    return { ok: true, messageId: ts ?? '', threadId: message?.thread_ts ?? null };
  } catch (error) {
    return failureOf(error);
  }
}

function failureOf(error: unknown): ChatDelivery {
  if (error instanceof webApi.WebAPIRateLimitedError) {
    return { ok: false, code: 'busy', retryAfterMs: error.retryAfter * 1_000, detail: 'rate limited' };
  }
  if (!(error instanceof webApi.WebAPIPlatformError)) {
    return { ok: false, code: 'refused', retryAfterMs: failedRetryMs, detail: slackErrorText(error) };
  }
  const code = goneErrors.has(error.data.error) ? 'gone' : 'refused';
  return { ok: false, code, retryAfterMs: refusedRetryMs, detail: slackErrorText(error) };
}
