import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { suggestedActions } from '../../cli/commands/init/discovered-config.ts';
import { yamlText } from '../../cli/commands/init/yaml-text.ts';
import { customActionsSchema } from '../../config/custom-actions.ts';
import { builtInProfiles } from '../../config/profile-files.ts';
import type { Stack } from '../../daemon/discovery/stack.ts';

test('each of several servers gets all the remedies of its program, as valid declarations', () => {
  const services = ['shop', 'billing', 'search'].flatMap((namespace) =>
    builtInProfiles().map((profile) => ({
      name: `${namespace}/${profile.name}`,
      isManaged: true,
      programs: [profile],
    })),
  );
  const actions = customActionsSchema.parse(parse(yamlText(suggestedActions({ services } as unknown as Stack))));
  const causesOf = (name: string) => actions.flatMap((action) => (action.workload === name ? action.for : []));
  expect(causesOf('search/rabbitmq')).toEqual(['rabbitmq-memory-alarm', 'rabbitmq-disk-alarm']);
  expect(causesOf('search/mysql')).toEqual(expect.arrayContaining(['mysql-lock-wait', 'mysql-read-only']));
});
