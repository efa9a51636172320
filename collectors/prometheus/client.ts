import { readFile } from 'node:fs/promises';
import { type IncomingMessage, request as plainRequest, type RequestOptions } from 'node:http';
import { request as secureRequest } from 'node:https';
import { phrase, t, translated } from '../../model/words/language.ts';

/** How a server lets us in. Files are read anew for each call: what they hold is renewed. */
export interface Access {
  readonly headers: Readonly<Record<string, string>>;
  readonly user: string | null;
  readonly passwordFile: string | null;
  readonly tokenFile: string | null;
  /** PEM file of the authority that signed its certificate; null trusts those that the system trusts. */
  readonly caFile: string | null;
  /** PEM files of our own certificate and its key, where the server asks for one. */
  readonly certFile?: string | null;
  readonly keyFile?: string | null;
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

/** Takes the body as it arrives, instead of `text`. */
interface Streamed {
  readonly onChunk?: (chunk: Buffer) => void;
}

/** Reads one page. It never throws, and goes nowhere else: what lets us in is for this server alone. */
export async function fetchPage(
  url: string,
  access: Access,
  { signal, bytesMax, method, body, onChunk }: Pick<Call, 'signal' | 'bytesMax'> & Sent & Streamed,
): Promise<Page | Failure> {
  try {
    const response = await send(url, { ...(await accessTo(access)), signal, method }, body);
    const { statusCode = 0, headers } = response;
    if (statusCode >= 300 && statusCode < 400) {
      response.destroy();
      return failure(t`it redirects to ${headers.location?.slice(0, 200)}, and redirects are not followed`, urlFix);
    }
    const text = await textOf(response, bytesMax, onChunk);
    if (text === null) {
      const why = t`its response is larger than ${bytesMax / mebibyte} MiB`;
      return { ...failure(why, t`ask for fewer series with \`only\``), isTooLong: true };
    }
    if (statusCode === 401 || statusCode === 403) return failure(t`access denied (${statusCode})`, accessFix);
    return { ok: true, statusCode, mediaType: headers['content-type'] ?? '', text };
  } catch (error) {
    return toFailure(error as NodeJS.ErrnoException, signal);
  }
}

async function accessTo(access: Access): Promise<RequestOptions> {
  const { user, passwordFile, tokenFile } = access;
  const read = async (file: string | null | undefined) => (file ? (await readFile(file, 'utf8')).trim() : undefined);
  const [ca, cert, key] = await Promise.all([access.caFile, access.certFile, access.keyFile].map(read));
  const { headers } = access;
  const options = { headers, ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
  if (tokenFile !== null)
    return { ...options, headers: { ...headers, authorization: `Bearer ${await read(tokenFile)}` } };
  return user === null ? options : { ...options, auth: `${user}:${(await read(passwordFile)) ?? ''}` };
}

function send(url: string, options: RequestOptions, body: Sent['body']): Promise<IncomingMessage> {
  const request = url.startsWith('https:') ? secureRequest : plainRequest;
  return new Promise((resolve, reject) => {
    request(url, options, resolve).on('error', reject).end(body);
  });
}

async function textOf(response: IncomingMessage, bytesMax: number, onChunk: Streamed['onChunk']): Promise<string | null> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > bytesMax) return null;
    if (onChunk === undefined) chunks.push(chunk);
    else onChunk(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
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

function toFailure({ code = '', message }: NodeJS.ErrnoException, signal: AbortSignal): Failure {
  if (signal.aborted) return failure(t`the request timed out`, t`check the load on the server`);
  if (code === 'ENOENT' || code === 'EACCES')
    return failure(message, t`correct the path, or let this user read the file`);
  if (/ALERT_(CERTIFICATE|BAD_CERTIFICATE|UNKNOWN_CA)|CERTIFICATE_REQUIRED/.test(code))
    return failure(t`access denied: ${message}`, t`give \`certFile\` and \`keyFile\` of a certificate that it trusts`);
  if (/CERT|SIGNATURE|ALTNAME/.test(code))
    return failure(
      t`its certificate is not trusted: ${message}`,
      t`set \`caFile\` to the CA certificate that signed it`,
    );
  return failure(t`it cannot be reached: ${message || code}`, t`start it, or correct \`url\``);
}

function failure(why: string, fix: string): Failure {
  return { ok: false, why, fix: translated(fix) };
}
