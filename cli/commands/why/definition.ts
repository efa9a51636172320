import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, watchOptions } from '../entry.ts';

export const whyCommands: readonly CliCommandEntry[] = [
  {
    name: 'decision show',
    alias: 'why',
    args: '<id>',
    summary: phrase('Explain a decision: evidence, verdict and outcome'),
    options: [['--all', phrase('also list the passed checks, the conditions and the hashes')], ...watchOptions],
    example: 'homeostat why D-4127',
    load: async () => (await import('./why.ts')).explainDecisionCommand,
  },
];
