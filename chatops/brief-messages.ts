import { t } from '../model/messages/language.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { parseIncidentId } from '../views/commands/arguments.ts';
import { type ChatMessage, textChatMessage } from './message.ts';
import type { ChatTurn } from './turn.ts';

/** What Slack and Discord show of one message without cutting it. */
const perMessage = { lines: 12, chars: 1_800 };

/** The brief quotes logs and settings, so only the asker gets it. */
export async function showBrief(api: AgentApi, turn: ChatTurn, about: string): Promise<void> {
  const id = parseIncidentId(about);
  const brief = id && api.brief(id, await turn.reader());
  if (!brief) return turn.toAsker(turn.inLanguage(() => textChatMessage(t`the agent does not know ${about}`)));
  const lines = brief.text.split('\n').filter(Boolean);
  // A terminal has no limit on the length of a message.
  const messages = turn.cards === null ? [textChatMessage(id, lines)] : inParts(id, lines);
  for (const message of messages) await turn.toAsker(message);
}

function inParts(title: string, lines: readonly string[]): ChatMessage[] {
  const parts: string[][] = [];
  for (const line of lines) {
    const last = parts.at(-1);
    if (last && last.length < perMessage.lines && [...last, line].join('\n').length <= perMessage.chars)
      last.push(line);
    else parts.push([line]);
  }
  return parts.map((part, index) => textChatMessage(`${title} (${index + 1}/${parts.length})`, part));
}
