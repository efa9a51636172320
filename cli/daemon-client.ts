import { apiAddress } from '../api/address.ts';
import { findTokenForHumanUser, readApiTokenFile } from '../api/tokens.ts';
import { versionHeader } from '../api/version.ts';
import type { Config } from '../config/config.ts';
import { phrase, t, translated } from '../model/messages/language.ts';
import { shellQuote } from '../model/strings/shell-quote.ts';
import {
  commandRequest,
  type DaemonRequest,
  isConnectionRefused,
  jsonRequest,
  prepareDaemonRequest,
  problemDetailsOf,
  readJsonBody,
  repeatWhilePending,
} from '../net/daemon-client.ts';
import { type LightResponse, lightFetch } from '../net/light-fetch.ts';
import { checkDaemonVersion } from './daemon-version.ts';
import { CliError, exitCodes } from './io.ts';

/** Timeout for a response from the local daemon, in ms. */
const responseTimeoutMs = 10_000;
const rehearsalTimeoutMs = 60_000;

/** The HTTP status and parsed body of a daemon's response, or null if no daemon is listening. */
export type DaemonResponse = { readonly status: number; readonly body: unknown } | null;

type RequestWithToken = DaemonRequest & { readonly token: string | null };

/**
 * Sends a GET request to the daemon. Returns null if none is running, so that the caller can read the journal file
 * instead.
 */
export function getFromDaemon(config: Config, path: string, timeoutMs?: number): Promise<DaemonResponse> {
  return requestDaemon(config, path, { token: operatorSecret(config) }, timeoutMs);
}

/** Posts a command to the daemon, with an idempotency key that makes retries safe. */
export async function postToDaemon(config: Config, path: string, body: object): Promise<DaemonResponse> {
  return requestDaemon(config, path, { ...commandRequest('cli', body), token: operatorSecret(config) });
}

/**
 * Posts a slow command, such as one that runs a rehearsal or an LLM, and repeats the request while the daemon responds
 * with 202.
 * @param onPending called once, at the first 202
 */
export async function postToDaemonAndWait(
  config: Config,
  path: string,
  body: object,
  onPending = () => {},
): Promise<unknown> {
  const request = { ...commandRequest('cli', body), token: operatorSecret(config) };
  const attempt = async () => {
    const answer = await requestDaemon(config, path, request, rehearsalTimeoutMs);
    if (answer === null) throw noDaemonError(config);
    return answer;
  };
  return responseBodyOrThrow(await repeatWhilePending(attempt, (_answer, isFirst) => isFirst && onPending()));
}

/** Sends a request with a streamed response. Returns null if no daemon is running. */
export function streamFromDaemon<Result>(
  config: Config,
  path: string,
  body: object,
  follow: (response: LightResponse) => Promise<Result>,
): Promise<Result | null> {
  return fetchFromDaemon(config, path, { ...jsonRequest(body), token: operatorSecret(config) }, async (response) => {
    if (!response.ok) responseBodyOrThrow(await parseResponse(config, response));
    return follow(response);
  });
}

function requestDaemon(
  config: Config,
  path: string,
  request: RequestWithToken,
  timeoutMs = responseTimeoutMs,
): Promise<DaemonResponse> {
  return fetchFromDaemon(config, path, { ...request, timeoutMs }, (response) => parseResponse(config, response));
}

async function parseResponse(config: Config, response: LightResponse): Promise<NonNullable<DaemonResponse>> {
  const body = await readJsonBody(response);
  checkDaemonVersion(response.headers.get(versionHeader));
  if (response.status === 401 && problemDetailsOf(body).code === 'TOKEN_UNKNOWN') throw wrongDaemonError(config);
  return { status: response.status, body };
}

async function fetchFromDaemon<Result>(
  config: Config,
  path: string,
  { token, ...request }: RequestWithToken,
  read: (response: LightResponse) => Promise<Result>,
): Promise<Result | null> {
  const address = apiAddress(config);
  const url = address + path;
  try {
    const connection = { address: () => address, token: () => token };
    return await read(await lightFetch(...prepareDaemonRequest(connection, path, request)));
  } catch (error) {
    if (error instanceof CliError) throw error;
    if (isConnectionRefused(error)) return null;
    // The message of fetch is only "fetch failed".
    const { message, code = '' } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
    const reason = error instanceof SyntaxError ? t`another program is listening on that port` : message || code;
    throw new CliError(exitCodes.failed, {
      code: 'DAEMON_NOT_REACHED',
      message: `${url}: ${reason}`,
      where: url,
      hint: /SELF_SIGNED|^UNABLE_TO_/.test(code)
        ? t`set NODE_EXTRA_CA_CERTS to the file of the CA that signed api.tls.certFile`
        : 'homeostat doctor',
    });
  }
}

export const portConflictHint = phrase('give each daemon its own api.port');

/**
 * Builds the error for a daemon that rejects the token from our state directory. That can only happen if the daemon
 * uses a different state directory.
 */
function wrongDaemonError(config: Config): CliError {
  const where = apiAddress(config);
  const message = t`the daemon at ${where} does not belong to ${config.file}: it uses another state directory`;
  return new CliError(exitCodes.notAuthorised, {
    code: 'DAEMON_OTHER',
    message,
    where,
    hint: translated(portConflictHint),
  });
}

/** The operator's token; null if there is none, since local reads work without one. */
function operatorSecret(config: Config): string | null {
  const known = readApiTokenFile(config.stateDir);
  if (!known.ok && known.problem.code !== 'TOKENS_MISSING') throw new CliError(exitCodes.notAuthorised, known.problem);
  const token = known.ok ? findTokenForHumanUser(known.tokens) : undefined;
  return token?.secret ?? null;
}

/**
 * Returns the body of a successful response.
 * @throws CliError with the exit code that matches the HTTP error status
 */
export function responseBodyOrThrow(answer: NonNullable<DaemonResponse>): unknown {
  if (answer.status < 400) return answer.body;
  const problem = problemDetailsOf(answer.body);
  const summary = {
    code: problem.code ?? 'FAILED',
    message: problem.detail ?? t`the daemon answered ${answer.status}`,
    where: 'api',
    hint: problem.hint,
  };
  throw new CliError(exitCodeOf(answer.status), [summary, ...problem.errors]);
}

function exitCodeOf(status: number): number {
  if (status === 401 || status === 403) return exitCodes.notAuthorised;
  if (status === 404) return exitCodes.notFound;
  return status === 400 || status === 422 ? exitCodes.usage : exitCodes.failed;
}

/** Sends a command that requires a running daemon. */
export async function sendDaemonCommand(
  config: Config,
  path: string,
  body: object,
): Promise<{ readonly message: string }> {
  const answer = await postToDaemon(config, path, body);
  if (answer === null) throw noDaemonError(config);
  return responseBodyOrThrow(answer) as { readonly message: string };
}

export function noDaemonError(config: Config): CliError {
  return new CliError(exitCodes.failed, {
    code: 'DAEMON_NOT_RUNNING',
    message: t`the daemon is not reachable`,
    where: apiAddress(config),
    hint: t`start it: homeostat run --config ${shellQuote(config.file)}`,
  });
}
