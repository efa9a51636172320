import type { Notifier } from '../agent/ports.ts';
import type { TeamsConfig } from '../config/message-receivers.ts';
import { receiverErrorOf } from './failure.ts';
import { messageNotifier, type PlainMessage, renderToFit } from './plain-message.ts';
import { readReceiverUrl } from './secrets.ts';
import { jsonReplyOf, sendToReceiver } from './send.ts';
import { exactLinesOf } from './written-text.ts';

/**
 * A workflow can post about 28 KB (https://learn.microsoft.com/connectors/teams/). It accepts a larger card and then
 * fails without telling the sender, so the card stays well below the limit in both UTF-8 and UTF-16.
 */
const requestBytesMax = 24_000;

const evaluated = /\{\{(?=DATE|TIME)/;

/** Posts each notification as an Adaptive Card to the webhook of a Microsoft Teams workflow. */
export function teamsNotifier(config: TeamsConfig): Notifier {
  return messageNotifier('teams', async (message) => {
    const url = await readReceiverUrl(config);
    const fits = (json: string) => Math.max(Buffer.byteLength(json), 2 * json.length) <= requestBytesMax;
    const isAltered = exactLinesOf(message.text).some((line) => evaluated.test(line));
    const response = await sendToReceiver(config, url, {
      headers: { 'content-type': 'application/json' },
      body: renderToFit(isAltered ? { ...message, text: message.shortText } : message, requestBodyOf, fits),
    });
    if (response.ok) return 'accepted by the Teams workflow';
    // Only the error's code is shown, because its message can quote the URL.
    const { code } = ((await jsonReplyOf(response)).error ?? {}) as { readonly code?: unknown };
    throw receiverErrorOf(response, url.host, /^[A-Za-z]{1,80}$/.exec(String(code ?? ''))?.[0]);
  });
}

function requestBodyOf({ kind, title, text, link }: PlainMessage): string {
  const color = { page: 'attention', notice: 'default', resolve: 'good' }[kind];
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const content = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.4',
    msteams: { width: 'Full' },
    body: [
      literalLine(title, { weight: 'bolder', size: 'medium', color }),
      ...lines.map((line, index) => ({ ...literalLine(line), ...(index > 0 && { spacing: 'none' }) })),
    ],
    ...(link !== null && { actions: [{ type: 'Action.OpenUrl', title: 'Homeostat', url: link }] }),
  };
  const card = { contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content };
  return JSON.stringify({ type: 'message', attachments: [card] });
}

/**
 * A `TextRun` does not render Markdown, as a `TextBlock` would. It does evaluate `{{DATE()}}` and `{{TIME()}}`, so those
 * are broken up. `<at>` mentions nobody, because the card declares no mention.
 */
function literalLine(text: string, style: object = {}) {
  const run = { type: 'TextRun', text: text.replace(new RegExp(evaluated, 'g'), '{{ '), ...style };
  return { type: 'RichTextBlock', inlines: [run] };
}
