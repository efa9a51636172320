import type { DecisionId, IncidentId } from './entity.ts';
import type { ReasonCode } from './reason-codes.ts';

/** A group of the policy's `people` that is called. */
export interface Callee {
  readonly group: string;
  /** Id of its Slack user group, where it has one. */
  readonly slackGroup?: string;
}

export interface Note {
  /** A page unless given. A notice wakes nobody and stays open nowhere; a resolve ends what the pages opened. */
  readonly kind?: 'page' | 'notice' | 'resolve';
  /** The same in every retry, so that a receiver can drop duplicates. */
  readonly id?: string;
  /** Names the incident in receivers that deduplicate; its id unless given. */
  readonly key?: string;
  readonly severity: 1 | 2 | 3 | 4;
  readonly title: string;
  readonly text: string;
  readonly incidentId: IncidentId | null;
  readonly decisionId: DecisionId | null;
  /** What did not do it without people, as a journal row will say it; null for what is about no incident. */
  readonly reason: { readonly rule: string; readonly code: ReasonCode } | null;
  /** Whose business it is; absent: whoever is reached. */
  readonly to?: readonly Callee[];
  /** Which rung of the policy's ladder that is, from 1. */
  readonly rung?: number;
}

/** How one notification stands with one receiver. */
export interface Delivery {
  readonly receiver: string;
  /** `failed`: rejected permanently. `abandoned`: the retries ended, by time, by a mute, or with the receiver's removal. */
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
  readonly kind: NonNullable<Note['kind']>;
  /** `noIncident` where it is about none. */
  readonly incidentId: IncidentId;
  readonly raisedAtMs: number;
  readonly note: Note;
  /** Empty where no receiver is configured for it. */
  readonly deliveries: readonly Delivery[];
}

/** Longest that any notification is retried, ms. */
export const retriedMsMax = 24 * 3_600_000;

export function isDelivered({ deliveries }: Pick<Notification, 'deliveries'>): boolean {
  return deliveries.some(({ status }) => status === 'delivered');
}

export function isOutstanding({ status }: Delivery): boolean {
  return status === 'pending' || status === 'retrying';
}
