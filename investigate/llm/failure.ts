import { z } from 'zod';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { OutboundError } from '../../net/error.ts';
import { retryAfterMsOf } from '../../net/responses.ts';

/** Why a request to a model gave no usable reply. */
export class LlmFailure extends Error {
  /**
   * The error code, such as `HTTP_400`, `NO_ANSWER`, `CERTIFICATE_UNTRUSTED`, `FILE_UNUSABLE`, `REPLY_TOO_LARGE` or
   * `REPLY_TRUNCATED`.
   */
  readonly code: string;
  /** False if the server cannot have run the model. */
  readonly mayBeBilled: boolean;

  constructor(code: string, reason: string, mayBeBilled: boolean) {
    super(reason);
    this.code = code;
    this.mayBeBilled = mayBeBilled;
  }
}

/** An HTTP error with the server's own reason. */
export class LlmHttpError extends LlmFailure {
  readonly status: number;
  /** The request field that the server blames, or ''. */
  readonly parameter: string;
  readonly retryAfterMs: number | undefined;

  constructor({ status, statusText, headers }: Response, body: string) {
    const { reason, parameter } = parseLlmErrorBody(body);
    super(`HTTP_${status}`, reason || statusText, false);
    this.status = status;
    this.parameter = parameter;
    // OpenAI and Azure also give the wait in ms.
    const exactMs = Number(headers.get('retry-after-ms'));
    this.retryAfterMs = exactMs > 0 ? exactMs : (retryAfterMsOf(headers) ?? retryAfterMsIn(body));
  }
}

/** Gemini gives the wait only in the body: as `google.rpc.RetryInfo`, or in the message. */
function retryAfterMsIn(body: string): number | undefined {
  const seconds = /(?:"retryDelay":\s*"|(?:retry|try again) in )(\d+(?:\.\d+)?)s\b/i.exec(body)?.[1];
  return seconds === undefined ? undefined : Math.ceil(1_000 * Number(seconds));
}

const errorDetailShape = z.object({ message: z.string(), param: z.string().catch('') });
const errorShape = z.union([
  z.object({ error: errorDetailShape }).transform(({ error }) => error),
  z.object({ error: z.string() }).transform(({ error }) => ({ message: error, param: '' })),
  errorDetailShape,
]);

/**
 * Extracts the message from an LLM server's error response. Formats vary: Gemini wraps the error in a list, vLLM may
 * omit `error`, and a gateway may send HTML.
 */
export function parseLlmErrorBody(body: string): { readonly reason: string; readonly parameter: string } {
  const value = tryParseJson(body);
  const { message, param } = errorShape.safeParse(Array.isArray(value) ? value[0] : value).data ?? {};
  return { reason: (message ?? body.replace(/<[^<>]*>/g, ' ')).trim(), parameter: param ?? '' };
}

const codes: Partial<Record<OutboundError['kind'], string>> = {
  file: 'FILE_UNUSABLE',
  certificate: 'CERTIFICATE_UNTRUSTED',
  'too-large': 'REPLY_TOO_LARGE',
};

export function llmConnectionFailure(error: unknown, wasAborted: boolean): LlmFailure {
  if (!(error instanceof OutboundError)) return new LlmFailure('NO_ANSWER', (error as Error).message, wasAborted);
  const failure = new LlmFailure(codes[error.kind] ?? 'NO_ANSWER', error.message, error.mayHaveArrived);
  return Object.assign(failure, { cause: error });
}

const reasonMax = 200;

/**
 * Redacts an error message and shortens it to one line. `secrets` are removed by exact match, because a server may echo
 * an API key that no secret pattern recognizes.
 */
export function redactLlmErrorMessage(reason: string, secrets: readonly string[]): string {
  const plain = secrets.reduce((text, secret) => text.replaceAll(secret, '[secret]'), reason).slice(0, 4_096);
  return withoutSecrets(plain)
    .replace(/[\s\p{Cc}\p{Cf}]+/gu, ' ')
    .slice(0, reasonMax);
}
