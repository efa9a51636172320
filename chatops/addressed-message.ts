import type { AgentCommand } from '../model/command.ts';
import { t } from '../model/messages/language.ts';
import type { Knowledge } from '../views/agent-api.ts';
import { commandNamed } from '../views/commands/table.ts';
import type { ChatTurn } from './turn.ts';

/** Splits a message into its command and the clusters that it names. In a thread with one card, a bare answer means that card. */
export function readAddressedMessage(
  message: string,
  { cards, clusterId }: ChatTurn,
): { text: string; clusterIds: string[] } {
  // Phones turn two hyphens into a dash, and a cluster's id may contain spaces.
  const clusterFlag = new RegExp(
    `(?:^|\\s)(?:--|[—–])cluster(?:=|\\s+)\`?(${RegExp.escape(clusterId)}(?!\\S)|[^\\s\`*]+)`,
    'g',
  );
  const typed = message.replace(/^\s*(<@!?[A-Z0-9]+>|[@/]homeostat\b)[:,]?/, '');
  const text = typed.replace(clusterFlag, '').trim();
  const [card, other] = [cards?.threadIncidentId ?? [], cards?.threadRequests ?? []].flat();
  const isBareAnswer = commandNamed(text.toLowerCase())?.type === 'answer';
  return {
    text: isBareAnswer && card && !other ? `${text} ${card}` : text,
    clusterIds: [...typed.matchAll(clusterFlag)].map(([, id = '']) => id),
  };
}

/** Why an answer does not belong in the thread in which it was given; null if it does. */
export function wrongThreadRefusal(knowledge: Knowledge, { cards }: ChatTurn, command: AgentCommand): string | null {
  const here = cards?.threadIncidentId;
  if (!here || command.type !== 'answer' || knowledge.decisions.get(command.decisionId)?.plan.incidentId === here)
    return null;
  if (cards.threadRequests.includes(command.decisionId)) return null;
  return t`This thread is about ${here}, and ${command.decisionId} is not; nothing ran. Answer in its own thread, or in the channel.`;
}
