import type { DecisionId, IncidentId } from '../entity.ts';
import type { ReasonCode } from '../plans/reason-codes.ts';

/** A group from the policy's `people` that is paged. */
export interface PagedGroup {
  readonly group: string;
  /** Id of the matching Slack user group, if there is one. */
  readonly slackGroup?: string;
}

export interface NotificationMessage {
  /** Defaults to `page`. A notice wakes no one and opens no alert; a resolve closes the alerts that pages opened. */
  readonly kind?: 'page' | 'notice' | 'resolve';
  /** The notification's id. It is the same in every retry, so that a receiver can drop duplicates. */
  readonly id?: string;
  /** The incident's deduplication key at receivers. Defaults to the incident id. */
  readonly key?: string;
  readonly severity: 1 | 2 | 3 | 4;
  readonly title: string;
  readonly text: string;
  /** The incident's address in the web UI, for receivers that can show it as a link or a button. */
  readonly link?: string;
  readonly incidentId: IncidentId | null;
  readonly decisionId: DecisionId | null;
  /** The rule and reason code that required an operator, as journalled. Null if there is no incident. */
  readonly reason: { readonly rule: string; readonly code: ReasonCode } | null;
  /** The groups to page. If absent, the receiver's default recipients. */
  readonly to?: readonly PagedGroup[];
  /** The escalation level, from 1. */
  readonly rung?: number;
}

/** The delivery status of one notification at one receiver. */
export interface NotificationDelivery {
  readonly receiver: string;
  /**
   * `failed`: rejected permanently. `abandoned`: retries stopped because of expiry, a mute, or the receiver's removal.
   */
  readonly status: 'pending' | 'retrying' | 'delivered' | 'failed' | 'abandoned';
  readonly attempts: number;
  /** When the status was set. */
  readonly atMs: number;
  readonly retryAtMs: number | null;
  /** `retryAtMs` is what the receiver asked for with `Retry-After`. */
  readonly rateLimited?: boolean;
  /** The receiver's last answer. */
  readonly detail: string;
}

/** One page, notice or resolve with its deliveries. It is journalled before it is sent, and again after every answer. */
export interface Notification {
  readonly type: 'notification';
  readonly atMs: number;
  readonly id: string;
  readonly kind: NonNullable<NotificationMessage['kind']>;
  /** `noIncident` if the notification is not about an incident. */
  readonly incidentId: IncidentId;
  readonly raisedAtMs: number;
  readonly note: NotificationMessage;
  /** Empty if no receiver is configured for the notification. */
  readonly deliveries: readonly NotificationDelivery[];
}

/** Longest that any notification is retried, ms. */
export const notificationRetryMsMax = 24 * 3_600_000;

export function isNotificationDelivered({ deliveries }: Pick<Notification, 'deliveries'>): boolean {
  return deliveries.some(({ status }) => status === 'delivered');
}

export function isDeliveryOutstanding({ status }: NotificationDelivery): boolean {
  return status === 'pending' || status === 'retrying';
}
