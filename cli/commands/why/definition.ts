import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, watchOptions } from '../entry.ts';

export const whyCommands: readonly CliCommandEntry[] = [
  {
    name: 'why',
    args: '<id>',
    summary: phrase('Explain the plan of an incident or a decision: evidence, verdict and outcome'),
    options: [
      ['--all', phrase('also list the other reasons for asking, the passed checks and the hashes')],
      ...watchOptions,
    ],
    example: 'homeostat why INC-0042',
    load: async () => (await import('./why.ts')).explainDecisionCommand,
  },
];
