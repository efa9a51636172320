import { legacyPageKey, ownPageKey } from '../../model/alerts/own-problem.ts';
import type { PageRecord } from '../../model/alerts/page-record.ts';
import {
  isDeliveryOutstanding,
  isNotificationDelivered,
  type Notification,
  type NotificationDelivery,
  type NotificationMessage,
} from '../../model/alerts/paging.ts';
import { type IncidentId, noIncident } from '../../model/entity.ts';
import { type Incident, isHighSeverity } from '../../model/incident.ts';
import { inLanguage, type Language, t } from '../../model/messages/language.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { pagesOfIncident } from '../knowledge/notifications.ts';
import { redactText } from '../knowledge/redact.ts';
import type { ActiveAlert, DeliveryFailure, DeliveryWatcher, Notifier, PagerAcknowledgement } from '../ports.ts';
import {
  createPendingDelivery,
  type DeliveryResult,
  deliveryAfterAttempt,
  isDeliveryDue,
  isNotificationWithdrawn,
  isUndeliveredPage,
  receiverPausedUntilMs,
} from './delivery.ts';

/** A notifier that has not responded within this time has failed, whatever its own timeout, in ms. */
const responseTimeoutMs = 20_000;

export interface NotificationOutboxOptions {
  readonly knowledge: Knowledge;
  readonly notifiers: readonly Notifier[];
  readonly language?: Language | undefined;
  /** Journals the records and applies them to `knowledge`. */
  readonly record: (records: readonly (Notification | PageRecord)[]) => void;
  /** Asks for a `flush` soon. */
  readonly wake: () => void;
  readonly onAcknowledged: (taken: PagerAcknowledgement) => void;
  readonly onProblem: (receiver: string, problem: string) => void;
}

interface Attempt {
  readonly sentAtMs: number;
  answer: DeliveryResult | null;
}

/**
 * Delivers pages, notices and resolves to each receiver independently and at least once. Pending deliveries come from
 * the journal, so they survive a restart or failover (docs/adr/0011).
 */
export class NotificationOutbox {
  readonly #options: NotificationOutboxOptions;
  readonly #raised: { readonly note: NotificationMessage; readonly watch: DeliveryWatcher | undefined }[] = [];
  readonly #watchers = new Map<string, DeliveryWatcher>();
  /** Requests in flight, by `attemptKey`. */
  readonly #attempts = new Map<string, Attempt>();
  /** Pause deadlines by receiver: `Retry-After` applies to everything sent to that receiver. */
  readonly #pausedUntilMs = new Map<string, number>();
  /**
   * For each receiver, the deadline of the request that is re-sending its open alerts. Resolve messages wait for that
   * request, because it could reopen a resolved alert.
   */
  readonly #renewingUntilMs = new Map<string, number>();

  constructor(options: NotificationOutboxOptions) {
    this.#options = options;
    const deliveries = [...options.knowledge.notifications.values()].flat().flatMap((one) => one.deliveries);
    for (const { receiver, rateLimited, retryAtMs } of deliveries)
      if (rateLimited && retryAtMs !== null) this.#pausedUntilMs.set(receiver, retryAtMs);
  }

  /** Queues a notification, which the next `flush` records and sends. */
  raise(note: NotificationMessage, watch?: DeliveryWatcher): void {
    this.#raised.push({ note, watch });
  }

  /**
   * Queues one resolve message for each alert that has ended. Re-sends open alerts to the receivers that were paged, so
   * that the alerts do not expire.
   */
  renew(alerts: readonly ActiveAlert[], nowMs: number): void {
    for (const { note, endedAtMs } of alerts) {
      const isResolved =
        this.#notificationsOf(note.incidentId).findLast(({ kind }) => kind !== 'notice')?.kind === 'resolve';
      if (endedAtMs !== null && !isResolved) this.raise({ ...note, kind: 'resolve' });
    }
    const open = alerts.filter(({ endedAtMs }) => endedAtMs === null);
    for (const notifier of this.#options.notifiers) {
      const own = open.flatMap((alert) => this.#renewalFor(notifier, alert));
      if (notifier.renew === undefined || own.length === 0 || this.#isPaused(notifier.name, nowMs)) continue;
      this.#renewingUntilMs.set(notifier.name, nowMs + responseTimeoutMs);
      notifier.renew(own, (delivered, detail, taken = [], failure) => {
        this.#renewingUntilMs.delete(notifier.name);
        this.#pause(notifier.name, failure, nowMs);
        if (!delivered) this.#options.onProblem(notifier.name, detail);
        taken.forEach(this.#options.onAcknowledged);
      });
    }
  }

  /**
   * Records new notifications and delivery results, then sends whatever is due.
   * @returns whether any delivery is still outstanding
   */
  flush(nowMs: number): boolean {
    for (const { note, watch } of this.#raised.splice(0)) this.#open(note, watch, nowMs);
    const { knowledge } = this.#options;
    const isLive = (one: Notification) =>
      one.deliveries.some(isDeliveryOutstanding) || isUndeliveredPage(knowledge, one, nowMs);
    const live = [...knowledge.notifications.values()].flatMap((all) => all.filter(isLive));
    for (const notification of live.map((one) => this.#update(one, nowMs))) {
      for (const delivery of notification.deliveries) this.#sendIfDue(notification, delivery, nowMs);
    }
    return live.length > 0;
  }

  #notificationsOf(id: IncidentId | null): readonly Notification[] {
    return this.#options.knowledge.notifications.get(id ?? noIncident) ?? [];
  }

  #keyOf({ kind, incidentId, key, reason }: NotificationMessage): string {
    // Under the incident's key, a notice that is retried would hold up its page, or close it.
    if (kind === 'notice' && key !== undefined) return key;
    const { knowledge } = this.#options;
    const incident = incidentId === null ? undefined : knowledge.incidents.get(incidentId);
    if (incident !== undefined) return incidentPageKeyOf(knowledge, incident);
    return key ?? (reason === null ? legacyPageKey : ownPageKey(`plan-${reason.rule}`));
  }

  #open(raised: NotificationMessage, watch: DeliveryWatcher | undefined, nowMs: number): void {
    const { kind = 'page' } = raised;
    const incidentId = raised.incidentId ?? noIncident;
    const id =
      raised.id ??
      `${incidentId}-${nowMs}-${this.#notificationsOf(incidentId).filter((one) => one.raisedAtMs === nowMs).length + 1}`;
    const note = { ...raised, kind, id, key: this.#keyOf(raised) };
    const deliveries = this.#receiversOf(note).map((name) => createPendingDelivery(name, nowMs));
    const about = { id, kind, incidentId, raisedAtMs: nowMs, note, deliveries };
    const notification: Notification = { type: 'notification', atMs: nowMs, ...about };
    // A SEV1 or SEV2 page is recorded even if it has no receiver.
    if (deliveries.length > 0 || kind === 'notice' || (kind === 'page' && isHighSeverity(note)))
      this.#options.record([notification]);
    if (watch !== undefined) this.#watchers.set(id, watch);
    this.#notifyWatcher(notification);
  }

  #receiversOf(note: NotificationMessage): string[] {
    const isFor = (notifier: Notifier) => {
      if (note.kind === 'resolve') return this.#holdsAlert(notifier, note) || this.#wasInformed(notifier, note);
      // A receiver that handles escalation itself is only paged at the first level.
      return notifier.takes?.(note) !== false && !(notifier.escalates && (note.rung ?? 1) > 1);
    };
    return this.#options.notifiers.filter(isFor).map(({ name }) => name);
  }

  /** Whether a receiver may hold an open alert that the resolve must close. */
  #holdsAlert({ name, takes, renew }: Notifier, note: NotificationMessage): boolean {
    const { incidentId } = note;
    const pages = this.#notificationsOf(incidentId).filter(({ kind }) => kind === 'page');
    // Older releases did not record who got a page, and the agent resolves its own problems after every start.
    const mayBeUnrecorded = incidentId === null || pages.length > 0 || this.#options.knowledge.calls.has(incidentId);
    const wasPaged = pages.some(({ deliveries }) => deliveries.some(({ receiver }) => receiver === name));
    return renew !== undefined && (wasPaged || (mayBeUnrecorded && takes?.(note) !== false));
  }

  /** Whether a receiver has got a page or a notice about the incident, or is still to get one. */
  #wasInformed({ name }: Notifier, { incidentId }: NotificationMessage): boolean {
    const reaches = (delivery: NotificationDelivery) =>
      delivery.receiver === name && (delivery.status === 'delivered' || isDeliveryOutstanding(delivery));
    return (
      incidentId !== null &&
      this.#notificationsOf(incidentId).some(({ kind, deliveries }) => kind !== 'resolve' && deliveries.some(reaches))
    );
  }

  /**
   * Records the results of delivery attempts. If delivery is failing, also adds any new receivers, such as a team's
   * fallback.
   */
  #update(before: Notification, nowMs: number): Notification {
    const hasFailed = ({ receiver }: NotificationDelivery) =>
      this.#attempts.get(attemptKey(before, receiver))?.answer?.delivered === false;
    const needsMore = !isNotificationDelivered(before) || before.deliveries.some(hasFailed);
    const added = (needsMore ? this.#receiversOf(before.note) : [])
      .filter((name) => !before.deliveries.some(({ receiver }) => receiver === name))
      .map((name) => createPendingDelivery(name, nowMs));
    const deliveries = [...before.deliveries, ...added].map((one) => this.#settle(before, one, nowMs));
    if (deliveries.every((one, index) => one === before.deliveries[index])) return before;
    const after = { ...before, atMs: nowMs, deliveries };
    this.#options.record([
      after,
      ...(isNotificationDelivered(after) && !isNotificationDelivered(before) ? pageRecordOf(after) : []),
    ]);
    this.#notifyWatcher(after);
    return after;
  }

  #settle(notification: Notification, delivery: NotificationDelivery, nowMs: number): NotificationDelivery {
    const { knowledge, notifiers, onProblem } = this.#options;
    const { receiver } = delivery;
    const attempt = this.#attempts.get(attemptKey(notification, receiver));
    if (attempt === undefined) {
      const isOver =
        isNotificationWithdrawn(knowledge, notification, nowMs) || !notifiers.some(({ name }) => name === receiver);
      const ends = isDeliveryOutstanding(delivery) && isOver;
      return ends ? { ...delivery, status: 'abandoned', atMs: nowMs, retryAtMs: null } : delivery;
    }
    if (attempt.answer === null && nowMs - attempt.sentAtMs < responseTimeoutMs) return delivery;
    const answer = attempt.answer ?? { delivered: false, detail: `no answer within ${responseTimeoutMs / 1_000} s` };
    this.#attempts.delete(attemptKey(notification, receiver));
    this.#pause(receiver, answer.failure, nowMs);
    if (!answer.delivered) onProblem(receiver, answer.detail);
    return deliveryAfterAttempt(notification, delivery, answer, nowMs);
  }

  #notifyWatcher(notification: Notification): void {
    this.#watchers.get(notification.id)?.(notification);
    if (notification.deliveries.every(({ status }) => status !== 'pending')) this.#watchers.delete(notification.id);
  }

  #sendIfDue(notification: Notification, delivery: NotificationDelivery, nowMs: number): void {
    const { knowledge, notifiers, wake } = this.#options;
    const notifier = notifiers.find(({ name }) => name === delivery.receiver);
    const key = attemptKey(notification, delivery.receiver);
    if (notifier === undefined || this.#attempts.has(key) || !isDeliveryDue(knowledge, notification, delivery, nowMs))
      return;
    if (this.#isPaused(notifier.name, nowMs) || this.#wouldOvertake(notification, notifier.name, nowMs)) return;
    const attempt: Attempt = { sentAtMs: nowMs, answer: null };
    this.#attempts.set(key, attempt);
    const done = (delivered: boolean, detail: string, failure?: DeliveryFailure) => {
      attempt.answer = { delivered, detail: redactText(detail).slice(0, 300), failure };
      wake();
    };
    if (notification.kind !== 'resolve') notifier.notify(this.#withDelayNote(notification), done);
    else if (this.#holdsAlert(notifier, notification.note))
      notifier.renew!([this.#endedAlert(notification, nowMs)], (ok, detail, _, failure) => done(ok, detail, failure));
    else notifier.notify(this.#resolvedMessage(notification, notifier), done);
  }

  /**
   * The message for a receiver that has no alert to close. It has the lowest severity and mentions nobody, because
   * receivers may wake someone on severity alone. Where a message would open an alert, it goes as a notice.
   */
  #resolvedMessage({ note: { to: _, ...note } }: Notification, { renew }: Notifier): NotificationMessage {
    const title = inLanguage(this.#options.language ?? 'en', () => t`Resolved: ${note.title}`);
    return { ...note, kind: renew === undefined ? 'resolve' : 'notice', severity: 4, title };
  }

  /** Adds a note to a delayed page if its incident has been resolved in the meantime. */
  #withDelayNote({ kind, incidentId, note }: Notification): NotificationMessage {
    const { knowledge, language = 'en' } = this.#options;
    const incident = knowledge.incidents.get(incidentId);
    // An incident that was merged into another is not resolved.
    if (kind !== 'page' || incident?.resolvedAtMs == null || incident.title.code === 'part-of') return note;
    const line = inLanguage(language, () => t`This page was delayed; ${incidentId} has been resolved since.`);
    return { ...note, text: `${line}\n${note.text}` };
  }

  /**
   * Builds a resolved alert that ends now. With an earlier end time, Alertmanager would not resolve a page that was
   * delivered late.
   */
  #endedAlert({ note, incidentId, raisedAtMs }: Notification, nowMs: number): ActiveAlert {
    const [first] = pagesOfIncident(this.#options.knowledge, incidentId);
    return { note, sinceMs: first?.raisedAtMs ?? raisedAtMs, endedAtMs: nowMs };
  }

  /** True if sending now would reorder an incident's pages and resolves at this receiver. */
  #wouldOvertake({ id, kind, incidentId, note }: Notification, receiver: string, nowMs: number): boolean {
    if (kind === 'resolve' && nowMs < (this.#renewingUntilMs.get(receiver) ?? 0)) return true;
    const all = this.#notificationsOf(incidentId).filter((one) => one.note.key === note.key);
    const index = all.findIndex((one) => one.id === id);
    const isWaiting = (one: NotificationDelivery) => one.receiver === receiver && isDeliveryOutstanding(one);
    return all.slice(0, index).some((earlier) => earlier.kind !== kind && earlier.deliveries.some(isWaiting));
  }

  #renewalFor({ name, takes }: Notifier, alert: ActiveAlert): ActiveAlert[] {
    const { knowledge } = this.#options;
    const note = { ...alert.note, key: this.#keyOf(alert.note) };
    const pages = pagesOfIncident(knowledge, note.incidentId ?? noIncident);
    const has = ({ receiver, status }: NotificationDelivery) => receiver === name && status === 'delivered';
    if (pages.some(({ deliveries }) => deliveries.some(has))) return [{ ...alert, note, isDelivered: true }];
    // Older Homeostat versions did not record who got a page, so renew their alerts at every receiver that accepts
    // them.
    return note.key === note.incidentId && takes?.(note) !== false ? [{ ...alert, note }] : [];
  }

  #pause(receiver: string, failure: DeliveryFailure | undefined, nowMs: number): void {
    if (failure?.retryAfterMs !== undefined) this.#pausedUntilMs.set(receiver, receiverPausedUntilMs(failure, nowMs));
  }

  #isPaused(receiver: string, nowMs: number): boolean {
    return nowMs < (this.#pausedUntilMs.get(receiver) ?? 0);
  }
}

/**
 * The key by which receivers deduplicate an incident's alerts. It includes the opening time, because incident numbers
 * repeat across clusters. An incident that has been paged under another key keeps that one.
 */
export function incidentPageKeyOf({ calls, notifications }: Knowledge, { id, openedAtMs }: Incident): string {
  const first = notifications.get(id)?.find(({ kind }) => kind !== 'notice');
  return first?.note.key ?? (calls.has(id) ? id : `${id}-${openedAtMs}`);
}

function attemptKey({ id }: Notification, receiver: string): string {
  return `${id} ${receiver}`;
}

/** Builds the journal record saying that on-call was paged. It is written when the first receiver accepts the page. */
export function pageRecordOf({ id, kind, atMs, note }: Notification): PageRecord[] {
  const { incidentId, decisionId, severity, reason, rung = 1, to = [] } = note;
  if (kind !== 'page' || incidentId === null || reason === null) return [];
  const groups = to.map(({ group }) => group);
  return [{ type: 'call', atMs, incidentId, decisionId, severity, to: groups, rung, pageId: id, ...reason }];
}
