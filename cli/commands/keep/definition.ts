import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

export const keepCommands: readonly CliCommandEntry[] = [
  {
    name: 'keep',
    args: '<id>',
    summary: phrase('Keep the repair that ended an incident, for the next time'),
    options: [
      ['--run <service:command>', phrase('keep this command, with which you repaired it by hand')],
      ['--unattended', phrase('let it run alone if it deletes nothing; needs the role admin')],
      ['-y, --yes', phrase('accept it as it is shown, without asking')],
    ],
    example: 'homeostat keep INC-0042 --unattended',
    load: async () => (await import('./keep.ts')).keepCommand,
  },
];
