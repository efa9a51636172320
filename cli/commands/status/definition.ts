import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, watchOptions } from '../entry.ts';

export const statusCommands: readonly CliCommandEntry[] = [
  {
    name: 'status',
    args: '',
    summary: phrase('Show the impact, its causes and the next steps'),
    options: [['--all', phrase('list every impact, and show what does not fit the terminal')], ...watchOptions],
    example: 'homeostat status',
    load: async () => (await import('./status.ts')).statusCommand,
  },
];
