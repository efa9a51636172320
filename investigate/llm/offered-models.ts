import { z } from 'zod';
import type { LlmServerConfig } from '../../config/model-server.ts';
import type { OutboundHttp } from '../../net/http-client.ts';
import { type LlmFailure, LlmHttpError } from './failure.ts';
import { llmEndpoint, setLlmAuthHeaders } from './providers.ts';
import type { LlmApi } from './server-compatibility.ts';

/** Anthropic says only `model: NAME`. */
const unknownModel =
  /^model: \S+$|\b(?:invalid|unknown|no such|not a valid) model\b|\bmodels?\b.{0,200}\b(?:not found|not exist|retired|decommissioned|been deprecated)/i;

export const isUnknownModel = (failure: LlmFailure): boolean =>
  failure instanceof LlmHttpError &&
  [400, 404, 410, 422].includes(failure.status) &&
  unknownModel.test(failure.message);

const listShape = z.object({ data: z.array(z.object({ id: z.string() })) });
const timeoutMs = 5_000;
/** With the count of the others, the list fits the length of a redacted message. */
const shownCharsMax = 185;

/** The server's models, those most like the configured one first; null if it lists none. */
export async function offeredModels(
  server: LlmServerConfig,
  api: LlmApi,
  http: OutboundHttp,
  signal: AbortSignal,
): Promise<string | null> {
  const url = llmEndpoint(server, api);
  url.pathname = url.pathname.replace(/(?:chat\/completions|responses|messages)$/, 'models');
  const headers = new Headers(api === 'anthropic' ? { 'anthropic-version': '2023-06-01' } : {});
  if (api === 'anthropic') url.searchParams.set('limit', '1000');
  try {
    await setLlmAuthHeaders(headers, server, api);
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
    const response = await http.fetch(url, { headers, signal: deadline, bytesMax: 4 * 2 ** 20 });
    const ids = listShape.parse(await response.json()).data.map(({ id }) => id.replace(/^models\//, ''));
    return shortList(
      ids.filter((id) => /^[\w./:@-]{1,100}$/.test(id)),
      server.model,
    );
  } catch {
    // The refusal itself is reported; the list would only have added to it.
    return null;
  }
}

function shortList(ids: readonly string[], wanted: string): string | null {
  const sharedChars = (id: string) => [...`${id}\n`].findIndex((char, at) => char !== wanted[at]);
  let chars = 0;
  const shown = ids
    .toSorted((a, b) => sharedChars(b) - sharedChars(a))
    .filter((id) => {
      chars += id.length + 2;
      return chars <= shownCharsMax;
    });
  return shown.join(', ') + (ids.length > shown.length ? ` and ${ids.length - shown.length} more` : '') || null;
}
