import { redactText } from '../agent/knowledge/redact.ts';
import type { DeliveryWatcher, NotificationMessage, Timer } from '../agent/ports.ts';
import { type OwnProblem, type OwnProblemKey, ownPageKey, ownProblemTypes } from '../model/alerts/own-problem.ts';
import { isNotificationDelivered } from '../model/alerts/paging.ts';
import { type DisplayLanguage, inLanguage, phrase, t, translated } from '../model/messages/language.ts';
import { hourMs, minuteMs } from '../model/time.ts';
import { MemoryAlert, type MemoryAlertPorts } from './own-problems/memory-alert.ts';
import { repeat } from './own-problems/repeat.ts';

/** Interval at which a page is repeated while the agent cannot act, or while no receiver has accepted it, in ms. */
const repageIntervalMs = 15 * minuteMs;
/** The shortest time between two notices of an overload. */
const renoticeIntervalMs = 6 * hourMs;
/** How long a problem must stay away before its page is resolved. Counted in ticks, which no clock step shortens. */
const steadySeconds = 120;
/** How long the database may be away before that is paged. A routine restart or switchover takes less. */
const databaseGraceSeconds = 30;

/** What is wrong with the agent, in the shape of a `JournalError`. */
export interface AgentFaultCause {
  readonly code: string;
  localizedMessage(): string;
  readonly wayOut: string;
}

/** Tells a failure of the shared database from one of the state directory. */
export const storeProblemKeyOf = ({ code }: AgentFaultCause) => (code.startsWith('STORE_') ? 'database' : 'store');

interface SelfFaultOptions extends MemoryAlertPorts {
  readonly timer: Timer;
  readonly language?: DisplayLanguage | undefined;
  readonly databaseGraceSeconds?: number | undefined;
}

/** Tracks the problems of the agent itself, and pages each under its own key without relying on the journal or loop. */
export class AgentFaultTracker {
  /** Ends the retries, so that the process can exit. */
  readonly stop: () => void;
  /** Called whenever a page, or its resolve, changes. */
  onNotification: DeliveryWatcher = () => {};
  readonly #clusterId: string;
  readonly #options: SelfFaultOptions;
  readonly #current = new Map<OwnProblemKey, { code: string; sinceMs: number; tell(): string }>();
  readonly #alerts = new Map<string, MemoryAlert>();
  /** The pages to resolve, by their key at receivers. */
  readonly #ending = new Map<string, { note: NotificationMessage; secondsLeft: number }>();
  /** Absences add up until the database has been steady, so that one that keeps failing is paged too. */
  readonly #database = { awaySeconds: 0, backSeconds: 0 };
  #isOverloadNoticed = false;
  #overloadNoticedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clusterId: string, options: SelfFaultOptions) {
    this.#clusterId = clusterId;
    this.#options = options;
    this.stop = repeat(options, 1_000, () => this.#tick());
  }

  /** Why the agent cannot act, with the fix, in the current language; null if it can. */
  readonly now = (): string | null => this.problems().find(({ stopsActions }) => stopsActions)?.message ?? null;

  /** The current problems, the most severe first. */
  problems(): OwnProblem[] {
    const all = [...this.#current].map(([key, { code, sinceMs, tell }]) => {
      const { severity, stopsActions } = ownProblemTypes[key];
      return { key, code, severity, message: redactText(tell()), stopsActions, sinceMs };
    });
    return all.sort((a, b) => a.severity - b.severity);
  }

  has(key: OwnProblemKey): boolean {
    return this.#current.has(key);
  }

  /**
   * Records a problem, logs it and pages the on-call. May be called repeatedly.
   * @param then what happens once a cause that stops actions is fixed
   * @returns a promise that resolves when every receiver has responded
   */
  report(
    key: OwnProblemKey,
    cause: AgentFaultCause,
    then: string = phrase('it then resumes by itself'),
  ): Promise<void> {
    const { code, localizedMessage, wayOut } = cause;
    const { severity, stopsActions } = ownProblemTypes[key];
    const tell = () =>
      stopsActions
        ? t`the agent cannot act: ${localizedMessage()}; ${translated(wayOut)}; ${translated(then)}`
        : `${localizedMessage()}; ${translated(wayOut)}`;
    const before = this.#current.get(key);
    if (before?.code !== code)
      this.#options.logger[severity <= 2 ? 'error' : 'warn']({ source: key, code }, redactText(tell()));
    this.#current.set(key, { code, tell, sinceMs: before?.sinceMs ?? this.#options.clock.nowMs() });
    this.keepOpen(key);
    return this.#pageIfDue(key, tell);
  }

  /** Ends a problem. Its page is resolved once the problem has stayed away. */
  clear(key: OwnProblemKey): void {
    if (!this.#current.delete(key)) return;
    if (key === 'overload') this.#isOverloadNoticed = false;
    this.#options.logger.info({ source: key }, 'the problem is over');
    const page = this.#alerts.get(ownPageKey(key))?.openPage;
    if (page) this.#resolveLater(page.note);
  }

  /** Restarts the wait before a page is resolved, because its problem may not be over. */
  keepOpen(key: string): void {
    const ending = this.#ending.get(ownPageKey(key));
    if (ending !== undefined) ending.secondsLeft = steadySeconds;
  }

  /**
   * Resolves the page of every problem that stays away. An earlier process may have had no way to record what it paged,
   * and receivers ignore a resolve for a key that is not open.
   * @param only the problems to resolve, if not all
   */
  resolveInherited(only?: readonly string[]): void {
    const noteOf = (key: OwnProblemKey) => this.#noteOf(key, () => '');
    for (const key of Object.keys(ownProblemTypes) as OwnProblemKey[])
      if (ownProblemTypes[key].severity < 4 && !this.has(key) && (only?.includes(key) ?? true))
        this.#resolveLater(noteOf(key));
    if (!only) this.#resolveLater({ ...noteOf('store'), key: ownPageKey('policy') });
  }

  #resolveLater(note: NotificationMessage): void {
    this.#ending.set(note.key!, { note, secondsLeft: steadySeconds });
  }

  #tick(): void {
    this.#countDatabaseAbsence();
    for (const [key, { tell }] of this.#current) {
      this.keepOpen(key);
      void this.#pageIfDue(key, tell);
    }
    for (const [key, ending] of this.#ending) {
      // While the agent cannot act, it cannot tell whether a page that it did not send is over.
      if (!this.#alerts.get(key)?.openPage && this.now() !== null) ending.secondsLeft = steadySeconds;
      if (--ending.secondsLeft > 0) continue;
      this.#ending.delete(key);
      this.#alertOf(key).resolve(ending.note);
    }
    for (const [key, alert] of this.#alerts) {
      alert.flush();
      if (alert.openPage === null && !alert.isDelivering) this.#alerts.delete(key);
    }
  }

  #countDatabaseAbsence(): void {
    const database = this.#database;
    if (this.has('database')) {
      database.awaySeconds++;
      database.backSeconds = 0;
    } else if (++database.backSeconds >= steadySeconds) database.awaySeconds = 0;
  }

  async #pageIfDue(key: OwnProblemKey, tell: () => string): Promise<void> {
    const { severity, stopsActions } = ownProblemTypes[key];
    if (key === 'overload') return this.#noticeOverload(tell);
    if (severity === 4 || this.#options.notifiers.length === 0) return;
    const graceSeconds = this.#options.databaseGraceSeconds ?? databaseGraceSeconds;
    if (this.#current.get(key)?.code === 'STORE_UNREACHABLE' && this.#database.awaySeconds < graceSeconds) return;
    const alert = this.#alertOf(ownPageKey(key));
    const page = alert.openPage;
    if (page !== null) {
      const isRepeated = stopsActions || !(isNotificationDelivered(page) || alert.isDelivering);
      if (!isRepeated || Math.abs(this.#options.clock.nowMs() - page.raisedAtMs) < repageIntervalMs) return;
    }
    await new Promise<void>((answered) =>
      alert.page(this.#noteOf(key, tell), ({ deliveries }) => {
        if (deliveries.every(({ status }) => status !== 'pending')) answered();
      }),
    );
  }

  /** One notice, which wakes nobody. An agent that stays near its limit is overloaded again and again. */
  #noticeOverload(tell: () => string): void {
    const nowMs = this.#options.clock.nowMs();
    if (this.#isOverloadNoticed || Math.abs(nowMs - this.#overloadNoticedAtMs) < renoticeIntervalMs) return;
    [this.#isOverloadNoticed, this.#overloadNoticedAtMs] = [true, nowMs];
    this.#alertOf(ownPageKey('overload')).page({ ...this.#noteOf('overload', tell), kind: 'notice' });
  }

  #alertOf(key: string): MemoryAlert {
    const onChange: DeliveryWatcher = (changed) => {
      if (alert.notifications.some(({ kind }) => kind === 'page')) this.onNotification(changed);
    };
    const alert = this.#alerts.get(key) ?? new MemoryAlert(this.#options, [], onChange);
    this.#alerts.set(key, alert);
    return alert;
  }

  #noteOf(key: OwnProblemKey, tell: () => string): NotificationMessage {
    const { severity, title } = ownProblemTypes[key];
    const about = { key: ownPageKey(key), severity, incidentId: null, decisionId: null, reason: null };
    return inLanguage(this.#options.language ?? 'en', () => ({
      ...about,
      title: t`the agent of ${this.#clusterId} ${translated(title)}`,
      text: tell(),
    }));
  }
}
