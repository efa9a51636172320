import { isPlainMap } from '../model/collections/plain-map.ts';
import { OutboundHttp } from '../net/http-client.ts';
import type { HttpClientSettings } from '../net/settings.ts';

/** Default timeout for a receiver, in ms, so that a hanging request does not block the agent. */
const timeoutMs = 5_000;

/**
 * Sends one request, a POST by default, without retrying: the outbox retries from the journal.
 * @throws OutboundError
 */
export function sendToReceiver(
  settings: HttpClientSettings,
  url: string | URL,
  content: Parameters<OutboundHttp['fetch']>[1],
): Promise<Response> {
  return new OutboundHttp({ ...settings, timeout: settings.timeout ?? timeoutMs }).fetch(url, {
    method: 'POST',
    ...content,
  });
}

/** Appends a path to a base URL, keeping the base's own path. */
export function joinUrlPath(baseUrl: string, path: string): URL {
  return new URL(`${baseUrl.replace(/\/$/, '')}${path}`);
}

/** The fields of a JSON reply. There are none if the reply is something else, such as a proxy's error page. */
export async function jsonReplyOf(response: Response): Promise<Readonly<Record<string, unknown>>> {
  const reply: unknown = await response.json().catch(() => null);
  return isPlainMap(reply) ? reply : {};
}
