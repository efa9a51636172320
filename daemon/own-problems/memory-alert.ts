import { randomUUID } from 'node:crypto';
import type { Logger } from 'pino';
import { dueEscalationLevel, pageRecipientsOf } from '../../agent/guard/escalation.ts';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { rememberNotification } from '../../agent/knowledge/notifications.ts';
import { redactText } from '../../agent/knowledge/redact.ts';
import { NotificationOutbox } from '../../agent/paging/outbox.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import type { Clock, DeliveryWatcher, NotificationMessage, Notifier } from '../../agent/ports.ts';
import { isDeliveryOutstanding, type Notification } from '../../model/alerts/paging.ts';
import { isHighSeverity } from '../../model/incident.ts';
import { minuteMs } from '../../model/time.ts';

export interface MemoryAlertPorts {
  readonly clock: Clock;
  readonly notifiers: readonly Notifier[];
  readonly logger: Logger;
}

/** The pages and resolves of one key. They are delivered from memory, because the journal may be what has failed. */
export class MemoryAlert {
  readonly #knowledge = createKnowledge();
  readonly #outbox: NotificationOutbox;
  readonly #clock: Clock;
  #renewedAtMs: number;
  #isAcknowledged = false;

  /**
   * @param earlier notifications to continue from
   * @param onChange called before a notification is first sent, and after every answer
   */
  constructor(ports: MemoryAlertPorts, earlier: readonly Notification[], onChange: DeliveryWatcher) {
    this.#clock = ports.clock;
    this.#renewedAtMs = ports.clock.nowMs();
    for (const one of earlier) rememberNotification(this.#knowledge, one);
    this.#outbox = new NotificationOutbox({
      knowledge: this.#knowledge,
      notifiers: ports.notifiers,
      record: (records) => {
        for (const record of records.filter((one) => one.type === 'notification')) {
          rememberNotification(this.#knowledge, record);
          onChange(record);
        }
      },
      wake: () => queueMicrotask(() => this.flush()),
      onAcknowledged: () => {
        this.#isAcknowledged = true;
      },
      onProblem: (source, problem) => ports.logger.warn({ source }, redactText(problem)),
    });
  }

  get notifications(): Notification[] {
    return [...this.#knowledge.notifications.values()].flat();
  }

  /** The last page, unless it has been resolved. */
  get openPage(): Notification | null {
    const last = this.notifications.at(-1);
    return last?.kind === 'page' ? last : null;
  }

  get isDelivering(): boolean {
    return this.notifications.some(({ deliveries }) => deliveries.some(isDeliveryOutstanding));
  }

  page(note: NotificationMessage, watch?: DeliveryWatcher): void {
    this.#outbox.raise(
      { ...note, id: randomUUID(), title: redactText(note.title), text: redactText(note.text) },
      watch,
    );
    this.flush();
  }

  /** Repeats an open SEV1 or SEV2 page at the level that is due, unless it was acknowledged in the paging tool. */
  escalate(policy: Policy): void {
    const page = this.openPage;
    if (page === null || this.#isAcknowledged || !isHighSeverity(page.note)) return;
    const incident = { id: page.incidentId, severity: page.note.severity };
    const rung = dueEscalationLevel(this.#knowledge, policy, incident, this.#clock.nowMs());
    if (rung !== null) this.page({ ...page.note, rung, to: pageRecipientsOf(policy, rung) });
  }

  resolve(note: NotificationMessage): void {
    // The outbox does not record a resolve that no receiver takes.
    this.page({ ...note, kind: 'resolve' }, (resolve) => rememberNotification(this.#knowledge, resolve));
  }

  /** Retries what is due, and keeps an open alert from expiring. */
  flush(): void {
    const nowMs = this.#clock.nowMs();
    this.#outbox.flush(nowMs);
    const page = this.openPage;
    if (page === null || Math.abs(nowMs - this.#renewedAtMs) < minuteMs) return;
    this.#renewedAtMs = nowMs;
    this.#outbox.renew([{ note: page.note, sinceMs: page.raisedAtMs, endedAtMs: null }], nowMs);
  }
}
