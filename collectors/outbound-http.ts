import { readFile } from 'node:fs/promises';
import { getCACertificates } from 'node:tls';
import type { Dispatcher } from 'undici';
import type { Outbound } from '../config/outbound.ts';

export interface OutboundRequest {
  readonly method: string;
  readonly headers: Headers;
  readonly body?: string;
  /** The only timeout once the connection stands. */
  readonly signal: AbortSignal;
}

/** A file that a setting names cannot be used, so nothing was sent. The message never holds its content. */
export class UnusableFile extends Error {}

/** One line that goes into a header, read anew each time because secrets are rotated. */
export async function readSecret(path: string): Promise<string> {
  const text = (await readText(path)).trim();
  if (!/^[\x20-\x7e]+$/.test(text)) throw new UnusableFile(`${path} must hold one line of ASCII`);
  return text;
}

function readText(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(({ code }: NodeJS.ErrnoException) => {
    throw new UnusableFile(`${path} cannot be read (${code})`);
  });
}

/** HTTP to one server with the configured proxy, private CA and headers. It follows no redirect. */
export class OutboundHttp {
  readonly #settings: Outbound;
  #pool: { readonly ca: string | null; readonly dispatcher: Dispatcher } | null = null;

  constructor(settings: Outbound) {
    this.#settings = settings;
  }

  /** The configured headers are set on `request.headers` itself, so that the caller can redact their values in errors. */
  async fetch(url: URL, request: OutboundRequest): Promise<Response> {
    const undici = await import('undici');
    const { caFile, headers = {} } = this.#settings;
    for (const [name, value] of Object.entries(headers))
      request.headers.set(name, typeof value === 'string' ? value : await readSecret(value.file));
    const ca = caFile === undefined ? null : await readText(caFile);
    if (ca?.includes('-----BEGIN CERTIFICATE-----') === false)
      throw new UnusableFile(`${caFile} holds no PEM certificate`);
    if (this.#pool?.ca !== ca) {
      const tls = ca === null ? {} : { ca: [...getCACertificates('default'), ca] };
      const options = { ...this.#proxyFor(url), connect: tls, proxyTls: tls, headersTimeout: 0, bodyTimeout: 0 };
      void this.#pool?.dispatcher.close();
      this.#pool = { ca, dispatcher: new undici.EnvHttpProxyAgent(options) };
    }
    const { dispatcher } = this.#pool;
    // A redirect would carry the request, and perhaps a key, to a server that nobody configured.
    const response = await undici.fetch(url, {
      ...request,
      headers: [...request.headers],
      dispatcher,
      redirect: 'error',
    });
    return response as unknown as Response;
  }

  /** Plain HTTP to this machine bypasses the environment's proxy, which would read it and could not deliver it. */
  #proxyFor({ protocol, hostname }: URL) {
    const isLocal = protocol === 'http:' && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
    const { proxy = isLocal ? 'none' : undefined } = this.#settings;
    if (proxy === undefined) return {};
    const address = proxy === 'none' ? '' : proxy;
    return { httpProxy: address, httpsProxy: address, noProxy: '' };
  }
}
