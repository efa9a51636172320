import type { Failure } from '../agent/ports.ts';

/** A receiver's refusal, with what it means for a retry. */
export class Refusal extends Error {
  readonly failure: Failure;

  constructor(message: string, failure: Failure) {
    super(message);
    this.failure = failure;
  }
}

/** Statuses below 500 that say "not now" rather than "not this request" (RFC 9110, RFC 8470, RFC 6585). */
const transientStatuses: ReadonlySet<number> = new Set([408, 409, 425, 429]);

/** @param who how the message names the receiver; never by its path, which may be a secret */
export function refusalOf({ status, headers }: Response, who: string): Refusal {
  const permanent = status < 500 && !transientStatuses.has(status);
  return new Refusal(`${who} answered ${status}`, { permanent, retryAfterMs: retryAfterMsOf(headers) });
}

/** Seconds or a date (RFC 9110, 10.2.3). A date is of the receiver's clock, so it is compared with the `Date` of its answer. */
export function retryAfterMsOf(headers: Headers): number | undefined {
  const value = headers.get('retry-after')?.trim() ?? '';
  const answeredAtMs = Date.parse(headers.get('date') ?? '') || Date.now();
  const waitMs = /^\d+(\.\d+)?$/.test(value) ? Number(value) * 1_000 : Date.parse(value) - answeredAtMs;
  return waitMs > 0 ? waitMs : undefined;
}

/** Anything but a refusal, such as a closed port, a timeout or an unreadable key file, may pass. */
export function failureOf(error: unknown): Failure {
  return error instanceof Refusal ? error.failure : { permanent: false };
}

/** `fetch` keeps the system's reason in the cause. */
export function reasonOf(error: Error): string {
  const code = (error.cause as { readonly code?: string } | undefined)?.code;
  return code === undefined ? error.message : `${error.message} (${code})`;
}
