import { AIMessage } from '@langchain/core/messages';
import type { LlmServerConfig } from '../../config/model-server.ts';
import type { OutboundHttp } from '../../net/http-client.ts';
import { parseChatCompletion, type RawAssistantMessage } from './chat-completion.ts';
import { LlmFailure, LlmHttpError, llmConnectionFailure, redactLlmErrorMessage } from './failure.ts';
import { llmEndpoint, protocolHeaders, setLlmAuthHeaders } from './providers.ts';
import { type LlmCall, llmRequestBody } from './request-body.ts';
import type { LlmServerCompatibility } from './server-compatibility.ts';

/**
 * Caps the response size so that an endless stream cannot exhaust memory. A stream takes a few hundred bytes per token.
 */
const bodyBytesMax = (outputTokens: number) => Math.max(2 ** 20, 500 * outputTokens);

/**
 * The HTTP exchange of one LLM request. LangChain and the SDKs wrap or drop errors, so the original failure is recorded
 * here.
 */
export class LlmHttpExchange {
  /** The request body that was sent to the server. */
  sent = '';
  received: RawAssistantMessage | undefined;
  failure: LlmFailure | undefined;
  readonly #call: LlmCall;
  readonly #server: LlmServerConfig;
  readonly #dialect: LlmServerCompatibility;
  readonly #http: OutboundHttp;
  #headers = new Headers();

  constructor(call: LlmCall, server: LlmServerConfig, dialect: LlmServerCompatibility, http: OutboundHttp) {
    this.#call = call;
    this.#server = server;
    this.#dialect = dialect;
    this.#http = http;
  }

  /**
   * The `fetch` given to the SDK. It always uses the configured URL, even if environment variables point the SDK
   * elsewhere.
   */
  readonly fetch: typeof fetch = async (_url, init) => {
    try {
      return await this.#post(JSON.parse(String(init?.body)), protocolHeaders(new Headers(init?.headers)));
    } catch (error) {
      this.failure = error instanceof LlmFailure ? error : llmConnectionFailure(error, this.#call.signal.aborted);
      throw this.failure;
    }
  };

  /** Removes this request's credentials from an error message. */
  redacted(reason: string): string {
    const { apiKeyHeader = 'api-key', headers = {} } = this.#server;
    const secrets = ['authorization', 'x-api-key', apiKeyHeader, ...Object.keys(headers)]
      .map((name) => this.#headers.get(name)?.split(' ').at(-1) ?? '')
      .filter((value) => value.length > 4);
    return redactLlmErrorMessage(reason, secrets);
  }

  async #post(sdkBody: Record<string, unknown>, headers: Headers): Promise<Response> {
    const { api } = this.#dialect;
    const { signal, messages, outputTokens } = this.#call;
    this.#headers = headers;
    // A POST is not sent again if the server has just closed a kept connection, and a new one costs little beside a reply.
    headers.set('connection', 'close');
    await setLlmAuthHeaders(headers, this.#server, api);
    this.sent = JSON.stringify(llmRequestBody(sdkBody, this.#call, this.#server, this.#dialect));
    const request = { method: 'POST', headers, body: this.sent, signal, bytesMax: bodyBytesMax(outputTokens) };
    const response = await this.#http.fetch(llmEndpoint(this.#server, api), request);
    const body = await response.text();
    if (!response.ok) throw new LlmHttpError(response, body);
    if (api !== 'chat') return new Response(body, { headers: { 'content-type': 'application/json' } });
    const calls = messages.flatMap((one) => (AIMessage.isInstance(one) ? (one.tool_calls ?? []) : []));
    const completion = parseChatCompletion(body, new Set(calls.map(({ id }) => id ?? '')));
    this.received = completion.choices[0]!.message;
    return Response.json(completion);
  }
}
