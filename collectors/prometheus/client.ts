import { phrase, t, translated } from '../../model/words/language.ts';
import { bytesOf } from '../outbound/answers.ts';
import { fixOf, type OutboundError, outboundError } from '../outbound/error.ts';
import type { ClientSettings } from '../outbound/settings.ts';
import { OutboundHttp } from '../outbound-http.ts';

/** How a server lets us in. Files are read anew for each call: what they hold is renewed. */
export interface Access extends Pick<ClientSettings, 'proxy' | 'oauth2' | 'sigv4'> {
  readonly headers: NonNullable<ClientSettings['headers']>;
  readonly user: string | null;
  readonly passwordFile: string | null;
  readonly tokenFile: string | null;
  /** PEM file of the authority that signed its certificate; null trusts those that the system trusts. */
  readonly caFile: string | null;
  /** PEM files of our own certificate and its key, where the server asks for one. */
  readonly certFile?: string | null;
  readonly keyFile?: string | null;
  /** How often a request is repeated where that is safe; twice by default. */
  readonly retries?: number;
}

/** Where a server is, and how it lets us in. */
export interface Server extends Access {
  /** With the path under which its API begins, where it has one. */
  readonly url: string;
}

export interface Call {
  /** Below `/api/v1/`. */
  readonly path: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  /** An answer that is longer is not read to its end. */
  readonly bytesMax: number;
}

export interface Failure {
  readonly ok: false;
  readonly why: string;
  readonly fix: string;
  /** It was longer than the caller would read: a shorter stretch would have been answered. */
  readonly isTooLong?: true;
}

/** As it is told in one line. */
export const problemOf = ({ why, fix }: Failure): string => `${why}; ${fix}`;

export type Answer = { readonly ok: true; readonly data: unknown } | Failure;

const mebibyte = 2 ** 20;

/** Asks the HTTP API of Prometheus once. It never throws: whatever goes wrong is a sentence with its remedy. */
export async function ask(server: Server, call: Call): Promise<Answer> {
  const url = `${server.url.replace(/\/+$/, '')}/api/v1/${call.path}?${new URLSearchParams(call.parameters)}`;
  const page = await fetchPage(url, server, call);
  return page.ok ? understand(page) : page;
}

export interface Page {
  readonly ok: true;
  readonly statusCode: number;
  readonly mediaType: string;
  readonly text: string;
}

/** For what is no `GET`. */
export interface Sent {
  readonly method?: string | undefined;
  readonly body?: string | Uint8Array | undefined;
}

/** Reads one page. It never throws, and goes nowhere else: what lets us in is for this server alone. */
export async function fetchPage(
  url: string,
  access: Access,
  { signal, bytesMax, method, body }: Pick<Call, 'signal' | 'bytesMax'> & Sent,
): Promise<Page | Failure> {
  try {
    const http = new OutboundHttp({ ...access, isIntegration: true });
    const response = await http.stream(url, { method, body, signal, retries: access.retries ?? 2 });
    const { statusCode = 0, headers } = response;
    const bytes = await bytesOf(response, bytesMax);
    if (bytes === null) {
      const why = t`its response is larger than ${bytesMax / mebibyte} MiB`;
      return { ...failure(why, t`ask for fewer series with \`only\``), isTooLong: true };
    }
    if (statusCode === 401 || statusCode === 403) return failure(t`access denied (${statusCode})`, deniedFix(access));
    return { ok: true, statusCode, mediaType: headers['content-type'] ?? '', text: bytes.toString('utf8') };
  } catch (error) {
    return toFailure(outboundError(error, URL.parse(url) ?? new URL('about:blank'), signal));
  }
}

function deniedFix({ sigv4, oauth2 }: Access): string {
  return sigv4 || oauth2 ? t`check ${sigv4 ? '`sigv4`' : '`oauth2`'}, and that its identity may query` : accessFix;
}

const accessFix = phrase('set `tokenFile`, or `user` and `passwordFile`, for an account that may query');
const urlFix = phrase('write the address of its API in `url`, which for Mimir ends in `/prometheus`');

function understand({ statusCode, text }: Page): Answer {
  const said = parse(text);
  if (said?.status === 'success') return { ok: true, data: said.data };
  if (typeof said?.error === 'string') {
    const told = failure(
      t`it says: ${said.error.slice(0, 200)}`,
      t`check its log, or query fewer series with \`only\``,
    );
    return /too many samples|timed out/.test(said.error) ? { ...told, isTooLong: true } : told;
  }
  return failure(t`the response is not from a Prometheus API (${statusCode})`, urlFix);
}

function parse(text: string): { readonly status?: unknown; readonly data?: unknown; readonly error?: unknown } | null {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function toFailure(error: OutboundError): Failure {
  const { kind, message, details } = error;
  if (kind === 'timeout') return failure(message, t`check the load on the server`);
  if (kind === 'redirect')
    return failure(t`it redirects to ${details.location?.slice(0, 200)}, and redirects are not followed`, urlFix);
  const isUnreachable = ['dns', 'refused', 'unreachable', 'broken', 'proxy'].includes(kind);
  const fix = fixOf(error, (key) => `\`${key}\``, '`url`');
  return failure(isUnreachable ? t`it cannot be reached: ${message}` : message, fix);
}

function failure(why: string, fix: string): Failure {
  return { ok: false, why, fix: translated(fix) };
}
