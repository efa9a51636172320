import type { DeliveryFailure } from '../agent/ports.ts';
import { OutboundError } from '../net/error.ts';
import { retryAfterMsOf } from '../net/responses.ts';

/** An error response from a receiver, with whether and when to retry. */
export class ReceiverError extends Error {
  readonly failure: DeliveryFailure;

  constructor(message: string, failure: DeliveryFailure) {
    super(message);
    this.failure = failure;
  }
}

/** Retryable statuses below 500 (RFC 9110, RFC 8470, RFC 6585). */
const transientStatuses: ReadonlySet<number> = new Set([408, 409, 425, 429]);

/**
 * Converts a receiver's HTTP error response into a `ReceiverError`.
 * @param receiver the name to show in the message. Do not pass the URL path, which may hold a secret.
 * @param reason the receiver's own explanation, without secrets
 */
export function receiverErrorOf({ status, headers }: Response, receiver: string, reason?: string): ReceiverError {
  const permanent = status < 500 && !transientStatuses.has(status);
  return new ReceiverError(`${receiver} answered ${status}${reason ? `: ${reason}` : ''}`, {
    permanent,
    retryAfterMs: retryAfterMsOf(headers),
  });
}

/**
 * Decides whether a delivery error is permanent. Only rejections and redirects are; a closed port, a timeout or an
 * unreadable key file is retried.
 */
export function deliveryFailureOf(error: unknown): DeliveryFailure {
  return error instanceof ReceiverError
    ? error.failure
    : { permanent: error instanceof OutboundError && error.kind === 'redirect' };
}
