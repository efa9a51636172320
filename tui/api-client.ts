import type { ProposalResponse } from '../api/responses.ts';
import type { AgentCommand, CommandResult } from '../model/command.ts';
import { t } from '../model/messages/language.ts';
import type { CandidateAction, ProposalResult } from '../model/plans/proposal.ts';
import {
  commandRequest,
  type DaemonConnection,
  fetchDaemon,
  jsonRequest,
  problemDetailsOf,
  repeatWhilePending,
} from '../net/daemon-client.ts';
import type { ApprovalCard } from '../views/approval-card/types.ts';
import { httpRequestOf } from '../views/commands/request.ts';
import type { ViewReader } from './source.ts';

const responseTimeoutMs = 10_000;
const rehearsalTimeoutMs = 60_000;

/** An API request: a POST if it has a body, else a GET. */
interface OutgoingRequest {
  readonly path: string;
  readonly body?: object;
  readonly timeoutMs?: number;
}

type ResponseBody = Partial<ProposalResponse & { moves: CandidateAction[]; message: string }>;

/**
 * Sends a GET request. Returns null if the daemon is not ready (503) or does not know the resource (404).
 * @throws Error if the request fails
 */
export async function getDaemonJson(connection: DaemonConnection, path: string): Promise<unknown> {
  const response = await fetchDaemon(connection, path, { timeoutMs: responseTimeoutMs });
  if (response.status === 503 || response.status === 404) return null;
  if (!response.ok) throw refusal(response, path);
  return response.json();
}

/**
 * Opens the event stream after the given journal row.
 * @throws Error if it cannot be opened
 */
export async function openEventStream(
  connection: DaemonConnection,
  lastSeq: number,
  backlog: number,
  signal: AbortSignal,
): Promise<ReadableStream<Uint8Array>> {
  const headers = { accept: 'text/event-stream', 'last-event-id': String(lastSeq) };
  const response = await fetchDaemon(connection, `/v1/events?backlog=${backlog}`, { headers, signal });
  if (!response.ok || response.body === null) throw refusal(response, '/v1/events');
  return response.body;
}

/**
 * Asks a question and opens the investigation's stream.
 * @throws Error if it cannot be opened
 */
export async function openAskStream(
  connection: DaemonConnection,
  text: string,
  follows: boolean,
  signal: AbortSignal,
): Promise<Response> {
  const request = jsonRequest({ text, follows, conversation: `tui ${process.pid}` });
  const response = await fetchDaemon(connection, '/v1/ask', { ...request, signal });
  if (!response.ok) throw refusal(response, '/v1/ask');
  return response;
}

function refusal({ status }: Response, path: string): Error {
  if (status !== 401) return new Error(t`the daemon answered ${status} to ${path}`);
  return new Error(t`the daemon at that address belongs to another configuration: it rejects this token`);
}

/** Submits one command. An idempotency key makes resending harmless. */
export async function sendCommandToDaemon(
  connection: DaemonConnection,
  command: AgentCommand,
  closing?: AbortSignal,
): Promise<CommandResult> {
  const request = requestOf(command);
  if (request === null) return refused('COMMAND_UNKNOWN', t`this screen does not send ${command.type}`, null);
  try {
    const response = await send(connection, request, closing);
    const body = (await response.json()) as ResponseBody;
    if (response.ok) {
      const { moves, steps, approver } = body;
      const isForOthers = approver?.callerMayApprove === false;
      const message = isForOthers ? t`${body.decisionId} is waiting for another approver` : (body.message ?? t`done`);
      return { ok: true, message, ...(moves && { moves }), ...(steps && { proposed: body as ProposalResult }) };
    }
    const { code, detail, hint } = problemDetailsOf(body);
    return refused(code ?? 'FAILED', detail ?? t`the daemon answered ${response.status}`, hint);
  } catch (error) {
    return refused(
      'DAEMON_NOT_REACHED',
      t`delivery is unconfirmed: ${fetchErrorText(error)}`,
      t`check the request before you answer again`,
    );
  }
}

/** Sends the request, and repeats it while the daemon answers 202 (still working). */
function send(
  connection: DaemonConnection,
  { path, body, timeoutMs = responseTimeoutMs }: OutgoingRequest,
  closing?: AbortSignal,
): Promise<Response> {
  // When the user quits, abort only slow commands such as rehearsals. Quick commands are allowed to finish.
  const abort = closing && timeoutMs > responseTimeoutMs ? { signal: closing } : {};
  const request = { ...commandRequest('tui', body), timeoutMs, ...abort };
  // Read the token once, so that all retries come from the same caller even if the token file changes.
  const token = connection.token();
  return repeatWhilePending(
    () => fetchDaemon({ address: () => connection.address(), token: () => token }, path, request),
    (response) => response.body?.cancel(),
  );
}

function refused(code: string, message: string, hint: string | null): CommandResult {
  return { ok: false, code, message, hint };
}

function requestOf(command: AgentCommand): OutgoingRequest | null {
  const request = httpRequestOf(command);
  const isSlow = ['propose', 'draft-plan', 'offer-again'].includes(command.type);
  return request && isSlow ? { ...request, timeoutMs: rehearsalTimeoutMs } : request;
}

export function daemonViews(connection: DaemonConnection): ViewReader {
  const get = <View>(path: string, query: object = {}) =>
    getDaemonJson(connection, `${path}?${new URLSearchParams(Object.entries(query))}`) as Promise<View | null>;
  return {
    entities: (query) => get('/v1/entities', query),
    entity: (entity) => get('/v1/entity', { entity }),
    brief: (id) => get(`/v1/incidents/${id}/brief`),
    traffic: () => get('/v1/traffic'),
    incident: (id) => get(`/v1/incidents/${id}`),
    card: async (id) => (await get<{ card?: ApprovalCard }>(`/v1/decisions/${id}`))?.card ?? null,
  };
}

/** Describes why a request failed. `fetch` puts the system error in `cause`. */
export function fetchErrorText(error: unknown): string {
  const { message, cause } = error as { message: string; cause?: { code?: string; message?: string } };
  return cause?.code ?? cause?.message ?? message;
}
