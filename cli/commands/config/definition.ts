import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, columnsOption } from '../entry.ts';

export const configCommands: readonly CliCommandEntry[] = [
  {
    name: 'config show',
    args: '',
    summary: phrase('Show the effective configuration'),
    options: [['--origin', phrase('also where each value came from')], columnsOption],
    example: 'homeostat config show --origin',
    load: async () => (await import('./config.ts')).showConfig,
  },
];
