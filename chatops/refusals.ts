import type { AgentCommand, CommandResult } from '../model/command.ts';
import { t } from '../model/messages/language.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { commandReplyText } from '../views/commands/reply.ts';
import type { ChatBotOptions } from './bot-options.ts';
import type { ChatInteraction } from './interaction.ts';

/** Maximum age of an accepted click or message, ms. Older ones are refused as replays. */
const ageMaxMs = 5 * 60_000;

export function refusalText(
  api: AgentApi,
  { code, message, hint }: CommandResult & { ok: false },
  command: AgentCommand,
): string {
  const help = hint === null ? '' : ` (${commandReplyText(hint, 'chat')})`;
  if (command.type !== 'answer' || code !== 'APPROVAL_NOT_ALLOWED') return t`${message}. Nothing happened${help}.`;
  const from = api.knowledge().decisions.get(command.decisionId)?.approval?.need.from ?? [];
  return t`You are not in ${from.join(t` or `)}. Nothing happened${help}.`;
}

/**
 * Why an interaction is refused regardless of its content (too old, or a read-only channel); null if it is allowed.
 */
export function interactionRefusal(
  { clock, writeChannels }: ChatBotOptions,
  { location, atMs }: ChatInteraction,
): string | null {
  if (!(clock.nowMs() - atMs <= ageMaxMs)) return t`That was more than 5 minutes ago; nothing ran.`;
  return writeChannels.has(location.channel) ? null : t`Nothing can be changed from this channel; nothing ran.`;
}
