import type { AgentCommand, CommandResult, LiveGroups } from '../model/command.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import type { Language } from '../model/messages/language.ts';
import type { Operator } from '../model/plans/approval.ts';
import type { ReadAccess } from '../views/query/read-access.ts';
import type { ChatMessage } from './message.ts';

/** One message to the bot, and the means to answer it, on a chat platform or in a terminal. */
export interface ChatTurn {
  readonly person: Operator;
  readonly clusterId: string;
  readonly channel: string;
  readonly threadId: string | null;
  /** Aborts when nobody waits for the reply any longer. */
  readonly signal?: AbortSignal;
  inLanguage<Value>(render: () => Value): Value;
  setLanguage(language: Language): void;
  toAll(message: ChatMessage): Promise<void>;
  toAsker(message: ChatMessage): Promise<void>;
  liveGroups(): Promise<LiveGroups>;
  reader(): Promise<ReadAccess>;
  /** Why this message may change nothing, whatever it says. */
  writeRefusal(): string | null;
  /** A second delivery of the same message has no further effect. */
  submit(command: AgentCommand): Promise<CommandResult>;
  /** Has the progress and the result of a plan reported where this message was sent. */
  follow(decisionId: DecisionId): void;
  /** Null in a terminal, which has no incident cards and no other users. */
  readonly cards: {
    /** The incident in whose thread the message was sent. */
    readonly threadIncidentId: IncidentId | null;
    /** The open plans that were asked for in this thread. */
    readonly threadRequests: readonly DecisionId[];
    /** Notes the message, and tells whether it was noted before, even before a restart. */
    isRedelivery(): boolean;
    /** Why the sender's role may be higher than these groups show. */
    groupsDoubt(groups: LiveGroups): string | null;
    /** Why the message may be for another agent, unless it names this cluster. */
    clusterDoubt(): string | null;
    shownDecision(incidentId: IncidentId): DecisionId | null;
    handover(incidentId: IncidentId, userId: string): ChatMessage;
  } | null;
}
