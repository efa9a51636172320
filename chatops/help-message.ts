import { t, term, translated } from '../model/messages/language.ts';
import type { AgentStatus } from '../views/agent-api.ts';
import { declaredActionUsage } from '../views/commands/order.ts';
import { orderExamples } from '../views/commands/order-wording.ts';
import { type CommandEntry, commandNamed, commandsOf, isWrite, roleOf, usageOf } from '../views/commands/table.ts';
import { fact } from './card-parts.ts';
import { type ChatMessage, textChatMessage } from './message.ts';

export function chatHelpMessage(about: string, { declaredActions = [] }: AgentStatus): ChatMessage {
  const entry = commandNamed(about.toLowerCase());
  const declared = declaredActions.map(declaredActionUsage);
  if (entry !== undefined)
    return textChatMessage(t`Usage: ${usageOf(entry)}.`, [
      translated(entry.summary),
      t`Lowest role: ${term(roleOf(entry))}`,
      ...(entry.name === 'run' ? declared : []),
    ]);
  const names = (isListed: (one: CommandEntry) => boolean) =>
    commandsOf('chat')
      .filter(isListed)
      .map(({ name }) => name)
      .join(', ');
  return {
    ...textChatMessage(t`Homeostat commands`, [
      t`Say what you want done: ${[...orderExamples(), ...declared.slice(0, 3)].join(', ')}`,
      t`Examples: approve D-12 | ack 42 | pause broker-2 for 2h because disk swap | help pause`,
      t`and any question, in English or Korean: why is orders late?`,
    ]),
    facts: [
      ...fact(
        t`Anyone`,
        names((one) => !isWrite(one)),
      ),
      ...fact(
        t`Operators`,
        names((one) => roleOf(one) === 'operator'),
      ),
      ...fact(
        t`Approvers`,
        names((one) => roleOf(one) === 'approver'),
      ),
    ],
  };
}
