import { randomUUID } from 'node:crypto';
import { currentDisplayLanguage } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import type { LightRequest, LightResponse } from './light-fetch.ts';

/*
 * How the CLI, the TUI and the MCP server reach the daemon's API.
 * This file must not import anything else from net/, because the CLI loads it at startup.
 */

export interface DaemonConnection {
  /** Base URL of the daemon; looked up again on every attempt. */
  readonly address: () => string;
  /** The API token; null for anonymous local reads. */
  readonly token: () => string | null;
}

export interface DaemonRequest {
  /** GET if absent. */
  readonly method?: string;
  readonly headers?: Record<string, string>;
  readonly body?: string;
  /** Limit for each attempt, including its response body. Absent for streams. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** A POST if there is a body, else a GET. */
export function jsonRequest(body: object | undefined, headers: Record<string, string> = {}): DaemonRequest {
  const content = body === undefined ? { method: 'GET' } : { method: 'POST', body: JSON.stringify(body) };
  return { ...content, headers: { 'content-type': 'application/json', ...headers } };
}

/**
 * Builds the request for a command to the daemon. It carries a new idempotency key, so sending it twice runs the
 * command only once.
 */
export function commandRequest(frontEnd: 'cli' | 'tui', body: object | undefined): DaemonRequest {
  return jsonRequest(body, { 'idempotency-key': randomUUID(), 'homeostat-face': frontEnd });
}

/** Sends one request. Rejects on a network error, a timeout or a redirect, but not on an HTTP error status. */
export function fetchDaemon(connection: DaemonConnection, path: string, request: DaemonRequest): Promise<Response> {
  const [url, options] = prepareDaemonRequest(connection, path, request);
  return fetch(url, { ...options, redirect: 'error' });
}

/** The arguments for `fetch` or `lightFetch`. */
export function prepareDaemonRequest(
  connection: DaemonConnection,
  path: string,
  { timeoutMs, signal, ...request }: DaemonRequest,
): [url: string, options: LightRequest] {
  const url = connection.address() + path;
  const token = connection.token();
  const headers = {
    ...request.headers,
    ...(token !== null && { authorization: `Bearer ${token}` }),
    'accept-language': currentDisplayLanguage(),
    // Disable keep-alive. The daemon might close an idle connection just as it is reused, and a connection that stays
    // in use would delay the daemon's shutdown.
    connection: 'close',
  };
  const timeout = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
  const abort = signal && timeout ? AbortSignal.any([signal, timeout]) : (signal ?? timeout ?? null);
  return [url, { ...request, headers, signal: abort }];
}

/**
 * Repeats a slow command, such as one that runs a rehearsal or an LLM, while the daemon responds with 202.
 * @param attempt must send the same idempotency key each time
 */
export async function repeatWhilePending<Reply extends { readonly status: number }>(
  attempt: () => Promise<Reply>,
  onPending: (reply: Reply, isFirst: boolean) => unknown,
): Promise<Reply> {
  for (let isFirst = true; ; isFirst = false) {
    const reply = await attempt();
    if (reply.status !== 202) return reply;
    await onPending(reply, isFirst);
  }
}

/**
 * Returns null for an empty body.
 * @throws SyntaxError if the body is not JSON
 */
export async function readJsonBody(response: LightResponse): Promise<unknown> {
  const text = await response.text();
  return text === '' ? null : JSON.parse(text);
}

/** A problem+json body. `code` and `detail` may be missing if another program responded. */
interface ProblemDetails {
  readonly code: string | undefined;
  readonly detail: string | undefined;
  readonly hint: string | null;
  readonly errors: readonly Problem[];
}

export function problemDetailsOf(body: unknown): ProblemDetails {
  const { code, detail, hint, errors } = (body ?? {}) as Partial<ProblemDetails>;
  return { code, detail, hint: hint ?? null, errors: errors ?? [] };
}

/** True if the connection was refused, which means that no daemon is listening. */
export function isConnectionRefused(error: unknown): boolean {
  const cause = (error as { readonly cause?: { readonly code?: string; readonly errors?: { code?: string }[] } }).cause;
  return cause?.code === 'ECONNREFUSED' || (cause?.errors?.every(({ code }) => code === 'ECONNREFUSED') ?? false);
}
