import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, columnsOption, watchOptions } from '../entry.ts';

export const sourcesCommands: readonly CliCommandEntry[] = [
  {
    name: 'sources',
    args: '',
    summary: phrase('Show each telemetry source: delay, completeness and dropped data'),
    options: [columnsOption, ...watchOptions],
    example: 'homeostat sources',
    load: async () => (await import('./sources.ts')).listTelemetrySources,
  },
];
