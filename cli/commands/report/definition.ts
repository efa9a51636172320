import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, sinceOption } from '../entry.ts';

export const reportCommands: readonly CliCommandEntry[] = [
  {
    name: 'report',
    args: '[about]',
    summary: phrase('Write a report: on the last day, on one incident, a shift "handover", or the "week"'),
    options: [
      sinceOption,
      ['--all', phrase('print the whole report instead of one screen: also the timelines and the evidence')],
      [
        '--period <name>',
        phrase('day or week; the weekly report includes the savings from capacity planning'),
        ['day', 'week'],
      ],
      ['--out <file>', phrase('write to this file; its extension (.html, .md or .json) selects the format')],
      ['--format <name>', phrase('html, md or json, regardless of the file extension'), ['html', 'md', 'json']],
    ],
    example: 'homeostat report 42 --out report.html',
    load: async () => (await import('./report.ts')).reportCommand,
  },
];
