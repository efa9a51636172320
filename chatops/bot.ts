import type { AgentCommand, CommandResult } from '../model/command.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { currentDisplayLanguage, inLanguage, t, term } from '../model/messages/language.ts';
import { escapeForDisplay } from '../model/text.ts';
import { hourMs } from '../model/time.ts';
import { listedIncidents } from '../views/agent-api.ts';
import { approvalCardOf } from '../views/approval-card/approval-card.ts';
import { approvalSubjectId, confirmsSubject } from '../views/approval-confirmation.ts';
import { decisionView } from '../views/decision.ts';
import { requestProgressOf } from '../views/request-progress.ts';
import { situationSourcesOf } from '../views/situation/sources.ts';
import { approvalForm, unshownTextRefusal } from './approval-message.ts';
import type { ChatBotOptions } from './bot-options.ts';
import { isOfOtherCluster, newCardToken } from './button-token.ts';
import type { CardOptions } from './card-parts.ts';
import { refreshCards } from './card-refresh.ts';
import { runReadOnlyChatCommand } from './chat-commands.ts';
import { Conversation, replyPrivately } from './conversation.ts';
import { withDisplayNames } from './display-names.ts';
import { handoverMessage, incidentCard } from './incident-card.ts';
import type { ButtonClick, ChatInteraction, SubmittedForm } from './interaction.ts';
import { fetchChatGroupMembers, unreadGroupsText } from './live-groups.ts';
import { type ChatMessage, signedByCluster, textChatMessage } from './message.ts';
import { ChatOutbox, type RenderedIncidentCard } from './outbox.ts';
import { queueChatUpdatesForRow } from './process-row.ts';
import { interactionRefusal, refusalText } from './refusals.ts';
import { SharedAppWatch } from './shared-app.ts';
import type { ChatButtonAction } from './store.ts';
import type { ChatTurn } from './turn.ts';

/**
 * The platform-independent chat bot. It shows the agent's state and submits commands to it; approvals are decided by
 * the agent. All of the bot's persistent state is in the store.
 */
export class ChatBot {
  readonly sharedApp: SharedAppWatch;
  readonly #options: ChatBotOptions;
  readonly #outbox: ChatOutbox;
  readonly #cardOptions: Required<CardOptions>;
  readonly #conversation: Conversation;
  readonly #inFlight = new Map<string, Promise<CommandResult>>();
  #stopRefresh: () => void = () => {};
  #unsubscribe: () => void = () => {};

  constructor(options: ChatBotOptions) {
    const { port, names, store, clusterId } = options;
    this.sharedApp = new SharedAppWatch(options);
    this.#options = { ...options, port: withDisplayNames(port, (id) => names?.[id] ?? store.user(id)?.name ?? null) };
    this.#cardOptions = {
      pageUrl: options.pageUrl,
      tokenOf: (action) => store.tokenOf(action, () => newCardToken(clusterId)),
    };
    this.#conversation = new Conversation(options.api, options.clock, this.#cardOptions);
    this.#outbox = new ChatOutbox({
      ...this.#options,
      draw: (id) => inLanguage(options.language, () => this.#renderCard(id)),
      progressOf: ({ decisionId, language }) =>
        inLanguage(language, () => {
          const [view, card] = [
            decisionView(options.api.knowledge(), decisionId),
            approvalCardOf(options.api, decisionId),
          ];
          return view && card && requestProgressOf({ ...view, card });
        }),
    });
  }

  /** Catches up on the rows journalled while the bot was down. On the first start, posts only the open incidents. */
  start(): void {
    const { api, store } = this.#options;
    if (store.cursor() === null) {
      const open = listedIncidents(api.knowledge()).filter(({ resolvedAtMs }) => resolvedAtMs === null);
      store.commitRow(api.headSeq(), () => {
        for (const incident of open) store.markChanged(incident.id, incident.severity);
      });
    }
    this.#catchUp();
    this.#unsubscribe = api.onRow(() => this.#catchUp());
    this.#stopRefresh = refreshCards(this.#options, () => this.#outbox.wake());
  }

  async stop(): Promise<void> {
    this.#unsubscribe();
    this.#stopRefresh();
    await this.#outbox.stop();
  }

  /** Resolves when all due messages have been sent. */
  idle(): Promise<void> {
    return this.#outbox.idle();
  }

  async click(click: ButtonClick): Promise<void> {
    const turn = this.#turnOf(click, click.token);
    const answer = this.#conversation.confirmations.answerOf(turn, click.token);
    if (answer === 'not-yours')
      return replyPrivately(turn, () => t`Only the sender of the command can answer. Nothing has changed.`);
    // Only this agent knows the token, so the click is surely meant for it.
    if (answer !== null) return this.#conversation.answer(turn, `${answer} --cluster ${turn.clusterId}`);
    const action = this.#options.store.actionOf(click.token);
    const refusal = this.#inUserLanguage(
      click,
      () =>
        (action === null ? this.#misdelivered(click.token) : null) ??
        interactionRefusal(this.#options, click) ??
        (action === null ? t`This button has expired; nothing ran.` : null),
    );
    if (refusal !== null || action === null) return this.#replyPrivately(click, () => refusal ?? '');
    switch (action.verb) {
      case 'approve':
      case 'deny':
        return this.#confirm(click, action);
      case 'details':
        return this.#details(click, action);
      case 'keep':
        return this.#conversation.run(turn, { type: 'keep', incidentId: action.incidentId });
      case 'offer-again':
        // A refusal may pass, so a later click is not a duplicate.
        return this.#conversation.offerAgain(
          this.#turnOf(click, `${click.token} ${click.atMs}`),
          action.decisionId ?? action.incidentId,
        );
      case 'own':
        // Include the click's time in the idempotency key. A user may later click the same button again to take the
        // incident back, and that must not count as a duplicate.
        return this.#act(click, { type: 'own', incidentId: action.incidentId }, `${click.token} ${click.atMs}`);
      case 'stop-after-step': {
        const { decisionId } = action;
        if (decisionId === null) return this.#replyPrivately(click, () => t`There is nothing to stop; nothing ran.`);
        return this.#conversation.run(turn, { type: 'stop-after-step', decisionId, why: `${turn.person.id} asked` });
      }
      default:
        action.verb satisfies never;
    }
  }

  /**
   * Checks the id that the user typed to confirm an approval or rejection. Returns an error message, or
   * null if the id is right.
   */
  checkForm({ token, number, ...who }: Pick<SubmittedForm, 'userId' | 'token' | 'number'>): string | null {
    const action = this.#options.store.actionOf(token);
    if (action === null)
      return this.#inUserLanguage(who, () => this.#misdelivered(token) ?? t`This form has expired; nothing ran.`);
    const wanted = approvalSubjectId(action.incidentId, action.decisionId ?? '');
    return confirmsSubject(number, wanted) ? null : this.#inUserLanguage(who, () => t`type ${wanted} to confirm`);
  }

  async submitForm(form: SubmittedForm): Promise<void> {
    const action = this.#options.store.actionOf(form.token);
    const refusal = this.#inUserLanguage(form, () => interactionRefusal(this.#options, form) ?? this.checkForm(form));
    if (refusal !== null || action === null) return this.#replyPrivately(form, () => refusal ?? '');
    await this.#answer(form, action, form.note, form.token);
  }

  /**
   * Handles a message that a user sent to the bot.
   * @param key a unique id of the message, so that a duplicate delivery is ignored
   */
  onMessage(interaction: ChatInteraction, text: string, key: string): Promise<void> {
    this.sharedApp.noteMessage(interaction.location);
    return this.#conversation.answer(this.#turnOf(interaction, key), text);
  }

  /** An edit can come long after the plan that its author saw. */
  onEditedMessage(interaction: ChatInteraction): Promise<void> {
    return this.#replyPrivately(interaction, () => t`An edited message is not run; send a new one.`);
  }

  /** Notes and explains a token that is another agent's; null for any other. */
  #misdelivered(token: string): string | null {
    const { clusterId } = this.#options;
    if (!isOfOtherCluster(token, clusterId)) return null;
    this.sharedApp.noteOtherClustersButton();
    return t`This card is of another cluster, but the agent of ${clusterId} got your answer; nothing ran. Try again, and give each agent its own chat app.`;
  }

  #turnOf(interaction: ChatInteraction, key: string): ChatTurn {
    const { api, port, store, platform, clusterId, clock } = this.#options;
    const { location } = interaction;
    const person = { id: this.#userIdentity(interaction), via: platform };
    const liveGroups = () => fetchChatGroupMembers(this.#options);
    const signed = (message: ChatMessage) =>
      this.sharedApp.isShared() ? signedByCluster(message, clusterId) : message;
    return {
      ...location,
      clusterId,
      person,
      liveGroups,
      inLanguage: (render) => this.#inUserLanguage(interaction, render),
      setLanguage: (language) => store.setLanguage(person.id, language),
      toAll: (message) => this.#outbox.reply(() => port.reply(location, signed(message))),
      toAsker: (message) => this.whisper(interaction, signed(message)),
      reader: async () => api.readAccessOf(person, await liveGroups()),
      writeRefusal: () => this.#inUserLanguage(interaction, () => interactionRefusal(this.#options, interaction)),
      submit: (command) => this.#submitOnce(interaction, command, `${key} ${command.type}`),
      follow: (decisionId) => this.#follow(interaction, decisionId),
      cards: {
        threadRequests: store
          .requests()
          .filter(
            ({ channel, threadId }) =>
              threadId !== null && threadId === location.threadId && channel === location.channel,
          )
          .map(({ decisionId }) => decisionId),
        isRedelivery: () => !store.isFirstUse(`order ${key} ${person.id}`, clock.nowMs(), clock.nowMs() - hourMs),
        groupsDoubt: (groups) => unreadGroupsText(this.#options, groups),
        threadIncidentId: store.incidentOfThread(location.threadId),
        clusterDoubt: () => this.#inUserLanguage(interaction, () => this.sharedApp.doubtAbout(location)),
        shownDecision: (id) => store.card(id)?.shownDecisionId ?? null,
        handover: (id, userId) =>
          this.#inUserLanguage({ userId }, () =>
            handoverMessage(this.#renderCard(id)!.message, this.#userIdentity({ userId })),
          ),
      },
    };
  }

  #follow(interaction: ChatInteraction, decisionId: DecisionId): void {
    const { api, store } = this.#options;
    const { channel, threadId } = interaction.location;
    // The thread of the plan's own incident gets its progress anyway.
    if (store.incidentOfThread(threadId) === api.knowledge().decisions.get(decisionId)?.plan.incidentId) return;
    const language = this.#inUserLanguage(interaction, currentDisplayLanguage);
    store.saveRequest({ decisionId, channel, threadId, language, stage: 'waiting' });
  }

  #renderCard(incidentId: IncidentId): RenderedIncidentCard | null {
    const { api, clusterId } = this.#options;
    return incidentCard(situationSourcesOf(api), incidentId, { ...this.#cardOptions, clusterId });
  }

  async #answer(
    interaction: ChatInteraction,
    action: ChatButtonAction,
    note: string | null,
    key: string,
  ): Promise<void> {
    const { verb: name, decisionId, planHash } = action;
    if (decisionId === null || planHash === null)
      return this.#replyPrivately(interaction, () => t`No approval is pending there; nothing ran.`);
    const answer = name === 'approve' ? 'approve' : 'deny';
    await this.#act(interaction, { type: 'answer', decisionId, planHash, answer, reason: note }, key);
  }

  /**
   * Submits a command, ignoring duplicates from the same user with the same `key`. If the agent refuses it, tells the
   * user privately.
   */
  async #act(interaction: ChatInteraction, command: AgentCommand, key: string): Promise<void> {
    const result = await this.#submitOnce(interaction, command, key);
    if (!result.ok) await this.#replyPrivately(interaction, () => refusalText(this.#options.api, result, command));
  }

  async #submitOnce(interaction: ChatInteraction, command: AgentCommand, key: string): Promise<CommandResult> {
    const identity = this.#userIdentity(interaction);
    const idempotencyKey = `${key} ${identity}`;
    const asked = this.#inFlight.get(idempotencyKey) ?? this.#submit(interaction, command, idempotencyKey);
    this.#inFlight.set(idempotencyKey, asked);
    const result = await asked;
    this.#inFlight.delete(idempotencyKey);
    return result;
  }

  async #submit(interaction: ChatInteraction, command: AgentCommand, idempotencyKey: string): Promise<CommandResult> {
    const { api, platform } = this.#options;
    const liveGroups = await fetchChatGroupMembers(this.#options);
    const unread = this.#inUserLanguage(interaction, () => unreadGroupsText(this.#options, liveGroups));
    const result = await this.#inUserLanguage(interaction, () =>
      api.submit({
        // The agent remembers a refusal too, which must not answer the next try.
        idempotencyKey: unread === null ? idempotencyKey : `${idempotencyKey} without groups`,
        person: { id: this.#userIdentity(interaction), via: platform },
        liveGroups,
        command,
      }),
    );
    if (result.ok || unread === null || !result.code.endsWith('_NOT_ALLOWED')) return result;
    return { ok: false, code: 'GROUPS_UNREAD', message: unread, hint: null };
  }

  /** Opens the confirmation form, unless the approval request has closed in the meantime. */
  async #confirm(click: ButtonClick, action: ChatButtonAction): Promise<void> {
    const { api, port } = this.#options;
    const decision = action.decisionId === null ? undefined : api.knowledge().decisions.get(action.decisionId);
    const state = decision?.approval?.state ?? 'unknown';
    if (decision === undefined || state !== 'requested' || decision.plan.planHash !== action.planHash) {
      return this.#replyPrivately(click, () => t`${action.decisionId} is ${term(state)}; nothing ran.`);
    }
    const refusal = this.#inUserLanguage(click, () => unshownTextRefusal(situationSourcesOf(api), decision.plan));
    if (refusal !== null && action.verb === 'approve') return this.#replyPrivately(click, () => refusal);
    const form = this.#inUserLanguage(click, () =>
      approvalForm(click.token, action, decision.plan, situationSourcesOf(api)),
    );
    await port.openForm(click.triggerId, form);
  }

  async #details(click: ButtonClick, { incidentId, decisionId }: ChatButtonAction): Promise<void> {
    const { api, clock } = this.#options;
    const why = decisionId === null ? 'incident' : 'why';
    await this.whisper(
      click,
      this.#inUserLanguage(click, () => runReadOnlyChatCommand(api, why, decisionId ?? incidentId, clock.nowMs())),
    );
  }

  #userIdentity({ userId }: Pick<ChatInteraction, 'userId'>): string {
    return `${this.#options.platform}:${userId}`;
  }

  #replyPrivately(interaction: ChatInteraction, render: () => string): Promise<void> {
    return this.whisper(interaction, textChatMessage(escapeForDisplay(this.#inUserLanguage(interaction, render))));
  }

  whisper({ location, userId }: ChatInteraction, message: ChatMessage): Promise<void> {
    return this.#outbox.reply(() => this.#options.port.replyPrivately(location, userId, message));
  }

  /** Runs `render` in the user's language if it is known, else in the channel's. */
  #inUserLanguage<Value>(interaction: Pick<ChatInteraction, 'userId'>, render: () => Value): Value {
    const { store, language } = this.#options;
    return inLanguage(store.user(this.#userIdentity(interaction))?.language ?? language, render);
  }

  #catchUp(): void {
    const { api, store } = this.#options;
    const from = (store.cursor() ?? 0) + 1;
    for (const row of api.rows(from)) store.commitRow(row.seq, () => queueChatUpdatesForRow(this.#options, row));
    this.#outbox.wake();
  }
}
