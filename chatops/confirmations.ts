import type { AgentCommand } from '../model/command.ts';
import { minuteMs } from '../model/time.ts';
import { newButtonToken } from './button-token.ts';
import type { ChatTurn } from './turn.ts';

export const confirmWithinMs = 2 * minuteMs;

interface PendingCommand {
  readonly name: string;
  readonly command: AgentCommand;
  readonly untilMs: number;
  readonly yesToken: string;
  readonly noToken: string;
}

const keyOf = ({ person, channel }: ChatTurn) => `${person.id} ${channel}`;

/** Commands that wait for a yes: one per person and channel. A restart forgets them, which cancels them. */
export class Confirmations {
  readonly #pending = new Map<string, PendingCommand>();

  open(turn: ChatTurn, name: string, command: AgentCommand, nowMs: number): PendingCommand {
    for (const [key, { untilMs }] of this.#pending) if (untilMs < nowMs) this.#pending.delete(key);
    const pending = {
      name,
      command,
      untilMs: nowMs + confirmWithinMs,
      yesToken: newButtonToken(),
      noToken: newButtonToken(),
    };
    this.#pending.set(keyOf(turn), pending);
    return pending;
  }

  /** Removes and returns this person's command, unless it has expired. */
  take(turn: ChatTurn, nowMs: number): PendingCommand | null {
    const pending = this.#pending.get(keyOf(turn));
    this.#pending.delete(keyOf(turn));
    return pending !== undefined && nowMs <= pending.untilMs ? pending : null;
  }

  /** What a click on a button says; null if the button is of no open confirmation. */
  answerOf(turn: ChatTurn, token: string): 'yes' | 'no' | 'not-yours' | null {
    const found = [...this.#pending].find(([, { yesToken, noToken }]) => token === yesToken || token === noToken);
    if (found === undefined) return null;
    if (found[0] !== keyOf(turn)) return 'not-yours';
    return token === found[1].yesToken ? 'yes' : 'no';
  }
}
