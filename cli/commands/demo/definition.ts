import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, llmOptions, tuiDisplayOptions } from '../entry.ts';

export const demoCommands: readonly CliCommandEntry[] = [
  {
    name: 'demo',
    args: '',
    summary: phrase('Watch the agent work through a scripted night on a simulated cluster'),
    options: [
      ['--seed <number>', phrase('the same seed gives the same night')],
      ['--ask', phrase('on a terminal: the agent proposes, and you approve or deny')],
      ...llmOptions,
      ...tuiDisplayOptions,
    ],
    example: 'homeostat demo --seed 7',
    load: async () => (await import('./command.ts')).demoCommand,
  },
];
