import { afterAll, expect, test } from 'vitest';
import { changedPolicySettings } from '../../agent/guard/policy-analysis/setting-changes.ts';
import { compilePolicy, lintPolicy, policyHashOf } from '../../agent/policy/policy-reader.ts';
import { presetNames, presets } from '../../agent/policy/presets.ts';
import { policyOf } from '../agent/guard/fixture.ts';
import { createCliTestBench } from './fixture.ts';

const bench = createCliTestBench();
afterAll(() => bench.remove());

const extending = (preset: string, more = '') =>
  `version: 1\nname: p\nextends: ${preset}\ntimezone: UTC\npeople: { oncall: { users: ["unix:a"] } }\n${more}`;

test('a preset does not change unnoticed', () => {
  const withoutWords = (key: string, value: unknown) => (key === 'why' ? undefined : value);
  expect(presetNames.map((name) => `${name} ${policyHashOf(JSON.stringify(presets[name], withoutWords))}`)).toEqual([
    'observe@2 9ee89c3d3bc9706d',
    'ask@2 aee875d046075010',
    'guarded@2 9210d1d20880e65c',
    'autonomous@1 70f9307ea6fe4341',
    'autonomous@2 5844f9912edfe489',
  ]);
});

test.each(presetNames)('%s names its actions, and expands to a clean file with the same meaning', async (name) => {
  const policy = policyOf(extending(name));
  expect(policy).toMatchObject({ modelMoves: true, genericMitigations: false });
  expect(policy.limits.undoProtections).toBeUndefined();
  expect(policy.rules.flatMap(({ patterns }) => patterns).join()).not.toContain('*');
  bench.write('p.yaml', policy.text);
  const expanded = policyOf((await bench.run('policy expand p.yaml')).stdout);
  expect(expanded).toMatchObject({ preset: undefined, limits: policy.limits, writtenLimits: policy.writtenLimits });
  expect([changedPolicySettings(policy, expanded), lintPolicy(expanded, 'p')].flat()).toEqual([]);
});

const earned = 'target.holdsData=false record.succeeded=9 record.lowerBound=0.7';
test.each([
  ['observe@2', 'instance.restart web-1', earned, 'deny'],
  ['ask@2', 'instance.restart web-1', earned, 'ask'],
  ['ask@2', 'workload.set-resources web', 'diagnosis.confidence=0', 'ask'],
  ['ask@2', 'workload.rollback db', 'target.holdsData=true', 'ask'],
  ['ask@2', 'person.page web', 'diagnosis.confidence=0', 'auto'],
  ['ask@2', 'instance.isolate web-1', earned, 'deny'],
  ['guarded@2', 'person.page web', 'diagnosis.confidence=0', 'auto'],
  ['guarded@2', 'instance.restart web-1', 'target.holdsData=false record.succeeded=4', 'ask'],
  ['guarded@2', 'instance.restart web-1', earned, 'auto'],
  ['guarded@2', 'instance.restart db-1', earned.replace('false', 'true'), 'ask'],
  ['guarded@2', 'workload.scale web', `${earned} plan.to=20`, 'auto'],
  ['guarded@2', 'workload.scale web', `${earned} plan.to=21`, 'ask'],
])('under %s, %s with %s is %s', async (name, move, facts, effect) => {
  bench.write('p.yaml', extending(name));
  const { stdout } = await bench.run(
    `policy explain ${move} --policy p.yaml -o json --set ${facts.replaceAll(' ', ' --set ')}`,
  );
  expect(JSON.parse(stdout)).toMatchObject({ effect });
});

test('maps merge by key, lists replace, and a rule replaces the one of its id', () => {
  const policy = policyOf(
    extending(
      'guarded@2',
      `mode: propose
limits: { changeBudget: { perTarget: 1 per 1h }, allowDowntime: [] }
rules:
  - { id: routine, effect: ask, actions: [instance.start], why: Mine. }
  - { id: quiet, effect: deny, actions: [person.page], why: Mine. }`,
    ),
  );
  expect(policy).toMatchObject({
    mode: 'propose',
    limits: {
      scope: 'namespace',
      allowDowntime: [],
      changeBudget: { perTarget: { count: 1 }, perCluster: { count: 30 } },
    },
  });
  expect(policy.rules.map(({ id }) => id)).toEqual(['ask-first', 'beyond-routine', 'page', 'quiet', 'routine']);
  expect(policy.rules.at(-1)).toMatchObject({ patterns: ['instance.start'], earned: null, clauses: [] });
  expect(lintPolicy(policy, 'p')).toEqual([]);
});

test.each([
  ['ask', '', 'POLICY_VALUE', 'p:3:10'],
  ['ask@1', '', 'POLICY_VALUE', 'p:3:10'],
  ['constructor', '', 'POLICY_VALUE', 'p:3:10'],
  ['ask@2', 'generalMoves: false', 'POLICY_UNKNOWN_KEY', 'p:6:1'],
  ['ask@2', 'approval: { exceptPages: false }', 'POLICY_UNKNOWN_KEY', 'p:6:13'],
  ['ask@2', 'limits: { widerRepairs: [] }', 'POLICY_UNKNOWN_KEY', 'p:6:11'],
  ['ask@2', 'rules: 3', 'POLICY_VALUE', 'p:6:8'],
  ['ask@2', 'rules: [null]', 'POLICY_VALUE', 'p:6:9'],
  ['ask@2', 'limits: { inTurn: false }', 'POLICY_UNKNOWN_KEY', 'p:6:11'],
  ['ask@2', 'rules:\n- { id: page, effect: ask, actions: [x], why: y }', 'POLICY_UNKNOWN_ACTION', 'p:7:38'],
])('extends: %s with %j gives one error, at its line', (name, more, code, where) => {
  expect(compilePolicy(extending(name, more), 'p')).toMatchObject({ problems: [{ code, where }] });
});

test('a condition whose negation YAML dropped is not written out', async () => {
  bench.write(
    'p.yaml',
    extending('ask@2', 'rules: [{ id: a, effect: deny, actions: ["*"], why: y, when: ! target.healthy }]'),
  );
  expect(await bench.run('policy expand p.yaml')).toMatchObject({ exitCode: 2 });
});
