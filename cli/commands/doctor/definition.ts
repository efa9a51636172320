import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

export const doctorCommands: readonly CliCommandEntry[] = [
  {
    name: 'doctor',
    args: '',
    summary: phrase('Check the configuration, connections and permissions, and print a fix for each failure'),
    options: [
      ['--test-page', phrase('also send a real SEV2 page to the receivers under notify, and to Slack')],
      ['--pager <name>', phrase('with --test-page: send it to this one of notify.pagers instead')],
    ],
    example: 'homeostat doctor',
    load: async () => (await import('./doctor.ts')).doctorCommand,
  },
];
