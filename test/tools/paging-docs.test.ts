import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { cliCommands } from '../../cli/commands/index.ts';
import { parseConfig } from '../../config/config.ts';
import { builtInIntegrations as kinds } from '../../daemon/integrations.ts';
import { defaultKeymap } from '../../tui/view-model/keymap.ts';
import { commandNamed } from '../../views/commands/table.ts';

/* Checks that the examples in docs/integrations/paging.md work. */

const page = readFileSync(join(import.meta.dirname, '../../docs/integrations/paging.md'), 'utf8');
const [config, secured, policy, overrides] = [...page.matchAll(/```yaml\n# (\S+)\n([^`]+)```/g)].map(
  ([, , text]) => text!,
);

test('the documented configuration and policy are valid', () => {
  for (const text of [config, secured]) {
    const whole = `version: 1\ncluster: { id: lab }\nintegrations: [{ kind: docker }]\n${text}`;
    expect(parseConfig(whole, '/etc/homeostat/homeostat.yaml', { kinds })).toMatchObject({ ok: true });
  }
  const read = (text?: string) =>
    parsePolicy(`version: 1\nname: lab\nmode: observe\ntimezone: UTC\nrules: []\n${text}`, 'policy.yaml');
  const escalation = [{ to: ['oncall'] }, { afterMs: 600_000 }];
  expect(read(policy)).toMatchObject({ ok: true, policy: { escalation } });
  expect(read(overrides)).toMatchObject({ ok: true, policy: { overrides: [{ atMost: 1_800_000 }, {}] } });
});

test('the documented CLI commands, chat commands and keys exist', () => {
  const commands = [...page.matchAll(/`homeostat (\w+) /g)].map(([, command]) => command);
  expect(commands.length).toBeGreaterThan(1);
  for (const command of commands) expect(cliCommands.map(({ name }) => name)).toContain(command);
  for (const name of ['ack', 'override']) expect(commandNamed(name)?.frontEnds).toContain('chat');
  expect(defaultKeymap.find(({ action }) => action === 'own')?.keys).toEqual(['o']);
  expect(defaultKeymap.some(({ action }) => action === 'override')).toBe(true);
});
