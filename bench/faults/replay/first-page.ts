import type { NotificationMessage } from '../../../model/alerts/paging.ts';
import { OutboundHttp } from '../../../net/http-client.ts';
import { replace } from '../../../test/recordings/harness/replace.ts';
import type { Recording } from '../recording.ts';
import type { Stack } from '../stack.ts';
import { replayAndRead } from './replay-case.ts';

export interface FirstPage extends Pick<NotificationMessage, 'severity' | 'title' | 'text'> {
  /** How long after the fault it was sent. */
  readonly afterMs: number;
}

/** Requests to it are answered in this process, since a replay's clock does not wait for a server. */
const webhookUrl = 'http://127.0.0.1/first-page';

/** Replays a recording with a webhook, and returns the first page that the webhook got after the fault. */
export async function replayFirstPage(stack: Stack, recording: Recording): Promise<FirstPage | null> {
  const [faultAtMs = Number.POSITIVE_INFINITY] = recording.faultsAtMs;
  let first: FirstPage | null = null;
  const { fetch } = OutboundHttp.prototype;
  const receive: typeof fetch = async function (this: OutboundHttp, address, request) {
    if (String(address) !== webhookUrl) return fetch.call(this, address, request);
    const { kind = 'page', severity, title, text }: NotificationMessage = JSON.parse(String(request?.body));
    const afterMs = Date.now() - faultAtMs;
    if (kind === 'page' && afterMs >= 0) first ??= { severity, title, text, afterMs };
    return new Response();
  };
  using _webhook = replace(OutboundHttp.prototype, 'fetch', receive);
  return await replayAndRead(
    stack,
    { ...recording, addedConfig: `notify: { webhookUrl: "${webhookUrl}" }` },
    () => first,
  );
}
