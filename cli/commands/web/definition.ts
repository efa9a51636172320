import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

export const webCommands: readonly CliCommandEntry[] = [
  {
    name: 'web',
    args: '',
    summary: phrase('Print a sign-in link for the web UI'),
    options: [],
    example: 'homeostat web',
    load: async () => (await import('./web.ts')).webSignInCommand,
  },
];
