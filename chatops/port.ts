import type { ChatForm, ChatMessage } from './message.ts';

/** The result of sending one message to a chat platform. */
export type ChatDelivery =
  /** `threadId` is the thread that the message actually landed in, which may differ from the requested one. */
  | { readonly ok: true; readonly messageId: string; readonly threadId: string | null }
  | {
      readonly ok: false;
      /**
       * `gone`: the message was deleted. `busy`: rate limited. `refused`: any other failure, such as the bot not being
       * in the channel.
       */
      readonly code: 'gone' | 'busy' | 'refused';
      readonly retryAfterMs: number;
      readonly detail: string;
    };

/** The channel and thread in which a user wrote or clicked. */
export interface ChatLocation {
  readonly channel: string;
  readonly threadId: string | null;
  /** The thread does not exist until the bot replies in it. */
  readonly isNewThread?: boolean;
  /** The platform says that a user began the thread, so it is no incident's. */
  readonly isUsersThread?: boolean;
  /** A short-lived id that some platforms need in order to accept a response. */
  readonly triggerId?: string;
}

/** The interface to one chat platform. No method throws: failures are returned or reported as problems. */
export interface ChatPort {
  /** Posts to the incident channel, unless another is named. */
  post(
    message: ChatMessage,
    into: { readonly threadId: string | null; readonly alsoInChannel: boolean; readonly channel?: string },
  ): Promise<ChatDelivery>;
  edit(messageId: string, message: ChatMessage): Promise<ChatDelivery>;
  remove(messageId: string): Promise<void>;
  /** Replies publicly at the given location. */
  reply(location: ChatLocation, message: ChatMessage): Promise<ChatDelivery>;
  /** Sends a reply that only the given user sees. */
  replyPrivately(location: ChatLocation, userId: string, message: ChatMessage): Promise<ChatDelivery>;
  openForm(triggerId: string, form: ChatForm): Promise<void>;
  /** The current user ids of a group; null if they cannot be read, which counts as an empty group. */
  membersOf(groupId: string): Promise<ReadonlySet<string> | null>;
}
