import { expect, test } from 'vitest';
import type { CliIo } from '../../cli/io.ts';
import { withUsableCommands } from '../../cli/printed-commands.ts';
import { createTestIo } from './io-fixture.ts';

function printed(text: string, more: Partial<CliIo> = {}): string {
  const out: string[] = [];
  withUsableCommands({ ...createTestIo('/srv', out, false), configFile: 'my lab.yaml', ...more }).out(text);
  return out.join('');
}

test.each([
  'end it with homeostat resume shop/api@.',
  'run homeostat resume@ again, or homeostat pause api --for 6h --why stop@',
  'homeostat map@ lists the inventory',
  "next: homeostat plan propose INC-0001 --step workload.scale:api:+2 --why 'it'\\''s late' --dry-run@",
  'a reset (homeostat breaker reset instance/api-1 --why "repaired"@), or homeostat why D-1 --all@',
  'homeostat policy lint a.yaml --config b.yaml',
  'homeostat is stopped; try homeostat demo',
])('the configuration is named at each @ of: %s', (text) => {
  expect(printed(text.replaceAll('@', ''))).toBe(text.replaceAll('@', " --config 'my lab.yaml'"));
});

test('JSON stays as it is, and so does a command that finds the configuration by itself', () => {
  for (const more of [{ json: true }, { configFile: './homeostat.yaml' }])
    expect(printed('homeostat status', more)).toBe('homeostat status');
});

test('on a terminal, the printed approval does not skip the question', () => {
  const line = 'homeostat approve D-1 --plan 9c1e44';
  for (const id of ['D-1', 'INC-0001'])
    expect(printed(`${line} --confirm ${id}`, { configFile: null, ask: async () => '' })).toBe(line);
});
