import { type IncomingMessage, request as plainRequest } from 'node:http';
import { request as secureRequest } from 'node:https';
import { setTimeout as wait } from 'node:timers/promises';
import { t } from '../model/messages/language.ts';
import { basicAuthFromUrl, basicAuthHeader, connectionPoolFor, proxyError } from './connection.ts';
import { OutboundError, toOutboundError } from './error.ts';
import { readSecretFile, readSettingFile } from './files.ts';
import { OAuthTokenCache } from './oauth2.ts';
import { proxyFor } from './proxy.ts';
import { readBodyBytes } from './responses.ts';
import { isSafeMethod, retryDelayAfterError, retryDelayAfterResponse } from './retry.ts';
import type { HttpClientSettings } from './settings.ts';

export interface OutboundRequest {
  readonly method?: string | undefined;
  readonly headers?: Headers | Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array | URLSearchParams | undefined;
  /** Aborts the request, its retries and the reading of the response body. */
  readonly signal?: AbortSignal | undefined;
  /** Maximum number of retries, if retrying is safe. Default 0, since most callers retry on their own. */
  readonly retries?: number;
  /** Never sent again after a broken connection, even if its method only reads. */
  readonly once?: boolean;
  /** The limit on the size of the response's headers. Default: that of Node.js, 16 KiB. */
  readonly headerBytesMax?: number;
}

interface Attempt {
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body: string | Uint8Array | undefined;
  readonly signal: AbortSignal | undefined;
}

const tokenTimeoutMs = 10_000;

/**
 * The HTTP client for all outbound requests (docs/reference/operations/network.md). Cheap to create: clients with the
 * same settings share connections and tokens. Does not follow redirects, and throws only `OutboundError`.
 */
export class OutboundHttp {
  readonly #settings: HttpClientSettings;

  constructor(settings: HttpClientSettings) {
    this.#settings = settings;
  }

  /**
   * Like the global `fetch`, but reads the whole body before it returns.
   * A `Headers` object in the request is modified: the configured headers are added, so that the caller knows which
   * values to redact.
   * @param request set `bytesMax: 0` to discard the body
   */
  async fetch(
    address: string | URL,
    request: OutboundRequest & { readonly bytesMax?: number } = {},
  ): Promise<Response> {
    const { bytesMax = 64 * 2 ** 20 } = request;
    const [url, signal] = [new URL(address), this.#deadline(request.signal)];
    const incoming = await this.#open(url, { ...request, signal });
    try {
      if (bytesMax === 0) incoming.destroy();
      const body = bytesMax === 0 ? Buffer.of() : await readBodyBytes(incoming, bytesMax);
      if (body === null) throw new OutboundError('too-large', t`the response is larger than ${bytesMax} bytes`);
      const headers = Object.entries(incoming.headers).map(([name, value]): [string, string] => [name, String(value)]);
      const init = { status: incoming.statusCode ?? 0, statusText: incoming.statusMessage ?? '', headers };
      const response = new Response(body.length === 0 ? null : body, init);
      return Object.defineProperty(response, 'url', { value: url.origin + url.pathname });
    } catch (error) {
      throw toOutboundError(error, url, signal);
    }
  }

  /** Returns the response as a stream, which the caller must read or destroy. Pass read errors to `toOutboundError`. */
  stream(address: string | URL, request: OutboundRequest = {}): Promise<IncomingMessage> {
    return this.#open(new URL(address), { ...request, signal: this.#deadline(request.signal) });
  }

  /** The configured headers and current credentials, for a library that sends its own requests. */
  async headers(url: URL): Promise<Record<string, string>> {
    const { headers: configured, oauth2, tokenFile, user, passwordFile } = this.#settings;
    const inUrl = basicAuthFromUrl(url);
    const headers: Record<string, string> = inUrl === undefined ? {} : { authorization: inUrl };
    for (const [name, value] of Object.entries(configured ?? {}))
      headers[name.toLowerCase()] =
        typeof value === 'string' ? value : await readSecretFile(value.file, `headers.${name}`);
    if (oauth2) headers.authorization = `Bearer ${await OAuthTokenCache.of(oauth2).token(this.#postForm)}`;
    else if (tokenFile) headers.authorization = `Bearer ${await readSecretFile(tokenFile, 'tokenFile')}`;
    else if (user)
      headers.authorization ??= basicAuthHeader(
        user,
        passwordFile ? (await readSettingFile(passwordFile, 'passwordFile')).trim() : '',
      );
    return headers;
  }

  /**
   * Posts to the OAuth token endpoint. It is a different server, so the configured headers and the client certificate
   * are not sent.
   */
  readonly #postForm = (url: string, body: URLSearchParams) => {
    const { proxy = null, caFile = null } = this.#settings;
    return new OutboundHttp({ proxy, caFile, timeout: tokenTimeoutMs }).fetch(url, {
      method: 'POST',
      body,
      retries: 2,
    });
  };

  #deadline(signal: AbortSignal | undefined): AbortSignal | undefined {
    const { timeout } = this.#settings;
    return timeout ? AbortSignal.any([AbortSignal.timeout(timeout), ...(signal ? [signal] : [])]) : signal;
  }

  async #open(url: URL, request: OutboundRequest): Promise<IncomingMessage> {
    const { method = 'GET', signal, retries = 0 } = request;
    for (let attempt = 0; ; attempt += 1) {
      const outcome = await this.#authorized(url, request).catch((error) => toOutboundError(error, url, signal));
      const isError = outcome instanceof OutboundError;
      const waitMs = isError
        ? retryDelayAfterError(outcome, method, attempt)
        : retryDelayAfterResponse(outcome, method, attempt);
      if (waitMs === null || attempt >= retries) {
        if (isError) throw outcome;
        return outcome;
      }
      if (!isError) outcome.destroy();
      await wait(waitMs, undefined, { signal }).catch(() => {
        if (isError) throw outcome;
        throw new OutboundError('timeout', t`${url.host} answered ${outcome.statusCode}, with no time left to retry`);
      });
    }
  }

  /**
   * Retries once with a new OAuth token after a 401. That is safe for any method, since the server did not process the
   * request.
   */
  async #authorized(url: URL, request: OutboundRequest): Promise<IncomingMessage> {
    const { oauth2 } = this.#settings;
    const prepared = () => rejectOnAbort(this.#prepare(url, request), request.signal);
    const attempt = await prepared();
    const incoming = await this.#send(url, attempt, request);
    const token = attempt.headers.authorization?.replace('Bearer ', '') ?? '';
    if (incoming.statusCode !== 401 || !oauth2 || !OAuthTokenCache.of(oauth2).reject(token)) return incoming;
    incoming.destroy();
    return this.#send(url, await prepared(), request);
  }

  async #prepare(
    url: URL,
    { method = 'GET', headers: own = {}, body: given, signal }: OutboundRequest,
  ): Promise<Attempt> {
    const configured = await this.headers(url);
    const isForm = given instanceof URLSearchParams;
    const body = isForm ? String(given) : given;
    const headers: Record<string, string> = { 'user-agent': 'homeostat' };
    if (isForm) headers['content-type'] = 'application/x-www-form-urlencoded';
    const live = Symbol.iterator in own ? (own as Headers) : null;
    for (const [name, value] of live ?? Object.entries(own)) headers[name.toLowerCase()] = value;
    for (const [name, value] of Object.entries(configured)) live?.set(name, value);
    Object.assign(headers, configured, body !== undefined && { 'content-length': String(Buffer.byteLength(body)) });
    const attempt = { method, headers, body, signal };
    const { sigv4 } = this.#settings;
    if (!sigv4) return attempt;
    const { sigV4SignedHeaders } = await import('./sigv4.ts');
    return { ...attempt, headers: await sigV4SignedHeaders(url, attempt, sigv4, this.#settings) };
  }

  async #send(
    url: URL,
    { method, headers, body, signal }: Attempt,
    { once, headerBytesMax }: OutboundRequest,
  ): Promise<IncomingMessage> {
    const proxy = proxyFor(url, this.#settings);
    const agent = await connectionPoolFor(url, this.#settings, proxy);
    // SigV4 signs spaces in the query as %20, and not all servers treat `+` as a space.
    const path = url.pathname + (this.#settings.sigv4 ? url.search.replaceAll('+', '%20') : url.search);
    const options = { agent, method, path, headers, signal, dialSignal: signal, maxHeaderSize: headerBytesMax };
    const request = url.protocol === 'https:' ? secureRequest : plainRequest;
    let incoming: IncomingMessage | null = null;
    while (incoming === null) {
      incoming = await new Promise<IncomingMessage | null>((resolve, reject) => {
        const sent = request(url.origin, options, resolve);
        // Detects that the server had already closed the reused keep-alive connection. A read-only request is then sent
        // again on another connection.
        const isStale = ({ code }: NodeJS.ErrnoException) =>
          !once && sent.reusedSocket && isSafeMethod(method) && (code === 'ECONNRESET' || code === 'EPIPE');
        sent.on('error', (error) => (isStale(error) ? resolve(null) : reject(error))).end(body);
      });
    }
    const { statusCode = 0 } = incoming;
    const isProxyRefusal = statusCode === 407 && proxy !== null;
    if (!isProxyRefusal && (statusCode < 300 || statusCode > 399)) return incoming;
    incoming.destroy();
    throw isProxyRefusal ? proxyError(proxy, t`authentication is required (407)`) : redirectError(incoming, url);
  }
}

/** Redirects are refused: they could send the request and its credentials to a server that was not configured. */
function redirectError({ statusCode, headers }: IncomingMessage, url: URL): OutboundError {
  const target = URL.parse(headers.location ?? '', url.origin + url.pathname);
  // Show only the origin, because webhook paths are secrets.
  const message = t`redirect ${statusCode} to ${target?.origin ?? '?'}, which is not followed`;
  return new OutboundError('redirect', message, { location: target ? target.origin + target.pathname : '?' });
}

/**
 * Rejects on abort without cancelling the work, so that one caller's timeout does not cancel a shared token request.
 */
export function rejectOnAbort<Value>(work: Promise<Value>, signal: AbortSignal | undefined): Promise<Value> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal?.reason);
    if (signal?.aborted) abort();
    signal?.addEventListener('abort', abort);
    work.then(resolve, reject).finally(() => signal?.removeEventListener('abort', abort));
  });
}
