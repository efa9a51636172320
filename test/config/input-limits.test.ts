import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { parsePlaybook } from '../../agent/plan/playbooks/playbook.ts';
import { parseConfig } from '../../config/config.ts';
import { loadPolicy } from '../../daemon/agent-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import type { Problem } from '../../model/problem.ts';
import { parseScenario } from '../../sim/scenario.ts';

const lines = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');

type Parsed = { readonly ok: boolean; readonly problems?: readonly Problem[]; readonly errors?: readonly Problem[] };
const parsers: Record<string, (text: string) => Parsed> = {
  configuration: (text) => parseConfig(text, '/homeostat.yaml', { kinds: builtInIntegrations }),
  policy: (text) => parsePolicy(text, 'policy.yaml'),
  playbook: (text) => parsePlaybook(text, 'playbook.yaml'),
  scenario: (text) => parseScenario(text, 'scenario.yaml'),
};

describe.each(Object.entries(parsers))('a %s', (_, parse) => {
  test.each([
    ['22 MB', '#'.repeat(22e6), /limit of \d MiB/],
    ['20,000 unknown keys', lines(20_000, (n) => `k${n}: 1`), /limit of 10000 keys/],
    ['500 unknown keys', lines(500, (n) => `k${n}: 1`), /limit of 100 errors/],
    ['500 syntax errors', lines(500, () => 'k: 1'), /limit of 100 errors/],
    ['2,000 nested mappings', `${'{a: '.repeat(2_000)}1${'}'.repeat(2_000)}`, /limit of 64 levels/],
    ['200 indented mappings', lines(200, (n) => `${' '.repeat(n)}a:`), /limit of 64 levels/],
    ['an alias inside its own value', 'llm: { extraBody: &x { a: *x } }', /limit of 64 levels/],
    ['2,000 aliases', lines(2_000, (n) => `- [&a${n} 1, *a${n}]`), /more than 1000 YAML aliases/],
  ])('with %s is refused, and the last message names the limit', (_, text, limit) => {
    const { problems, errors } = parse(text);
    const found = problems ?? errors ?? [];
    expect(found.at(-1)?.message).toMatch(limit);
    expect(found.length).toBeLessThanOrEqual(101);
  });
});

test('a long list is refused by its number of tokens, also if aliases make it long', () => {
  for (const text of [`rules: [${'[1, 2],'.repeat(9_000)}]`, `a: &a [${'1,'.repeat(1_000)}]\nb: [${'*a,'.repeat(60)}]`])
    expect(parsers.policy!(text).problems).toMatchObject([
      { code: 'POLICY_TOO_LARGE', message: expect.stringContaining('50000') },
    ]);
});

test.each([`[${'1,'.repeat(140_000)}]`, `\n${'- 1\n'.repeat(140_000)}`])(
  'a list is refused by its number of items (%#)',
  (list) => {
    expect(parsers.configuration!(`slos: ${list}`).problems).toMatchObject([
      { message: expect.stringContaining('10000 items') },
    ]);
  },
);

test('a policy with 1,000 rules and a configuration with 5,000 workloads are read', () => {
  const rules = lines(1_000, (n) => `  - { id: r${n}, effect: ask, actions: [instance.restart], why: Ask. }`);
  expect(
    parsers.policy!(`version: 1\nname: large\ntimezone: UTC\nmode: observe\nrules:\n${rules}`).problems,
  ).toBeUndefined();
  const dependencies = lines(5_000, (n) => `  shop/w${n}: [shop/db, shop/cache]`);
  const config = `version: 1\ncluster: { id: c }\nintegrations: [{ kind: sim }]\ndependencies:\n${dependencies}`;
  expect(parsers.configuration!(config).problems).toBeUndefined();
});

test('a policy is refused before its tests run if they would block the agent', () => {
  const rules = lines(100, (n) => `  - { id: r${n}, effect: ask, actions: [instance.restart], why: Ask. }`);
  const withTests = (count: number) =>
    parsers.policy!(`version: 1\nname: tested\ntimezone: UTC\nmode: propose\nrules:\n${rules}tests:
${lines(count, () => '  - { action: instance.restart, target: web-1, expect: deny }')}`).problems;
  expect(withTests(200)).toBeUndefined();
  expect(withTests(201)).toMatchObject([
    { code: 'POLICY_TOO_LARGE', message: expect.stringContaining('limit of 200') },
  ]);
});

test('a lowered mode keeps more tests valid than errors are listed, and a last wrong test is still found', () => {
  const rule = '{ id: r, effect: ask, actions: [node.drain], why: Ask. }';
  const approvers = 'people: { oncall: { users: ["unix:maria"] } }\napproval: { from: [oncall] }';
  const testOf = (effect: string) => `  - { action: node.drain, target: node-1, expect: ${effect} }`;
  const text = `version: 1\nname: a\ntimezone: UTC\nmode: observe\n${approvers}\nrules: [${rule}]\ntests:\n${lines(120, () => testOf('ask'))}`;
  expect(parsers.policy!(text).problems).toBeUndefined();
  expect(parsers.policy!(text + testOf('auto')).problems).toMatchObject([
    { message: expect.stringMatching(/^test 121 /) },
  ]);
});

describe('the policy file of an agent', () => {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-limits-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  test('is refused if it only becomes large when it is decompressed', () => {
    writeFileSync(join(folder, 'packed'), gzipSync('#'.repeat(22e6)));
    expect(loadPolicy(join(folder, 'packed'))).toMatchObject({ problems: [{ code: 'FILE_TOO_LARGE' }] });
  });

  test('is refused if it never ends, or is a pipe that nobody writes', () => {
    execFileSync('mkfifo', [join(folder, 'pipe')]);
    expect(loadPolicy(join(folder, 'pipe'))).toMatchObject({ problems: [{ code: 'FILE_UNREADABLE' }] });
    expect(loadPolicy('/dev/zero')).toMatchObject({ problems: [{ code: 'FILE_TOO_LARGE' }] });
  });
});

test('an error quotes only the ends of a very long name', () => {
  const text = `version: 1\nname: a\nrules: [{ id: a, effect: ask, actions: [${'a'.repeat(200_000)}] }]\n`;
  const { problems = [] } = parsers.policy!(text);
  expect(problems.map(({ code }) => code)).toContain('POLICY_UNKNOWN_ACTION');
  expect(JSON.stringify(problems).length).toBeLessThan(5_000);
});
