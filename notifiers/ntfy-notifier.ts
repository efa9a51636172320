import type { Notifier } from '../agent/ports.ts';
import { type NtfyConfig, ntfyTopicOf, ntfyUrlProblem } from '../config/message-receivers.ts';
import { receiverErrorOf } from './failure.ts';
import { messageNotifier, type PlainMessage, renderToFit } from './plain-message.ts';
import { invalidSecret, readReceiverSecret, readReceiverUrl, secretKeyOf, withoutSecrets } from './secrets.ts';
import { jsonReplyOf, sendToReceiver } from './send.ts';

/**
 * ntfy takes 4,096 bytes of text, and older servers apply that limit to the whole request. Push services carry
 * 4,000 bytes including ntfy's own fields (https://docs.ntfy.sh/publish/#limitations).
 */
const requestBytesMax = 3_600;

/** Publishes each notification to an ntfy topic. It is sent as JSON, because HTTP headers cannot carry every title. */
export function ntfyNotifier(config: NtfyConfig): Notifier {
  return messageNotifier('ntfy', async (message) => {
    const fields = renderToFit(message, fieldsOf, (all) => Buffer.byteLength(JSON.stringify(all)) <= requestBytesMax);
    const { response, reason } = await publishToNtfy(config, fields);
    if (!response.ok) throw receiverErrorOf(response, new URL(response.url).host, reason);
    return 'accepted by ntfy';
  });
}

/** Priorities 5 and 4 pop up and vibrate, 3 is an ordinary notification, and 2 is silent. Tags are shown as emoji. */
function fieldsOf({ kind, severity, title, text, link }: PlainMessage) {
  const priority = kind === 'page' ? Math.max(3, 6 - severity) : 2;
  const tag = { page: 'rotating_light', notice: 'information_source', resolve: 'white_check_mark' }[kind];
  return { title, message: text, priority, tags: [tag], ...(link !== null && { click: link }) };
}

/** @returns the response, with ntfy's error code and its reason if it rejected the message */
export async function publishToNtfy(config: NtfyConfig, fields: object) {
  const url = await readReceiverUrl(config);
  const problem = ntfyUrlProblem(url.href);
  if (problem !== null) throw invalidSecret(secretKeyOf(config, 'url'), problem);
  const topic = ntfyTopicOf(url.href)!;
  // JSON is posted to the server's root, which may be below a path of a reverse proxy.
  url.pathname = url.pathname.replace(/[^/]+\/?$/, '');
  const token = config.tokenEnv === undefined ? '' : await readReceiverSecret(config, 'token');
  const response = await sendToReceiver(config, url, {
    headers: { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) },
    body: JSON.stringify({ topic, ...fields }),
  });
  const { code, error } = await jsonReplyOf(response);
  return { response, code, reason: typeof error === 'string' ? withoutSecrets(error, topic, token) : undefined };
}
