import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, tuiDisplayOptions } from '../entry.ts';

export const tuiCommands: readonly CliCommandEntry[] = [
  {
    name: 'tui',
    args: '',
    summary: phrase('Open the terminal UI of a running agent: incidents, approvals and forecasts'),
    options: tuiDisplayOptions,
    example: 'homeostat tui --config homeostat.yaml',
    load: async () => (await import('./tui.ts')).tuiCommand,
  },
];
