import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, columnsOption, watchOptions } from '../entry.ts';

export const forecastCommands: readonly CliCommandEntry[] = [
  {
    name: 'forecast',
    args: '[entity]',
    summary: phrase('Show what breaks next, soonest first, and the planned capacity'),
    options: [
      ['--all', phrase('also list every forecast series, with its past error')],
      ['--load <factor>', phrase('what-if load factor, such as 2x')],
      columnsOption,
      ...watchOptions,
    ],
    example: 'homeostat forecast worker-3',
    load: async () => (await import('./forecast.ts')).forecastCommand,
  },
];
