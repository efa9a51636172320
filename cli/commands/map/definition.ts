import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, watchOptions } from '../entry.ts';

export const mapCommands: readonly CliCommandEntry[] = [
  {
    name: 'map',
    args: '',
    summary: phrase('Show the cluster, or what stops if an entity stops'),
    options: [
      ['--impact <entity>', phrase('show what stops if this entity stops')],
      ['--stage <stage>', phrase('show only the pipeline before and behind this stage')],
      ['--all', phrase('show every stage of a large pipeline')],
      ...watchOptions,
    ],
    example: 'homeostat map --impact broker-2',
    load: async () => (await import('./map.ts')).clusterMapCommand,
  },
];
