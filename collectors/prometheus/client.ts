import { t } from '../../model/messages/language.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import {
  fetchHttpText,
  type HttpAccess,
  type HttpFailure,
  type HttpTextResponse,
  httpFailure,
  prometheusUrlFixHint,
} from '../../net/fetch-text.ts';

/** A server's URL and the credentials for it. */
export interface HttpEndpoint extends HttpAccess {
  /** Base URL, including any path prefix. */
  readonly url: string;
}

export interface PrometheusRequest {
  /** Path relative to `/api/v1/`. */
  readonly path: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  /** A larger response is aborted. */
  readonly bytesMax: number;
}

export type PrometheusResponse = { readonly ok: true; readonly data: unknown } | HttpFailure;

/**
 * Sends one request to the Prometheus HTTP API. Never throws: a failure is returned as a message with a suggested fix.
 */
export async function callPrometheusApi(server: HttpEndpoint, request: PrometheusRequest): Promise<PrometheusResponse> {
  const url = `${server.url.replace(/\/+$/, '')}/api/v1/${request.path}?${new URLSearchParams(request.parameters)}`;
  const response = await fetchHttpText(url, server, request);
  return response.ok ? parseApiResponse(response, request.path) : response;
}

/**
 * Error messages with which Prometheus, Thanos, Mimir, VictoriaMetrics and managed services reject a query as too
 * large.
 */
const sizeLimit = /too (many|large|long|big|much)|exceed|limit|timed out|more than|not enough memory/i;
/**
 * Matches rate limit errors. These must not be treated as "query too large", because splitting the query would send
 * even more requests.
 */
const rateLimit = /too many (queries|requests|outstanding|concurrent)|rate.?limit|rate exceeded|throttl|concurren/i;

function parseApiResponse({ statusCode, text }: HttpTextResponse, path: string): PrometheusResponse {
  const envelope = tryParseJson(text) as Envelope | null | undefined;
  if (envelope?.status === 'success') return partialIn(envelope, path) ?? { ok: true, data: envelope.data };
  const isRefusal = [400, 413, 422].includes(statusCode) || statusCode >= 500;
  // A gateway may report "query too large" outside the `error` field or as plain text, so search the whole body.
  const other = isRefusal && sizeLimit.test(text.slice(0, 1_000)) && !text.startsWith('<') ? text.trim() : null;
  const error = typeof envelope?.error === 'string' ? envelope.error : statusCode === 413 ? '413' : other;
  if (error === null)
    return httpFailure(t`the response is not from a Prometheus API (${statusCode})`, prometheusUrlFixHint);
  const failed = httpFailure(
    t`the server returned: ${error.slice(0, 200)}`,
    t`check its log, or query fewer series with \`only\``,
  );
  const isTooLong = statusCode === 413 || (statusCode !== 429 && sizeLimit.test(error) && !rateLimit.test(error));
  return isTooLong ? { ...failed, isTooLong } : failed;
}

/**
 * Returns a failure if the response is incomplete. Thanos signals this with a warning, and VictoriaMetrics with
 * `isPartial`. PromQL info and warning annotations are ignored, because no data is missing.
 */
function partialIn({ warnings, isPartial }: Envelope, path: string): HttpFailure | null {
  // In a range query, Thanos's "No StoreAPIs matched" warning is harmless: the range is older than its oldest data.
  const harmless = path === 'query_range' ? /^PromQL (info|warning)|^No StoreAPIs matched/ : /^PromQL (info|warning)/;
  const texts = (Array.isArray(warnings) ? warnings : []).filter((one) => typeof one === 'string');
  const warning = isPartial === true ? 'isPartial' : texts.find((one) => !harmless.test(one));
  if (warning === undefined) return null;
  const why = t`its response is partial: ${warning.slice(0, 200)}`;
  return { ...httpFailure(why, t`check the stores behind it`), isPartial: true };
}

type Envelope = Readonly<Partial<Record<'status' | 'data' | 'error' | 'warnings' | 'isPartial', unknown>>>;
