import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, sinceOption } from '../entry.ts';

export const alertsCommands: readonly CliCommandEntry[] = [
  {
    name: 'alerts',
    args: '',
    summary: phrase('Find noisy, duplicate or late alerts among your own rules, and write improved rules'),
    options: [sinceOption],
    example: 'homeostat alerts --since 7d',
    load: async () => (await import('./alerts.ts')).reviewAlertRulesCommand,
  },
];
