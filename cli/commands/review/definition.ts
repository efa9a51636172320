import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

export const reviewCommands: readonly CliCommandEntry[] = [
  {
    name: 'review',
    args: '',
    summary: phrase('Accept, edit or reject drafted commands, paths, profiles and roles'),
    options: [
      ['--list', phrase('print what waits, and what is accepted')],
      ['--accept <name...>', phrase('accept these entries')],
      ['--accept-all', phrase('for benchmarks: accept every command, path and profile unread')],
      ['--unattended', phrase('let the accepted repairs run alone if their draft advises it and they delete nothing')],
      ['--role <service=role...>', phrase('set a role: worker, gateway, storage, broker or coordinator')],
      ['--revoke <name...>', phrase('withdraw these entries')],
      ['--draft [service...]', phrase('first draft commands for these services; default: all')],
    ],
    example: 'homeostat review --list',
    load: async () => (await import('./review.ts')).reviewCommand,
  },
];
