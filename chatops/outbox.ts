import type { Clock, Timer } from '../agent/ports.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import type { RequestProgress } from '../views/request-progress.ts';
import { type ChatMessage, textChatMessage } from './message.ts';
import type { ChatDelivery, ChatPort } from './port.ts';
import type { ChatStore, FollowedRequest, StoredIncidentCard, ThreadNote } from './store.ts';

/** Shortest time between two edits of one message, ms. */
const editGapMs = 3_000;
/** Maximum lines per thread message; the rest go in the next message. */
const linesMax = 10;
/** A reply is given up after this many rate limits. */
const replyTriesMax = 5;

/** An incident's message, with the decision and plan that it shows. */
export interface RenderedIncidentCard {
  readonly message: ChatMessage;
  readonly decisionId: DecisionId | null;
  readonly planHash: string | null;
}

export interface ChatOutboxOptions {
  readonly port: ChatPort;
  readonly store: ChatStore;
  readonly clock: Clock;
  readonly timer: Timer;
  /** Renders an incident's current card; null if the incident is no longer known. */
  readonly draw: (incidentId: IncidentId) => RenderedIncidentCard | null;
  /** Null if the plan is no longer known. */
  readonly progressOf: (request: FollowedRequest) => RequestProgress | null;
  readonly onProblem: (problem: string) => void;
}

interface Job {
  readonly dueAtMs: number;
  run(): Promise<void>;
}

/**
 * Sends pending chat messages one at a time. An incident's main message goes out before the replies in its thread. A
 * crash right after sending can cause a message to be posted twice.
 */
export class ChatOutbox {
  readonly #options: ChatOutboxOptions;
  #running: Promise<void> | null = null;
  #again = false;
  /** End of the platform's rate limit; nothing is sent before this time. */
  #notBeforeMs = 0;
  /** Incidents whose chat message has an Approve button, as far as this process knows. */
  readonly #awaitingApproval = new Set<IncidentId>();
  /** Retry time per incident after a rejected message, so that one bad message does not block the others. */
  readonly #heldUntilMs = new Map<IncidentId | DecisionId | null, number>();
  /** Replies that met a rate limit. They may be private, so they are not stored. */
  readonly #replies = new Set<Job>();
  #stopped = false;
  #cancelTimer: () => void = () => {};

  constructor(options: ChatOutboxOptions) {
    this.#options = options;
  }

  /** Signals that there may be something to send. */
  wake(): void {
    this.#again = true;
    this.#running ??= this.#run().finally(() => {
      this.#running = null;
    });
  }

  /** Sends a reply at once, and again after a rate limit. */
  async reply(send: () => Promise<ChatDelivery>, triesLeft = replyTriesMax): Promise<void> {
    const delivery = await send();
    if (delivery.ok) return;
    if (delivery.code !== 'busy' || triesLeft === 1) return this.#options.onProblem(`reply: ${delivery.detail}`);
    this.#failed(delivery, null);
    const job: Job = {
      dueAtMs: 0,
      run: () => {
        this.#replies.delete(job);
        return this.reply(send, triesLeft - 1);
      },
    };
    this.#replies.add(job);
    this.wake();
  }

  /** Resolves when all due messages have been sent. */
  async idle(): Promise<void> {
    while (this.#running !== null) await this.#running;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#cancelTimer();
    await this.idle();
  }

  async #run(): Promise<void> {
    while (this.#again && !this.#stopped) {
      this.#again = false;
      const job = this.#next();
      if (job === null) continue;
      const dueAtMs = Math.max(job.dueAtMs, this.#notBeforeMs);
      if (dueAtMs <= this.#options.clock.nowMs()) {
        await job.run();
        this.#again = true;
        continue;
      }
      this.#cancelTimer();
      this.#cancelTimer = this.#options.timer.setAt(dueAtMs, () => this.wake());
    }
  }

  /** The job that is due first. */
  #next(): Job | null {
    const { store } = this.#options;
    const cards = store.unwritten().map((card): Job => {
      const isFree = card.messageId === null || this.#showsClosedRequest(card.incidentId);
      // An edit is dated in the future after the clock was set back.
      const gapEndMs = isFree || card.writtenAtMs > this.#options.clock.nowMs() ? 0 : card.writtenAtMs + editGapMs;
      return { dueAtMs: Math.max(gapEndMs, this.#heldUntil(card.incidentId)), run: () => this.#write(card) };
    });
    const jobs = [...this.#replies, ...cards, ...this.#requestJobs(), ...this.#noteJobs(store.notes())];
    return jobs.toSorted((a, b) => a.dueAtMs - b.dueAtMs)[0] ?? null;
  }

  /**
   * Whether the incident's message still has an Approve button although approval is no longer pending. Such a message
   * is updated without the usual delay between edits.
   */
  #showsClosedRequest(incidentId: IncidentId): boolean {
    return this.#awaitingApproval.has(incidentId) && !hasApproveButton(this.#options.draw(incidentId));
  }

  #requestJobs(): Job[] {
    const { store, progressOf } = this.#options;
    return store.requests().flatMap((request) => {
      const progress = progressOf(request);
      if (progress?.stage === request.stage || progress?.stage === 'waiting') return [];
      return { dueAtMs: this.#heldUntil(request.decisionId), run: () => this.#report(request, progress) };
    });
  }

  async #report(request: FollowedRequest, progress: RequestProgress | null): Promise<void> {
    const { store, port } = this.#options;
    if (progress === null) return store.forgetRequest(request);
    const { stage, title, lines } = progress;
    const { channel, threadId, decisionId } = request;
    const delivery = await port.post(textChatMessage(title, lines), { channel, threadId, alsoInChannel: false });
    if (!delivery.ok && delivery.code !== 'gone') return this.#delay(delivery, decisionId);
    if (delivery.ok && stage !== 'ended') store.saveRequest({ ...request, stage });
    else store.forgetRequest(request);
  }

  /** Creates one send job per incident, which combines its pending thread replies into one message. */
  #noteJobs(notes: readonly ThreadNote[]): Job[] {
    const firstOf = new Map(notes.toReversed().map((note) => [note.incidentId, note]));
    const sendable = [...firstOf.values()].filter(
      ({ incidentId }) => incidentId === null || this.#threadOf(incidentId) !== null,
    );
    return sendable.map((first) => this.#noteJob(first, notes));
  }

  #noteJob(first: ThreadNote, notes: readonly ThreadNote[]): Job {
    const together = notes.filter(
      (note) => note.incidentId === first.incidentId && note.alsoInChannel === first.alsoInChannel,
    );
    // A note of several lines is a message of its own.
    const end = together.findIndex(({ text }, index) => index === linesMax || text.includes('\n'));
    const batch = end < 0 ? together : together.slice(0, Math.max(1, end));
    return { dueAtMs: this.#heldUntil(first.incidentId), run: () => this.#postNotes(batch) };
  }

  #heldUntil(id: IncidentId | DecisionId | null): number {
    return this.#heldUntilMs.get(id) ?? 0;
  }

  #threadOf(incidentId: IncidentId): string | null {
    return this.#options.store.card(incidentId)?.messageId ?? null;
  }

  async #write(card: StoredIncidentCard): Promise<void> {
    const { store, port, clock, draw } = this.#options;
    const rendered = draw(card.incidentId);
    if (rendered === null) return store.markWritten(card, card.messageId, clock.nowMs(), card);
    const shown = { shownDecisionId: rendered.decisionId, shownPlanHash: rendered.planHash };
    const delivery =
      card.messageId === null
        ? await port.post(rendered.message, { threadId: null, alsoInChannel: false })
        : await port.edit(card.messageId, rendered.message);
    if (!delivery.ok) return this.#failed(delivery, card.incidentId);
    store.markWritten(card, delivery.messageId, clock.nowMs(), shown);
    if (hasApproveButton(rendered)) this.#awaitingApproval.add(card.incidentId);
    else this.#awaitingApproval.delete(card.incidentId);
  }

  async #postNotes(notes: readonly ThreadNote[]): Promise<void> {
    const { store, port } = this.#options;
    const { incidentId, alsoInChannel } = notes[0]!;
    const threadId = incidentId === null ? null : this.#threadOf(incidentId);
    const [title, ...lines] = notes.flatMap(({ text }) => text.split('\n'));
    const delivery = await port.post(textChatMessage(title!, lines), { threadId, alsoInChannel });
    if (!delivery.ok) return this.#failed(delivery, incidentId);
    if (incidentId !== null && delivery.threadId !== threadId) {
      // The thread's parent message was deleted, so the reply landed in the channel. Remove the reply; the parent will
      // be posted again first.
      await port.remove(delivery.messageId);
      return store.markDeleted(incidentId);
    }
    store.markSent(notes);
  }

  #failed(delivery: ChatDelivery & { ok: false }, incidentId: IncidentId | null): void {
    if (delivery.code === 'gone' && incidentId !== null) {
      this.#options.store.markDeleted(incidentId);
      return;
    }
    this.#delay(delivery, incidentId);
  }

  #delay(delivery: ChatDelivery & { ok: false }, id: IncidentId | DecisionId | null): void {
    const againAtMs = this.#options.clock.nowMs() + delivery.retryAfterMs;
    if (delivery.code === 'busy') {
      this.#notBeforeMs = againAtMs;
      return;
    }
    this.#heldUntilMs.set(id, againAtMs);
    this.#options.onProblem(delivery.detail);
  }
}

function hasApproveButton(rendered: RenderedIncidentCard | null): boolean {
  return rendered?.message.buttons.some(({ verb }) => verb === 'approve') ?? false;
}
