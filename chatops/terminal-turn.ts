import { randomUUID } from 'node:crypto';
import type { LiveGroups } from '../model/command.ts';
import type { DecisionId } from '../model/entity.ts';
import { type DisplayLanguage, inLanguage } from '../model/messages/language.ts';
import type { Operator } from '../model/plans/approval.ts';
import { chooserOf } from '../model/plans/chooser.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { type ChatMessage, messagePlainText } from './message.ts';
import type { ChatTurn } from './turn.ts';

export interface TerminalSession {
  readonly person: Operator;
  readonly liveGroups?: LiveGroups | undefined;
  readonly conversation: string;
  readonly language: DisplayLanguage;
  readonly width?: number | undefined;
}

/** A turn of `homeostat chat`. Each reply names its language, which the client keeps after `lang`, and any plan to follow. */
export function terminalTurn(
  api: AgentApi,
  { person, liveGroups = new Map(), conversation, language, width }: TerminalSession,
  print: (reply: { text: string; language: DisplayLanguage; follows?: DecisionId }) => Promise<void>,
): ChatTurn {
  let follows: DecisionId | undefined;
  const send = (message: ChatMessage) =>
    print({ text: messagePlainText({ ...message, buttons: [] }, width), language, ...(follows && { follows }) });
  return {
    person,
    clusterId: api.status().clusterId,
    channel: conversation,
    threadId: null,
    inLanguage: (render) => inLanguage(language, render),
    setLanguage(chosen) {
      language = chosen;
    },
    toAll: send,
    toAsker: send,
    liveGroups: async () => liveGroups,
    reader: async () => api.readAccessOf(person, liveGroups),
    writeRefusal: () => null,
    async submit(command) {
      const result = await inLanguage(language, () =>
        api.submit({ idempotencyKey: randomUUID(), person, liveGroups, command }),
      );
      // An order may be approved in another session than the one that gave it.
      if (result.ok && command.type === 'answer' && command.answer === 'approve') {
        const { plan } = api.knowledge().decisions.get(command.decisionId) ?? {};
        if (plan && chooserOf(plan) === 'person') follows = command.decisionId;
      }
      return result;
    },
    follow(decisionId) {
      follows = decisionId;
    },
    cards: null,
  };
}
