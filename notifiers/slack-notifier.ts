import type { NotificationMessage, Notifier } from '../agent/ports.ts';
import type { OutboundSettings } from '../config/outbound.ts';
import { readSecretFile } from '../net/files.ts';
import { retryAfterMsOf } from '../net/responses.ts';
import { deliveryFailureOf, ReceiverError, receiverErrorOf } from './failure.ts';
import { type PlainMessage, plainMessageOf, renderToFit } from './plain-message.ts';
import { sendToReceiver } from './send.ts';
import { exactLinesOf, withoutWrittenText } from './written-text.ts';

export interface SlackNotifierOptions extends OutboundSettings {
  /** Base URL of the Web API, with a trailing slash. */
  readonly slackApiUrl: string;
  /** File that holds the bot's token; read for each page, so that a rotated token is taken up. */
  readonly botTokenFile: string;
  /** Id of the channel that pages go to. */
  readonly channel: string;
  /**
   * The channel of the team that owns a notification, if any. If Slack permanently rejects it, `channel` is used
   * instead.
   */
  readonly channelOf?: (note: NotificationMessage) => string | null;
}

/**
 * Slack errors that a retry cannot fix: a bad token, channel or message. Other errors, such as `ratelimited`, are
 * retried.
 */
const permanentErrors =
  /^(invalid_|not_|no_|missing_|token_|restricted_action|account_inactive|channel_not_found|is_archived|msg_too_long|(ekm_|team_)?access_)/;

/**
 * Posts each notification to a Slack channel with `chat.postMessage`. This works even if the chat bot is not connected.
 */
export function slackNotifier(options: SlackNotifierOptions): Notifier {
  return {
    name: 'slack',
    notify: (note, done) =>
      void postToOwner(options, note).then(
        () => done(true, 'accepted by Slack'),
        (error: Error) =>
          done(
            false,
            error instanceof ReceiverError ? error.message : `slack: ${error.message}`,
            deliveryFailureOf(error),
          ),
      ),
  };
}

async function postToOwner(options: SlackNotifierOptions, note: NotificationMessage): Promise<void> {
  const channel = options.channelOf?.(note) ?? null;
  if (channel === null) return post(options, note);
  return post({ ...options, channel }, note).catch((error) => {
    if (deliveryFailureOf(error).permanent) return post(options, note);
    throw error;
  });
}

/**
 * Posts one notification to Slack. Text is escaped so that only the paged groups are mentioned, and link previews are
 * off.
 */
async function post(options: SlackNotifierOptions, note: NotificationMessage): Promise<void> {
  const { slackApiUrl, botTokenFile, channel } = options;
  const { severity, title, incidentId, decisionId, to = [] } = note;
  const about = [incidentId, decisionId].filter((id) => id !== null).join(' ');
  const mentions = to.flatMap(({ slackGroup }) => (slackGroup === undefined ? [] : [`<!subteam^${slackGroup}> `]));
  const heading = `${(note.kind ?? 'page') === 'page' ? `SEV${severity} ` : ''}${title}`;
  const message = `${heading}\n${withoutWrittenText(note)}${about === '' ? '' : `\n${about}`}`;
  const response = await sendToReceiver(options, new URL('chat.postMessage', slackApiUrl), {
    headers: { authorization: `Bearer ${await readSecretFile(botTokenFile, 'botTokenFile')}` },
    body: new URLSearchParams({
      channel,
      text: mentions.join('') + escaped(message),
      ...(exactLinesOf(note.text).length > 0 && { blocks: literalBlocks(note, heading) }),
      unfurl_links: 'false',
      unfurl_media: 'false',
    }),
  });
  if (!response.ok) throw receiverErrorOf(response, 'slack');
  const answer = (await response.json()) as { readonly ok?: boolean; readonly error?: string };
  if (answer.ok === true) return;
  throw new ReceiverError(`rejected by Slack: ${answer.error ?? 'no reason given'}`, {
    permanent: permanentErrors.test(answer.error ?? ''),
    retryAfterMs: retryAfterMsOf(response.headers),
  });
}

/** Slack refuses a message whose blocks are much longer. */
const blocksLengthMax = 10_000;

/** Slack reads `*`, `_` and backticks in a message's text as markup, so a page with a command is sent as a literal block. */
function literalBlocks(note: NotificationMessage, heading: string): string {
  const mentions = (note.to ?? []).flatMap(({ slackGroup }) =>
    slackGroup ? { type: 'usergroup', usergroup_id: slackGroup } : [],
  );
  const render = ({ text }: PlainMessage) =>
    JSON.stringify([
      {
        type: 'rich_text',
        elements: [
          {
            type: 'rich_text_section',
            elements: [...mentions, { type: 'text', text: heading, style: { bold: true } }],
          },
          { type: 'rich_text_preformatted', elements: [{ type: 'text', text }] },
          ...(note.link
            ? [{ type: 'rich_text_section', elements: [{ type: 'link', url: note.link, text: note.link }] }]
            : []),
        ],
      },
    ]);
  return renderToFit(plainMessageOf(note), render, ({ length }) => length <= blocksLengthMax);
}

/** Escapes the three characters that form mentions and links (https://api.slack.com/reference/surfaces/formatting). */
function escaped(text: string): string {
  return text.replace(/&/g, '&amp;').replace(/</g, '&lt;').replace(/>/g, '&gt;');
}
