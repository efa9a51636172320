import { noIncident } from '../../model/entity.ts';
import { type Delivery, isDelivered, isOutstanding, type Notification, retriedMsMax } from '../../model/paging.ts';
import { type Knowledge, silencedUntilMs } from '../knowledge/knowledge.ts';
import { muteOf } from '../knowledge/notifications.ts';
import type { Failure } from '../ports.ts';

const minuteMs = 60_000;
/** How long it is retried and the longest back-off, ms. After an hour the escalation policy raises a new page. */
const retries = {
  page: { forMs: 60 * minuteMs, backOffMsMax: 30_000 },
  notice: { forMs: 60 * minuteMs, backOffMsMax: 5 * minuteMs },
  resolve: { forMs: retriedMsMax, backOffMsMax: 5 * minuteMs },
} as const;
/** A longer `Retry-After` would let the page expire without another attempt, ms. */
const retryAfterMsMax = 30 * minuteMs;
/** A page that every receiver rejected is tried this often, because a key may have been replaced, ms. */
const rejectedRetryMs = 5 * minuteMs;

export interface Answer {
  readonly delivered: boolean;
  readonly detail: string;
  readonly failure?: Failure | undefined;
}

export function pendingDelivery(receiver: string, nowMs: number): Delivery {
  return { receiver, status: 'pending', attempts: 0, atMs: nowMs, retryAtMs: null, detail: '' };
}

/** Until when a receiver asked not to be sent anything. */
export function pausedUntilMs(failure: Failure | undefined, nowMs: number): number {
  return nowMs + Math.min(failure?.retryAfterMs ?? 0, retryAfterMsMax);
}

export function afterAnswer({ kind }: Notification, before: Delivery, answer: Answer, nowMs: number): Delivery {
  const { delivered, detail, failure } = answer;
  const attempted = { receiver: before.receiver, attempts: before.attempts + 1, atMs: nowMs, retryAtMs: null, detail };
  if (delivered) return { ...attempted, status: 'delivered' };
  if (failure?.permanent) return { ...attempted, status: 'failed' };
  const backOffMs = Math.min(1_000 * 2 ** attempted.attempts, retries[kind].backOffMsMax);
  const retryAtMs = Math.max(nowMs + backOffMs, pausedUntilMs(failure, nowMs));
  return { ...attempted, status: 'retrying', retryAtMs, rateLimited: retryAtMs > nowMs + backOffMs };
}

/** Whether its time is over, or an operator has since muted or silenced the incident. */
export function isWithdrawn(knowledge: Knowledge, notification: Notification, nowMs: number): boolean {
  const { kind, incidentId, raisedAtMs } = notification;
  if (nowMs - raisedAtMs >= retries[kind].forMs) return true;
  if (kind === 'resolve' || nowMs === raisedAtMs) return false;
  return muteOf(knowledge, incidentId, nowMs) !== null || silencedUntilMs(knowledge, incidentId) > nowMs;
}

/** A page that nobody has, about an incident that is still open. */
export function isUnheard(knowledge: Knowledge, notification: Notification, nowMs: number): boolean {
  const { kind, incidentId } = notification;
  const isOpen = incidentId !== noIncident && knowledge.incidents.get(incidentId)?.resolvedAtMs === null;
  return kind === 'page' && isOpen && !isDelivered(notification) && !isWithdrawn(knowledge, notification, nowMs);
}

export function isDue(knowledge: Knowledge, notification: Notification, delivery: Delivery, nowMs: number): boolean {
  // After the clock was set back, a time that lay ahead is not waited for.
  if (isOutstanding(delivery)) return nowMs >= (delivery.retryAtMs ?? nowMs) || nowMs < delivery.atMs;
  const isRested = delivery.status === 'failed' && nowMs - delivery.atMs >= rejectedRetryMs;
  return isRested && isUnheard(knowledge, notification, nowMs);
}
