import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, watchOptions } from '../entry.ts';

export const shadowCommands: readonly CliCommandEntry[] = [
  {
    name: 'shadow',
    args: '',
    summary: phrase('List the decisions in which a --shadow run differs from the active agent'),
    options: [['--for <duration>', phrase('minimum duration of the shadow run; default 24h')], ...watchOptions],
    example: 'homeostat shadow',
    load: async () => (await import('./shadow.ts')).shadowCommand,
  },
];
