import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

export const storeCommands: readonly CliCommandEntry[] = [
  {
    name: 'store copy',
    args: '',
    summary: phrase('Copy journal, models and STOP from the state directory to the database, or back'),
    options: [['--to <store>', phrase('postgres or sqlite'), ['postgres', 'sqlite']]],
    example: 'homeostat store copy --to postgres',
    load: async () => (await import('./store.ts')).storeCopyCommand,
  },
  {
    name: 'store backup',
    args: '<folder>',
    summary: phrase('Write or update a verified backup while the agent runs'),
    options: [],
    example: 'homeostat store backup /backup/homeostat',
    load: async () => (await import('./store.ts')).storeBackupCommand,
  },
  {
    name: 'store restore',
    args: '<folder>',
    summary: phrase('Verify a backup, and restore the rows that the store lacks'),
    options: [['--replace-damaged', phrase('set damaged files aside first, and say how many rows are lost')]],
    example: 'homeostat store restore /backup/homeostat',
    load: async () => (await import('./store.ts')).storeRestoreCommand,
  },
  {
    name: 'store verify',
    args: '',
    summary: phrase('Verify the whole hash chain in the database'),
    options: [],
    example: 'homeostat store verify',
    load: async () => (await import('./store.ts')).storeVerifyCommand,
  },
  {
    name: 'store migrate',
    args: '',
    summary: phrase('Migrate the database schema up or down'),
    options: [
      ['--to <version>', phrase('default: the newest version; 0 deletes the data of every agent')],
      ['--yes', phrase('required to migrate down')],
    ],
    example: 'homeostat store migrate',
    load: async () => (await import('./store.ts')).migrateSchema,
  },
];
