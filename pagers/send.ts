import { readFileSync } from 'node:fs';
import { Refusal } from './failure.ts';

/** How long a receiver may take, ms. A page that hangs must not hold up the loop's answer for longer than a call may. */
const timeoutMs = 5_000;

/**
 * Sends one request, a POST unless told otherwise, once, to the receiver that is configured and to no other: a redirect would carry the page, and perhaps
 * a token, to a server that nobody chose.
 * @throws Error where nobody answers, and where the answer is a redirect, which it names
 */
export async function send(
  url: string | URL,
  content: Pick<RequestInit, 'method' | 'headers' | 'body'>,
): Promise<Response> {
  const signal = AbortSignal.timeout(timeoutMs);
  const response = await fetch(url, { method: 'POST', ...content, redirect: 'manual', signal });
  if (response.status < 300 || response.status > 399) return response;
  // Only the server is named: the paths of webhooks are secrets.
  const leadsTo = URL.parse(response.headers.get('location') ?? '', String(url))?.origin ?? 'nowhere';
  const message = `redirect ${response.status} to ${leadsTo}, which is not followed; configure the receiver itself`;
  throw new Refusal(message, { permanent: true });
}

/** An address below a configured one, which may have a path of its own. */
export function below(baseUrl: string, path: string): URL {
  return new URL(`${baseUrl.replace(/\/$/, '')}${path}`);
}

/** A key or token, read for each call, so that a rotated one is taken up. */
export function secretIn(file: string): string {
  return readFileSync(file, 'utf8').trim();
}
