import type { z } from 'zod';
import type { ApiCallBudget } from '../agent/ports.ts';
import { t } from '../model/messages/language.ts';
import { tryParseJson } from '../model/strings/json.ts';
import { fetchHttpText, formatHttpFailure, type HttpAccess, type HttpMethodAndBody } from './fetch-text.ts';

export interface RestClientOptions {
  /** The server's name in error messages, such as `a JobManager`. */
  readonly what: string;
  readonly access: HttpAccess;
  readonly calls: ApiCallBudget;
  /** A custom fetch function, if `access` alone is not enough. */
  readonly load?: typeof fetchHttpText;
}

/** The engine rejected a request, so it had no effect. */
export class RequestRejected extends Error {}

const bytesMax = 64 * 2 ** 20;

export const callBudgetUsedUpMessage = (): string => t`the API call budget is used up; raise ownLimits.callsPerMinute`;

/** An HTTP client for one server of an engine. Responses are validated against a schema. */
export class RestClient {
  readonly url: string;
  readonly #options: RestClientOptions;

  constructor(url: string, options: RestClientOptions) {
    this.url = url.replace(/\/+$/, '');
    this.#options = options;
  }

  async get<Shape extends z.ZodType>(path: string, shape: Shape, signal: AbortSignal): Promise<z.output<Shape>> {
    const read = shape.safeParse(tryParseJson(await this.text(path, signal)));
    if (read.success) return read.data;
    const { path: at, message } = read.error.issues[0]!;
    throw new Error(
      t`the response of ${this.url}${path} is not what ${this.#options.what} returns (${at.join('.') || t`the whole body`}: ${message}); check the address and the version`,
    );
  }

  async text(path: string, signal: AbortSignal): Promise<string> {
    if (!this.#options.calls.take(1)) throw new Error(callBudgetUsedUpMessage());
    return this.#request(path, signal, {}, 'application/json');
  }

  /** @throws RequestRejected if the server rejects the request */
  async send(method: string, path: string, body: object, signal: AbortSignal): Promise<unknown> {
    const encoded = body instanceof FormData ? new Response(body) : Response.json(body);
    return tryParseJson(
      await this.#request(path, signal, { method, body: await encoded.bytes() }, encoded.headers.get('content-type')!),
    );
  }

  async #request(path: string, signal: AbortSignal, sent: HttpMethodAndBody, type: string): Promise<string> {
    const { access, load = fetchHttpText } = this.#options;
    const headers = { ...access.headers, 'content-type': type, accept: 'application/json, */*;q=0.1' };
    const response = await load(this.url + path, { ...access, headers }, { signal, bytesMax, ...sent });
    if (!response.ok) throw new Error(`${this.url}: ${formatHttpFailure(response).replace(/`url`.*/, 'its address')}`);
    if (response.statusCode < 300) return response.text;
    const detail = t`${this.url}${path} answers ${response.statusCode}: ${firstLine(response.text.replaceAll('\\n', '\n'))}`;
    throw response.statusCode < 500 ? new RequestRejected(detail) : new Error(detail);
  }
}

/** The first line of a stack trace or a response body, at most 200 characters. */
export const firstLine = (text: string): string => text.trim().split('\n', 1)[0]!.slice(0, 200);

/**
 * Probes all servers concurrently and returns the first that responds as active, so that a standby or a hanging server
 * causes no delay.
 */
export function findActiveServer<Found>(
  servers: readonly RestClient[],
  probe: (server: RestClient) => Promise<Found>,
): Promise<[RestClient, Found]> {
  return Promise.any(servers.map(async (server): Promise<[RestClient, Found]> => [server, await probe(server)])).catch(
    ({ errors }: AggregateError) => {
      throw new Error(errors.map(({ message }) => message).join('; '));
    },
  );
}
