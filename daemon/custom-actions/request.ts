import type { CustomActionDeclaration } from '../../config/custom-actions.ts';
import { BoundedOutput } from '../../engines/shared/instance-commands.ts';
import type { EngineActionResponse } from '../../model/actions/action-answer.ts';
import { OutboundError } from '../../net/error.ts';
import { OutboundHttp } from '../../net/http-client.ts';

/** Sends a declared request once. Any status but 2xx is a failure. */
export async function sendDeclaredRequest(
  { method, url, body, ...settings }: NonNullable<CustomActionDeclaration['http']>,
  timeoutMs: number,
): Promise<EngineActionResponse> {
  const headers = new Headers(body === undefined ? {} : { 'content-type': 'application/json' });
  const request = { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(timeoutMs), once: true };
  try {
    const response = await new OutboundHttp(settings).stream(url, request);
    const { statusCode = 0 } = response;
    const evidence = withoutEchoes(await linesOf(response), headers);
    return { status: statusCode >= 200 && statusCode < 300 ? 'ok' : 'partial', detail: `HTTP ${statusCode}`, evidence };
  } catch (error) {
    if (!(error instanceof OutboundError)) throw error;
    // A server may redirect after it has acted.
    if (error.kind === 'redirect') return { status: 'partial', detail: error.message };
    return { status: error.mayHaveArrived ? 'unknown' : 'refused', detail: error.message };
  }
}

async function linesOf(response: AsyncIterable<Buffer>): Promise<string[]> {
  const output = new BoundedOutput();
  try {
    for await (const part of response) {
      output.write(part);
      if (output.isFull) break;
    }
    return output.lines();
  } catch (error) {
    // The status has already told the result.
    return [`… ${(error as Error).message}`];
  }
}

/** A server may echo the credentials that it was sent. */
function withoutEchoes(lines: readonly string[], headers: Headers): string[] {
  const secrets = [...headers]
    .filter(([name]) => name !== 'content-type' && name !== 'accept')
    .map(([, value]) => value.replace(/^(Bearer|Basic) /, ''))
    .filter((value) => value.length >= 6);
  return lines.map((line) => secrets.reduce((text, secret) => text.replaceAll(secret, '[secret]'), line));
}
