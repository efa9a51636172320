import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

export const chatCommands: readonly CliCommandEntry[] = [
  {
    name: 'chat',
    args: '',
    summary: phrase('Talk to the chat bot in the terminal, one message a line'),
    options: [],
    example: 'homeostat chat',
    load: async () => (await import('./chat.ts')).chatCommand,
  },
];
