import {
  isDeliveryOutstanding,
  isNotificationDelivered,
  type Notification,
  type NotificationDelivery,
  notificationRetryMsMax,
} from '../../model/alerts/paging.ts';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import { noIncident } from '../../model/entity.ts';
import { minuteMs } from '../../model/time.ts';
import { silencedUntilMs } from '../knowledge/incident-queries.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { activeMuteOf } from '../knowledge/notifications.ts';
import type { DeliveryFailure } from '../ports.ts';

/**
 * How long each kind of notification is retried, and the maximum delay between attempts, in ms. A page needs only an
 * hour, because escalation then sends a new one.
 */
const retries = {
  page: { forMs: 60 * minuteMs, backOffMsMax: 30_000 },
  notice: { forMs: 60 * minuteMs, backOffMsMax: 5 * minuteMs },
  resolve: { forMs: notificationRetryMsMax, backOffMsMax: 5 * minuteMs },
} as const;
/** Caps `Retry-After`, so that a page gets another attempt before it expires, in ms. */
const retryAfterMsMax = 30 * minuteMs;
/** Retry interval for a page that every receiver rejected, in case a key has been replaced, in ms. */
const rejectedRetryMs = 5 * minuteMs;

export interface DeliveryResult {
  readonly delivered: boolean;
  readonly detail: string;
  readonly failure?: DeliveryFailure | undefined;
}

export function createPendingDelivery(receiver: string, nowMs: number): NotificationDelivery {
  return { receiver, status: 'pending', attempts: 0, atMs: nowMs, retryAtMs: null, detail: '' };
}

/** The time until which nothing may be sent to a receiver, according to its `Retry-After` header. */
export function receiverPausedUntilMs(failure: DeliveryFailure | undefined, nowMs: number): number {
  return nowMs + Math.min(failure?.retryAfterMs ?? 0, retryAfterMsMax);
}

export function deliveryAfterAttempt(
  { kind }: Notification,
  before: NotificationDelivery,
  answer: DeliveryResult,
  nowMs: number,
): NotificationDelivery {
  const { delivered, detail, failure } = answer;
  const attempted = { receiver: before.receiver, attempts: before.attempts + 1, atMs: nowMs, retryAtMs: null, detail };
  if (delivered) return { ...attempted, status: 'delivered' };
  if (failure?.permanent) return { ...attempted, status: 'failed' };
  const backOffMs = exponentialBackoffMs(1_000, attempted.attempts, retries[kind].backOffMsMax);
  const retryAtMs = Math.max(nowMs + backOffMs, receiverPausedUntilMs(failure, nowMs));
  return { ...attempted, status: 'retrying', retryAtMs, rateLimited: retryAtMs > nowMs + backOffMs };
}

/** Whether a notification has expired, or an operator has since muted or silenced its incident. */
export function isNotificationWithdrawn(knowledge: Knowledge, notification: Notification, nowMs: number): boolean {
  const { kind, incidentId, raisedAtMs } = notification;
  if (nowMs - raisedAtMs >= retries[kind].forMs) return true;
  if (kind === 'resolve' || nowMs === raisedAtMs) return false;
  return activeMuteOf(knowledge, incidentId, nowMs) !== null || silencedUntilMs(knowledge, incidentId) > nowMs;
}

/** Whether this is a page for a still open incident that no receiver has accepted. */
export function isUndeliveredPage(knowledge: Knowledge, notification: Notification, nowMs: number): boolean {
  const { kind, incidentId } = notification;
  const isOpen = incidentId !== noIncident && knowledge.incidents.get(incidentId)?.resolvedAtMs === null;
  return (
    kind === 'page' &&
    isOpen &&
    !isNotificationDelivered(notification) &&
    !isNotificationWithdrawn(knowledge, notification, nowMs)
  );
}

export function isDeliveryDue(
  knowledge: Knowledge,
  notification: Notification,
  delivery: NotificationDelivery,
  nowMs: number,
): boolean {
  // If the clock was set back, retry at once instead of waiting for it to catch up.
  if (isDeliveryOutstanding(delivery)) return nowMs >= (delivery.retryAtMs ?? nowMs) || nowMs < delivery.atMs;
  const isRetryDue = delivery.status === 'failed' && nowMs - delivery.atMs >= rejectedRetryMs;
  return isRetryDue && isUndeliveredPage(knowledge, notification, nowMs);
}
