import type { AgentCommand } from '../model/command.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { investigatorTexts } from '../model/messages/en/answers.ts';
import { t, term } from '../model/messages/language.ts';
import { isWrittenPlan } from '../model/plans/written-steps.ts';
import { durationText, escapeForDisplay } from '../model/text.ts';
import { abnormalSeriesText } from '../views/abnormal-series.ts';
import type { AgentApi, Clock } from '../views/agent-api.ts';
import { recall } from '../views/agent-api.ts';
import { requiredApproverOf } from '../views/approver.ts';
import { parseIncidentId } from '../views/commands/arguments.ts';
import { parseCommandLine, type UnderstoodLine } from '../views/commands/parse.ts';
import { acceptedReplyLines, roleRefusalText } from '../views/commands/reply.ts';
import { isOrder, isWrite } from '../views/commands/table.ts';
import { explainedDecisionId } from '../views/current-decisions.ts';
import { investigationHeading, investigationRows, ownerReadAccess } from '../views/investigation.ts';
import { newLogLineText } from '../views/new-log-lines.ts';
import { publicReadAccess, type ReadAccess } from '../views/query/read-access.ts';
import { mayReadOutput } from '../views/query/reported-values.ts';
import { type SituationApi, situationSourcesOf } from '../views/situation/sources.ts';
import { commandsUsableBy } from '../views/usable-commands.ts';
import { readAddressedMessage, wrongThreadRefusal } from './addressed-message.ts';
import { approvalParts, unshownTextRefusal } from './approval-message.ts';
import { showBrief } from './brief-messages.ts';
import type { CardOptions } from './card-parts.ts';
import { runReadOnlyChatCommand } from './chat-commands.ts';
import { Confirmations, confirmWithinMs } from './confirmations.ts';
import { investigateInChat } from './investigate.ts';
import { type ChatMessage, signedByCluster, textChatMessage } from './message.ts';
import { submitOrder } from './orders.ts';
import { handleProposalCommand, type ProposalConversation } from './proposals.ts';
import { refusalText } from './refusals.ts';
import type { ChatTurn } from './turn.ts';
import { typedAnswer } from './typed-approval.ts';

const yes = /^(?:yes|y|confirm|네|예|확인)(?:,? (pause|resume|mute|approve|give-back|accept|adopt))?$/;
const no = /^(no|n|cancel|아니요|아니오|취소)$/;

export const replyPrivately = (turn: ChatTurn, render: () => string): Promise<void> =>
  turn.toAsker(textChatMessage(escapeForDisplay(turn.inLanguage(render), 900)));

/** Answers typed messages, for Slack, Discord and `homeostat chat` alike. The agent decides who may do what. */
export class Conversation {
  readonly confirmations = new Confirmations();
  readonly #api: AgentApi;
  readonly #clock: Clock;
  readonly #cardOptions: CardOptions;

  constructor(api: AgentApi, clock: Clock, cardOptions: CardOptions) {
    this.#api = api;
    this.#clock = clock;
    this.#cardOptions = cardOptions;
  }

  async answer(turn: ChatTurn, message: string): Promise<void> {
    const [api, nowMs] = [this.#api, this.#clock.nowMs()];
    const { text, clusterIds } = readAddressedMessage(message, turn);
    const doubt = clusterIds.length === 0 && turn.cards?.clusterDoubt();
    if (doubt && yes.test(text.toLowerCase())) return this.#refuse(turn, () => doubt);
    // Every message ends an open confirmation, so that a later "yes" cannot answer an earlier question.
    const pending = this.confirmations.take(turn, nowMs);
    const other = clusterIds.find((id) => id !== turn.clusterId);
    if (other !== undefined)
      return this.#refuse(
        turn,
        () =>
          t`This reached the agent of ${turn.clusterId}, not of ${other}; nothing ran. Check the name, and that each agent has its own chat app.`,
      );
    if (no.test(text.toLowerCase()) && pending)
      return this.#reply(turn, () => textChatMessage(t`Cancelled. Nothing has changed.`));
    const [agreed, name = pending?.name] = yes.exec(text.toLowerCase()) ?? [];
    if (agreed && pending && name === pending.name) return this.run(turn, pending.command);
    if (agreed || no.test(text.toLowerCase()))
      return replyPrivately(
        turn,
        () => t`No command of yours waits for confirmation; send it again. Nothing has changed.`,
      );
    const parsed = turn.inLanguage(() =>
      parseCommandLine(text, {
        frontEnd: 'chat',
        knowledge: api.knowledge(),
        inventory: api.inventory(),
        status: api.status(),
        nowMs,
      }),
    );
    // Everyone who saw the order must also see that it was not carried out.
    if (parsed.kind === 'refused') return turn.toAll(textChatMessage(parsed.message));
    if (parsed.kind === 'question') return this.#investigate(turn, parsed.text);
    // A rehearsal changes nothing, but it costs the agent time.
    const refusal = isWrite(parsed.entry) || parsed.entry.name === 'rehearse' ? turn.writeRefusal() : null;
    if (refusal !== null) return replyPrivately(turn, () => refusal);
    if (doubt && isWrite(parsed.entry)) return this.#refuse(turn, () => doubt);
    if (parsed.kind === 'write' && parsed.command.type === 'offer-again')
      return this.offerAgain(turn, parsed.command.id);
    if (parsed.kind === 'write' && isOrder(parsed.entry))
      return submitOrder(api, turn, parsed.command, this.#cardOptions);
    return parsed.kind === 'write' ? this.#write(turn, parsed, parsed.command) : this.#call(turn, parsed);
  }

  /** Asks for a rejected or expired plan again, and replies with its new card. */
  offerAgain(turn: ChatTurn, id: DecisionId | IncidentId): Promise<void> {
    const refusal = turn.writeRefusal();
    if (refusal !== null) return replyPrivately(turn, () => refusal);
    return submitOrder(this.#api, turn, { type: 'offer-again', id }, this.#cardOptions);
  }

  /** Submits a command, and replies with what changed or why nothing did. */
  async run(turn: ChatTurn, command: AgentCommand, success?: () => ChatMessage, warning?: string): Promise<void> {
    const refusal = turn.writeRefusal();
    if (refusal !== null) return replyPrivately(turn, () => refusal);
    const misplaced = turn.inLanguage(() => wrongThreadRefusal(this.#api.knowledge(), turn, command));
    if (misplaced !== null) return this.#refuse(turn, () => misplaced);
    const result = await turn.submit(command);
    if (!result.ok) return replyPrivately(turn, () => refusalText(this.#api, result, command));
    const [title, ...lines] = turn.inLanguage(() => acceptedReplyLines(this.#api.knowledge(), command, result, 'chat'));
    const reply = success?.() ?? textChatMessage(title!, warning ? [...lines, escapeForDisplay(warning)] : lines);
    await turn.toAll(turn.cards === null ? reply : signedByCluster(reply, turn.clusterId));
  }

  #call(turn: ChatTurn, parsed: UnderstoodLine): Promise<void> {
    const { name } = parsed.entry;
    const { incidentId, decisionId, language, name: about = decisionId ?? incidentId ?? '' } = parsed.args;
    switch (name) {
      case 'lang':
        turn.setLanguage(language!);
        return replyPrivately(turn, () => t`Replies to you are now in English.`);
      case 'approve':
      case 'reject': {
        const command = turn.inLanguage(() => typedAnswer(this.#api.knowledge(), turn, parsed));
        return typeof command === 'string'
          ? turn.toAll(textChatMessage(escapeForDisplay(command)))
          : this.#write(turn, parsed, command);
      }
      case 'brief':
        return showBrief(this.#api, turn, about);
      case 'handover':
        return this.#handOver(turn, parsed);
      case 'moves':
      case 'rehearse':
      case 'propose':
      case 'draft':
        return this.#proposalConversation(turn).then((one) => handleProposalCommand(one, name, parsed.args));
      default:
        return this.#apiFor(turn)
          .then((api) =>
            this.#reply(turn, () =>
              runReadOnlyChatCommand(api, name, about, this.#clock.nowMs(), this.#cardOptionsOf(turn)),
            ),
          )
          .then(() => (name === 'incident' ? this.#showQuotes(turn, about) : undefined))
          .then(() => (name === 'why' ? this.#showOutput(turn, about) : undefined))
          .then(() => this.#showInvestigation(turn, about));
    }
  }

  /** Not everyone in the channel may read logs and series, so only the asker gets them. */
  async #showQuotes(turn: ChatTurn, about: string): Promise<void> {
    const id = parseIncidentId(about);
    if (id === null) return;
    const messagesFor = (reader: ReadAccess) =>
      turn.inLanguage(() =>
        [
          textChatMessage(t`New log lines`, this.#api.newLogLines(id, reader).map(newLogLineText)),
          textChatMessage(t`Abnormal series`, this.#api.abnormalSeries?.(id, reader).map(abnormalSeriesText)),
        ].flatMap(({ title, lines }) =>
          lines.length > 0 ? textChatMessage(title, [...lines, investigatorTexts.privateReply()]) : [],
        ),
      );
    // Finding out who the asker is may take a request to the chat platform.
    if (messagesFor(ownerReadAccess).length === 0) return;
    for (const message of messagesFor(await turn.reader())) await turn.toAsker(message);
  }

  /** What the model's commands printed goes only to an asker who may inspect. */
  async #showOutput(turn: ChatTurn, about: string): Promise<void> {
    const knowledge = this.#api.knowledge();
    const id = explainedDecisionId(knowledge, about.toUpperCase());
    const actions = [...((id && recall(knowledge, id).decisions.get(id)?.actions.values()) ?? [])];
    const printed = actions.filter(({ spec, evidence }) => spec.name === 'command.run' && evidence?.text.length);
    if (printed.length === 0) return;
    const reader = await turn.reader();
    for (const { id: actionId, evidence } of printed.filter((action) => mayReadOutput(reader, action))) {
      const lines = evidence!.text.map((line) => escapeForDisplay(line));
      await turn.toAsker(turn.inLanguage(() => textChatMessage(`${t`Output`} ${actionId}`, lines)));
    }
  }

  /** Follows a reply about an incident or its plan. The findings quote logs, so only the asker gets them. */
  async #showInvestigation(turn: ChatTurn, about: string): Promise<void> {
    const decision = this.#api.knowledge().decisions.get(about.toUpperCase() as DecisionId);
    const id = decision?.plan.incidentId ?? parseIncidentId(about);
    const viewFor = (reader: ReadAccess) =>
      id && turn.inLanguage(() => this.#api.investigator.investigationOf(id, reader));
    // Finding out who the asker is may take a request to the chat platform.
    const view = viewFor(publicReadAccess(turn.person.id)) && viewFor(await turn.reader());
    if (view)
      await turn.toAsker(turn.inLanguage(() => textChatMessage(investigationHeading(view), investigationRows(view))));
  }

  async #write(turn: ChatTurn, { entry, confirm, warning }: UnderstoodLine, command: AgentCommand): Promise<void> {
    const decision =
      command.type === 'answer' && command.answer === 'approve'
        ? this.#api.knowledge().decisions.get(command.decisionId)
        : undefined;
    const plan = decision?.approval?.state === 'requested' ? decision.plan : undefined;
    // A terminal has shown no card, so it asks as `homeostat approve` does.
    const isRisky = turn.cards === null && (plan?.risk === 'high' || plan?.risk === 'severe');
    // A card can have been edited since it was read, so what the model wrote is always shown again.
    const isWritten = plan !== undefined && isWrittenPlan(plan);
    const unshown =
      (isWritten || plan?.parts) &&
      turn.cards &&
      turn.inLanguage(() => unshownTextRefusal(situationSourcesOf(this.#api), plan));
    if (unshown) return this.#refuse(turn, () => unshown);
    if (confirm === null && !isRisky && !isWritten) return this.run(turn, command, undefined, warning);
    const groups = await turn.liveGroups();
    const role = this.#api.roleOf(turn.person, groups);
    const refusal = turn.inLanguage(() => roleRefusalText(turn.person, role, command));
    if (refusal !== null) return replyPrivately(turn, () => turn.cards?.groupsDoubt(groups) ?? refusal);
    const { yesToken, noToken } = this.confirmations.open(turn, entry.name, command, this.#clock.nowMs());
    const mention = { slack: '@homeostat ', discord: '/homeostat ' }[turn.person.via as string] ?? '';
    const answer = `${mention}yes${turn.cards?.clusterDoubt() ? ` --cluster ${turn.clusterId}` : ''}`;
    await this.#reply(turn, () => ({
      ...textChatMessage(
        escapeForDisplay(
          isWritten
            ? t`Read all of ${plan.decisionId} before you approve it`
            : (confirm ?? t`this plan has ${term(plan!.risk)} risk`),
        ),
        [
          t`Nothing has changed yet. To confirm, send "${answer}" within ${durationText(confirmWithinMs)}; anything else cancels.`,
        ],
      ),
      ...(plan && approvalParts(situationSourcesOf(this.#api), plan, turn.cards === null)),
      buttons: [
        { verb: 'confirm', label: t`Yes, ${entry.name}`, style: 'danger', token: yesToken },
        { verb: 'cancel', label: t`Not now`, style: 'plain', token: noToken },
      ],
    }));
  }

  /** The owner changes only when the other user accepts. */
  #handOver(turn: ChatTurn, { args: { incidentId, userId, why = '' } }: UnderstoodLine): Promise<void> {
    const { cards, person } = turn;
    if (cards === null) return replyPrivately(turn, () => t`"handover" needs Slack or Discord. Nothing has changed.`);
    const offer = { to: `${person.via}:${userId}`, note: why };
    return this.run(turn, { type: 'own', incidentId: incidentId!, offer }, () => cards.handover(incidentId!, userId!));
  }

  async #proposalConversation(turn: ChatTurn): Promise<ProposalConversation> {
    const caller = { person: turn.person, liveGroups: await turn.liveGroups() };
    return {
      approverOf: (proposed) => requiredApproverOf(this.#api, proposed, caller),
      submit: turn.submit,
      follow: turn.follow,
      reply: (render) => this.#reply(turn, render),
      replyPrivately: (render) => replyPrivately(turn, render),
    };
  }

  /** Each thread is a separate conversation with the investigator. */
  async #investigate(turn: ChatTurn, text: string): Promise<void> {
    const { channel, threadId, signal } = turn;
    const request = {
      text,
      reader: await turn.reader(),
      place: `${channel} ${threadId}`,
      follows: true,
      mayUse: (await this.#apiFor(turn)).mayUse,
      ...(signal && { signal }),
    };
    await turn.inLanguage(() => investigateInChat(this.#api.investigator, request, turn));
  }

  /** A terminal has one reader. A channel has many, so it is offered every command. */
  async #apiFor({ cards, person, liveGroups }: ChatTurn): Promise<AgentApi & SituationApi> {
    return cards ? this.#api : { ...this.#api, mayUse: commandsUsableBy(this.#api, person, await liveGroups()) };
  }

  /** Buttons would not work in a read-only channel. */
  #cardOptionsOf(turn: ChatTurn): CardOptions {
    return turn.writeRefusal() === null ? this.#cardOptions : { pageUrl: this.#cardOptions.pageUrl };
  }

  #refuse(turn: ChatTurn, render: () => string): Promise<void> {
    return this.#reply(turn, () => textChatMessage(escapeForDisplay(render())));
  }

  #reply(turn: ChatTurn, render: () => ChatMessage): Promise<void> {
    return turn.toAll(turn.inLanguage(render));
  }
}
