import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, watchOptions } from '../entry.ts';

export const describeCommands: readonly CliCommandEntry[] = [
  {
    name: 'describe',
    args: '<entity>',
    summary: phrase('Query the engines for details of an entity: logs, events, consumers'),
    options: [...watchOptions],
    example: 'homeostat describe worker-3',
    load: async () => (await import('./describe.ts')).describeCommand,
  },
];
