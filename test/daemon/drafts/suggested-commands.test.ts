import { expect, test } from 'vitest';
import { writtenEntry } from '../../../cli/commands/review/commands-file.ts';
import { whyCommandNotFaithful } from '../../../config/commands/faithful.ts';
import { commandsSchema } from '../../../config/commands/schema.ts';
import { builtInProfiles } from '../../../config/profile-files.ts';
import type { StackService } from '../../../daemon/discovery/stack.ts';
import { commandsOf, suggestedCommands } from '../../../daemon/drafts/commands/suggested-commands.ts';

const service = (name: string, program: string) =>
  ({ id: name, name, programs: builtInProfiles().filter((one) => one.name === program) }) as unknown as StackService;
const namesOf = (...given: Parameters<typeof suggestedCommands>) =>
  suggestedCommands(...given).map(({ entry }) => entry.name);

test.each(['postgresql', 'mysql', 'redis', 'rabbitmq', 'nginx', 'celery', 'kafka'])(
  'two servers of %s get valid entries that a review can show',
  (program) => {
    const long = `${'n'.repeat(60)}/db`;
    const listed = suggestedCommands([service('shop/db', program), service(long, program)], []);
    const { repairs, inspections } = commandsSchema.parse(
      commandsOf(listed.map(({ kind, entry }) => ({ kind, entry: writtenEntry(entry) as never }))),
    );
    expect(new Set([...repairs, ...inspections].map(({ workload }) => workload))).toEqual(new Set(['shop/db', long]));
    expect(listed.flatMap(({ entry }) => whyCommandNotFaithful(entry) ?? [])).toEqual([]);
    const causes = builtInProfiles().flatMap(({ conditions }) => conditions.map(({ id }) => id));
    expect(repairs.flatMap((repair) => repair.for ?? []).filter((id) => !causes.includes(id))).toEqual([]);
  },
);

test('a service gets no entry again, also when another service of its program comes or goes', () => {
  const [edge, admin] = [service('edge', 'nginx'), service('admin', 'nginx')];
  expect(namesOf([edge, admin], suggestedCommands([edge], []))).toEqual([
    'nginx-configuration-admin',
    'nginx-connections-admin',
    'reload-nginx-admin',
  ]);
  expect(namesOf([edge], suggestedCommands([edge, admin], []))).toEqual([]);
});
