import type { Problem } from '../../model/problem.ts';
import { type DaemonRequest, jsonRequest, problemDetailsOf, readJsonBody } from '../../net/daemon-client.ts';

/**
 * Sends one request to the HTTP API with the MCP client's token: over the network for stdio, in process for `POST
 * /mcp`.
 */
export type SendApiRequest = (path: string, request: Omit<DaemonRequest, 'timeoutMs'>) => Promise<Response>;

/**
 * Sends a GET, or a POST if there is a body.
 * @throws McpToolError
 */
export type McpApiClient = <Body>(path: string, body?: object) => Promise<Body>;

/** An error that the calling LLM should see. It is returned as the tool's result instead of as a protocol error. */
export class McpToolError extends Error {
  readonly problem: Omit<Problem, 'where'>;

  constructor({ code, message, hint }: Omit<Problem, 'where'>) {
    super(message);
    this.problem = { code, message, hint };
  }
}

export function createMcpApiClient(send: SendApiRequest, signal: AbortSignal): McpApiClient {
  // Mark the request as coming from MCP. The daemon then refuses it if the token can approve plans.
  const headers = { 'homeostat-face': 'mcp' };
  return async <Body>(path: string, body?: object) => {
    const response = await send(path, { ...jsonRequest(body, headers), signal });
    const answer = await readJsonBody(response).catch(() => null);
    if (response.ok && answer !== null) return answer as Body;
    const { code, detail, hint } = problemDetailsOf(answer);
    if (code !== undefined && detail !== undefined)
      throw new McpToolError({ code, message: detail, hint: hint && withToolNames(hint) });
    throw new McpToolError({
      code: 'DAEMON_NOT_REACHED',
      message: `the answer to ${path} (HTTP ${response.status}) is not from Homeostat`,
      hint: 'check the address of the daemon, and any proxy in front of it',
    });
  };
}

/** An MCP client has tools, and no command line. */
function withToolNames(hint: string): string {
  return hint
    .replace(/homeostat (?:plan )?(moves|status|why)\b/g, 'the tool $1')
    .replace(/homeostat incident show\b/g, 'the tool why on')
    .replace(/homeostat incidents?(?: list| ls)?\b/g, 'the tool incidents')
    .replace(/homeostat map\b/g, 'the tool inventory');
}
